/** Reports the progress of the partition reassignments, and what blocks them. */
import { partitionName, type Kafka, type Topic } from '@tidelog/client';
import { readCurrentMetadata } from '../cluster/current-metadata.ts';
import { readLogDirs, type BrokerDisk } from '../cluster/log-dirs.ts';
import type { Visibility } from '../cluster/visibility.ts';
import type { ReassignmentView } from '../views/reassignments.ts';
import { listReassignmentsWithCauses, targetOf, type CausedReassignment } from './reassignments.ts';

type Partition = Topic['partitions'][number];

interface Brokers {
  readonly serving: ReadonlySet<number>;
  /** The disks of the brokers that responded. */
  readonly disks: ReadonlyMap<number, BrokerDisk>;
}

/** Returns the reassignments of the visible topics, blocked ones first. */
export async function readReassignments(kafka: Kafka, visibility: Visibility): Promise<ReassignmentView[]> {
  const all = await listReassignmentsWithCauses(kafka);
  const visible = all.filter(({ topic }) => visibility.canDescribe('TOPIC', topic));
  // Usually nothing is being reassigned, and the other reads are expensive on a large cluster.
  if (visible.length === 0) return [];
  const metadata = await readCurrentMetadata(kafka.cluster);
  const topics = new Map(metadata.topics.map(({ name, partitions }) => [name, partitions]));
  const serving = new Set(metadata.brokers.map(({ nodeId }) => nodeId));
  const disks = await readLogDirs(kafka.admin);
  return visible
    .flatMap((reassignment) => {
      const partition = topics.get(reassignment.topic)?.[reassignment.partition];
      return partition === undefined ? [] : viewOf(reassignment, partition, { serving, disks });
    })
    .toSorted((a, b) => Number(a.blockedBy === undefined) - Number(b.blockedBy === undefined));
}

function viewOf(reassignment: CausedReassignment, state: Partition, { serving, disks }: Brokers): ReassignmentView {
  const { topic, partition, cause, addingReplicas: adding, removingReplicas: removing } = reassignment;
  const { leaderId, inSyncReplicas } = state;
  const replicas = targetOf(reassignment);
  const sizeOn = (id: number): number => disks.get(id)?.sizes.get(partitionName(reassignment)) ?? 0;
  const size = Math.max(...[leaderId, ...inSyncReplicas].map(sizeOn));
  const missingOn = (id: number): number => Math.max(0, size - sizeOn(id));
  const findObstacle = (): string | undefined => {
    if (leaderId < 0) return 'The partition has no leader to replicate from. Start one of its replicas.';
    const isCopied = adding.every((id) => inSyncReplicas.includes(id));
    const down = (isCopied ? replicas : adding).find((id) => !serving.has(id));
    if (down !== undefined) return `Broker ${down} is down. Start it, or cancel the reassignment.`;
    const full = adding.find((id) => (disks.get(id)?.disk?.usableBytes ?? Infinity) < missingOn(id));
    return full === undefined ? undefined : `The partition does not fit on broker ${full}. Free some disk space there.`;
  };
  const view = { topic, partition, cause, replicas, adding, removing, blockedBy: findObstacle() };
  if (![leaderId, ...adding].every((id) => disks.has(id))) return view;
  const remainingBytes = adding.reduce((sum, id) => sum + missingOn(id), 0);
  return { ...view, bytes: adding.length * size, remainingBytes };
}
