/** Measures brokers and producers over links with delay and a limited rate, which the loopback interface lacks. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Kafka } from '@tidelog/client';
import { must } from '@tidelog/base';
import { findTool } from '@tidelog/harness';
import type { BacklogJob } from '../programs/backlog-produce.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { deleteQuickly, products } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { compareClusters, createSharedTopic, type ClusterComparison } from '../support/cluster-comparison.ts';
import { EmulatedNetwork, missingNetworkSupport, zones } from '../support/emulated-network.ts';
import { LiveCluster } from '../support/live-cluster.ts';
import { compare, type Measurement } from '../support/measurement.ts';
import { alternate } from '../support/rounds.ts';
import { sumOf } from '../support/statistics.ts';
import { TrafficGenerator } from '../support/traffic-generator.ts';
import { warmUp } from '../support/warm-up.ts';
import { rateAndCpu, type Work } from '../support/work.ts';
import { latencyAndCpu, latencyPercentiles } from './latency.ts';

interface NetworkComparison extends ClusterComparison {
  readonly network: EmulatedNetwork;
  readonly generator: TrafficGenerator;
}

/** With -1, Linux sizes Kafka's socket buffers as it does Tidelog's. Kafka's defaults would limit the TCP window. */
const settings = {
  ...deleteQuickly,
  'socket.send.buffer.bytes': -1,
  'socket.receive.buffer.bytes': -1,
  'replica.socket.receive.buffer.bytes': -1,
};
const leader = 1;
const follower = 3;
const backlogPartitions = Array.from({ length: 12 }, (_, partition) => partition);
const catchUpTimeoutMs = 120_000;
const unreplicated = { 'min.insync.replicas': 1 };

export const network: Benchmark = {
  name: 'network',
  description: 'latency, catch-up and a distant producer with network delay, compared with Kafka and other clients',
  async run(context) {
    const missing = missingNetworkSupport();
    if (missing !== undefined) {
      context.skip(`the network benchmark: ${missing}`);
      return [];
    }
    await using stack = new AsyncDisposableStack();
    const network = stack.use(new EmulatedNetwork());
    await network.start(zones);
    const clusters: LiveCluster[] = [];
    for (const product of products(context))
      clusters.push(stack.use(await LiveCluster.start(product, settings, network)));
    const comparison = { ...context, clusters, network, generator: stack.use(new TrafficGenerator()) };
    return [
      ...(await compareLatency(comparison)),
      ...(await compareCatchUp(comparison, 100)),
      ...(await compareCatchUp(comparison, 10)),
      ...(await compareProducers(comparison)),
    ];
  },
};

/** Warms up the new clusters, and measures the workload of the `light` benchmark. */
async function compareLatency(comparison: NetworkComparison): Promise<Measurement[]> {
  const { clusters, generator, scaled } = comparison;
  await using topic = await createSharedTopic(clusters, { partitions: 3 });
  const traffic = { topic: topic.name, producers: 1, consumers: 1, leadInMs: scaled(500) };
  const runAt = (rate: number) => (cluster: LiveCluster) =>
    generator.run(cluster, { ...traffic, rate }, () => sleep(scaled(5000)));
  // The JVM compiles a method after a number of calls, so more requests per second shorten the warm-up.
  await warmUp(clusters, { ...comparison, tidelogMs: 10_000, maxKafkaMs: 120_000 }, runAt(1000));
  return await compareClusters(comparison, {
    systems: clusters,
    maxKafkaMs: 20_000,
    measure: runAt(200),
    report: (compared) => latencyAndCpu(compared, '2 ms between brokers'),
  });
}

/** Measures the latency of a live topic while its follower copies another topic from the same leader. */
async function compareCatchUp(comparison: NetworkComparison, megabitsPerSecond: number): Promise<Measurement[]> {
  const { clusters, network, generator, scaled, note } = comparison;
  const name = `Catch-up at ${megabitsPerSecond} Mbit/s`;
  await network.setLinks({ ...zones, brokers: { ...zones.brokers, megabitsPerSecond } });
  await using live = await createSharedTopic(clusters, { assignment: [[leader, 2, follower]] });
  const traffic = { topic: live.name, producers: 1, consumers: 1, rate: 20, leadInMs: scaled(500) };
  const measure = async (cluster: LiveCluster) => {
    const assignment = backlogPartitions.map(() => [leader]);
    await using backlog = await createSharedTopic([cluster], { assignment, config: unreplicated });
    await using kafka = new Kafka(cluster.bootstrap);
    // The link needs 8.5 seconds for this many records.
    await fill(kafka, backlog.name, scaled(1024 * megabitsPerSecond));
    const topics = { live: live.name, backlog: backlog.name };
    const storedBefore = await storedBytes(kafka, Object.values(topics));
    const receivedBefore = network.receivedBytes(follower);
    const sample = await generator.run(cluster, traffic, async () => {
      const { hasIsrShrunk } = await addReplica(kafka, topics);
      // Writes that no longer wait for the follower would pass for a good result.
      if (hasIsrShrunk) comparison.fail(`${name}: ${cluster.name} removed a replica from the live topic's ISR`);
    });
    const downloaded = network.receivedBytes(follower) - receivedBefore;
    const stored = (await storedBytes(kafka, Object.values(topics))) - storedBefore;
    const copyRate = (await storedBytes(kafka, [backlog.name])) / 2 ** 20 / sample.seconds;
    note(`${name}, ${cluster.name}: p50 ${sample.p50Ms.toFixed(1)} ms, ${copyRate.toFixed(2)} MiB/s`);
    return { ...sample, copyRate, amplification: downloaded / stored };
  };
  return await compareClusters(comparison, {
    systems: clusters,
    // Each system warms up with one catch-up.
    maxKafkaMs: 5000,
    tidelogMs: 5000,
    measure,
    report: (compared) => [
      ...latencyPercentiles(compared, name),
      compare(compared, (one) => one.copyRate, { name: `${name}: copy rate`, unit: 'MiB/s' }),
      compare(compared, (one) => one.amplification, { name: `${name}: downloaded per byte stored`, unit: 'bytes' }),
    ],
  });
}

