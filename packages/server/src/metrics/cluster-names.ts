/** Names of what the metadata says of the whole cluster: the active controller tells it, and nobody else. */
import type { PartitionImage, TopicImage } from '@tidelog/metadata';
import type { Naming } from './metric-naming.ts';
import { byPartition } from './partition-names.ts';

export interface PartitionInCluster {
  readonly topic: string;
  readonly partition: number;
  readonly image: PartitionImage;
}

export const isSamePartition = (now: PartitionInCluster, before: PartitionInCluster): boolean => {
  return now.partition === before.partition && now.topic === before.topic;
};

export const metadataPartitionNames: readonly Naming<PartitionInCluster>[] = [
  {
    set: 'kafka-exporter',
    labels: byPartition,
    metrics: {
      kafka_topic_partition_leader: ['The broker that leads it, -1 for none.', ({ image }) => image.leader],
      kafka_topic_partition_replicas: ['Its replicas.', ({ image }) => image.replicas.length],
      kafka_topic_partition_in_sync_replica: ['Its replicas in sync.', ({ image }) => image.isr.length],
      kafka_topic_partition_leader_is_preferred: [
        '1: the first of its replicas leads it.',
        ({ image }) => {
          return Number(image.leader === image.replicas[0]);
        },
      ],
      kafka_topic_partition_under_replicated_partition: [
        '1: a replica is out of sync.',
        ({ image }) => {
          return Number(image.isr.length < image.replicas.length);
        },
      ],
    },
  },
];

export interface KnownTopic extends Pick<TopicImage, 'name' | 'partitions'> {
  readonly cleanupPolicy: string;
}

export const topicNames: readonly Naming<KnownTopic>[] = [
  {
    set: 'kafka-exporter',
    labels: ({ name }) => ({ topic: name }),
    metrics: { kafka_topic_partitions: ['Its partitions.', ({ partitions }) => partitions.size] },
  },
  {
    set: 'kminion',
    labels: ({ name, partitions, cleanupPolicy }) => ({
      topic_name: name,
      partition_count: String(partitions.size),
      replication_factor: String(partitions.get(0)?.replicas.length ?? -1),
      cleanup_policy: cleanupPolicy,
    }),
    metrics: { kminion_kafka_topic_info: ['1 for each topic.', () => 1] },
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

export const brokerNames: readonly Naming<BrokerInCluster>[] = [
  {
    set: 'kafka-exporter',
    labels: ({ id, address, port }) => ({ id: String(id), address: `${address}:${port}` }),
    metrics: { kafka_broker_info: ['1 for each broker that is up.', () => 1] },
  },
  {
    set: 'kminion',
    labels: (broker) => ({ ...minionBroker(broker), is_controller: String(broker.isController) }),
    metrics: { kminion_kafka_broker_info: ['1 for each broker that is up.', () => 1] },
  },
];

/** This broker, with the bytes of all its logs. */
export const ownBrokerNames: readonly Naming<BrokerInCluster & { readonly logBytes: number }>[] = [
  {
    set: 'kminion',
    labels: minionBroker,
    metrics: { kminion_kafka_broker_log_dir_size_total_bytes: ['Bytes of its logs.', ({ logBytes }) => logBytes] },
  },
];

export interface ClusterFacts {
  readonly brokerCount: number;
  /** The release whose protocol is spoken. */
  readonly version: string;
}

export const clusterNames: readonly Naming<ClusterFacts>[] = [
  {
    set: 'kafka-exporter',
    labels: () => ({}),
    metrics: { kafka_brokers: ['Brokers that are up.', ({ brokerCount }) => brokerCount] },
  },
  {
    set: 'kminion',
    labels: ({ brokerCount, version }, { clusterId, nodeId }) => ({
      broker_count: String(brokerCount),
      cluster_id: clusterId,
      cluster_version: version,
      controller_id: String(nodeId),
    }),
    metrics: { kminion_kafka_cluster_info: ['1.', () => 1] },
  },
  {
    set: 'kminion',
    labels: ({ version }) => ({ version }),
    metrics: { kminion_exporter_up: ['1: the exporter is the cluster itself.', () => 1] },
  },
];
