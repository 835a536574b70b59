/** Builds the views of topics, with their partition health, offsets and sizes. */
import { brokerError, partitionName, type Cluster, type Kafka, type Partition, type Topic } from '@tidelog/client';
import type { TopicPartition } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import type { TopicSummary, TopicView } from '../views/topics.ts';
import { readLogDirs, type BrokerDisk } from './log-dirs.ts';
import { readOffsets } from './offsets.ts';
import { isOffline, isUnderReplicated } from './partition-health.ts';
import { readQueueNames } from './queues.ts';
import type { Visibility } from './visibility.ts';

export async function readTopics(kafka: Kafka, viewer: Visibility): Promise<TopicSummary[]> {
  const { admin, cluster } = kafka;
  const [disks, queues] = await Promise.all([readLogDirs(admin), readQueueNames(kafka), cluster.metadata.refreshAll()]);
  return [...cluster.metadata.image.topics.values()]
    .filter(({ name }) => viewer.canDescribe('TOPIC', name))
    .map((topic) => ({ ...summaryOf(topic, disks), isQueue: queues.has(topic.name) }))
    .toSorted((a, b) => Number(a.isInternal) - Number(b.isInternal) || (a.name < b.name ? -1 : 1));
}

/** Returns a topic's current metadata. Throws immediately if the topic is unknown, without waiting for it to appear. */
export async function fetchTopic(cluster: Cluster, name: string): Promise<Topic> {
  await cluster.metadata.refresh([name]);
  const topic = cluster.metadata.topic(name);
  if (topic !== undefined) return topic;
  throw brokerError(
    `Cannot describe topic ${name}`,
    cluster.metadata.image.errorOf(name) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  );
}

/** Returns the committed remote logs of a topic by partition. The Kafka protocol has no request for their size. */
export type RemoteLogLookup = (topicId: string) => Promise<ReadonlyMap<number, RemoteLog>>;

export interface RemoteLog {
  readonly sizeInBytes: number;
  readonly endOffset: number;
}

/** @throws {KafkaError} `UNKNOWN_TOPIC_OR_PARTITION` if the topic does not exist. */
export async function readTopic(
  { admin, cluster }: Kafka,
  name: string,
  remoteLogsOf: RemoteLogLookup,
): Promise<TopicView> {
  const topic = await fetchTopic(cluster, name);
  const all = partitionsOfTopic(topic);
  const [remoteLogs, disks, starts, ends] = await Promise.all([
    remoteLogsOf(topic.topicId),
    readLogDirs(admin),
    readOffsets(admin, all, 'earliest'),
    readOffsets(admin, all, 'latest'),
  ]);
  const partitionList = topic.partitions.map((one) => {
    const { partition, leaderId, leaderEpoch, replicas, inSyncReplicas } = one;
    const key = partitionName({ topic: name, partition });
    const startOffset = starts.get(key);
    const endOffset = ends.get(key);
    const { sizeInBytes: remoteBytes, endOffset: remoteEndOffset } = remoteLogs.get(partition) ?? {};
    const sizes = { bytes: bytesOf(name, one, disks), remoteBytes, remoteEndOffset };
    return { partition, leaderId, leaderEpoch, replicas, inSyncReplicas, startOffset, endOffset, ...sizes };
  });
  return { ...summaryOf(topic, disks), topicId: topic.topicId, partitionList };
}

export function partitionsOfTopic({ name: topic, partitions }: Topic): TopicPartition[] {
  return partitions.map(({ partition }) => ({ topic, partition }));
}

function summaryOf(
  { name, isInternal, partitions }: Topic,
  disks: ReadonlyMap<number, BrokerDisk>,
): Omit<TopicSummary, 'isQueue'> {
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

/** Returns the size of the partition's largest replica, because other replicas may still be catching up. */
function bytesOf(topic: string, { partition, replicas }: Partition, disks: ReadonlyMap<number, BrokerDisk>): number {
  const name = partitionName({ topic, partition });
  return Math.max(0, ...replicas.map((nodeId) => disks.get(nodeId)?.sizes.get(name) ?? 0));
}
