/**
 * Detects that the leader's log contradicts records that this member knows to be committed. Raft rules this out, so it
 * means that disks were emptied or restored, or that the quorum was recovered from another node. Only an operator can
 * decide which log is right. The member therefore stops before it changes its own.
 */
import type { OffsetAndEpoch } from './epoch-cache.ts';
import type { Member } from './member.ts';

/**
 * `tidelog quorum recover` raises the epoch by at least twice this amount. Ordinary elections never open such a gap
 * between two replicas, so the gap shows that a recovery happened in between.
 */
export const recoveryEpochGap = 100_000;

/** Stops the member and returns true if truncating its log to `endOffset` would remove committed records. */
export function stopIfTruncationConflicts(member: Member, endOffset: number): boolean {
  const { committedOffset } = member.log;
  if (endOffset >= committedOffset) return false;
  const detail = `the leader lacks the committed records at offsets ${endOffset} to ${committedOffset - 1}`;
  member.emit({ kind: 'stopOnConflict', detail });
  return true;
}

/** Stops the member and returns true if the leader's snapshot might not include the member's committed records. */
export function stopIfSnapshotConflicts(member: Member, id: OffsetAndEpoch): boolean {
  const { committedOffset, epochs, lastEpoch } = member.log;
  if (committedOffset === 0) return false;
  // The leader sends a snapshot only if it has deleted the part of its log that the logs could be compared in.
  const isOlder = id.offset < committedOffset || id.epoch < epochs.epochAt(committedOffset - 1);
  if (!isOlder && id.epoch - lastEpoch < recoveryEpochGap) return false;
  const lacks = isOlder ? 'lacks' : 'follows a quorum recovery and may lack';
  const detail =
    `the leader's snapshot (end offset ${id.offset}, epoch ${id.epoch}) ` +
    `${lacks} committed records before offset ${committedOffset}`;
  member.emit({ kind: 'stopOnConflict', detail });
  return true;
}
