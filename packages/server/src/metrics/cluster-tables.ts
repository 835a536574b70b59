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

export interface TopicInCluster extends Pick<TopicImage, 'name' | 'partitions'> {
  readonly cleanupPolicy: string;
}

export const topicTables: readonly MetricTable<TopicInCluster>[] = [
  {
    set: 'kafka-exporter',
    labels: ({ name }) => ({ topic: name }),
    metrics: { kafka_topic_partitions: ['Number of partitions of the topic.', ({ partitions }) => partitions.size] },
  },
  {
    set: 'kminion',
    labels: ({ name, partitions, cleanupPolicy }) => ({
      topic_name: name,
      partition_count: String(partitions.size),
      replication_factor: String(partitions.get(0)?.replicas.length ?? -1),
      cleanup_policy: cleanupPolicy,
    }),
    metrics: { kminion_kafka_topic_info: ['Always 1. The labels describe the topic.', () => 1] },
  },
];

export interface BrokerInCluster {
  readonly id: number;
  readonly rack: string | null;
  readonly address: string;
  readonly port: string;
  readonly isController: boolean;
}

const minionBroker = ({ id, address, port, rack }: Omit<BrokerInCluster, 'isController'>) => {
  return { broker_id: String(id), address, port, rack_id: rack ?? '' };
};

export const brokerTables: readonly MetricTable<BrokerInCluster>[] = [
  {
    set: 'kafka-exporter',
    labels: ({ id, address, port }) => ({ id: String(id), address: `${address}:${port}` }),
    metrics: { kafka_broker_info: ['Always 1. The labels describe a live broker.', () => 1] },
  },
  {
    set: 'kminion',
    labels: (broker) => ({ ...minionBroker(broker), is_controller: String(broker.isController) }),
    metrics: { kminion_kafka_broker_info: ['Always 1. The labels describe a live broker.', () => 1] },
  },
];

/** Metrics that each broker exports about itself. */
export const localBrokerTables: readonly MetricTable<BrokerInCluster & { readonly logBytes: number }>[] = [
  {
    set: 'kminion',
    labels: minionBroker,
    metrics: {
      kminion_kafka_broker_log_dir_size_total_bytes: [
        "Total size of the broker's logs in bytes.",
        ({ logBytes }) => logBytes,
      ],
    },
  },
];

export interface ClusterInfo {
  readonly brokerCount: number;
  /** The Apache Kafka release whose protocol Tidelog implements. */
  readonly version: string;
}

export const clusterTables: readonly MetricTable<ClusterInfo>[] = [
  {
    set: 'kafka-exporter',
    labels: () => ({}),
    metrics: { kafka_brokers: ['Number of live brokers.', ({ brokerCount }) => brokerCount] },
  },
  {
    set: 'kminion',
    labels: ({ brokerCount, version }, { clusterId, nodeId }) => ({
      broker_count: String(brokerCount),
      cluster_id: clusterId,
      cluster_version: version,
      controller_id: String(nodeId),
    }),
    metrics: { kminion_kafka_cluster_info: ['Always 1. The labels describe the cluster.', () => 1] },
  },
  {
    set: 'kminion',
    labels: ({ version }) => ({ version }),
    metrics: {
      kminion_exporter_up: [
        'Whether the exporter is up. Always 1, because the exporter is built into the cluster.',
        () => 1,
      ],
    },
  },
];
