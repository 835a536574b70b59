/** Measures how fast a new process loads a table, and for how long that blocks its event loop. */
import { Kafka } from '@tidelog/client';
import { assert } from '@tidelog/core';
import type { LoadTableJob, LoadTableResult } from '../programs/load-table.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { createTopic, startBroker } from '../support/live-broker.ts';
import { atMost, compare } from '../support/measurement.ts';
import { alternate } from '../support/rounds.ts';
import { rateAndCpu, startWork } from '../support/work.ts';

const name = 'Loading a table of 100 B records';

export const table: Benchmark = {
  name: 'table',
  description: 'the time to load a table of a million records, and its longest event loop delay',
  async run(context) {
    const records = context.scaled(1_000_000);
    await using broker = await startBroker(tidelog);
    for (const topic of ['table', 'empty']) await createTopic(broker.connection, topic);
    await fill(broker.port, 'table', records);
    const compared = await alternate([broker], context, async ({ port }) => {
      using client = new ChildProgram('load-table.ts');
      // Load an empty topic first, so that the CPU time excludes the start of the process.
      await client.run({ port, name: 'empty' } satisfies LoadTableJob);
      const endWork = startWork([client.pid]);
      const { size, seconds, maxDelayMs } = await client.run<LoadTableResult>({ port, name: 'table' });
      assert(size === records, 'the table must have every key');
      return { ...endWork(records, seconds), maxDelayMs };
    });
    return [
      compare(compared, ({ seconds }) => seconds, { name: `${name}: time`, unit: 's', goal: atMost(3) }),
      compare(compared, ({ maxDelayMs }) => maxDelayMs, {
        name: `${name}: longest event loop delay`,
        unit: 'ms',
        goal: atMost(50),
      }),
      ...rateAndCpu(compared, { name, counts: 'records', cpuOf: 'client' }),
    ];
  },
};

async function fill(port: number, topic: string, records: number): Promise<void> {
  await using kafka = new Kafka(`127.0.0.1:${port}`);
  await using producer = kafka.producer({ lingerMs: 5 });
  const value = 'x'.repeat(90);
  for (let i = 0; i < records; i++) {
    if (!producer.enqueue(topic, { key: String(i).padStart(10, '0'), value })) await producer.ready();
  }
}
