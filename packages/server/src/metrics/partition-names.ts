/**
 * Names of what a broker knows of its replicas. Each tells its own, and of a partition only its leader, so that sums
 * over all brokers are right. `kafka` are the names of Kafka's own metrics as the rules of Strimzi's JMX exporter
 * make them.
 */
import type { Replica } from '@tidelog/broker';
import type { PartitionLog } from '@tidelog/log';
import type { Naming } from './metric-naming.ts';

export const byPartition = ({ topic, partition }: { readonly topic: string; readonly partition: number }) => {
  return { topic, partition: String(partition) };
};
const topicAndId = ({ topic, partition }: { readonly topic: string; readonly partition: number }) => {
  return { topic_name: topic, partition_id: String(partition) };
};

const highWatermark = (replica: Replica): number => replica.highWatermark;
const logStartOffset = (replica: Replica): number => replica.logStartOffset;

export const logNames: readonly Naming<PartitionLog>[] = [
  {
    set: 'kafka',
    labels: byPartition,
    metrics: {
      kafka_log_log_size: ['Bytes of the log of a replica here.', ({ sizeInBytes }) => sizeInBytes],
      kafka_log_log_numlogsegments: ['Segments of it.', ({ segmentCount }) => segmentCount],
      kafka_log_log_logstartoffset: ['Its first offset.', ({ logStartOffset }) => logStartOffset],
      kafka_log_log_logendoffset: ['The offset after its last.', ({ logEndOffset }) => logEndOffset],
    },
  },
];

export type FollowedPartition = Pick<Replica, 'topic' | 'partition' | 'leaderId' | 'lag'>;

export const followedPartitionNames: readonly Naming<FollowedPartition>[] = [
  {
    set: 'kafka',
    labels: (replica) => ({ clientId: `ReplicaFetcherThread-0-${replica.leaderId}`, ...byPartition(replica) }),
    metrics: {
      kafka_server_fetcherlagmetrics_consumerlag: ['Committed records that a replica here lacks.', ({ lag }) => lag],
    },
  },
];

export const ledPartitionNames: readonly Naming<Replica>[] = [
  {
    set: 'kafka',
    labels: byPartition,
    metrics: {
      kafka_cluster_partition_replicascount: ['Replicas.', ({ core }) => (core.leader?.followers.size ?? 0) + 1],
      kafka_cluster_partition_insyncreplicascount: ['Replicas in sync.', ({ inSyncReplicas }) => inSyncReplicas.length],
      kafka_cluster_partition_underreplicated: [
        '1: a replica is out of sync.',
        ({ core }) => {
          return Number((core.leader?.inSync.committed.length ?? 0) <= (core.leader?.followers.size ?? 0));
        },
      ],
      kafka_cluster_partition_atminisr: [
        '1: one replica less, and acks=all is rejected.',
        ({ core }) => {
          return Number(core.leader?.inSync.committed.length === core.leader?.effectiveMinInsyncReplicas);
        },
      ],
      kafka_cluster_partition_underminisr: [
        '1: acks=all is rejected.',
        ({ core }) => {
          return Number(core.leader?.hasEnoughReplicas === false);
        },
      ],
      kafka_cluster_partition_laststableoffsetlag: [
        'Records of open transactions and after them.',
        (replica) => {
          return replica.highWatermark - replica.lastStableOffset;
        },
      ],
    },
  },
  {
    set: 'kafka-exporter',
    labels: byPartition,
    metrics: {
      kafka_topic_partition_current_offset: ['The offset after the last one.', highWatermark],
      kafka_topic_partition_oldest_offset: ['The first offset.', logStartOffset],
    },
  },
  {
    set: 'kminion',
    labels: topicAndId,
    metrics: {
      kminion_kafka_topic_partition_high_water_mark: ['The offset after the last one.', highWatermark],
      kminion_kafka_topic_partition_low_water_mark: ['The first offset.', logStartOffset],
    },
  },
  {
    set: 'kafka-lag-exporter',
    labels: ({ topic, partition }, { clusterId }) => ({ cluster_name: clusterId, topic, partition: String(partition) }),
    metrics: {
      kafka_partition_latest_offset: ['The offset after the last one.', highWatermark],
      kafka_partition_earliest_offset: ['The first offset.', logStartOffset],
    },
  },
];

/** What this broker has of a topic: over all brokers it adds up to the whole. */
export interface TopicHere {
  readonly topic: string;
  size: number;
  /** Of the partitions that it leads. */
  lowWatermarks: number;
  highWatermarks: number;
}

export const isSameTopic = (now: TopicHere, before: TopicHere): boolean => now.topic === before.topic;

export const topicHereNames: readonly Naming<TopicHere>[] = [
  {
    set: 'kminion',
    labels: ({ topic }) => ({ topic_name: topic }),
    metrics: {
      kminion_kafka_topic_log_dir_size_total_bytes: ['Bytes of its replicas on this broker.', ({ size }) => size],
      kminion_kafka_topic_high_water_mark_sum: ['Of the partitions led here.', (topic) => topic.highWatermarks],
      kminion_kafka_topic_low_water_mark_sum: ['Of the partitions led here.', (topic) => topic.lowWatermarks],
    },
  },
];
