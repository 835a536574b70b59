/** Topics, their partitions and their settings. */
import { Type } from 'typebox';
import { count, oneOf, orNull, textOrNull, type Shape } from './shape.ts';

const summary = {
  name: Type.String(),
  isInternal: Type.Boolean(),
  partitions: count(),
  replicationFactor: count(),
  offline: count('Partitions without a leader'),
  underReplicated: count('Partitions with fewer replicas in sync than they have'),
  bytes: count('Of one replica of each partition'),
};
export const TopicSummary = Type.Object(summary);
export type TopicSummary = Shape<typeof TopicSummary>;

const PartitionView = Type.Object({
  partition: count(),
  leaderId: Type.Integer({ description: '-1: none' }),
  leaderEpoch: Type.Integer(),
  replicas: Type.Array(Type.Integer()),
  inSyncReplicas: Type.Array(Type.Integer()),
  startOffset: Type.Optional(count('Not there while nobody leads the partition')),
  endOffset: Type.Optional(count()),
  bytes: count('Of its largest replica'),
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
  { additionalProperties: false, description: "What is left out is as the cluster's own configuration has it" },
);
export type NewTopic = Shape<typeof NewTopic>;

export const PartitionCount = Type.Object(
  { count: Type.Integer({ minimum: 1, description: 'How many there shall be in all' }) },
  { additionalProperties: false },
);
export type PartitionCount = Shape<typeof PartitionCount>;

export const ConfigView = Type.Object({
  name: Type.String(),
  value: orNull(Type.String(), { description: 'Null where it is a secret' }),
  type: Type.String(),
  source: oneOf(['here', 'broker', 'cluster', 'file', 'default'], 'Where the value is from'),
  inherited: orNull(Type.String(), { description: 'What it would be if it were not set here' }),
  isReadOnly: Type.Boolean({ description: 'It takes a restart' }),
  isSensitive: Type.Boolean(),
  documentation: Type.String(),
});
export type ConfigView = Shape<typeof ConfigView>;

export const ConfigChanges = Type.Record(Type.String(), textOrNull(), {
  description: 'New values by key; null is back to what it would be without',
});
export type ConfigChanges = Shape<typeof ConfigChanges>;
