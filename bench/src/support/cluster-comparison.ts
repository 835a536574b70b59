/** Compares a Tidelog cluster with an Apache Kafka cluster. Both keep running, so that Kafka stays warmed up. */
import { Kafka, type NewTopic } from '@tidelog/client';
import type { BenchmarkContext } from './benchmark.ts';
import { deleteTopic, newTopicName } from './live-broker.ts';
import type { LiveCluster } from './live-cluster.ts';
import type { Series } from './measurement.ts';
import { waitUntilIdle } from './quiet-machine.ts';
import { alternate } from './rounds.ts';
import { warmUp } from './warm-up.ts';

export interface ClusterComparison extends BenchmarkContext {
  /** Tidelog, followed by Kafka if it is available. */
  readonly clusters: readonly LiveCluster[];
}

/** Warms up the clusters with `warmUpRun`, and then runs `measure` on them alternately. */
export async function compareClusters<Sample>(
  comparison: ClusterComparison,
  measure: (cluster: LiveCluster) => Promise<Sample>,
  warmUpRun: (cluster: LiveCluster) => Promise<unknown> = measure,
): Promise<{ readonly compared: Series<Sample>[]; readonly jitShare: number | undefined }> {
  const { clusters, rounds } = comparison;
  const jitShare = await warmUp(clusters, comparison, warmUpRun);
  const compared = await alternate(clusters, { rounds }, async (cluster) => {
    await waitUntilIdle(clusters.flatMap(({ pids }) => pids));
    return await measure(cluster);
  });
  return { compared, jitShare };
}

/** Creates a topic with the same name on every cluster. Disposing of the result deletes it. */
export async function createSharedTopic(
  clusters: readonly LiveCluster[],
  topicFor: NewTopic | ((cluster: LiveCluster) => NewTopic),
): Promise<AsyncDisposable & { readonly name: string }> {
  const name = newTopicName();
  for (const cluster of clusters) {
    await using kafka = new Kafka(cluster.bootstrap);
    await kafka.admin.createTopics({ [name]: typeof topicFor === 'function' ? topicFor(cluster) : topicFor });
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
