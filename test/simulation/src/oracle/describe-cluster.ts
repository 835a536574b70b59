/** Summarizes the state of all nodes and replicas for the report of a failed run. */
import type { Replica } from '@tidelog/broker';
import { DirectoryId, type MetadataImage, type PartitionImage } from '@tidelog/metadata';
import type { ClusterState } from '../cluster/cluster-state.ts';

export function describeCluster(cluster: ClusterState): string {
  const lines: string[] = [];
  for (const node of cluster.allNodes) {
    const running = node.node;
    if (running === undefined) {
      lines.push(`node ${node.id}: ${node.state}`);
      continue;
    }
    const { role, leaderId, leaderEpoch, highWatermark, logEndOffset } = running.raft.state();
    const broker = running.broker?.broker;
    const quorum = `${role}, leader ${leaderId} in epoch ${leaderEpoch}, ${highWatermark}/${logEndOffset}`;
    lines.push(`node ${node.id}: ${node.state}, ${broker?.state ?? 'no broker'}; quorum: ${quorum}`);
    for (const replica of broker?.replicas.all() ?? []) {
      const { topic, partition, leaderId: leader, leaderEpoch: epoch, logEndOffset: end } = replica;
      const image = broker?.replicas.image.topics.partition(replica.topicId, partition);
      lines.push(
        `  ${topic}-${partition}: ${replica.role}, leader ${leader} in epoch ${epoch}, ` +
          `${replica.highWatermark}/${end}${replica.log === undefined ? ', offline' : ''}; ISR ` +
          `${replica.inSyncReplicas.join(',')}; metadata: leader ${image?.leader} in ` +
          `${image?.leaderEpoch}/${image?.partitionEpoch}, ISR ${image?.isr.join(',')} of ` +
          `${image?.replicas.join(',')}${eligibleOf(image)}` +
          `${lostOf(broker?.replicas.image, image)}${progressOf(replica)}${tiersOf(replica)}`,
      );
    }
  }
  return lines.join('\n');
}

function eligibleOf(partition: PartitionImage | undefined): string {
  if (partition === undefined || partition.elr.length + partition.lastKnownElr.length === 0) return '';
  return `, ELR ${partition.elr.join(',')}, last known ELR ${partition.lastKnownElr.join(',')}`;
}

/** Describes each replica whose assigned log directory is missing from its broker's registration. */
function lostOf(image: MetadataImage | undefined, partition: PartitionImage | undefined): string {
  const lost = partition?.replicas.flatMap((id, i) => {
    const directory = partition.directories[i] ?? DirectoryId.UNASSIGNED;
    const isThere = directory === DirectoryId.UNASSIGNED || image?.cluster.broker(id)?.logDirs.includes(directory);
    return isThere === true ? [] : [`${id} in ${directory}`];
  });
  return lost === undefined || lost.length === 0 ? '' : `, in unregistered directories: ${lost.join(', ')}`;
}

/** Describes the leader's view of its followers and any pending ISR change. */
function progressOf({ core }: Replica): string {
  const { leader } = core;
  if (leader === undefined) return '';
  const ends = Array.from(leader.followers.values(), ({ brokerId, logEndOffset, brokerEpoch }) => {
    return `${brokerId} at ${logEndOffset} (broker epoch ${brokerEpoch})`;
  });
  const pending = leader.inSync.pending?.isr.map(({ brokerId }) => brokerId).join(',');
  return `; followers ${ends.join(', ')}${pending === undefined ? '' : `; proposes ${pending}`}`;
}

function tiersOf({ log }: Replica): string {
  const remote = log?.tier.remote;
  if (log === undefined || remote === undefined) return '';
  const starts = `start ${log.logStartOffset}, local start ${log.localLogStartOffset}`;
  return `; ${starts}, remote ${remote.startOffset}..${remote.endOffset}`;
}
