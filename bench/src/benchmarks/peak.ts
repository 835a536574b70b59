/**
 * Measures the highest rate of 100-byte records with three replicas, `min.insync.replicas=2` and acks=all, with tuned
 * settings. There are two kinds of clients. @tidelog/client builds, checksums and compresses every batch, as an
 * application would. The load generator repeats one prebuilt request, which leaves the whole machine to the brokers.
 */
import { Kafka, type ProducerOptions } from '@tidelog/client';
import type { Codec } from '@tidelog/protocol';
import type { PeakJob } from '../programs/peak-producer.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { deleteTopic, newTopicName } from '../support/live-broker.ts';
import { createReplicated, LiveCluster } from '../support/live-cluster.ts';
import { LoadGenerator } from '../support/load-generator.ts';
import { waitUntilIdle } from '../support/quiet-machine.ts';
import { produceRequest } from '../support/requests.ts';
import { alternate } from '../support/rounds.ts';
import { sumOf } from '../support/statistics.ts';
import { rateAndCpu, startWork, type Work } from '../support/work.ts';

const records = 4_000_000;
const batchBytes = 256 << 10;
const clientPartitions = 3;
const clientOptions: ProducerOptions = { batchBytes, lingerMs: 5, maxBufferedBytes: 8 << 20 };
const codecs: Readonly<Record<string, Codec>> = { uncompressed: 'none', zstd: 'zstd' };

interface Run {
  readonly cluster: LiveCluster;
  readonly topic: string;
  readonly codec: Codec;
  readonly records: number;
}

export const peak: Benchmark = {
  name: 'peak',
  description: 'the highest rate of 100-byte records with three replicas and acks=all, with tuned clients',
  async run({ rounds, scaled }) {
    await using cluster = await LiveCluster.start(tidelog, { 'log.segment.delete.delay.ms': 50 });
    using client = new ChildProgram('peak-producer.ts');
    using generator = new LoadGenerator();
    const producers = [
      { name: '@tidelog/client', partitions: clientPartitions, produce: (run: Run) => withClient(client, run) },
      { name: 'Prebuilt requests', partitions: 1, produce: (run: Run) => withGenerator(generator, run) },
    ];
    const cases = producers.flatMap((producer) =>
      Object.entries(codecs).map(([label, codec]) => ({ ...producer, name: `${producer.name}, ${label}`, codec })),
    );
    const all = await alternate(cases, { rounds, warmUpRounds: 1 }, async ({ partitions, produce, codec }, round) => {
      const topic = newTopicName();
      await createReplicated(cluster.first.connection, topic, partitions);
      await waitUntilIdle(cluster.pids);
      const work = await produce({ cluster, topic, codec, records: scaled(round === 0 ? records / 5 : records) });
      await verifyEndOffsets(cluster, topic, work.count);
      await deleteTopic(cluster.first.connection, topic);
      return work;
    });
    return all.flatMap((series) => rateAndCpu([series], { name: series.name, counts: 'records' }));
  },
};

async function withClient(client: ChildProgram, { cluster, topic, codec, records }: Run): Promise<Work> {
  const options = { ...clientOptions, compression: codec };
  const job: PeakJob = { bootstrap: cluster.bootstrap, topic, records, options };
  const endWork = startWork(cluster.pids);
  return endWork(records, await client.run<number>(job));
}

async function withGenerator(generator: LoadGenerator, { cluster, topic, codec, records }: Run): Promise<Work> {
  const shape = { recordBytes: 100, requestBytes: batchBytes, acks: -1, codec };
  const requests = Math.ceil(records / produceRequest(topic, shape).records);
  const leader = await cluster.leaderOf(topic);
  const endWork = startWork(cluster.pids);
  const sent = await generator.run(leader, { kind: 'produce', topic, shape, requests, inFlight: 16 });
  return endWork(sent.records, sent.seconds);
}

/** Checks that every record is committed, and that no replica has left the ISR, which would have saved its work. */
async function verifyEndOffsets({ bootstrap }: LiveCluster, topic: string, expected: number): Promise<void> {
  await using kafka = new Kafka(bootstrap);
  const endOffsets = await kafka.admin.listOffsets({ [topic]: 'latest' });
  const committed = sumOf(Object.values(endOffsets[topic] ?? {}));
  if (committed !== expected) throw new Error(`topic ${topic} has ${committed} records, expected ${expected}`);
  const { partitions = [] } = (await kafka.admin.describeTopics([topic]))[topic] ?? {};
  if (partitions.some(({ inSyncReplicas }) => inSyncReplicas.length < 3))
    throw new Error(`topic ${topic} is under-replicated after the run`);
}
