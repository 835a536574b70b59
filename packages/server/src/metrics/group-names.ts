/** Names of what groups have read and are behind: their coordinator tells it, and nobody else. */
import type { AssignedMember, GroupLag, PartitionLag } from '@tidelog/broker';
import type { Naming } from './metric-naming.ts';

const sum = (partitions: readonly PartitionLag[]): number => partitions.reduce((all, { lag = 0 }) => all + lag, 0);
const longest = (partitions: readonly PartitionLag[]): number => {
  return partitions.reduce((most, { lagMs }) => Math.max(most, lagMs), 0) / 1000;
};

const memberCount = ({ members }: GroupLag): number => members.length;

export const isSameGroup = (now: GroupLag, before: GroupLag): boolean => {
  const { groupId, state, protocol, protocolType } = now;
  if (groupId !== before.groupId || state !== before.state) return false;
  return protocol === before.protocol && protocolType === before.protocolType;
};

export const groupNames: readonly Naming<GroupLag>[] = [
  {
    set: 'kafka-exporter',
    labels: ({ groupId }) => ({ consumergroup: groupId }),
    metrics: { kafka_consumergroup_members: ['Its members.', memberCount] },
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
    metrics: { kminion_kafka_consumer_group_info: ['1: it is stable.', ({ state }) => Number(state === 'Stable')] },
  },
  {
    set: 'kminion',
    labels: ({ groupId }) => ({ group_id: groupId }),
    metrics: {
      kminion_kafka_consumer_group_members: ['Its members.', memberCount],
      kminion_kafka_consumer_group_empty_members: [
        'Members without a partition.',
        ({ members }) => {
          return members.filter(({ partitions }) => partitions.size === 0).length;
        },
      ],
      kminion_kafka_consumer_group_offset_commits_total: ['Offsets committed.', ({ commits }) => commits],
    },
  },
  {
    set: 'kafka-lag-exporter',
    labels: ({ groupId, protocolType }, { clusterId }) => {
      return { cluster_name: clusterId, group: groupId, is_simple_consumer: String(protocolType === '') };
    },
    metrics: {
      kafka_consumergroup_group_max_lag: [
        'Records that its furthest partition is behind.',
        ({ partitions }) => {
          return partitions.reduce((most, { lag = 0 }) => Math.max(most, lag), 0);
        },
      ],
      kafka_consumergroup_group_max_lag_seconds: ['The same in time.', ({ partitions }) => longest(partitions)],
    },
  },
  {
    set: 'kafka-lag-exporter',
    labels: ({ groupId }, { clusterId }) => ({ cluster_name: clusterId, group: groupId }),
    metrics: { kafka_consumergroup_group_sum_lag: ['Records it is behind.', ({ partitions }) => sum(partitions)] },
  },
];

/** A group with one of the topics that it has read. */
export interface GroupTopic {
  readonly groupId: string;
  readonly topic: string;
  readonly partitions: readonly PartitionLag[];
  readonly members: readonly AssignedMember[];
}

const topicLag = ({ partitions }: GroupTopic): number => sum(partitions);
const committed = ({ partitions }: GroupTopic): number => partitions.reduce((all, { offset }) => all + offset, 0);

export const isSameGroupTopic = (now: GroupTopic, before: GroupTopic): boolean => {
  return now.groupId === before.groupId && now.topic === before.topic;
};

export const groupTopicNames: readonly Naming<GroupTopic>[] = [
  {
    set: 'tidelog',
    labels: ({ groupId, topic }) => ({ group: groupId, topic }),
    metrics: {
      tidelog_group_lag: ['Records of a topic that a group has not read.', topicLag],
      tidelog_group_lag_seconds: [
        'For how long the oldest of them has been there.',
        ({ partitions }) => {
          return longest(partitions);
        },
      ],
    },
  },
  {
    set: 'kafka-exporter',
    labels: ({ groupId, topic }) => ({ consumergroup: groupId, topic }),
    metrics: {
      kafka_consumergroup_lag_sum: ['Records it is behind.', topicLag],
      kafka_consumergroup_current_offset_sum: ['Committed offsets.', committed],
    },
  },
  {
    set: 'kminion',
    labels: ({ groupId, topic }) => ({ group_id: groupId, topic_name: topic }),
    metrics: {
      kminion_kafka_consumer_group_topic_lag: ['Records it is behind.', topicLag],
      kminion_kafka_consumer_group_topic_offset_sum: ['Committed offsets.', committed],
      kminion_kafka_consumer_group_topic_members: [
        'Members that read it.',
        ({ members, topic }) => {
          return members.filter(({ partitions }) => partitions.has(topic)).length;
        },
      ],
      kminion_kafka_consumer_group_topic_assigned_partitions: [
        'Partitions that members have.',
        (group) => {
          return group.members.reduce((all, { partitions }) => all + (partitions.get(group.topic)?.length ?? 0), 0);
        },
      ],
    },
  },
  {
    set: 'kafka-lag-exporter',
    labels: ({ groupId, topic }, { clusterId }) => ({ cluster_name: clusterId, group: groupId, topic }),
    metrics: {
      kafka_consumergroup_group_topic_sum_lag: ['Records it is behind.', topicLag],
    },
  },
];

const partitionLag = ({ lag }: PartitionLag): number | undefined => lag;
const committedOffset = ({ offset }: PartitionLag): number => offset;

/** Who reads a partition is among its labels, too. */
export const isSameReader = (now: PartitionLag, before: PartitionLag): boolean => {
  if (now.partition !== before.partition || now.topic !== before.topic || now.groupId !== before.groupId) return false;
  const [member, earlier] = [now.member, before.member];
  if (member === earlier) return true;
  if (member?.memberId !== earlier?.memberId) return false;
  return member?.clientId === earlier?.clientId && member?.clientHost === earlier?.clientHost;
};

export const groupPartitionNames: readonly Naming<PartitionLag>[] = [
  {
    set: 'kafka-exporter',
    labels: ({ groupId, topic, partition }) => ({ consumergroup: groupId, topic, partition: String(partition) }),
    metrics: {
      kafka_consumergroup_current_offset: ['The committed offset.', committedOffset],
      kafka_consumergroup_lag: ['Records it is behind.', partitionLag],
    },
  },
  {
    set: 'kminion',
    labels: ({ groupId, topic, partition }) => {
      return { group_id: groupId, topic_name: topic, partition_id: String(partition) };
    },
    metrics: { kminion_kafka_consumer_group_topic_partition_lag: ['Records it is behind.', partitionLag] },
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
      kafka_consumergroup_group_offset: ['The committed offset.', committedOffset],
      kafka_consumergroup_group_lag: ['Records it is behind.', partitionLag],
      kafka_consumergroup_group_lag_seconds: ['The same in time.', ({ lagMs }) => lagMs / 1000],
    },
  },
];

/** How the groups were read for this scrape. */
export const lagReadingNames: readonly Naming<{ readonly tookMs: number; readonly commits: number }>[] = [
  {
    set: 'kafka-lag-exporter',
    labels: (_reading, { clusterId }) => ({ cluster_name: clusterId }),
    metrics: { kafka_consumergroup_poll_time_ms: ['How long reading the groups took.', ({ tookMs }) => tookMs] },
  },
  {
    set: 'kminion',
    labels: () => ({}),
    metrics: {
      kminion_exporter_offset_consumer_records_consumed_total: ['Offsets committed.', ({ commits }) => commits],
    },
  },
];
