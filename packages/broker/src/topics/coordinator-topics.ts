/**
 * Partition counts, replication factors and topic configs used to create the coordinators' topics. They come from
 * `offsets.topic.*`, `transaction.state.log.*` and `share.coordinator.state.topic.*`.
 */
import type { BrokerSettings } from '@tidelog/config';
import { offsetsTopic, schemaRegistryTopic, shareStateTopic, transactionTopic } from '@tidelog/base';
import { schemaRegistryTopicConfigs } from '@tidelog/metadata';
import type { TopicSpec } from './topic-creation.ts';

/**
 * Returns the spec of `__transaction_state`. Unclean leader election is disabled, because a lagging leader could lose a
 * commit or abort decision.
 */
export function transactionTopicSpec(settings: BrokerSettings): TopicSpec {
  return {
    name: transactionTopic,
    numPartitions: settings['transaction.state.log.num.partitions'],
    replicationFactor: settings['transaction.state.log.replication.factor'],
    configs: [
      { name: 'cleanup.policy', value: 'compact' },
      { name: 'compression.type', value: 'uncompressed' },
      { name: 'min.insync.replicas', value: String(settings['transaction.state.log.min.isr']) },
      { name: 'segment.bytes', value: String(settings['transaction.state.log.segment.bytes']) },
      { name: 'unclean.leader.election.enable', value: 'false' },
    ],
  };
}

export function offsetsTopicSpec(settings: BrokerSettings): TopicSpec {
  return {
    name: offsetsTopic,
    numPartitions: settings['offsets.topic.num.partitions'],
    replicationFactor: settings['offsets.topic.replication.factor'],
    configs: [
      { name: 'cleanup.policy', value: 'compact' },
      { name: 'compression.type', value: 'producer' },
      { name: 'segment.bytes', value: String(settings['offsets.topic.segment.bytes']) },
    ],
  };
}

/** A snapshot takes 20 bytes per range, so a share-partition with 100,000 scattered waiting records needs 4 MB. */
const maxShareSnapshotBytes = 16 * 1024 * 1024;

/**
 * Returns the spec of `__share_group_state`. The topic is not compacted, because all update records of a
 * share-partition have the same key. The share coordinator deletes the records that snapshots have made obsolete.
 */
export function shareStateTopicSpec(settings: BrokerSettings): TopicSpec {
  return {
    name: shareStateTopic,
    numPartitions: settings['share.coordinator.state.topic.num.partitions'],
    replicationFactor: settings['share.coordinator.state.topic.replication.factor'],
    configs: [
      { name: 'cleanup.policy', value: 'delete' },
      { name: 'compression.type', value: 'producer' },
      { name: 'max.message.bytes', value: String(maxShareSnapshotBytes) },
      { name: 'min.insync.replicas', value: String(settings['share.coordinator.state.topic.min.isr']) },
      { name: 'retention.bytes', value: '-1' },
      { name: 'retention.ms', value: '-1' },
      { name: 'segment.bytes', value: String(settings['share.coordinator.state.topic.segment.bytes']) },
      { name: 'unclean.leader.election.enable', value: 'false' },
    ],
  };
}

/** Returns the spec of `__schema_registry`. Its segments are small, so that a broker loads few obsolete records. */
export function schemaRegistryTopicSpec(settings: BrokerSettings): TopicSpec {
  const configs = {
    ...schemaRegistryTopicConfigs,
    'compression.type': 'producer',
    'min.insync.replicas': String(schemaRegistryMinIsr(settings)),
    'segment.bytes': String(16 * 1024 * 1024),
  };
  return {
    name: schemaRegistryTopic,
    numPartitions: 1,
    replicationFactor: settings['offsets.topic.replication.factor'],
    configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
  };
}

export function schemaRegistryMinIsr(settings: BrokerSettings): number {
  return Math.min(settings['transaction.state.log.min.isr'], settings['offsets.topic.replication.factor']);
}
