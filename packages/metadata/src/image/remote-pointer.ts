/** The committed state of a partition's remote log. See docs/design/tiered-storage.md. */
import { zeroUuid } from '@tidelog/base';
import type { ContentOf, RemotePointerRecord, RemoteTopicRecord } from '../metadata-record.ts';

export type RemotePointer = Omit<ContentOf<RemotePointerRecord>, 'topicId' | 'partitionId'>;

/** The state of a partition before its first pointer is committed. */
export const initialRemotePointer: RemotePointer = {
  manifest: '',
  startOffset: 0,
  endOffset: 0,
  lastEpoch: -1,
  sizeInBytes: 0,
  manifestOffset: -1,
  incarnation: 0,
  cleanPoint: 0,
  deleteHorizon: 0,
};

/** The state of a topic that has no backup and was not restored. */
export const emptyRemoteTopic: Omit<ContentOf<RemoteTopicRecord>, 'topicId'> = {
  startOffsets: [],
  endOffsets: [],
  lastEpochs: [],
  originKey: '',
  originTopicId: zeroUuid,
  originEpoch: 0,
  inheritedOffsets: [],
  restoredOffsets: [],
  discardedOffsets: [],
};

/** Returns true if the bucket holds records at or above the log start offset. */
export function hasRemoteData(pointer: RemotePointer | undefined): boolean {
  return pointer !== undefined && pointer.startOffset < pointer.endOffset;
}

export function sameRemotePointer(a: RemotePointer | undefined, b: RemotePointer | undefined): boolean {
  // The remaining fields change only together with `manifestOffset` or `startOffset`.
  return a?.manifestOffset === b?.manifestOffset && a?.startOffset === b?.startOffset && a?.manifest === b?.manifest;
}

/**
 * Returns the pointer after a leader's change that is recorded at `recordOffset`. A change without a manifest moves
 * only the log start offset, which never moves backward.
 */
export function movedRemotePointer(
  current: RemotePointer,
  change: Omit<RemotePointer, 'manifestOffset' | 'incarnation'>,
  recordOffset: number,
): RemotePointer {
  const { manifest, endOffset, lastEpoch, sizeInBytes, cleanPoint, deleteHorizon } = change;
  const uploaded = { manifest, endOffset, lastEpoch, sizeInBytes, cleanPoint, deleteHorizon };
  const next = manifest === '' ? current : { ...current, ...uploaded, manifestOffset: recordOffset };
  const startOffset = Math.max(current.startOffset, change.startOffset);
  return { ...next, startOffset, endOffset: Math.max(next.endOffset, startOffset) };
}
