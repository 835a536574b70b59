/**
 * Detects that the leader's log contradicts records that this member knows to be committed. That cannot happen in
 * normal Raft operation, so disks must have been emptied or restored, or the quorum was recovered from another node.
 * Only an operator can decide which log is right, so the member stops without changing its log.
 */
import type { OffsetAndEpoch } from './epoch-cache.ts';
import type { Member } from './member.ts';

/**
 * `tidelog cluster quorum recover` raises the epoch by at least twice this amount. Ordinary elections never put two
 * replicas this many epochs apart, so such a gap shows that a recovery has happened.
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
  // Judge by the snapshot's offset and epoch, because the leader has deleted the records that could be compared.
  const isOlder = id.offset < committedOffset || id.epoch < epochs.epochAt(committedOffset - 1);
  if (!isOlder && id.epoch - lastEpoch < recoveryEpochGap) return false;
  const lacks = isOlder ? 'lacks' : 'follows a quorum recovery and may lack';
  const detail =
    `the leader's snapshot (end offset ${id.offset}, epoch ${id.epoch}) ` +
    `${lacks} committed records before offset ${committedOffset}`;
  member.emit({ kind: 'stopOnConflict', detail });
  return true;
}
