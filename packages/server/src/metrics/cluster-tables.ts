/** Cluster-wide metrics derived from the metadata image. Only the active controller exports them. */
import type { PartitionImage, TopicImage } from '@tidelog/metadata';
import type { MetricTable } from './metric-tables.ts';
import { byPartition } from './partition-tables.ts';

export interface PartitionInCluster {
  readonly topic: string;
  readonly partition: number;
  readonly image: PartitionImage;
}

export const metadataPartitionTables: readonly MetricTable<PartitionInCluster>[] = [
  {
    set: 'kafka-exporter',
    labels: byPartition,
    metrics: {
      kafka_topic_partition_leader: [
        "ID of the partition's leader, or -1 if it has none.",
        ({ image }) => image.leader,
      ],
      kafka_topic_partition_replicas: ['Number of replicas of the partition.', ({ image }) => image.replicas.length],
      kafka_topic_partition_in_sync_replica: [
        'Number of in-sync replicas of the partition.',
        ({ image }) => image.isr.length,
      ],
      kafka_topic_partition_leader_is_preferred: [
        '1 if the preferred replica is the leader, otherwise 0.',
        ({ image }) => Number(image.leader === image.replicas[0]),
      ],
      kafka_topic_partition_under_replicated_partition: [
        '1 if the partition is under-replicated, otherwise 0.',
        ({ image }) => Number(image.isr.length < image.replicas.length),
      ],
    },
  },
];

export const topicTables: readonly MetricTable<TopicImage>[] = [
  {
    set: 'kafka-exporter',
    labels: ({ name }) => ({ topic: name }),
    metrics: { kafka_topic_partitions: ['Number of partitions of the topic.', ({ partitions }) => partitions.size] },
  },
];

export interface BrokerInCluster {
  readonly id: number;
  readonly address: string;
  readonly port: string;
}

export const brokerTables: readonly MetricTable<BrokerInCluster>[] = [
  {
    set: 'kafka-exporter',
    labels: ({ id, address, port }) => ({ id: String(id), address: `${address}:${port}` }),
    metrics: { kafka_broker_info: ['Always 1. The labels describe a live broker.', () => 1] },
  },
];

export interface ClusterInfo {
  readonly brokerCount: number;
}

export const clusterTables: readonly MetricTable<ClusterInfo>[] = [
  {
    set: 'kafka-exporter',
    labels: () => ({}),
    metrics: { kafka_brokers: ['Number of live brokers.', ({ brokerCount }) => brokerCount] },
  },
];
