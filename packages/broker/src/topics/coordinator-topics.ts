/**
 * Partition counts, replication factors and topic configs used to create `__consumer_offsets` and
 * `__transaction_state`. They come from `offsets.topic.*` and `transaction.state.log.*`.
 */
import { offsetsTopic, transactionTopic } from '@tidelog/coordinator';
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
