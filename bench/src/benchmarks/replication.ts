/**
 * Measures three nodes on one machine with replication factor 3, `min.insync.replicas=2` and acks=all. Runs Apache
 * Kafka's perf tools with the same options against Tidelog and Apache Kafka alternately.
 * Also measures end-to-end latency on the idle cluster.
 *
 * On two cores, the consumer tool limits the consume throughput: its single thread computes for three quarters of the
 * run, and its JIT compilers use the other core.
 */
import type { Benchmark } from '../support/benchmark.ts';
import { deleteQuickly, tidelog } from '../support/broker-process.ts';
import {
  compareClusters,
  createSharedTopic,
  withTopic,
  type ClusterComparison,
} from '../support/cluster-comparison.ts';
import { endToEndLatencies } from '../support/end-to-end.ts';
import { findKafka, type KafkaJars } from '../support/kafka-jars.ts';
import { LiveCluster } from '../support/live-cluster.ts';
import { compare, ratioAtMost, type Goal, type Measurement } from '../support/measurement.ts';
import { consumePerf, producePerf, type PerfLoad } from '../support/perf-tools.ts';
import { quantileOf } from '../support/statistics.ts';
import { withJitShare } from '../support/warm-up.ts';
import { rateAndCpu, startWork, type Work } from '../support/work.ts';

interface Load extends PerfLoad {
  readonly name: string;
  readonly cpuGoal?: Goal;
}

interface Comparison extends ClusterComparison {
  readonly jars: KafkaJars;
}

/** Each workload takes ten seconds or more, because the tools need the first seconds to warm up. */
const loads: readonly Load[] = [
  { name: '100 B', recordBytes: 100, records: 2_000_000 },
  { name: '1 KiB', recordBytes: 1024, records: 400_000, cpuGoal: ratioAtMost(0.25) },
  { name: '10 KiB', recordBytes: 10_240, records: 25_000 },
];
const partitions = 6;
const latencies = 5000;
const settings = ['acks=all', 'enable.idempotence=true'];

export const replication: Benchmark = {
  name: 'replication',
  description: 'three replicas with acks=all: throughput and end-to-end latency, compared with Apache Kafka',
  async run(context) {
    const jars = findKafka();
    if ('missing' in jars) {
      context.skip(`all measurements, which use Apache Kafka's tools: ${jars.missing}`);
      return [];
    }
    await using ours = await LiveCluster.start(tidelog, deleteQuickly);
    await using theirs = await LiveCluster.start({ name: 'kafka', jars }, deleteQuickly);
    const comparison = { ...context, clusters: [ours, theirs], jars };
    const measurements: Measurement[] = [];
    const scaled = loads.map((load) => ({ ...load, records: context.scaled(load.records) }));
    for (const load of scaled) measurements.push(...(await produce(comparison, load)));
    // Consuming is cheap for a broker, so it needs the longest warm-up, and benefits from that of producing.
    for (const load of scaled) measurements.push(...(await consume(comparison, load)));
    return [...measurements, ...(await idleLatency(comparison))];
  },
};

async function produce(comparison: Comparison, load: Load): Promise<Measurement[]> {
  const description = { name: `Produce ${load.name}`, counts: 'records', cpuGoal: load.cpuGoal } as const;
  comparison.note(description.name);
  const { compared, jitShare } = await compareClusters(comparison, (cluster) =>
    withTopic(cluster, { partitions }, (topic) => {
      const target = { bootstrap: cluster.bootstrap, topic, jars: comparison.jars };
      return workOf(cluster, load, () => producePerf(target, load, settings));
    }),
  );
  return withJitShare(jitShare, rateAndCpu(compared, description));
}

async function consume(comparison: Comparison, load: Load): Promise<Measurement[]> {
  const { clusters, jars, note } = comparison;
  const description = { name: `Consume ${load.name}`, counts: 'records' } as const;
  note(description.name);
  await using topic = await createSharedTopic(clusters, { partitions });
  const targetOf = ({ bootstrap }: LiveCluster) => ({ bootstrap, topic: topic.name, jars });
  for (const cluster of clusters) {
    await producePerf(targetOf(cluster), load, settings);
    // A run has only a few hundred fetch requests, and the JVM optimizes a method after thousands of calls. One run
    // with small fetches shortens the warm-up that follows.
    await consumePerf(targetOf(cluster), load.records, ['--fetch-size', '1']);
  }
  const { compared, jitShare } = await compareClusters(comparison, (cluster) =>
    workOf(cluster, load, () => consumePerf(targetOf(cluster), load.records)),
  );
  return withJitShare(jitShare, rateAndCpu(compared, description));
}

async function idleLatency(comparison: Comparison): Promise<Measurement[]> {
  const description = { name: 'End-to-end latency, p99', unit: 'ms' };
  comparison.note(description.name);
  const { compared, jitShare } = await compareClusters(comparison, (cluster) =>
    withTopic(cluster, { partitions: 1 }, (topic) => endToEndLatencies(cluster, topic, comparison.scaled(latencies))),
  );
  return withJitShare(jitShare, [compare(compared, (ms) => quantileOf(ms, 0.99), description)]);
}

/** Measures the brokers while a tool runs. The tool reports its rate in records per second. */
async function workOf({ pids }: LiveCluster, { records }: PerfLoad, runTool: () => Promise<number>): Promise<Work> {
  const endWork = startWork(pids);
  return endWork(records, records / (await runTool()));
}
