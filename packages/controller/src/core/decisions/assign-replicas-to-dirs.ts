/**
 * Applies AssignReplicasToDirs (KIP-858), with which a broker reports the log directory of each replica.
 *
 * - A replica in a failed directory leaves the ISR and loses leadership.
 * - The same applies to a replica reported as FULL or DEGRADED. However, if it is the last ISR member and no ELR member
 *   can take over, it keeps serving its existing data. A FULL replica stays in the ELR.
 * - If a replica's previous directory is no longer registered, the replica must have been recreated empty. It therefore
 *   leaves the ELR, even after a clean shutdown. A broker reports any other loss of a replica's records as EMPTY.
 * - While a partition has no leader and another replica still has its data, an empty replica is recorded as EMPTY, so
 *   that no automatic election picks it. Its broker reports the real directory again after each partition change.
 */
import { sameList, type Uuid } from '@tidelog/base';
import {
  DirectoryId,
  hasDirectory,
  isElrEnabled,
  isOnlineDirectory,
  type MetadataRecord,
  type PartitionImage,
} from '@tidelog/metadata';
import { type AssignReplicasToDirs, ErrorCode, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { checkBrokerEpoch } from '../broker-epoch.ts';
import type { Decision, DecisionContext } from '../decision.ts';
import { isReservedDirectory } from '../directories.ts';
import { without } from '../lists.ts';
import { noLeader, type PartitionTarget } from '../partition-change.ts';
import { planChange } from '../partition-changes.ts';

export function decideAssignReplicasToDirs(
  context: DecisionContext,
  request: RequestOf<typeof AssignReplicasToDirs>,
): Decision<ResponseInputOf<typeof AssignReplicasToDirs>> {
  const { brokerId, brokerEpoch } = request;
  const failure = checkBrokerEpoch(context, { brokerId, brokerEpoch });
  if (failure !== undefined) {
    return { records: [], response: { errorCode: failure.errorCode, directories: [] } };
  }
  const records: MetadataRecord[] = [];
  const seen = new Set<string>();
  const directories = request.directories.map(({ id: directory, topics }) => ({
    id: directory,
    topics: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex }) => {
        const key = `${topicId}:${partitionIndex}`;
        if (seen.has(key)) return { partitionIndex, errorCode: ErrorCode.INVALID_REQUEST };
        seen.add(key);
        return {
          partitionIndex,
          errorCode: assign(context, { brokerId, directory, topicId, partitionIndex }, records),
        };
      }),
    })),
  }));
  return { records, response: { errorCode: ErrorCode.NONE, directories } };
}

interface Assignment {
  readonly brokerId: number;
  readonly directory: Uuid;
  readonly topicId: Uuid;
  readonly partitionIndex: number;
}

function assign(context: DecisionContext, assignment: Assignment, records: MetadataRecord[]): ErrorCode {
  const { brokerId, directory, topicId, partitionIndex: partitionId } = assignment;
  const topic = context.image.topics.getById(topicId);
  if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
  const partition = topic.partitions.get(partitionId);
  if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (!partition.replicas.includes(brokerId)) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  const others = without(partition.isr, [brokerId]);
  const registered = context.image.cluster.broker(brokerId)?.logDirs ?? [];
  const isOnline = isOnlineDirectory(directory, registered);
  const emptied = wasInGoneDirectory(context, partition, brokerId) ? brokerId : undefined;
  // Determine whether the replica has lost its data. A replica in an offline directory may be intact. So may a FULL
  // replica, unless it was recreated empty. Any other reserved directory ID means that data was lost.
  const isLost = directory === DirectoryId.FULL ? emptied !== undefined : isReservedDirectory(directory);
  const planned = planChange(context, {
    topic,
    partitionId,
    partition,
    target: {
      directories: new Map([[brokerId, directory]]),
      ...(isOnline ? protectSurvivors(context, partition, brokerId) : { isr: others }),
    },
    ...(isOnline ? { emptied } : { leaving: brokerId, unclean: isLost }),
  });
  const hasSuccessor = others.length > 0 || partition.elr.includes(planned?.leader ?? noLeader);
  const mayStay = directory === DirectoryId.DEGRADED || directory === DirectoryId.FULL;
  // Always record a change from FULL to DEGRADED. A FULL replica stays in the ELR, so the partition would otherwise
  // keep waiting for a replica that is now corrupt.
  const isKnownFull = partition.directories[partition.replicas.indexOf(brokerId)] === DirectoryId.FULL;
  if (mayStay && !hasSuccessor && !isKnownFull) return ErrorCode.NONE;
  if (planned !== undefined) records.push(planned);
  return ErrorCode.NONE;
}

function wasInGoneDirectory({ image }: DecisionContext, partition: PartitionImage, brokerId: number): boolean {
  const former = partition.directories[partition.replicas.indexOf(brokerId)];
  const registered = image.cluster.broker(brokerId)?.logDirs ?? [];
  return former !== undefined && !isReservedDirectory(former) && !registered.includes(former);
}

/**
 * Keeps an empty replica from becoming leader, which would truncate the replicas that still have their data. If the
 * empty replica was the last known leader, the partition stays offline until an unclean leader election.
 */
function protectSurvivors(context: DecisionContext, partition: PartitionImage, brokerId: number): PartitionTarget {
  const { leader, replicas, isr, lastKnownElr } = partition;
  const isKnownEmpty = partition.directories[replicas.indexOf(brokerId)] === DirectoryId.EMPTY;
  if (leader !== noLeader || !(isKnownEmpty || wasInGoneDirectory(context, partition, brokerId))) return {};
  const survivors = without(replicas, [brokerId]).filter((id) => {
    const broker = context.image.cluster.broker(id);
    return broker !== undefined && hasDirectory(partition, broker);
  });
  if (survivors.length === 0) return {};
  const directories = new Map([[brokerId, DirectoryId.EMPTY]]);
  // With ELR disabled, the last leader remains in the ISR.
  const isLastLeader = sameList(isElrEnabled(context.image) ? lastKnownElr : isr, [brokerId]);
  return isLastLeader ? { directories, isr: [], lastKnownElr: [...survivors, brokerId] } : { directories };
}
