/** Exposes the client's metadata cache to custom assigners. */
import type { Kafka } from '@tidelog/client';
import { partitionMetadata, type PartitionMetadata } from '../metadata.ts';

/** The subset of kafkajs's `Cluster` that is available to custom assigners. */
export interface Cluster {
  /** Returns the node IDs of the known brokers. */
  getNodeIds(): number[];
  /** Returns true until the client is disconnected. */
  isConnected(): boolean;
  /** Fetches and caches the metadata of a topic. */
  addTargetTopic(topic: string): Promise<void>;
  /** Fetches and caches the metadata of several topics. */
  addMultipleTargetTopics(topics: string[]): Promise<void>;
  /** Refreshes the metadata of the topics in use. */
  refreshMetadata(): Promise<void>;
  /** The same as {@link refreshMetadata}: it always refreshes. */
  refreshMetadataIfNecessary(): Promise<void>;
  /** Returns the cached partitions of a topic, or an empty array if the topic is unknown. */
  findTopicPartitionMetadata(topic: string): PartitionMetadata[];
  /** Groups the given partitions by the node ID of their leader. */
  findLeaderForPartitions(topic: string, partitions: number[]): { [leader: string]: number[] };
}

export function clusterFor({ cluster }: Kafka): Cluster {
  const { metadata } = cluster;
  const partitionsOf = (name: string): PartitionMetadata[] => {
    const topic = metadata.topic(name);
    return topic === undefined ? [] : partitionMetadata(topic);
  };
  return {
    getNodeIds: () => [...metadata.image.brokers.keys()],
    isConnected: () => !cluster.isClosed,
    addTargetTopic: (topic) => metadata.refresh([topic]),
    addMultipleTargetTopics: (topics) => metadata.refresh(topics),
    refreshMetadata: () => metadata.refresh(),
    refreshMetadataIfNecessary: () => metadata.refresh(),
    findTopicPartitionMetadata: partitionsOf,
    findLeaderForPartitions: (topic, partitions) => {
      const byLeader: { [leader: string]: number[] } = {};
      for (const { partitionId, leader } of partitionsOf(topic)) {
        if (partitions.includes(partitionId)) (byLeader[leader] ??= []).push(partitionId);
      }
      return byLeader;
    },
  };
}
