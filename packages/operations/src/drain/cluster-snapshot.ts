/** Reads the cluster state that a drain needs: replica assignments, reassignments in progress and log sizes. */
import { partitionName, type Kafka } from '@tidelog/client';
import { readLogDirs } from '../cluster/log-dirs.ts';
import type { DrainBroker, PartitionState } from './core/drain-plan.ts';
import type { ReplicationState } from './core/drain-progress.ts';

export interface ClusterSnapshot extends ReplicationState {
  readonly partitions: readonly PartitionState[];
  readonly brokers: readonly DrainBroker[];
}

export async function readClusterSnapshot({ admin, cluster }: Kafka): Promise<ClusterSnapshot> {
  // Read the reassignments before the metadata. If a reassignment completes between the two reads, it then appears to
  // be still in progress. With the opposite order, it would appear not to have started.
  const moves = await admin.listPartitionReassignments();
  await cluster.metadata.refreshAll();
  const { image } = cluster.metadata;
  const directories = await readLogDirs(admin);
  const partitions = [...image.topics.values()].flatMap((topic) =>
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
    brokers: Array.from(image.brokers.values(), ({ nodeId: id, rack }) => {
      return { id, rack, isCordoned: directories.get(id)?.isCordoned === true };
    }),
    serving: new Set(image.brokers.keys()),
    disks: new Map(Array.from(directories, ([id, { disk }]) => [id, disk])),
    sizeOf,
    missingOn: (partition, id) => Math.max(0, sizeOf(partition) - sizeOn(partition, id)),
  };
}
