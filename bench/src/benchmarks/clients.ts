/** Compares @tidelog/client with other JavaScript clients, running them alternately against the same broker. */
import { Kafka } from '@tidelog/client';
import type { Benchmark } from '../support/benchmark.ts';
import { tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { clientNames, type ClientJob } from '../support/client-job.ts';
import { createTopic, startBroker } from '../support/live-broker.ts';
import type { Measurement } from '../support/measurement.ts';
import { alternate } from '../support/rounds.ts';
import { rateAndCpu, type Work } from '../support/work.ts';

const partitions = 6;
const produce = { name: 'Produce', program: 'client-produce.ts', topic: 'written', records: 10_000 };
/** Even the fastest client needs half a second for this many records. Shorter runs are too noisy. */
const consume = { name: 'Consume', program: 'client-consume.ts', topic: 'read', records: 300_000 };
const reported = { counts: 'records', cpuOf: 'client' } as const;

export const clients: Benchmark = {
  name: 'clients',
  description: '@tidelog/client, compared with kafkajs and @platformatic/kafka',
  async run({ rounds, scaled }) {
    await using broker = await startBroker(tidelog, { 'group.initial.rebalance.delay.ms': 0 });
    const { port, connection } = broker;
    for (const { topic } of [produce, consume]) await createTopic(connection, topic, partitions);
    await fill(broker.process.bootstrap, consume.topic, scaled(consume.records));
    const systems = clientNames.map((name) => ({ name }));
    const measurements: Measurement[] = [];
    for (const { name, program, topic, records } of [produce, consume]) {
      const [own, ...others] = await alternate(systems, { rounds }, async ({ name: client }) => {
        using child = new ChildProgram(program);
        return await child.run<Work>({ client, port, topic, records: scaled(records) } satisfies ClientJob);
      });
      measurements.push(...others.flatMap((other) => rateAndCpu([own, other], { ...reported, name })));
    }
    return measurements;
  },
};

async function fill(bootstrap: string, topic: string, records: number): Promise<void> {
  await using kafka = new Kafka(bootstrap);
  const producer = kafka.producer({ lingerMs: 5 });
  const value = 'x'.repeat(100);
  for (let i = 0; i < records; i++) {
    if (!producer.enqueue(topic, { key: `key-${i % 10_000}`, value })) await producer.ready();
  }
  await producer.flush();
}
