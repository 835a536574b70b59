/**
 * Applies AlterLogPointers, with which a leader commits a manifest or advances the log start offset.
 *
 * A request needs the current leader epoch. A deletion therefore precedes every later election in the metadata log, and
 * a stale leader can only leave unreferenced objects.
 *
 * A manifest also needs a stamp that is not older than the last change of the manifest. It then builds on the current
 * manifest, and the garbage collector can rely on an older object never becoming referenced.
 */
import { assert, must } from '@tidelog/base';
import {
  initialRemotePointer,
  isNewDeletion,
  isRemoteStorageEnabled,
  movedRemotePointer,
  type MetadataRecord,
  type RemotePointer,
} from '@tidelog/metadata';
import { ErrorCode, type AlterLogPointers, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { checkBrokerEpoch } from '../broker-epoch.ts';
import type { Decision, DecisionContext } from '../decision.ts';
import { isTopicTiered } from '../topics/tiering-rules.ts';

type AlterLogPointersRequest = RequestOf<typeof AlterLogPointers>;
type PointerChange = AlterLogPointersRequest['partitions'][number];

export function decideAlterLogPointers(
  context: DecisionContext,
  request: AlterLogPointersRequest,
): Decision<ResponseInputOf<typeof AlterLogPointers>> {
  const failure = checkBrokerEpoch(context, request);
  if (failure !== undefined) return { records: [], response: { errorCode: failure.errorCode, partitions: [] } };
  const records: MetadataRecord[] = [];
  const seen = new Set<string>();
  const partitions = request.partitions.map((change) => {
    const { topicId, partitionIndex: partitionId } = change;
    const key = `${topicId}:${partitionId}`;
    if (seen.has(key)) return { errorCode: ErrorCode.INVALID_REQUEST };
    seen.add(key);
    const errorCode = checkLeader(context, request.brokerId, change) || checkManifest(context, change);
    if (errorCode !== ErrorCode.NONE) return { errorCode };
    // A failover can split these records. The deletion comes last, because a leader does not send it again.
    records.push(...remotePointerRecords(context, change, context.nextOffset + records.length));
    records.push(...deletionRecords(context, change));
    return { errorCode };
  });
  return { records, response: { errorCode: ErrorCode.NONE, partitions }, divisible: true };
}

function deletionRecords({ image }: DecisionContext, change: PointerChange): MetadataRecord[] {
  const { topicId, partitionIndex: partitionId, startOffset: offset, leaderEpoch } = change;
  const { deleted } = must(image.topics.partition(topicId, partitionId));
  if (change.manifest !== '' || !isNewDeletion(deleted, { offset, leaderEpoch })) return [];
  return [{ type: 'deletedRecords', topicId, partitionId, offset, leaderEpoch }];
}

/** A deletion also moves the remote pointer, from which the bucket and the backup take their start. */
function remotePointerRecords(context: DecisionContext, change: PointerChange, recordOffset: number): MetadataRecord[] {
  const current = remotePointerOf(context, change);
  if (current === undefined || (change.manifest === '' && change.startOffset <= current.startOffset)) return [];
  const pointer = movedRemotePointer(current, change, recordOffset);
  assert(pointer.startOffset >= current.startOffset, 'the log start offset of a remote log must not decrease');
  assert(pointer.endOffset >= current.endOffset, 'the remote end must not decrease');
  return [{ type: 'remotePointer', topicId: change.topicId, partitionId: change.partitionIndex, ...pointer }];
}

/** Returns undefined if the topic is not tiered. */
function remotePointerOf({ image }: DecisionContext, change: PointerChange): RemotePointer | undefined {
  const topic = must(image.topics.getById(change.topicId));
  if (!isRemoteStorageEnabled(image) || !isTopicTiered(image, topic.name)) return undefined;
  return topic.partitions.get(change.partitionIndex)?.remote ?? initialRemotePointer;
}

function checkLeader({ image }: DecisionContext, brokerId: number, change: PointerChange): ErrorCode {
  const topic = image.topics.getById(change.topicId);
  if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
  const partition = topic.partitions.get(change.partitionIndex);
  if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (change.leaderEpoch !== partition.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (brokerId !== partition.leader) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  return ErrorCode.NONE;
}

function checkManifest(context: DecisionContext, change: PointerChange): ErrorCode {
  if (change.manifest === '') return ErrorCode.NONE;
  const current = remotePointerOf(context, change);
  if (current === undefined) return ErrorCode.INVALID_CONFIG;
  if (change.stampOffset < current.manifestOffset) return ErrorCode.INVALID_UPDATE_VERSION;
  // The remote end must not decrease, because replicas may have deleted the records below it from their disks.
  const losesRecords = Math.max(change.endOffset, change.startOffset, current.startOffset) < current.endOffset;
  return losesRecords || change.stampOffset >= context.nextOffset ? ErrorCode.INVALID_REQUEST : ErrorCode.NONE;
}
