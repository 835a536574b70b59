/** Reports the progress of the partition reassignments, and what blocks them. */
import type { Kafka } from '@tidelog/client';
import type { Visibility } from '../cluster/visibility.ts';
import { readClusterSnapshot, type ClusterSnapshot } from './cluster-snapshot.ts';
import type { PartitionState } from './core/reassignment-plan.ts';
import type { ReassignmentView } from '../views/reassignments.ts';

/** Returns the reassignments of the visible topics, blocked ones first. */
export async function readReassignments(kafka: Kafka, visibility: Visibility): Promise<ReassignmentView[]> {
  // Usually nothing is being reassigned, and the snapshot is expensive on a large cluster.
  if (Object.keys(await kafka.admin.listPartitionReassignments()).length === 0) return [];
  const snapshot = await readClusterSnapshot(kafka);
  return snapshot.partitions
    .filter(
      ({ topic, adding, leaving }) => adding.length + leaving.length > 0 && visibility.canDescribe('TOPIC', topic),
    )
    .map((partition) => viewOf(partition, snapshot))
    .toSorted((a, b) => Number(a.blockedBy === undefined) - Number(b.blockedBy === undefined));
}

function viewOf(state: PartitionState, snapshot: ClusterSnapshot): ReassignmentView {
  const { topic, partition, replicas, adding, leaving: removing, leaderId } = state;
  const view = { topic, partition, replicas, adding, removing, blockedBy: obstacleOf(state, snapshot) };
  if (![leaderId, ...adding].every((id) => snapshot.disks.has(id))) return view;
  const remainingBytes = adding.reduce((sum, id) => sum + snapshot.missingOn(state, id), 0);
  return { ...view, bytes: adding.length * snapshot.sizeOf(state), remainingBytes };
}

function obstacleOf(state: PartitionState, { serving, disks, missingOn }: ClusterSnapshot): string | undefined {
  const { leaderId, replicas, adding, inSyncReplicas } = state;
  if (leaderId < 0) return 'The partition has no leader to replicate from. Start one of its replicas.';
  const isCopied = adding.every((id) => inSyncReplicas.includes(id));
  const down = (isCopied ? replicas : adding).find((id) => !serving.has(id));
  if (down !== undefined) return `Broker ${down} is down. Start it, or cancel the reassignment.`;
  const full = adding.find((id) => (disks.get(id)?.usableBytes ?? Infinity) < missingOn(state, id));
  return full === undefined ? undefined : `The partition does not fit on broker ${full}. Free some disk space there.`;
}
