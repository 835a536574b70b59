/** Topics as the API shows and makes them. */
import { throwIfError, brokerError, routeTo, type Cluster, type Partition, type Topic } from '@tidelog/client';
import { must } from '@tidelog/core';
import { CreateTopics, ErrorCode } from '@tidelog/protocol';
import type { NewTopic, TopicSummary, TopicView } from '../views/topics.ts';
import { readLogDirs, type BrokerDisk } from './log-dirs.ts';
import { earliest, latest, nameOf, offsetsAt } from './offsets.ts';
import { isOffline, isUnderReplicated } from './partition-health.ts';
import type { Sight } from './visibility.ts';

export async function readTopics(cluster: Cluster, viewer: Sight): Promise<TopicSummary[]> {
  const [disks] = await Promise.all([readLogDirs(cluster), cluster.metadata.refreshAll()]);
  return [...cluster.metadata.image.topics.values()]
    .filter(({ name }) => viewer.sees('TOPIC', name))
    .map((topic) => summaryOf(topic, disks))
    .toSorted((a, b) => Number(a.isInternal) - Number(b.isInternal) || (a.name < b.name ? -1 : 1));
}

/** As it is now, without waiting for one that may come. Rejects when there is none. */
export async function topicNow(cluster: Cluster, name: string): Promise<Topic> {
  await cluster.metadata.refresh([name]);
  const topic = cluster.metadata.topic(name);
  if (topic !== undefined) return topic;
  throw brokerError(`No topic ${name}`, cluster.metadata.image.errorOf(name) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
}

/** Rejects when there is no such topic. */
export async function readTopic(cluster: Cluster, name: string): Promise<TopicView> {
  const topic = await topicNow(cluster, name);
  const all = topic.partitions.map(({ partition }) => ({ topic: name, partition }));
  const [disks, starts, ends] = await Promise.all([
    readLogDirs(cluster),
    offsetsAt(cluster, all, earliest),
    offsetsAt(cluster, all, latest),
  ]);
  const partitionList = topic.partitions.map((one) => {
    const { partition, leaderId, leaderEpoch, replicas, inSyncReplicas } = one;
    const key = nameOf({ topic: name, partition });
    const [startOffset, endOffset] = [starts.get(key), ends.get(key)];
    const bytes = bytesOf(name, one, disks);
    return { partition, leaderId, leaderEpoch, replicas, inSyncReplicas, startOffset, endOffset, bytes };
  });
  return { ...summaryOf(topic, disks), topicId: topic.topicId, partitionList };
}

export async function createTopic(cluster: Cluster, { name, configs = {}, ...wish }: NewTopic): Promise<void> {
  const { partitions: numPartitions = -1, replicationFactor = -1 } = wish;
  const pairs = Object.entries(configs).map(([key, value]) => ({ name: key, value }));
  const topics = [{ name, numPartitions, replicationFactor, assignments: [], configs: pairs }];
  const answer = await cluster.request(routeTo.controller, CreateTopics, {
    topics,
    timeoutMs: 10_000,
    validateOnly: false,
  });
  const result = must(answer.topics[0], 'one topic was asked for');
  throwIfError(`Cannot create topic ${name}`, result.errorCode, result.errorMessage);
  await cluster.topicMetadata(name);
}

function summaryOf({ name, isInternal, partitions }: Topic, disks: ReadonlyMap<number, BrokerDisk>): TopicSummary {
  return {
    name,
    isInternal,
    partitions: partitions.length,
    replicationFactor: partitions[0]?.replicas.length ?? 0,
    offline: partitions.filter(isOffline).length,
    underReplicated: partitions.filter(isUnderReplicated).length,
    bytes: partitions.reduce((sum, one) => sum + bytesOf(name, one, disks), 0),
  };
}

/** Of the largest replica: the others may have just been started. */
function bytesOf(topic: string, { partition, replicas }: Partition, disks: ReadonlyMap<number, BrokerDisk>): number {
  const name = nameOf({ topic, partition });
  return Math.max(0, ...replicas.map((nodeId) => disks.get(nodeId)?.sizes.get(name) ?? 0));
}
