/** Builds the cluster overview: the brokers, and the offline and under-replicated partitions. */
import type { Kafka, Partition, Topic } from '@tidelog/client';
import {
  isOffline,
  isUnderReplicated,
  nearlyFull,
  readLogDirs,
  type BrokerDisk,
  type Visibility,
} from '@tidelog/operations';
import type { BrokerView, ClusterView, PartitionList } from '@tidelog/operations/views';
import type { AdminContext } from './route.ts';

const shownTopics = 5;

type Known = Pick<AdminContext, 'history' | 'findings' | 'drained'>;

export async function readCluster({ admin, cluster }: Kafka, known: Known, viewer: Visibility): Promise<ClusterView> {
  const { history, findings } = known;
  const drained = known.drained();
  const [described, controllerId, disks] = await Promise.all([
    admin.describeCluster({ includeFencedBrokers: true }),
    // DescribeCluster names an arbitrary broker as the controller, so get the active controller from the quorum.
    admin.describeMetadataQuorum().then(
      ({ leaderId }) => leaderId,
      () => -1,
    ),
    readLogDirs(admin),
    cluster.metadata.refreshAll(),
  ]);
  const topics = [...cluster.metadata.image.topics.values()].filter(({ name }) => viewer.canDescribe('TOPIC', name));
  const partitions = topics.flatMap((topic) => topic.partitions);
  const brokers = described.brokers
    .map((broker) => ({ ...broker, ...countsOf(broker.nodeId, partitions, disks.get(broker.nodeId)) }))
    .map(({ nodeId, isFenced, host, port, rack, leaders, replicas, bytes, disk }): BrokerView => {
      const state = isFenced ? 'down' : 'up';
      const since = history.changedAt(nodeId);
      const isDrained = drained.has(nodeId);
      return { nodeId, host, port, rack, state, since, isDrained, leaders, replicas, bytes, disk };
    });
  const full = brokers.filter(({ disk }) => disk?.isNearlyFull === true);
  return {
    clusterId: described.clusterId ?? '',
    controllerId,
    brokers,
    topics: topics.length,
    partitions: partitions.length,
    offline: listOf(topics, isOffline),
    underReplicated: listOf(topics, isUnderReplicated),
    findings: [...findings(), ...full.map(({ nodeId }) => nearlyFull(nodeId))],
  };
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
