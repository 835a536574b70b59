/** Compares a Tidelog cluster with an Apache Kafka cluster. Both keep running, so that Kafka stays warmed up. */
import { Kafka, type NewTopic } from '@tidelog/client';
import { must } from '@tidelog/base';
import type { BenchmarkContext } from './benchmark.ts';
import { deleteTopic, newTopicName } from './live-broker.ts';
import type { LiveCluster } from './live-cluster.ts';
import { kafkaLabel, maxJitShare, type Measurement, type Series } from './measurement.ts';
import { waitUntilIdle } from './quiet-machine.ts';
import { alternate, mapSamples } from './rounds.ts';
import { startJitShare, warmUp } from './warm-up.ts';

export interface ClusterComparison extends BenchmarkContext {
  /** Tidelog, followed by Kafka if it is available. */
  readonly clusters: readonly LiveCluster[];
}

/** A cluster under the name that its samples get. One cluster can take part twice, with different topics. */
type Contender = Pick<LiveCluster, 'name' | 'pids'>;

/** `LogWriter` logs this text when it enters the slow-write mode. A metrics scrape would disturb the measurement. */
const slowWriteMessage = 'switching to asynchronous writes';

interface Plan<System, Sample> {
  readonly systems: readonly System[];
  /** The limit of Kafka's warm-up on this workload, which follows that of the new clusters. */
  readonly maxKafkaMs: number;
  /** How long Tidelog warms up on this workload. Defaults to 10 seconds. */
  readonly tidelogMs?: number;
  readonly measure: (system: System) => Promise<Sample>;
  readonly report: (compared: readonly Series<Sample>[]) => Measurement[];
}

/**
 * Warms up the systems and measures them alternately. Repeats the rounds in which Kafka was still compiling, and adds
 * its highest JIT share in the remaining rounds to the results.
 */
export async function compareClusters<System extends Contender, Sample>(
  comparison: ClusterComparison,
  { systems, maxKafkaMs, tidelogMs = 10_000, measure, report }: Plan<System, Sample>,
): Promise<Measurement[]> {
  const { clusters, rounds, note } = comparison;
  await warmUp(systems, { ...comparison, tidelogMs, maxKafkaMs }, measure);
  note('the warm-up has ended');
  const measureWithJit = async (system: System) => {
    await waitUntilIdle(clusters.flatMap(({ pids }) => pids));
    const endJitShare = system.name === kafkaLabel ? startJitShare(system) : () => 0;
    const sample = await measure(system);
    return { sample, jitShare: endJitShare() };
  };
  const isCold = ({ jitShare }: { readonly jitShare: number }): boolean => jitShare >= maxJitShare;
  const series = await alternate(systems, { rounds, isCold }, measureWithJit);
  const jitShare = Math.max(...series.flatMap(({ samples }) => samples.map((one) => one.jitShare)));
  const compared = mapSamples(series, (samples) => samples.map(({ sample }) => sample));
  return report(compared).map((one) => (one.baseline?.name === kafkaLabel ? { ...one, jitShare } : one));
}

/** Returns a function that reports how often Tidelog's brokers have entered the slow-write mode since this call. */
export function watchSlowWrites({ clusters: [own] }: ClusterComparison): () => Measurement {
  const count = (): number => must(own).countInLogs(slowWriteMessage);
  const before = count();
  return () => ({ name: 'Switches to the slow-write mode', unit: 'in total', values: [count() - before] });
}

/** Creates a topic with the same name on every cluster. Disposing of the result deletes it. */
export async function createSharedTopic(
  clusters: readonly LiveCluster[],
  spec: NewTopic,
): Promise<AsyncDisposable & { readonly name: string }> {
  const name = newTopicName();
  for (const cluster of clusters) {
    await using kafka = new Kafka(cluster.bootstrap);
    await kafka.admin.createTopics({ [name]: spec });
    await cluster.waitUntilKnown(name);
    // The client retries this request until every leader serves its partitions.
    await kafka.admin.listOffsets({ [name]: 'latest' });
  }
  const deleteEverywhere = async (): Promise<void> => {
    for (const { first } of clusters) await deleteTopic(first.connection, name);
  };
  return { name, [Symbol.asyncDispose]: deleteEverywhere };
}

/** Calls `use` with the name of a new topic, and deletes the topic afterwards. */
export async function withTopic<T>(cluster: LiveCluster, spec: NewTopic, use: (topic: string) => Promise<T>) {
  await using topic = await createSharedTopic([cluster], spec);
  await waitUntilIdle(cluster.pids);
  return await use(topic.name);
}
