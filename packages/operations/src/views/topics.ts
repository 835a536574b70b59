/** Schemas of the topic views: topics, partitions and configuration. */
import { Type } from 'typebox';
import { count, oneOf, orNull, textOrNull, type Shape } from './shape.ts';

const summary = {
  name: Type.String(),
  isInternal: Type.Boolean(),
  partitions: count(),
  replicationFactor: count(),
  offline: count('The number of partitions without a leader'),
  underReplicated: count('The number of partitions whose ISR is smaller than their replica set'),
  bytes: count('The size of the topic in bytes, counting one replica of each partition'),
};
export const TopicSummary = Type.Object({ ...summary, isQueue: Type.Boolean() });
export type TopicSummary = Shape<typeof TopicSummary>;

const PartitionView = Type.Object({
  partition: count(),
  leaderId: Type.Integer({ description: "The leader's broker ID, or -1 if there is none" }),
  leaderEpoch: Type.Integer(),
  replicas: Type.Array(Type.Integer()),
  inSyncReplicas: Type.Array(Type.Integer()),
  startOffset: Type.Optional(count('The log start offset. Absent while the partition has no leader')),
  endOffset: Type.Optional(count()),
  bytes: count('The size of the largest replica in bytes'),
  remoteBytes: Type.Optional(count('The size in the bucket in bytes. Absent if nothing has been uploaded')),
  remoteEndOffset: Type.Optional(count('The offset after the last record in an uploaded segment')),
});
export type PartitionView = Shape<typeof PartitionView>;

export const TopicView = Type.Object({
  ...summary,
  topicId: Type.String(),
  partitionList: Type.Array(PartitionView),
});
export type TopicView = Shape<typeof TopicView>;

export const NewTopic = Type.Object(
  {
    name: Type.String(),
    partitions: Type.Optional(Type.Integer({ minimum: 1 })),
    replicationFactor: Type.Optional(Type.Integer({ minimum: 1 })),
    configs: Type.Optional(Type.Record(Type.String(), Type.String())),
  },
  { additionalProperties: false, description: "Omitted fields use the cluster's defaults" },
);
export type NewTopic = Shape<typeof NewTopic>;

export const PartitionCount = Type.Object(
  { count: Type.Integer({ minimum: 1, description: 'The new total number of partitions' }) },
  { additionalProperties: false },
);
export type PartitionCount = Shape<typeof PartitionCount>;

export const ConfigView = Type.Object({
  name: Type.String(),
  value: orNull(Type.String(), { description: 'The effective value, or null if it is sensitive or not set' }),
  type: Type.String(),
  source: oneOf(
    ['here', 'broker', 'cluster', 'file', 'default'],
    'The source of the value. "here" means an override on this topic or broker',
  ),
  inherited: orNull(Type.String(), {
    description: 'The value that applies without an override on this topic or broker',
  }),
  isReadOnly: Type.Boolean({ description: 'True if changing the key requires a broker restart' }),
  isClusterWide: Type.Boolean({ description: 'True for a key of a broker that can have a default for all brokers' }),
  isSensitive: Type.Boolean(),
  documentation: Type.String(),
});
export type ConfigView = Shape<typeof ConfigView>;

export const ConfigChanges = Type.Record(Type.String(), textOrNull(), {
  description: 'The new values by configuration key. Null removes the override',
});
export type ConfigChanges = Shape<typeof ConfigChanges>;

export const ConfigPreview = Type.Object({
  warnings: Type.Array(Type.String(), { description: 'The existing records that the change can delete' }),
});
export type ConfigPreview = Shape<typeof ConfigPreview>;
