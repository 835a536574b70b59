/**
 * Confirms that a broker is still the leader, before the consumer acts on its OFFSET_OUT_OF_RANGE.
 *
 * A leader that has been replaced without noticing it returns that error for offsets that its successor has written. A
 * position with a leader epoch is never fetched from such a broker (KIP-320). But a seek has no epoch, and neither has
 * an offset that kafkajs or an offset reset has committed. Any successor is one of the replicas, and knows of its own
 * election, so the consumer requests the metadata from each of them.
 */
import { zeroUuid, type TopicPartition } from '@tidelog/base';
import { Metadata } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';

/** Updates the cached leaders from all replicas that are not fenced. Rejects if one of them does not respond. */
export async function refreshFromReplicas(cluster: Cluster, partitions: readonly TopicPartition[]): Promise<void> {
  const { image } = cluster.metadata;
  const names = [...new Set(partitions.map(({ topic }) => topic))];
  await cluster.metadata.ensureFresh(names);
  const replicas = partitions.flatMap(({ topic, partition }) => {
    return image.topics.get(topic)?.partitions[partition]?.replicas ?? [];
  });
  const unfenced = [...new Set(replicas)].filter((nodeId) => image.brokers.has(nodeId));
  await Promise.all(unfenced.map((nodeId) => refreshFrom(cluster, nodeId, names)));
}

async function refreshFrom(cluster: Cluster, nodeId: number, names: readonly string[]): Promise<void> {
  const { image } = cluster.metadata;
  const request = { topics: names.map((name) => ({ name, topicId: zeroUuid })), allowAutoTopicCreation: false };
  const response = await cluster.requestOnce(routeTo.broker(nodeId), Metadata, request);
  for (const { name, topicId, partitions } of response.topics) {
    if (name === null || image.topics.get(name)?.topicId !== topicId) continue;
    for (const { partitionIndex, leaderId, leaderEpoch } of partitions)
      image.updateLeader(name, partitionIndex, { leaderId, leaderEpoch });
  }
}
