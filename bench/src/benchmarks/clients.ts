/** Compares @tidelog/client with other JavaScript clients, running them alternately against the same broker. */
import { Kafka, type ProducerOptions } from '@tidelog/client';
import type { Benchmark } from '../support/benchmark.ts';
import { tidelog, withoutFsync } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { clientNames, type ConsumeJob, type ProduceJob } from '../support/client-job.ts';
import { confluentDirectory } from '../support/confluent-client.ts';
import { createTopic, startBroker } from '../support/live-broker.ts';
import type { Measurement } from '../support/measurement.ts';
import { alternate } from '../support/rounds.ts';
import { rateAndCpu, type Work } from '../support/work.ts';

const partitions = 6;
const produceMs = 1500;
/** Even the fastest client needs half a second for this many records. Shorter runs are too noisy. */
const consumedRecords = 300_000;
/** The cost per record must be the same for these counts. Each batch has one record, as with keyed live traffic. */
const partitionCounts = [20, 1000];
/** With fewer records, the start of 1,000 partitions dominates, and the rounds vary by a factor of two or more. */
const unbatchedRecords = 1_000_000;

type Job = Omit<ProduceJob, 'client'> | Omit<ConsumeJob, 'client'>;

export const clients: Benchmark = {
  name: 'clients',
  description: "@tidelog/client, compared with kafkajs, @platformatic/kafka and Confluent's client",
  async run({ rounds, scaled, skip, note }) {
    if (confluentDirectory === undefined) skip("Confluent's client: TIDELOG_BENCH_CONFLUENT is not set");
    const names = clientNames.filter((name) => confluentDirectory !== undefined || !name.startsWith('@confluentinc'));
    await using broker = await startBroker(tidelog, { ...withoutFsync, 'group.initial.rebalance.delay.ms': 0 });
    const { port, connection } = broker;
    for (const topic of ['written', 'read']) await createTopic(connection, topic, partitions);
    await fill(broker.process.bootstrap, 'read', scaled(consumedRecords), { lingerMs: 5 });
    const measure = async (program: string, jobs: Readonly<Record<string, Job>>): Promise<Measurement[]> => {
      using stack = new DisposableStack();
      const systems = names.map((name) => ({ name, child: stack.use(new ChildProgram(program)) }));
      const measurements: Measurement[] = [];
      for (const [name, job] of Object.entries(jobs)) {
        note(name);
        const [own, ...others] = await alternate(systems, { rounds, warmUpRounds: 1 }, (system) =>
          system.child.run<Work>({ ...job, client: system.name }),
        );
        const rows = others.flatMap((other) => rateAndCpu([own, other], { name, counts: 'records', cpuOf: 'client' }));
        measurements.push(...[...Map.groupBy(rows, ({ unit }) => unit).values()].flat());
      }
      return measurements;
    };
    const sends = { port, topic: 'written', durationMs: scaled(produceMs) };
    const produced = await measure('client-produce.ts', {
      '100 concurrent sends': { ...sends, inFlight: 100 },
      'Single awaited sends': { ...sends, inFlight: 1 },
    });
    const reads: Record<string, Job> = { Consume: { port, topic: 'read', records: scaled(consumedRecords) } };
    for (const count of partitionCounts) {
      const job = { port, topic: `unbatched-${count}`, records: scaled(unbatchedRecords) };
      await createTopic(connection, job.topic, count);
      await fill(broker.process.bootstrap, job.topic, job.records, { batchBytes: 1 });
      reads[`Consume unbatched, ${count.toLocaleString('en-US')} partitions`] = job;
    }
    return [...produced, ...(await measure('client-consume.ts', reads))];
  },
};

async function fill(bootstrap: string, topic: string, records: number, options: ProducerOptions): Promise<void> {
  await using kafka = new Kafka(bootstrap);
  const producer = kafka.producer(options);
  const value = 'x'.repeat(100);
  for (let i = 0; i < records; i++) {
    if (!producer.enqueue(topic, { key: `key-${i % 10_000}`, value })) await producer.ready();
  }
  await producer.flush();
}
