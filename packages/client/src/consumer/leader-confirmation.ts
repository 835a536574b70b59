/**
 * Confirms that a broker is still the leader, before the consumer acts on its OFFSET_OUT_OF_RANGE.
 *
 * A leader that has been replaced without noticing it returns that error for offsets that its successor has written. A
 * position with a leader epoch is never fetched from such a broker (KIP-320). But a seek has no epoch, and neither has
 * an offset that kafkajs or an offset reset has committed. Any successor is one of the replicas, and knows of its own
 * election, so the consumer requests the metadata from each of them.
 */
import { earliest, getOrCreate, zeroUuid, type TopicPartition } from '@tidelog/base';
import { Metadata } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { offsetLookups, type OffsetLookups } from './leader-lookups.ts';

/** Serves the partitions of one fetch response. They share requests, but each waits only for its own replicas. */
export class LeaderConfirmation {
  readonly #cluster: Cluster;
  readonly #offsets: OffsetLookups;
  /** The Metadata requests, by node ID and topic. */
  readonly #refreshes = new Map<string, Promise<void>>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#offsets = offsetLookups(cluster, { isReadCommitted: false });
  }

  /**
   * Updates the cached leader from all replicas that are not fenced, and rejects if one of them does not respond. A
   * position below the log start offset needs no confirmation, because a former leader lacks only the end of the log.
   */
  async refresh({ topic, partition }: TopicPartition, position: number): Promise<void> {
    const cluster = this.#cluster;
    const logStart = await this.#offsets.find({ topic, partition, timestamp: earliest });
    if (position < logStart.offset) return;
    await cluster.metadata.ensureFresh([topic]);
    const { topics, brokers } = cluster.metadata.image;
    const replicas = topics.get(topic)?.partitions[partition]?.replicas ?? [];
    const refreshes = replicas
      .filter((nodeId) => brokers.has(nodeId))
      .map((nodeId) => getOrCreate(this.#refreshes, `${nodeId} ${topic}`, () => refreshFrom(cluster, nodeId, topic)));
    await Promise.all(refreshes);
  }
}

async function refreshFrom(cluster: Cluster, nodeId: number, topic: string): Promise<void> {
  const { image } = cluster.metadata;
  const request = { topics: [{ name: topic, topicId: zeroUuid }], allowAutoTopicCreation: false };
  const response = await cluster.requestOnce(routeTo.broker(nodeId), Metadata, request);
  for (const { name, topicId, partitions } of response.topics) {
    if (name === null || image.topics.get(name)?.topicId !== topicId) continue;
    for (const { partitionIndex, leaderId, leaderEpoch } of partitions)
      image.updateLeader(name, partitionIndex, { leaderId, leaderEpoch });
  }
}