async function fill(kafka: Kafka, topic: string, records: number): Promise<void> {
  // This is the Java producer's batch size. Larger batches would put Kafka at a disadvantage, because its Fetch
  // responses end with a partial batch, which the follower downloads again.
  await using producer = kafka.producer({ batchBytes: 16_384 });
  const value = Buffer.alloc(1024, 'x');
  for (let i = 0; i < records; i++) {
    if (!producer.enqueue(topic, { value, partition: i % backlogPartitions.length })) await producer.ready();
  }
  await producer.flush();
}

/** Adds the follower to the replicas of the backlog, and waits until it is in sync. Watches the live topic's ISR. */
async function addReplica({ admin }: Kafka, { live, backlog }: Record<'live' | 'backlog', string>) {
  const targets = Object.fromEntries(backlogPartitions.map((partition) => [partition, [leader, follower]]));
  await admin.alterPartitionReassignments({ [backlog]: targets });
  let hasIsrShrunk = false;
  for (const deadline = performance.now() + catchUpTimeoutMs; performance.now() < deadline; await sleep(100)) {
    const topics = await admin.describeTopics([live, backlog]);
    const smallestIsr = (topic: string) =>
      Math.min(...must(topics[topic]).partitions.map((one) => one.inSyncReplicas.length));
    hasIsrShrunk ||= smallestIsr(live) < 3;
    if (smallestIsr(backlog) === 2) return { hasIsrShrunk };
  }
  throw new Error(`broker ${follower} did not catch up within ${catchUpTimeoutMs} ms`);
}

/** Returns the size of the follower's replicas of the topics. */
async function storedBytes({ admin }: Kafka, topics: readonly string[]): Promise<number> {
  const directories = must((await admin.describeLogDirs({ brokers: [follower] }))[follower]);
  const replicas = directories.flatMap((directory) => directory.replicas);
  return sumOf(replicas.filter(({ topic }) => topics.includes(topic)).map(({ bytes }) => bytes));
}

/** Compares producers that have a backlog for one partition on a distant Tidelog broker. */
async function compareProducers(comparison: NetworkComparison): Promise<Measurement[]> {
  const { clusters, network, rounds, scaled, note } = comparison;
  const cluster = must(clusters[0]);
  await network.setLinks({ ...zones, clients: { roundTripMs: 60 } });
  // Even a scaled run must last for several round trips.
  const times = { leadInMs: 1500, durationMs: Math.max(1000, scaled(3000)) };
  using stack = new DisposableStack();
  const inNode = (name: string) => {
    const child = stack.use(new ChildProgram('backlog-produce.ts', [name]));
    return { name, run: (job: BacklogJob) => child.run<Work>(job) };
  };
  const producers = [inNode('@tidelog/client'), ...librdkafkaProducers(comparison), inNode('kafkajs')];
  const description = { name: 'Producer at 60 ms', counts: 'bytes', cpuOf: 'client' } as const;
  note(description.name);
  const [own, ...others] = await alternate(producers, { rounds }, async ({ run }) => {
    await using topic = await createSharedTopic([cluster], { assignment: [[leader]], config: unreplicated });
    return await run({ bootstrap: cluster.bootstrap, topic: topic.name, ...times });
  });
  const rows = others.flatMap((other) => rateAndCpu([own, other], description));
  return [...Map.groupBy(rows, ({ unit }) => unit).values()].flat();
}

/** Idempotence limits a producer to five requests in flight. It is @tidelog/client's default, but not librdkafka's. */
function librdkafkaProducers({ skip }: NetworkComparison) {
  const library = findTool('librdkafka');
  if (typeof library !== 'string') {
    skip(`the comparison with librdkafka: ${library.missing}`);
    return [];
  }
  const program = join(import.meta.dirname, '../programs/backlog-produce.py');
  return [true, false].map((isIdempotent) => ({
    name: `librdkafka ${isIdempotent ? 'with' : 'without'} idempotence`,
    run: async (job: BacklogJob): Promise<Work> => {
      const args = [program, JSON.stringify(job), JSON.stringify({ 'enable.idempotence': isIdempotent })];
      const { stdout } = await promisify(execFile)('python3', args, { env: { ...process.env, PYTHONPATH: library } });
      return JSON.parse(stdout) as Work;
    },
  }));
}
