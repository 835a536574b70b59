/** Measures handlers that run concurrently and keep the order of each key, with and without keys that keep failing. */
import { SeededRandom } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import type { Benchmark } from '../support/benchmark.ts';
import { tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import type { ByKeyJob } from '../support/client-job.ts';
import { confluentDirectory } from '../support/confluent-client.ts';
import { createTopic, startBroker } from '../support/live-broker.ts';
import { compare } from '../support/measurement.ts';
import { alternate } from '../support/rounds.ts';
import type { Work } from '../support/work.ts';

const topic = 'orders';
const partitions = 3;
const keys = 1000;
const concurrency = 256;
const handlerMs = 10;
const durationMs = 3000;
/** More than the ideal rate can handle in `durationMs`. */
const records = 100_000;

export const byKey: Benchmark = {
  name: 'by-key',
  description: "Concurrent handlers with order by key, compared with kafkajs and Confluent's client",
  async run({ rounds, scaled, skip, note }) {
    if (confluentDirectory === undefined) skip("Confluent's client: TIDELOG_BENCH_CONFLUENT is not set");
    const others = [
      'kafkajs',
      ...(confluentDirectory === undefined ? [] : (['@confluentinc/kafka-javascript'] as const)),
    ] as const;
    await using broker = await startBroker(tidelog, { 'group.initial.rebalance.delay.ms': 0 });
    await createTopic(broker.connection, topic, partitions);
    await fill(broker.process.bootstrap);
    using child = new ChildProgram('by-key-consume.ts');
    const systems = [
      { name: '@tidelog/client', client: '@tidelog/client', method: 'run' } as const,
      ...others.flatMap((client) =>
        (['eachMessage', 'eachBatch'] as const).map((method) => ({ name: `${client}, ${method}`, client, method })),
      ),
    ];
    const measurements = [];
    for (const [name, stuckKeys] of [
      ['All keys healthy', 0],
      ['1% of the keys stuck', keys / 100],
    ] as const) {
      note(name);
      const job = {
        port: broker.port,
        topic,
        partitions,
        concurrency,
        handlerMs,
        stuckKeys,
        durationMs: scaled(durationMs),
      };
      const [own, ...baselines] = await alternate(systems, { rounds, warmUpRounds: 1 }, ({ client, method }) =>
        child.run<Work>({ ...job, client, method } satisfies ByKeyJob),
      );
      const description = { name: `${name}: throughput`, unit: 'records/s' };
      const rateOf = ({ count, seconds }: Work): number => count / seconds;
      measurements.push(...baselines.map((baseline) => compare([own, baseline], rateOf, description)));
      const costOf = ({ count, cpuSeconds }: Work): number => (1e6 * cpuSeconds) / count;
      measurements.push(compare([own], costOf, { name: `${name}: client CPU`, unit: 'µs/record' }));
    }
    return measurements;
  },
};

/** The keys are in random order, so that a record often has to wait for an earlier one. */
async function fill(bootstrap: string): Promise<void> {
  await using kafka = new Kafka(bootstrap);
  const producer = kafka.producer({ lingerMs: 5 });
  const random = new SeededRandom(1);
  const value = 'x'.repeat(100);
  for (let i = 0; i < records; i++) {
    if (!producer.enqueue(topic, { key: String(random.below(keys)), value })) await producer.ready();
  }
  await producer.flush();
}
