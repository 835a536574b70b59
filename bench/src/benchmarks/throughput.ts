/**
 * Measures three nodes on one machine with replication factor 3, `min.insync.replicas=2` and acks=all. Runs Apache
 * Kafka's perf tools with the same options against Tidelog and Apache Kafka alternately.
 *
 * On two cores, the consumer tool limits the consume throughput: its single thread computes for three quarters of the
 * run, and its JIT compilers use the other core.
 */
import type { Benchmark } from '../support/benchmark.ts';
import {
  compareClusters,
  createSharedTopic,
  watchSlowWrites,
  withTopic,
  type ClusterComparison,
} from '../support/cluster-comparison.ts';
import { findKafka, type KafkaJars } from '../support/kafka-jars.ts';
import type { LiveCluster } from '../support/live-cluster.ts';
import type { Measurement } from '../support/measurement.ts';
import { consumePerf, producePerf, type PerfLoad } from '../support/perf-tools.ts';
import { rateAndCpu, startWork, type Work } from '../support/work.ts';

/** Producing each load takes ten seconds or more, because the tool needs the first seconds to warm up. */
const small = { name: '100 B records', recordBytes: 100, records: 2_000_000 };
const medium = { name: '1 KiB records', recordBytes: 1024, records: 400_000 };
const partitions = 6;
const settings = ['acks=all', 'enable.idempotence=true'];
const maxKafkaMs = 40_000;

export const produce: Benchmark<ClusterComparison> = {
  name: 'produce',
  description: "the throughput of Kafka's producer tool, compared with Apache Kafka",
  async run(comparison) {
    const jars = findKafka();
    if ('missing' in jars) return [];
    const load = { ...medium, records: comparison.scaled(medium.records) };
    const slowWrites = watchSlowWrites(comparison);
    return await compareClusters(comparison, {
      systems: comparison.clusters,
      maxKafkaMs,
      measure: (cluster) =>
        withTopic(cluster, { partitions }, (topic) =>
          workOf(cluster, load, () => producePerf({ bootstrap: cluster.bootstrap, topic, jars }, load, settings)),
        ),
      report: (compared) => [...rateAndCpu(compared, { name: load.name, counts: 'records' }), slowWrites()],
    });
  },
};

export const consume: Benchmark<ClusterComparison> = {
  name: 'consume',
  description: "the throughput of Kafka's consumer tool, compared with Apache Kafka",
  async run(comparison) {
    const jars = findKafka();
    if ('missing' in jars) return [];
    return [...(await consumeLoad(comparison, jars, small)), ...(await consumeLoad(comparison, jars, medium))];
  },
};

async function consumeLoad(comparison: ClusterComparison, jars: KafkaJars, full: typeof small): Promise<Measurement[]> {
  const { clusters, scaled } = comparison;
  const load = { ...full, records: scaled(full.records) };
  await using topic = await createSharedTopic(clusters, { partitions });
  const targetOf = ({ bootstrap }: LiveCluster) => ({ bootstrap, topic: topic.name, jars });
  for (const cluster of clusters) await producePerf(targetOf(cluster), load, settings);
  return await compareClusters(comparison, {
    systems: clusters,
    maxKafkaMs,
    measure: (cluster) => workOf(cluster, load, () => consumePerf(targetOf(cluster), load.records)),
    report: (compared) => rateAndCpu(compared, { name: load.name, counts: 'records' }),
  });
}

/** Measures the brokers while a tool runs. The tool reports its rate in records per second. */
async function workOf({ pids }: LiveCluster, { records }: PerfLoad, runTool: () => Promise<number>): Promise<Work> {
  const endWork = startWork(pids);
  return endWork(records, records / (await runTool()));
}
