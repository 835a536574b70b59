/**
 * Measures three nodes on one machine with replication factor 3, `min.insync.replicas=2` and acks=all. Runs Apache
 * Kafka's perf tools with the same options against Tidelog and Apache Kafka alternately, with a new topic for each run.
 * Also measures end-to-end latency on the idle cluster.
 *
 * On two cores, consume throughput is limited mostly by the perf tool. Fetching 400 MB takes 1.3 s. The tool's single
 * consumer thread computes for 1.0 s, waits 0.3 s for a CPU (the JIT compilers use the other core) and waits only 0.06
 * s for the brokers. The brokers use 0.45 s of CPU time. Half of that goes to two copies in the kernel, which Apache
 * Kafka avoids with sendfile.
 */
import { DeleteTopics } from '@tidelog/protocol';
import type { Benchmark, BenchmarkContext } from '../support/benchmark.ts';
import { tidelog } from '../support/broker-process.ts';
import { endToEndLatencies } from '../support/end-to-end.ts';
import { findKafka, type KafkaJars } from '../support/kafka-jars.ts';
import { createReplicated, LiveCluster } from '../support/live-cluster.ts';
import { consumePerf, producePerf, type PerfLoad } from '../support/perf-tools.ts';
import { resultOf, type BenchmarkResult, type Goal } from '../support/result.ts';
import { quantileOf } from '../support/statistics.ts';
import { waitUntilIdle } from '../support/wait-until-idle.ts';

interface Sample {
  readonly producedPerSecond: number;
  readonly cpuMicrosPerRecord: number;
  readonly consumedPerSecond: number;
}

/** Each workload takes about ten seconds, because the tools need the first seconds to warm up. */
const loads: readonly (PerfLoad & { readonly name: string })[] = [
  { name: '100 B', recordBytes: 100, records: 2_000_000 },
  { name: '1 KiB', recordBytes: 1024, records: 400_000 },
  { name: '10 KiB', recordBytes: 10_240, records: 50_000 },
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
      context.skip(`replication compared with Apache Kafka: ${jars.missing}`);
      return [];
    }
    await using ours = await LiveCluster.start(tidelog);
    await using theirs = await LiveCluster.start({ name: 'kafka', jars });
    const results: BenchmarkResult[] = [];
    const quiet = (): Promise<void> => waitUntilIdle(() => ours.cpuSeconds + theirs.cpuSeconds);
    for (const load of loads) {
      context.note(load.name);
      const pair = await alternate([ours, theirs], context, (cluster) => measure(cluster, load, { jars, quiet }));
      results.push(...resultsOf(load.name, pair));
    }
    context.note('end-to-end latency');
    const p99 = async (cluster: LiveCluster): Promise<number> => {
      await quiet();
      return quantileOf(await withTopic(cluster, (topic) => endToEndLatencies(cluster, topic, latencies)), 0.99);
    };
    const pair = await alternate([ours, theirs], context, p99);
    results.push(
      toResult('end-to-end latency, p99', 'ms', pair, (ms) => ms, { kind: 'atMost', value: 0.5, of: 'ratio' }),
    );
    return results;
  },
};

interface Pair<T> {
  readonly ours: readonly T[];
  readonly theirs: readonly T[];
}

/** Measures the two clusters alternately, after one warm-up run each. */
async function alternate<T>(
  [ours, theirs]: readonly [LiveCluster, LiveCluster],
  { rounds }: BenchmarkContext,
  measureOne: (cluster: LiveCluster) => Promise<T>,
): Promise<Pair<T>> {
  const pair: { ours: T[]; theirs: T[] } = { ours: [], theirs: [] };
  for (let round = -1; round < rounds; round++) {
    const own = await measureOne(ours);
    const other = await measureOne(theirs);
    if (round < 0) continue;
    pair.ours.push(own);
    pair.theirs.push(other);
  }
  return pair;
}

let topics = 0;

/** Calls `use` with a new topic name and deletes the topic afterwards. */
async function withTopic<T>(cluster: LiveCluster, use: (topic: string) => Promise<T>): Promise<T> {
  const topic = `replicated-${topics++}`;
  const result = await use(topic);
  await cluster.first.connection.send(DeleteTopics, { topicNames: [topic], timeoutMs: 10_000 }, { version: 5 });
  return result;
}

interface Machine {
  readonly jars: KafkaJars;
  /** Resolves when both clusters have finished the background work of the previous run. */
  readonly quiet: () => Promise<void>;
}

async function measure(cluster: LiveCluster, load: PerfLoad, { jars, quiet }: Machine): Promise<Sample> {
  return await withTopic(cluster, async (topic) => {
    await createReplicated(cluster.first.connection, topic, partitions);
    await quiet();
    const before = cluster.cpuSeconds;
    const target = { bootstrap: cluster.bootstrap, topic, jars };
    const producedPerSecond = await producePerf(target, load, settings);
    const cpuMicrosPerRecord = ((cluster.cpuSeconds - before) * 1e6) / load.records;
    await quiet();
    const consumedPerSecond = await consumePerf(target, load.records);
    if (consumedPerSecond === undefined)
      throw new Error(`ConsumerPerformance did not receive all records from ${cluster.name}`);
    return { producedPerSecond, cpuMicrosPerRecord, consumedPerSecond };
  });
}

function resultsOf(name: string, pair: Pair<Sample>): BenchmarkResult[] {
  const atLeast = (value: number): Goal => ({ kind: 'atLeast', value, of: 'ratio' });
  const cpuGoal: Goal = { kind: 'atMost', value: 0.4, of: 'ratio' };
  return [
    toResult(`produce, ${name}`, 'records/s', pair, (one) => one.producedPerSecond, atLeast(2)),
    toResult(`produce, ${name}: total broker CPU`, 'us/record', pair, (one) => one.cpuMicrosPerRecord, cpuGoal),
    toResult(`consume, ${name}`, 'records/s', pair, (one) => one.consumedPerSecond, atLeast(1.2)),
  ];
}

function toResult<T>(
  name: string,
  unit: string,
  pair: Pair<T>,
  of: (sample: T) => number,
  goal: Goal,
): BenchmarkResult {
  return resultOf({
    part: 'replication',
    name,
    unit,
    values: pair.ours.map(of),
    against: { name: 'Apache Kafka', values: pair.theirs.map(of) },
    goals: [goal],
  });
}
