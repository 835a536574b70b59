/** Consumer group metrics: members, committed offsets and consumer lag. Only a group's coordinator exports them. */
import type { GroupLag, PartitionLag } from '@tidelog/broker';
import { totalLag } from '@tidelog/operations';
import type { MetricTable } from './metric-tables.ts';

// A series is omitted while its value is unknown.
const seconds = (ms: number | undefined): number | undefined => (ms === undefined ? undefined : ms / 1000);
const sum = (partitions: readonly PartitionLag[]): number | undefined => totalLag(partitions).lag;
const maxLagSeconds = (partitions: readonly PartitionLag[]): number | undefined => seconds(totalLag(partitions).lagMs);

const memberCount = ({ members }: GroupLag): number => members.length;

export const groupTables: readonly MetricTable<GroupLag>[] = [
  {
    set: 'kafka-exporter',
    labels: ({ groupId }) => ({ consumergroup: groupId }),
    metrics: { kafka_consumergroup_members: ['Number of members in the group.', memberCount] },
  },
];

/** A consumer group's state for one topic that it consumes. */
export interface GroupTopic {
  readonly groupId: string;
  readonly topic: string;
  readonly partitions: readonly PartitionLag[];
}

const topicLag = ({ partitions }: GroupTopic): number | undefined => sum(partitions);
const committed = ({ partitions }: GroupTopic): number => partitions.reduce((all, { offset }) => all + offset, 0);

export const groupTopicTables: readonly MetricTable<GroupTopic>[] = [
  {
    set: 'tidelog',
    labels: ({ groupId, topic }) => ({ group: groupId, topic }),
    metrics: {
      tidelog_group_lag: ['Consumer lag of the group on the topic, in records.', topicLag],
      tidelog_group_lag_seconds: [
        'Age of the oldest record in the topic that the group has not consumed, in seconds.',
        ({ partitions }) => maxLagSeconds(partitions),
      ],
    },
  },
  {
    set: 'kafka-exporter',
    labels: ({ groupId, topic }) => ({ consumergroup: groupId, topic }),
    metrics: {
      kafka_consumergroup_lag_sum: ['Consumer lag of the group on the topic, in records.', topicLag],
      kafka_consumergroup_current_offset_sum: ["Sum of the group's committed offsets for the topic.", committed],
    },
  },
];

const partitionLag = ({ lag }: PartitionLag): number | undefined => lag;
const committedOffset = ({ offset }: PartitionLag): number => offset;

export const groupPartitionTables: readonly MetricTable<PartitionLag>[] = [
  {
    set: 'kafka-exporter',
    labels: ({ groupId, topic, partition }) => ({ consumergroup: groupId, topic, partition: String(partition) }),
    metrics: {
      kafka_consumergroup_current_offset: ['Committed offset of the group for the partition.', committedOffset],
      kafka_consumergroup_lag: ['Consumer lag of the group on the partition, in records.', partitionLag],
    },
  },
];
