/** Reads the cluster state that a plan needs: replica assignments, reassignments in progress and log sizes. */
import { partitionName, type Kafka } from '@tidelog/client';
import { readCurrentMetadata } from '../cluster/current-metadata.ts';
import { readLogDirs } from '../cluster/log-dirs.ts';
import type { ClusterState, PartitionState } from './core/reassignment-plan.ts';
import type { ReplicationState } from './core/plan-progress.ts';

export type ClusterSnapshot = ClusterState & ReplicationState;

export async function readClusterSnapshot({ admin, cluster }: Kafka): Promise<ClusterSnapshot> {
  // Read the reassignments before the metadata. If a reassignment completes between the two reads, it then appears to
  // be still in progress. With the opposite order, it would appear not to have started.
  const moves = await admin.listPartitionReassignments();
  const metadata = await readCurrentMetadata(cluster);
  const directories = await readLogDirs(admin);
  // Sort the topics and brokers, so that the same state gives the same plan whichever broker responded.
  const topics = metadata.topics.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const partitions = topics.flatMap((topic) =>
    topic.partitions.map(({ partition, leaderId, inSyncReplicas, replicas }): PartitionState => {
      const id = { topic: topic.name, partition };
      const move = moves[topic.name]?.[partition];
      const leaving = move?.removingReplicas ?? [];
      const staying = (move?.replicas ?? replicas).filter((id) => !leaving.includes(id));
      const adding = move?.addingReplicas ?? [];
      return { ...id, leaderId, inSyncReplicas, replicas: staying, adding, leaving };
    }),
  );
  const sizeOn = (partition: PartitionState, id: number): number =>
    directories.get(id)?.sizes.get(partitionName(partition)) ?? 0;
  const sizeOf = (partition: PartitionState): number =>
    Math.max(...[partition.leaderId, ...partition.inSyncReplicas].map((id) => sizeOn(partition, id)));
  return {
    partitions,
    brokers: metadata.brokers
      .map(({ nodeId: id, rack }) => ({ id, rack, isCordoned: directories.get(id)?.isCordoned === true }))
      .toSorted((a, b) => a.id - b.id),
    serving: new Set(metadata.brokers.map(({ nodeId }) => nodeId)),
    disks: new Map(Array.from(directories, ([id, { disk }]) => [id, disk])),
    sizeOf,
    missingOn: (partition, id) => Math.max(0, sizeOf(partition) - sizeOn(partition, id)),
  };
}
