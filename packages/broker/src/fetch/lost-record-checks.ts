/** The fetches that a replica refuses because its log has lost records. See docs/design/storage.md. */
import { mustReportEveryLoss } from '@tidelog/base';
import type { LostRange, PartitionLog } from '@tidelog/log';
import type { Replica } from '../replication/replica.ts';
import type { FetchPosition } from './fetch-partition.ts';
import type { PartitionResult } from './partition-result.ts';

/**
 * Returns true if a follower would copy a gap in a topic that must report every loss. Its copy would have no record of
 * the loss, so it would replace the leader's log, and readers would not notice the missing records.
 */
export function wouldHideLoss(replica: Replica, fetchOffset: number): boolean {
  if (!mustReportEveryLoss(replica.topic) || !replica.hasLostSegment) return false;
  return fetchOffset < (replica.log?.losses.range('hole')?.to ?? Infinity);
}

/**
 * Returns true if the follower may have the only copy of lost records and could delete it. `mismatch` is the error or
 * the diverging epoch that its position has. Only a truncation of diverged records above the loss is safe.
 */
export function mayDropLostRecords(
  log: PartitionLog,
  loss: LostRange,
  { lastFetchedEpoch }: FetchPosition,
  mismatch: PartitionResult | undefined,
): boolean {
  // The leader epochs of a lost first segment are unknown, so a follower that ends in one of them may have diverged.
  if (mismatch === undefined) return lastFetchedEpoch >= 0 && lastFetchedEpoch < log.earliestEpoch;
  const { endOffset = 0 } = mismatch.divergingEpoch ?? {};
  // If compaction has removed the end of the epoch, the follower would need a full copy.
  return endOffset <= loss.to || endOffset < log.endOffsetForEpoch(lastFetchedEpoch).endOffset;
}

/** Returns true if the follower of a tiered log has lost the offset. A tiered log is replaced before it leads. */
export function isLostOnFollower(replica: Replica, offset: number): boolean {
  if (replica.role === 'leader') return false;
  const reads = replica.log?.losses.plan().reads;
  return reads?.kind === 'leaderOnly' && reads.ranges.some(({ from, to }) => from <= offset && offset < to);
}
