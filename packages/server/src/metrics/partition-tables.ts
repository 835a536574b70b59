/**
 * Metrics about a broker's replicas. Each broker exports log metrics for its own replicas, and only the leader exports
 * partition metrics, so sums across brokers are correct. The `kafka` set uses the names that Strimzi's JMX exporter
 * rules produce for Kafka's own metrics.
 */
import type { Replica } from '@tidelog/broker';
import type { PartitionLog } from '@tidelog/log';
import type { MetricTable } from './metric-tables.ts';

export const byPartition = ({ topic, partition }: { readonly topic: string; readonly partition: number }) => {
  return { topic, partition: String(partition) };
};

const highWatermark = (replica: Replica): number => replica.highWatermark;
const logStartOffset = (replica: Replica): number => replica.logStartOffset;

export const logTables: readonly MetricTable<PartitionLog>[] = [
  {
    set: 'kafka',
    labels: byPartition,
    metrics: {
      kafka_log_log_size: ['Log size of the replica in bytes.', ({ sizeInBytes }) => sizeInBytes],
      kafka_log_log_numlogsegments: ['Number of log segments of the replica.', ({ segmentCount }) => segmentCount],
      kafka_log_log_logstartoffset: ['Log start offset of the replica.', ({ logStartOffset }) => logStartOffset],
      kafka_log_log_logendoffset: ['Log end offset of the replica.', ({ logEndOffset }) => logEndOffset],
    },
  },
];

export type FollowedPartition = Pick<Replica, 'topic' | 'partition' | 'leaderId' | 'lag'>;

export const followerTables: readonly MetricTable<FollowedPartition>[] = [
  {
    set: 'kafka',
    labels: (replica) => ({ clientId: `ReplicaFetcherThread-0-${replica.leaderId}`, ...byPartition(replica) }),
    metrics: {
      kafka_server_fetcherlagmetrics_consumerlag: [
        'Number of committed records that the follower has not replicated yet.',
        ({ lag }) => lag,
      ],
    },
  },
];

export const leaderTables: readonly MetricTable<Replica>[] = [
  {
    set: 'kafka',
    labels: byPartition,
    metrics: {
      kafka_cluster_partition_replicascount: [
        'Number of replicas of the partition.',
        ({ core }) => (core.leader?.followers.size ?? 0) + 1,
      ],
      kafka_cluster_partition_insyncreplicascount: [
        'Number of in-sync replicas of the partition.',
        ({ inSyncReplicas }) => inSyncReplicas.length,
      ],
      kafka_cluster_partition_underreplicated: [
        '1 if the partition is under-replicated, otherwise 0.',
        ({ core }) => Number(core.leader?.isUnderReplicated !== false),
      ],
      kafka_cluster_partition_atminisr: [
        '1 if the ISR size equals min.insync.replicas, otherwise 0.',
        ({ core }) => Number(core.leader?.inSync.committed.length === core.leader?.effectiveMinInsyncReplicas),
      ],
      kafka_cluster_partition_underminisr: [
        '1 if the ISR is smaller than min.insync.replicas, so acks=all writes are rejected.',
        ({ core }) => Number(core.leader?.hasEnoughReplicas === false),
      ],
      kafka_cluster_partition_laststableoffsetlag: [
        'Number of offsets between the last stable offset and the high watermark.',
        (replica) => replica.highWatermark - replica.lastStableOffset,
      ],
    },
  },
  {
    set: 'kafka-exporter',
    labels: byPartition,
    metrics: {
      kafka_topic_partition_current_offset: ['High watermark of the partition.', highWatermark],
      kafka_topic_partition_oldest_offset: ['Log start offset of the partition.', logStartOffset],
    },
  },
];
