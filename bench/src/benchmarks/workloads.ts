/**
 * Measures the workloads of typical services on three nodes with replication factor 3, `min.insync.replicas=2`,
 * acks=all and 1 KiB records. The same client processes run against Tidelog and Apache Kafka alternately.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NewTopic } from '@tidelog/client';
import type { PeakJob } from '../programs/peak-producer.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { deleteQuickly, products } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import {
  compareClusters,
  createSharedTopic,
  withTopic,
  type ClusterComparison,
} from '../support/cluster-comparison.ts';
import { LiveCluster } from '../support/live-cluster.ts';
import {
  atMost,
  compare,
  kafkaLabel,
  ratioAtMost,
  type Goal,
  type Measurement,
  type Series,
} from '../support/measurement.ts';
import { highestRate } from '../support/open-loop.ts';
import { TrafficGenerator, type TrafficSample } from '../support/traffic-generator.ts';
import { withJitShare } from '../support/warm-up.ts';
import { rateAndCpu, startWork, type Work } from '../support/work.ts';

interface Workload {
  readonly name: string;
  readonly partitions: number;
  readonly producers: number;
  readonly consumers: number;
  /** Records per second of all producers together. */
  readonly rate: number;
  /** True if every replica calls fsync before the acknowledgment. */
  readonly flushes?: boolean;
  readonly goals?: { readonly p99?: Goal; readonly cpu?: Goal; readonly memory?: Goal };
}

interface Comparison extends ClusterComparison {
  readonly generator: TrafficGenerator;
  readonly bulkProducer: ChildProgram;
}

const keyed = { partitions: 100, producers: 4, consumers: 1, rate: 5000 };
const light = { partitions: 3, producers: 1, consumers: 1, rate: 200 };
const otherWorkloads: readonly Workload[] = [
  { ...light, name: 'Light', goals: { cpu: ratioAtMost(0.35) } },
  { name: '200 producers', partitions: 12, producers: 200, consumers: 1, rate: 1000 },
  { ...light, name: '30 consumers', consumers: 30, rate: 100 },
  { ...keyed, name: '1,000 partitions', partitions: 1000, rate: 1000 },
];
const runMs = 10_000;
/** The search for the highest rate needs about six runs per round, so they are shorter. */
const searchRunMs = 5000;
const maxP99Ms = 50;
const bulkRecords = 500_000;
const backlogRecords = 1_000_000;

export const workloads: Benchmark = {
  name: 'workloads',
  description: 'latency, CPU time and memory under the load of typical services, compared with Apache Kafka',
  async run(context) {
    await using stack = new AsyncDisposableStack();
    const clusters: LiveCluster[] = [];
    for (const product of products(context)) clusters.push(stack.use(await LiveCluster.start(product, deleteQuickly)));
    using generator = new TrafficGenerator();
    using bulkProducer = new ChildProgram('peak-producer.ts');
    const comparison = { ...context, clusters, generator, bulkProducer };
    // The order matters for memory, because a process keeps much of the memory that an earlier workload needed.
    const measurements = await keyedWithAndWithoutFlush(comparison);
    for (const workload of otherWorkloads) measurements.push(...(await steady(comparison, workload)).measurements);
    for (const measure of [highestKeyedRate, bulk, catchUp]) measurements.push(...(await measure(comparison)));
    return measurements;
  },
};

async function keyedWithAndWithoutFlush(comparison: Comparison): Promise<Measurement[]> {
  const goals = { p99: ratioAtMost(0.1), memory: atMost(180) };
  const plain = await steady(comparison, { ...keyed, name: 'Keyed', goals });
  const flushed = await steady(comparison, { ...keyed, name: 'Keyed with fsync', flushes: true });
  const withoutFlush = { name: 'no fsync', samples: plain.compared[0]?.samples ?? [] };
  const cost = { name: 'Keyed with fsync: latency, p50', unit: 'ms', goal: ratioAtMost(4) };
  const flushCost = compare([flushed.compared[0], withoutFlush], ({ p50Ms }) => p50Ms, cost);
  return [...plain.measurements, flushCost, ...flushed.measurements];
}

async function steady(comparison: Comparison, workload: Workload) {
  const { name, goals = {} } = workload;
  await using topic = await topicFor(comparison, workload);
  const { compared, jitShare } = await compareClusters(comparison, (cluster) =>
    runTraffic(comparison, cluster, { ...workload, topic: topic.name }),
  );
  const cpu = { name: `${name}: broker CPU`, unit: 'µs/record', goal: goals.cpu };
  const measurements = [
    compare(compared, ({ cpuSeconds, count }) => (1e6 * cpuSeconds) / count, cpu),
    ...latencyAndMemory(compared, workload),
  ];
  return { compared, measurements: withJitShare(jitShare, measurements) };
}

