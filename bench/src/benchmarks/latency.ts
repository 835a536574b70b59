/**
 * Measures end-to-end latency and memory at a fixed rate of keyed 1 KiB records, on three nodes with three replicas,
 * `min.insync.replicas=2` and acks=all. The same client process runs against Tidelog and Apache Kafka alternately.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '@tidelog/base';
import type { Benchmark } from '../support/benchmark.ts';
import { productLabels, products } from '../support/broker-process.ts';
import {
  compareClusters,
  createSharedTopic,
  watchSlowWrites,
  type ClusterComparison,
} from '../support/cluster-comparison.ts';
import { LiveCluster } from '../support/live-cluster.ts';
import { compare, type Compared, type Measurement, type Series } from '../support/measurement.ts';
import { alternate } from '../support/rounds.ts';
import { TrafficGenerator, type TrafficSample } from '../support/traffic-generator.ts';
import { warmUp } from '../support/warm-up.ts';

interface Workload {
  readonly partitions: number;
  readonly producers: number;
  /** Records per second of all producers together. */
  readonly rate: number;
  readonly runMs: number;
}

/** A topic on one cluster. */
interface Target extends Pick<LiveCluster, 'name' | 'pids' | 'bootstrap'> {
  readonly topic: string;
}

type Rows = (compared: Compared<TrafficSample>, name: string) => Measurement[];

const keyedLoad: Workload = { partitions: 100, producers: 4, rate: 5000, runMs: 10_000 };
const lightLoad: Workload = { partitions: 3, producers: 1, rate: 200, runMs: 10_000 };

/** Runs the keyed workload on clusters that have just started. It exercises produce, replication and fetch. */
export async function warmUpNewClusters(comparison: ClusterComparison): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const { systems, measure } = await prepare(stack, comparison, keyedLoad);
  await warmUp(systems, { ...comparison, tidelogMs: 30_000, maxKafkaMs: 240_000 }, measure);
}

export const light: Benchmark<ClusterComparison> = {
  name: 'light',
  description: 'latency at 200 records per second, compared with Apache Kafka',
  // The JVM compiles a method after a number of calls, so a light load needs a long warm-up.
  run: (comparison) => compareLatency(comparison, lightLoad, 240_000, latencyAndCpu),
};

export const keyed: Benchmark<ClusterComparison> = {
  name: 'keyed',
  description: 'latency at 5,000 records per second, compared with Apache Kafka',
  // This load can saturate a small machine, and the CPU time per record is then just the available time.
  run: (comparison) => compareLatency(comparison, keyedLoad, 90_000, latencyPercentiles),
};

/** Starts its own clusters, because a process keeps much of the memory that an earlier workload needed. */
export const memory: Benchmark = {
  name: 'memory',
  description: 'the memory of new brokers at 5,000 records per second, compared with Apache Kafka',
  rounds: 1,
  async run(context) {
    const contenders = products(context).map((product) => ({ name: productLabels[product.name], product }));
    const compared = await alternate(contenders, context, async ({ product }) => {
      await using stack = new AsyncDisposableStack();
      const clusters = [stack.use(await LiveCluster.start(product))];
      const { systems, measure } = await prepare(stack, { ...context, clusters }, { ...keyedLoad, runMs: 60_000 });
      return await measure(must(systems[0]));
    });
    return [peakMemory(compared, 'Memory of a broker at 5,000 records/s')];
  },
};

async function compareLatency(comparison: ClusterComparison, load: Workload, maxKafkaMs: number, rowsOf: Rows) {
  await using stack = new AsyncDisposableStack();
  const { systems, measure } = await prepare(stack, comparison, load);
  const slowWrites = watchSlowWrites(comparison);
  return await compareClusters(comparison, {
    systems,
    maxKafkaMs,
    measure,
    report: (compared) => [...measurementsOf(compared, rowsOf), slowWrites()],
  });
}

function measurementsOf(compared: readonly Series<TrafficSample>[], rowsOf: Rows): Measurement[] {
  const generatorLoads = compared.flatMap(({ samples }) => samples.map(({ generatorLoad }) => generatorLoad));
  return [
    ...rowsOf(compared, '1 KiB records'),
    peakMemory(compared, 'Memory of the largest broker'),
    { name: 'Load generator CPU, highest of all runs', unit: 'cores', values: generatorLoads, quantile: 1 },
  ];
}

function peakMemory(compared: Compared<TrafficSample>, name: string): Measurement {
  return compare(compared, ({ residentBytes }) => residentBytes / (1 << 20), { name, unit: 'MiB' });
}

export function latencyAndCpu(compared: Compared<TrafficSample>, name: string): Measurement[] {
  const cpu = { name: `${name}: broker CPU`, unit: 'µs/record' };
  return [
    ...latencyPercentiles(compared, name),
    compare(compared, ({ cpuSeconds, count }) => (1e6 * cpuSeconds) / count, cpu),
  ];
}

export function latencyPercentiles(compared: Compared<TrafficSample>, name: string): Measurement[] {
  const idleShare = Math.min(...compared.flatMap((series) => series?.samples.map((one) => one.idleShare) ?? []));
  return [
    compare(compared, ({ p50Ms }) => p50Ms, { name: `${name}: latency, p50`, unit: 'ms', idleShare }),
    compare(compared, ({ p99Ms }) => p99Ms, { name: `${name}: latency, p99`, unit: 'ms', idleShare }),
  ];
}

/** Creates the workload's topic on every cluster, and starts its generator. */
async function prepare(stack: AsyncDisposableStack, { clusters, scaled, note }: ClusterComparison, load: Workload) {
  const topic = stack.use(await createSharedTopic(clusters, { partitions: scaled(load.partitions) }));
  const generator = stack.use(new TrafficGenerator());
  const traffic = { producers: load.producers, consumers: 1, rate: scaled(load.rate), leadInMs: scaled(1000) };
  const measure = async (target: Target): Promise<TrafficSample> => {
    const sample = await generator.run(target, { ...traffic, topic: target.topic }, () => sleep(scaled(load.runMs)));
    const latency = `p50 ${sample.p50Ms.toFixed(1)} ms, p99 ${sample.p99Ms.toFixed(1)} ms`;
    note(`${target.name}: ${latency}, ${Math.round(100 * sample.idleShare)}% idle`);
    return sample;
  };
  const systems = clusters.map(({ name, pids, bootstrap }): Target => ({ name, pids, bootstrap, topic: topic.name }));
  return { systems, measure };
}
