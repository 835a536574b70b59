/** Builds the cluster overview: the findings, the brokers, and the offline and under-replicated partitions. */
import { KafkaError, type Kafka, type Partition, type Topic } from '@tidelog/client';
import {
  abridged,
  brokerState,
  hasQuorum,
  isOffline,
  isUnderReplicated,
  newestReport,
  readLogDirs,
  remoteStorageOf,
  type BrokerDisk,
} from '@tidelog/operations';
import type { BrokerView, ClusterView, PartitionList } from '@tidelog/operations/views';
import { visibleFindings } from './cluster-health.ts';
import type { AdminContext } from './route.ts';
import type { Viewer } from './viewer.ts';

const shownTopics = 5;
const shownFindingsPerCause = 5;

export async function readCluster(context: AdminContext, viewer: Viewer): Promise<ClusterView> {
  const { kafka, health } = context;
  const { drained, changedAt } = await context.state.brokerChanges();
  // The findings matter most when other requests fail, so such a failure only leaves parts of the view unknown.
  const [{ examination, findings }, disks, isFetched] = await Promise.all([
    health.read(),
    readLogDirs(kafka.admin).catch(unknownOnError),
    refreshTopics(kafka).catch(unknownOnError),
  ]);
  const newest = newestReport(examination);
  const controllerId = newest !== undefined && hasQuorum(newest) ? newest.leaderId : -1;
  const isCurrent = controllerId >= 0 && isFetched === true;
  const { image } = kafka.cluster.metadata;
  const topics = [...image.topics.values()].filter(({ name }) => viewer.canDescribe('TOPIC', name));
  const partitions = topics.flatMap((topic) => topic.partitions);
  const brokers = examination.brokers.map(({ id: nodeId, address, rack, isFenced }): BrokerView => {
    const { leaders, ...counts } = countsOf(nodeId, partitions, disks?.get(nodeId));
    const state = brokerState(nodeId, findings);
    // The history records fencing, which is unrelated to the other states.
    const since = state === (isFenced ? 'down' : 'up') ? changedAt.get(nodeId) : undefined;
    const isDrained = drained.has(nodeId);
    const isVoter = newest?.voters.some(({ id }) => id === nodeId);
    return {
      nodeId,
      ...address,
      rack,
      state,
      since,
      demotion: newest?.brokers.find(({ id }) => id === nodeId)?.demotion,
      isVoter,
      isDrained,
      leaders: isCurrent ? leaders : undefined,
      ...counts,
    };
  });
  return {
    clusterId: examination.clusterId ?? '',
    isRestricted: !viewer.canDescribe('TOPIC', '*'),
    controllerId,
    brokers,
    topics: topics.length,
    partitions: partitions.length,
    offline: isCurrent ? listOf(topics, isOffline) : undefined,
    underReplicated: isCurrent ? listOf(topics, isUnderReplicated) : undefined,
    remoteStorage: remoteStorageOf(examination),
    findings: abridged(visibleFindings(findings, viewer), shownFindingsPerCause),
  };
}

async function refreshTopics({ cluster }: Kafka): Promise<true> {
  await cluster.metadata.refreshAll();
  return true;
}

function unknownOnError(error: unknown): undefined {
  if (error instanceof KafkaError) return undefined;
  throw error;
}

function countsOf(nodeId: number, partitions: readonly Partition[], found: BrokerDisk | undefined) {
  let leaders = 0;
  let replicas = 0;
  for (const partition of partitions) {
    if (partition.leaderId === nodeId) leaders++;
    if (partition.replicas.includes(nodeId)) replicas++;
  }
  return { leaders, replicas, bytes: found?.bytes, disk: found?.disk };
}

function listOf(topics: readonly Topic[], isMeant: (partition: Partition) => boolean): PartitionList {
  const found = topics
    .map(({ name, partitions }) => ({ name, count: partitions.filter(isMeant).length }))
    .filter(({ count }) => count > 0)
    .toSorted((a, b) => b.count - a.count);
  return { count: found.reduce((sum, { count }) => sum + count, 0), topics: found.slice(0, shownTopics) };
}
