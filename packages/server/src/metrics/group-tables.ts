/** Consumer group metrics: members, committed offsets and consumer lag. Only a group's coordinator exports them. */
import type { AssignedMember, GroupLag, PartitionLag } from '@tidelog/broker';
import { totalLag } from '@tidelog/operations';
import type { MetricTable } from './metric-tables.ts';

// A series is omitted while its value is unknown.
const seconds = (ms: number | undefined): number | undefined => (ms === undefined ? undefined : ms / 1000);
const sum = (partitions: readonly PartitionLag[]): number | undefined => totalLag(partitions).lag;
const maxLagSeconds = (partitions: readonly PartitionLag[]): number | undefined => seconds(totalLag(partitions).lagMs);
const maxLag = (partitions: readonly PartitionLag[]): number | undefined =>
  sum(partitions) === undefined ? undefined : partitions.reduce((most, { lag = 0 }) => Math.max(most, lag), 0);

const memberCount = ({ members }: GroupLag): number => members.length;

export const groupTables: readonly MetricTable<GroupLag>[] = [
  {
    set: 'kafka-exporter',
    labels: ({ groupId }) => ({ consumergroup: groupId }),
    metrics: { kafka_consumergroup_members: ['Number of members in the group.', memberCount] },
  },
  {
    set: 'kminion',
    labels: ({ groupId, protocol, protocolType, state }, { nodeId }) => ({
      group_id: groupId,
      protocol,
      protocol_type: protocolType,
      state,
      coordinator_id: String(nodeId),
    }),
    metrics: {
      kminion_kafka_consumer_group_info: [
        '1 if the group is in the Stable state, otherwise 0.',
        ({ state }) => Number(state === 'Stable'),
      ],
    },
  },
  {
    set: 'kminion',
    labels: ({ groupId }) => ({ group_id: groupId }),
    metrics: {
      kminion_kafka_consumer_group_members: ['Number of members in the group.', memberCount],
      kminion_kafka_consumer_group_empty_members: [
        'Number of group members without assigned partitions.',
        ({ members }) => members.filter(({ partitions }) => partitions.size === 0).length,
      ],
      kminion_kafka_consumer_group_offset_commits_total: [
        'Number of offsets that the group has committed.',
        ({ commits }) => commits,
      ],
    },
  },
  {
    set: 'kafka-lag-exporter',
    labels: ({ groupId, protocolType }, { clusterId }) => {
      return { cluster_name: clusterId, group: groupId, is_simple_consumer: String(protocolType === '') };
    },
    metrics: {
      kafka_consumergroup_group_max_lag: [
        'Maximum consumer lag of the group across partitions, in records.',
        ({ partitions }) => maxLag(partitions),
      ],
      kafka_consumergroup_group_max_lag_seconds: [
        'Maximum consumer lag of the group across partitions, in seconds.',
        ({ partitions }) => maxLagSeconds(partitions),
      ],
    },
  },
  {
    set: 'kafka-lag-exporter',
    labels: ({ groupId }, { clusterId }) => ({ cluster_name: clusterId, group: groupId }),
    metrics: {
      kafka_consumergroup_group_sum_lag: [
        'Total consumer lag of the group, in records.',
        ({ partitions }) => sum(partitions),
      ],
    },
  },
];

/** A consumer group's state for one topic that it consumes. */
export interface GroupTopic {
  readonly groupId: string;
  readonly topic: string;
  readonly partitions: readonly PartitionLag[];
  readonly members: readonly AssignedMember[];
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
  {
    set: 'kminion',
    labels: ({ groupId, topic }) => ({ group_id: groupId, topic_name: topic }),
    metrics: {
      kminion_kafka_consumer_group_topic_lag: ['Consumer lag of the group on the topic, in records.', topicLag],
      kminion_kafka_consumer_group_topic_offset_sum: ["Sum of the group's committed offsets for the topic.", committed],
      kminion_kafka_consumer_group_topic_members: [
        'Number of group members assigned to the topic.',
        ({ members, topic }) => members.filter(({ partitions }) => partitions.has(topic)).length,
      ],
      kminion_kafka_consumer_group_topic_assigned_partitions: [
        'Number of partitions of the topic that are assigned to group members.',
        (group) => group.members.reduce((all, { partitions }) => all + (partitions.get(group.topic)?.length ?? 0), 0),
      ],
    },
  },
  {
    set: 'kafka-lag-exporter',
    labels: ({ groupId, topic }, { clusterId }) => ({ cluster_name: clusterId, group: groupId, topic }),
    metrics: {
      kafka_consumergroup_group_topic_sum_lag: ['Consumer lag of the group on the topic, in records.', topicLag],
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
  {
    set: 'kminion',
    labels: ({ groupId, topic, partition }) => {
      return { group_id: groupId, topic_name: topic, partition_id: String(partition) };
    },
    metrics: {
      kminion_kafka_consumer_group_topic_partition_lag: [
        'Consumer lag of the group on the partition, in records.',
        partitionLag,
      ],
    },
  },
  {
    set: 'kafka-lag-exporter',
    labels: ({ groupId, topic, partition, member }, { clusterId }) => ({
      cluster_name: clusterId,
      group: groupId,
      topic,
      partition: String(partition),
      member_host: member?.clientHost ?? '',
      consumer_id: member?.memberId ?? '',
      client_id: member?.clientId ?? '',
    }),
    metrics: {
      kafka_consumergroup_group_offset: ['Committed offset of the group for the partition.', committedOffset],
      kafka_consumergroup_group_lag: ['Consumer lag of the group on the partition, in records.', partitionLag],
      kafka_consumergroup_group_lag_seconds: [
        'Consumer lag of the group on the partition, in seconds.',
        ({ lagMs }) => seconds(lagMs),
      ],
    },
  },
];

/** Metrics about the collection of group lag during this scrape. */
export const lagPollTables: readonly MetricTable<{ readonly tookMs: number; readonly commits: number }>[] = [
  {
    set: 'kafka-lag-exporter',
    labels: (_reading, { clusterId }) => ({ cluster_name: clusterId }),
    metrics: {
      kafka_consumergroup_poll_time_ms: [
        'Time taken to compute the lag of all groups, in milliseconds.',
        ({ tookMs }) => tookMs,
      ],
    },
  },
  {
    set: 'kminion',
    labels: () => ({}),
    metrics: {
      kminion_exporter_offset_consumer_records_consumed_total: [
        'Number of offsets committed by all groups of this coordinator.',
        ({ commits }) => commits,
      ],
    },
  },
];
