/**
 * Measures three nodes on one machine with replication factor 3, `min.insync.replicas=2` and acks=all. Runs Apache
 * Kafka's perf tools with the same options against Tidelog and Apache Kafka alternately, with a new topic for each run.
 * Also measures end-to-end latency on the idle cluster.
 *
 * On two cores, the consumer tool limits the consume throughput: its single thread computes for three quarters of the
 * run, and its JIT compilers use the other core.
 */
import type { Benchmark } from '../support/benchmark.ts';
import { tidelog } from '../support/broker-process.ts';
import { endToEndLatencies } from '../support/end-to-end.ts';
import { findKafka, type KafkaJars } from '../support/kafka-jars.ts';
import { deleteTopic, newTopicName } from '../support/live-broker.ts';
import { createReplicated, LiveCluster } from '../support/live-cluster.ts';
import { compare, ratioAtMost, type Measurement } from '../support/measurement.ts';
import { consumePerf, producePerf, type PerfLoad } from '../support/perf-tools.ts';
import { waitUntilIdle } from '../support/quiet-machine.ts';
import { alternate, mapSamples } from '../support/rounds.ts';
import { quantileOf } from '../support/statistics.ts';
import { rateAndCpu, startWork, type Work } from '../support/work.ts';

/** Each workload takes ten seconds or more, because the tools need the first seconds to warm up. */
const loads = [
  { name: '100 B', recordBytes: 100, records: 2_000_000, cpuGoal: undefined },
  { name: '1 KiB', recordBytes: 1024, records: 400_000, cpuGoal: ratioAtMost(0.25) },
  { name: '10 KiB', recordBytes: 10_240, records: 50_000, cpuGoal: undefined },
] as const;
/** All workloads run the same code in the brokers, so one of them is enough to warm it up. */
const warmUpLoad = loads[1];
const partitions = 6;
const latencies = 5000;
const settings = ['acks=all', 'enable.idempotence=true'];

export const replication: Benchmark = {
  name: 'replication',
  description: 'three replicas with acks=all: throughput and end-to-end latency, compared with Apache Kafka',
  async run({ rounds, scaled, skip, note }) {
    const jars = findKafka();
    if ('missing' in jars) {
      skip(`all measurements, which use Apache Kafka's tools: ${jars.missing}`);
      return [];
    }
    await using ours = await LiveCluster.start(tidelog);
    await using theirs = await LiveCluster.start({ name: 'kafka', jars });
    const clusters = [ours, theirs];
    const machine = { jars, quiet: () => waitUntilIdle([...ours.pids, ...theirs.pids]) };
    const run = (cluster: LiveCluster, { recordBytes, records }: PerfLoad): Promise<Sample> =>
      withTopic(cluster, (topic) => measure(cluster, topic, { recordBytes, records: scaled(records) }, machine));
    note('warm-up');
    for (const cluster of clusters) await run(cluster, warmUpLoad);
    const measurements: Measurement[] = [];
    for (const { name, cpuGoal, ...load } of loads) {
      note(name);
      const compared = await alternate(clusters, { rounds }, (cluster) => run(cluster, load));
      const produced = mapSamples(compared, (samples) => samples.map((sample) => sample.produced));
      const consumed = mapSamples(compared, (samples) => samples.map((sample) => sample.consumed));
      measurements.push(
        ...rateAndCpu(produced, { name: `Produce ${name}`, counts: 'records', cpuGoal }),
        ...rateAndCpu(consumed, { name: `Consume ${name}`, counts: 'records' }),
      );
    }
    note('end-to-end latency');
    const latency = await alternate(clusters, { rounds, warmUpRounds: 1 }, async (cluster) => {
      await machine.quiet();
      return await withTopic(cluster, (topic) => endToEndLatencies(cluster, topic, scaled(latencies)));
    });
    const p99 = { name: 'End-to-end latency, p99', unit: 'ms' };
    return [...measurements, compare(latency, (ms) => quantileOf(ms, 0.99), p99)];
  },
};

/** Calls `use` with a new topic name and deletes the topic afterwards. */
async function withTopic<T>(cluster: LiveCluster, use: (topic: string) => Promise<T>): Promise<T> {
  const topic = newTopicName();
  const result = await use(topic);
  await deleteTopic(cluster.first.connection, topic);
  return result;
}

interface Sample {
  readonly produced: Work;
  readonly consumed: Work;
}

interface Machine {
  readonly jars: KafkaJars;
  /** Resolves when both clusters have finished the background work of the previous run. */
  readonly quiet: () => Promise<void>;
}

async function measure(cluster: LiveCluster, topic: string, load: PerfLoad, { jars, quiet }: Machine): Promise<Sample> {
  await createReplicated(cluster.first.connection, topic, partitions);
  const target = { bootstrap: cluster.bootstrap, topic, jars };
  const workOf = async (runTool: () => Promise<number>): Promise<Work> => {
    await quiet();
    const endWork = startWork(cluster.pids);
    const perSecond = await runTool();
    return endWork(load.records, load.records / perSecond);
  };
  return {
    produced: await workOf(() => producePerf(target, load, settings)),
    consumed: await workOf(() => consumePerf(target, load.records)),
  };
}
