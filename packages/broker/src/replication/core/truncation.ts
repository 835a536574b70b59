/**
 * Decides how a follower truncates its log when it has diverged from the leader (KIP-101, KIP-279, KIP-595) or its
 * fetch offset is out of range. The follower compares leader epochs and keeps only the prefix that both logs are known
 * to share. It truncates to the high watermark only if the leader reports no epoch.
 */
export interface EpochEnd {
  readonly epoch: number;
  readonly endOffset: number;
}

export interface FollowerLog {
  readonly logEndOffset: number;
  readonly highWatermark: number;
  /** Returns the largest epoch at or below the given one and its end offset, or -1 for both if there is none. */
  endOffsetForEpoch(epoch: number): EpochEnd;
}

/** Returns the offset to truncate to, given the diverging epoch and its end offset from the leader. */
export function planTruncation(diverging: EpochEnd, log: FollowerLog): number {
  if (diverging.epoch < 0 || diverging.endOffset < 0) return log.highWatermark;
  const own = log.endOffsetForEpoch(diverging.epoch);
  // The local log has no end offset for this epoch, so only the leader's end offset bounds the truncation.
  if (own.epoch < 0) return Math.min(diverging.endOffset, log.logEndOffset);
  // The local log lacks this epoch. Truncate the newer epochs; the next fetch then checks the older one.
  if (own.epoch !== diverging.epoch) return Math.min(own.endOffset, log.logEndOffset);
  return Math.min(own.endOffset, diverging.endOffset, log.logEndOffset);
}

/** The leader's epoch and log offsets, obtained after a fetch failed with OFFSET_OUT_OF_RANGE. */
export interface LeaderRange {
  readonly leaderEpoch: number;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
}

export type OutOfRangePlan =
  /** The leader's log is shorter (unclean election), or the local log ends in an epoch that the leader cannot have. */
  | { readonly kind: 'truncate'; readonly offset: number }
  /** The leader's log starts after the local log end offset. Discard the local log and restart at `offset`. */
  | { readonly kind: 'restart'; readonly offset: number }
  | { readonly kind: 'continue'; readonly offset: number };

export function planOutOfRange(leader: LeaderRange, log: FollowerLog): OutOfRangePlan {
  if (leader.logEndOffset < log.logEndOffset) return { kind: 'truncate', offset: leader.logEndOffset };
  if (leader.logStartOffset > log.logEndOffset) return { kind: 'restart', offset: leader.logStartOffset };
  // The batch CRC does not cover the leader epoch. If corruption raised an epoch above the leader's, every fetch would
  // be out of range, so truncate those batches.
  const { endOffset } = log.endOffsetForEpoch(leader.leaderEpoch);
  if (endOffset >= 0 && endOffset < log.logEndOffset) return { kind: 'truncate', offset: endOffset };
  return { kind: 'continue', offset: log.logEndOffset };
}
