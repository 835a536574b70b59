/**
 * Partition counts, replication factors and topic configs used to create the coordinators' topics. They come from
 * `offsets.topic.*`, `transaction.state.log.*` and `share.coordinator.state.topic.*`.
 */
import { offsetsTopic, shareStateTopic, transactionTopic } from '@tidelog/coordinator';
import type { TopicSpec } from './topic-creation.ts';

export interface InternalTopicConfig {
  /** offsets.topic.num.partitions */
  readonly offsetsTopicNumPartitions: number;
  /** offsets.topic.replication.factor */
  readonly offsetsTopicReplicationFactor: number;
  /** offsets.topic.segment.bytes */
  readonly offsetsTopicSegmentBytes: number;
  /** transaction.state.log.num.partitions */
  readonly transactionTopicNumPartitions: number;
  /** transaction.state.log.replication.factor */
  readonly transactionTopicReplicationFactor: number;
  /** transaction.state.log.min.isr */
  readonly transactionTopicMinIsr: number;
  /** transaction.state.log.segment.bytes */
  readonly transactionTopicSegmentBytes: number;
  /** share.coordinator.state.topic.num.partitions */
  readonly shareTopicNumPartitions: number;
  /** share.coordinator.state.topic.replication.factor */
  readonly shareTopicReplicationFactor: number;
  /** share.coordinator.state.topic.min.isr */
  readonly shareTopicMinIsr: number;
  /** share.coordinator.state.topic.segment.bytes */
  readonly shareTopicSegmentBytes: number;
}

/**
 * Returns the spec of `__transaction_state`. Unclean leader election is disabled, because a lagging leader could lose a
 * commit or abort decision.
 */
export function transactionTopicSpec(config: InternalTopicConfig): TopicSpec {
  return {
    name: transactionTopic,
    numPartitions: config.transactionTopicNumPartitions,
    replicationFactor: config.transactionTopicReplicationFactor,
    configs: [
      { name: 'cleanup.policy', value: 'compact' },
      { name: 'compression.type', value: 'uncompressed' },
      { name: 'min.insync.replicas', value: String(config.transactionTopicMinIsr) },
      { name: 'segment.bytes', value: String(config.transactionTopicSegmentBytes) },
      { name: 'unclean.leader.election.enable', value: 'false' },
    ],
  };
}

export function offsetsTopicSpec(config: InternalTopicConfig): TopicSpec {
  return {
    name: offsetsTopic,
    numPartitions: config.offsetsTopicNumPartitions,
    replicationFactor: config.offsetsTopicReplicationFactor,
    configs: [
      { name: 'cleanup.policy', value: 'compact' },
      { name: 'compression.type', value: 'producer' },
      { name: 'segment.bytes', value: String(config.offsetsTopicSegmentBytes) },
    ],
  };
}

/** A snapshot takes 20 bytes per range, so a share-partition with 100,000 scattered waiting records needs 4 MB. */
const maxShareSnapshotBytes = 16 * 1024 * 1024;

/**
 * Returns the spec of `__share_group_state`. The topic is not compacted, because all update records of a
 * share-partition have the same key. The share coordinator deletes the records that snapshots have made obsolete.
 */
export function shareStateTopicSpec(config: InternalTopicConfig): TopicSpec {
  return {
    name: shareStateTopic,
    numPartitions: config.shareTopicNumPartitions,
    replicationFactor: config.shareTopicReplicationFactor,
    configs: [
      { name: 'cleanup.policy', value: 'delete' },
      { name: 'compression.type', value: 'producer' },
      { name: 'max.message.bytes', value: String(maxShareSnapshotBytes) },
      { name: 'min.insync.replicas', value: String(config.shareTopicMinIsr) },
      { name: 'retention.bytes', value: '-1' },
      { name: 'retention.ms', value: '-1' },
      { name: 'segment.bytes', value: String(config.shareTopicSegmentBytes) },
      { name: 'unclean.leader.election.enable', value: 'false' },
    ],
  };
}