async function highestKeyedRate(comparison: Comparison): Promise<Measurement[]> {
  const name = `Keyed: highest rate with p99 below ${maxP99Ms} ms`;
  await using topic = await topicFor(comparison, { ...keyed, name });
  const workload = { ...keyed, name, topic: topic.name };
  const search = async (cluster: LiveCluster) => {
    let generatorLoad = 0;
    const rate = await highestRate(comparison.scaled(4000), async (rate) => {
      const traffic = trafficOf(comparison, workload);
      const wait = () => sleep(comparison.scaled(searchRunMs));
      const sample = await comparison.generator.run(cluster, { ...traffic, rate }, wait);
      comparison.note(`${cluster.name}, ${rate} records/s: ${describe(sample)}`);
      if (sample.p99Ms < maxP99Ms) generatorLoad = sample.generatorLoad;
      return sample.p99Ms < maxP99Ms;
    });
    return { rate, generatorLoad };
  };
  const warmUpRun = (cluster: LiveCluster) => runTraffic(comparison, cluster, workload);
  const { compared, jitShare } = await compareClusters(comparison, search, warmUpRun);
  const highest = compare(compared, ({ rate }) => rate, { name, unit: 'records/s' });
  return withJitShare(jitShare, [highest, generatorCpu(compared, 'Keyed at the highest rate')]);
}

/** One producer sends as fast as it can, so there is no schedule and no latency. */
async function bulk(comparison: Comparison): Promise<Measurement[]> {
  const description = { name: 'Bulk', counts: 'records', cpuGoal: ratioAtMost(0.55) } as const;
  comparison.note(description.name);
  const { compared, jitShare } = await compareClusters(comparison, (cluster) =>
    withTopic(cluster, { partitions: 3 }, (topic) => produceInBulk(comparison, cluster, topic, bulkRecords)),
  );
  return withJitShare(jitShare, rateAndCpu(compared, description));
}

/** Measures live traffic for as long as another consumer needs to read the topic from its start. */
async function catchUp(comparison: Comparison): Promise<Measurement[]> {
  const workload = { ...keyed, name: 'Live traffic during a catch-up', partitions: 12, rate: 1000 };
  await using topic = await topicFor(comparison, workload);
  using consumer = new ChildProgram('catch-up-consumer.ts');
  for (const cluster of comparison.clusters) await produceInBulk(comparison, cluster, topic.name, backlogRecords);
  const { compared, jitShare } = await compareClusters(comparison, async (cluster) => {
    let backlog = 0;
    const live = await runTraffic(comparison, cluster, { ...workload, topic: topic.name }, async () => {
      backlog = await consumer.run<number>({ bootstrap: cluster.bootstrap, topic: topic.name });
    });
    return { ...live, count: backlog };
  });
  const reading = rateAndCpu(compared, { name: 'Catch-up', counts: 'records' });
  return withJitShare(jitShare, [...reading, ...latencyAndMemory(compared, workload)]);
}

function topicFor({ clusters, scaled, note }: Comparison, { name, partitions, flushes = false }: Workload) {
  note(name);
  return createSharedTopic(clusters, (cluster): NewTopic => {
    const flush = cluster.name === kafkaLabel ? { 'flush.messages': 1 } : { 'flush.before.ack': true };
    return { partitions: scaled(partitions), config: flushes ? flush : {} };
  });
}

function trafficOf({ scaled }: Comparison, { topic, producers, consumers, rate }: Workload & { topic: string }) {
  const clients = { producers: scaled(producers), consumers: scaled(consumers) };
  return { topic, ...clients, rate: scaled(rate), leadInMs: scaled(1000) };
}

async function runTraffic(
  comparison: Comparison,
  cluster: LiveCluster,
  workload: Workload & { readonly topic: string },
  during: () => Promise<unknown> = () => sleep(comparison.scaled(runMs)),
): Promise<TrafficSample> {
  const sample = await comparison.generator.run(cluster, trafficOf(comparison, workload), during);
  comparison.note(`${cluster.name}: ${describe(sample)}`);
  return sample;
}

function describe({ p99Ms, cpuSeconds, seconds, generatorLoad }: TrafficSample): string {
  const [brokers, generator] = [cpuSeconds / seconds, generatorLoad].map((cores) => cores.toFixed(2));
  return `p99 ${p99Ms.toFixed(1)} ms, the brokers used ${brokers} cores and the generator ${generator}`;
}

async function produceInBulk(
  comparison: Comparison,
  cluster: LiveCluster,
  topic: string,
  count: number,
): Promise<Work> {
  const records = comparison.scaled(count);
  const options = { batchBytes: 1_000_000, lingerMs: 5, maxBufferedBytes: 20 << 20 };
  const job: PeakJob = { bootstrap: cluster.bootstrap, topic, records, recordBytes: 1024, options };
  const endWork = startWork(cluster.pids);
  return endWork(records, await comparison.bulkProducer.run<number>(job));
}

function latencyAndMemory(compared: readonly Series<TrafficSample>[], { name, goals = {} }: Workload): Measurement[] {
  const memory = { name: `${name}: memory of the largest broker`, unit: 'MiB', goal: goals.memory };
  return [
    compare(compared, ({ p50Ms }) => p50Ms, { name: `${name}: latency, p50`, unit: 'ms' }),
    compare(compared, ({ p99Ms }) => p99Ms, { name: `${name}: latency, p99`, unit: 'ms', goal: goals.p99 }),
    compare(compared, ({ residentBytes }) => residentBytes / (1 << 20), memory),
    generatorCpu(compared, name),
  ];
}

/** Shows whether the generator was the bottleneck. It has no baseline, because it does not compare the brokers. */
function generatorCpu(compared: readonly Series<Pick<TrafficSample, 'generatorLoad'>>[], name: string): Measurement {
  const values = compared.flatMap(({ samples }) => samples.map(({ generatorLoad }) => generatorLoad));
  return { name: `${name}: generator CPU, highest of all runs`, unit: 'cores', values, quantile: 1 };
}
