/**
 * Applies AlterRemotePointers, with which a leader commits a manifest or advances the log start offset.
 *
 * A request needs the current leader epoch, so a stale leader can only leave unreferenced objects. A manifest also
 * needs a stamp that is not older than the last change of the manifest. It then builds on the current manifest, and the
 * garbage collector can rely on an older object never becoming referenced.
 */
import { assert } from '@tidelog/core';
import {
  initialRemotePointer,
  isRemoteStorageEnabled,
  movedRemotePointer,
  type MetadataRecord,
  type RemotePointer,
} from '@tidelog/metadata';
import { ErrorCode, type AlterRemotePointers, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { checkBrokerEpoch } from '../broker-epoch.ts';
import type { Decision, DecisionContext } from '../decision.ts';
import { isTopicTiered } from '../tiering-rules.ts';

type AlterRemotePointersRequest = RequestOf<typeof AlterRemotePointers>;
type PointerChange = AlterRemotePointersRequest['partitions'][number];

export function decideAlterRemotePointers(
  context: DecisionContext,
  request: AlterRemotePointersRequest,
): Decision<ResponseInputOf<typeof AlterRemotePointers>> {
  const failure = checkBrokerEpoch(context, request);
  if (failure !== undefined) return { records: [], response: { errorCode: failure.errorCode, partitions: [] } };
  const records: MetadataRecord[] = [];
  const seen = new Set<string>();
  const partitions = request.partitions.map((change) => {
    const { topicId, partitionIndex: partitionId } = change;
    const key = `${topicId}:${partitionId}`;
    if (seen.has(key)) return { errorCode: ErrorCode.INVALID_REQUEST };
    seen.add(key);
    const current = context.image.topics.partition(topicId, partitionId)?.remote ?? initialRemotePointer;
    const errorCode = checkLeader(context, request.brokerId, change) || checkManifest(context, current, change);
    if (errorCode === ErrorCode.NONE && (change.manifest !== '' || change.startOffset > current.startOffset)) {
      const pointer = movedRemotePointer(current, change, context.nextOffset + records.length);
      assert(pointer.startOffset >= current.startOffset, 'the log start offset of a remote log must not decrease');
      assert(pointer.endOffset >= current.endOffset, 'the remote end must not decrease');
      records.push({ type: 'remotePointer', topicId, partitionId, ...pointer });
    }
    return { errorCode };
  });
  return { records, response: { errorCode: ErrorCode.NONE, partitions }, divisible: true };
}

function checkLeader({ image }: DecisionContext, brokerId: number, change: PointerChange): ErrorCode {
  const topic = image.topics.getById(change.topicId);
  if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
  const partition = topic.partitions.get(change.partitionIndex);
  if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (change.leaderEpoch !== partition.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (brokerId !== partition.leader) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  const isEnabled = isRemoteStorageEnabled(image) && isTopicTiered(image, topic.name);
  return isEnabled ? ErrorCode.NONE : ErrorCode.INVALID_CONFIG;
}

function checkManifest({ nextOffset }: DecisionContext, current: RemotePointer, change: PointerChange): ErrorCode {
  if (change.manifest === '') return ErrorCode.NONE;
  if (change.stampOffset < current.manifestOffset) return ErrorCode.INVALID_UPDATE_VERSION;
  // The remote end must not decrease, because replicas may have deleted the records below it from their disks.
  const losesRecords = Math.max(change.endOffset, change.startOffset, current.startOffset) < current.endOffset;
  return losesRecords || change.stampOffset >= nextOffset ? ErrorCode.INVALID_REQUEST : ErrorCode.NONE;
}
