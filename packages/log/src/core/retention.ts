/**
 * Which of the oldest segments go: whole segments from the oldest on, only while all of the segment is below the high
 * watermark, by log start always, by time and size where the policy says delete. The active segment may go too; its
 * owner rolls a new one first. What readers have yet to see can be left for them, up to a limit.
 */
import type { LogConfig } from './log-config.ts';

export interface RetainedSegment {
  readonly baseOffset: number;
  readonly sizeInBytes: number;
  /** Of its records; -1 when none has one. */
  readonly largestTimestamp: number;
  /** Wall clock; stands in where no record has a timestamp. */
  readonly modifiedAt: number;
}

export interface RetentionState {
  readonly segments: readonly RetainedSegment[];
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly highWatermark: number;
}

/** For readers that time and size wait for. */
export interface RetentionHold {
  /** They have seen everything below. */
  readonly readUpTo: number;
  /** The most that is kept for them alone. */
  readonly maxBytes: number;
  /** Told with each run. */
  readonly onStats?: (stats: RetentionHoldStats) => void;
}

export interface RetentionHoldStats {
  /** Kept for readers alone. */
  readonly waitingBytes: number;
  /** Deleted although they have yet to see it: it was more than is kept for them. */
  readonly unreadBytes: number;
}

export type RetentionReason = 'log start' | 'retention.ms' | 'retention.bytes';

export interface RetentionPlan extends RetentionHoldStats {
  /** How many of the oldest segments go. */
  readonly count: number;
  /** Why the last of them goes, and with it whatever the log still had: those before may lie below its start. */
  readonly reason: RetentionReason | undefined;
}

export interface RetentionRules {
  readonly config: LogConfig;
  readonly wallNow: number;
  readonly hold?: RetentionHold | undefined;
}

export function planRetention(state: RetentionState, { config, wallNow, hold }: RetentionRules): RetentionPlan {
  const reasons = reasonsOf(state, config, wallNow);
  const { segments, logEndOffset } = state;
  const bytesOf = (from: number, to: number): number =>
    segments.slice(from, to).reduce((sum, segment) => sum + segment.sizeInBytes, 0);
  const isSeen = (index: number): boolean =>
    hold === undefined ||
    reasons[index] === 'log start' ||
    (segments[index + 1]?.baseOffset ?? logEndOffset) <= hold.readUpTo;
  let seen = 0;
  while (seen < reasons.length && isSeen(seen)) seen++;
  let count = seen;
  while (bytesOf(count, reasons.length) > (hold?.maxBytes ?? 0)) count++;
  return {
    count,
    reason: reasons[count - 1],
    waitingBytes: bytesOf(count, reasons.length),
    unreadBytes: bytesOf(seen, count),
  };
}

/** Of the oldest segments, why each may go. */
function reasonsOf(state: RetentionState, config: LogConfig, wallNow: number): RetentionReason[] {
  const { segments, logStartOffset, logEndOffset, highWatermark } = state;
  const byPolicy = config.cleanupPolicy.includes('delete');
  const reasons: RetentionReason[] = [];
  let total = segments.reduce((sum, segment) => sum + segment.sizeInBytes, 0);
  for (const [index, segment] of segments.entries()) {
    const next = segments[index + 1];
    const upperBound = next?.baseOffset ?? logEndOffset;
    if (upperBound > highWatermark || (next === undefined && segment.sizeInBytes === 0)) break;
    const reason =
      next !== undefined && next.baseOffset <= logStartOffset
        ? 'log start'
        : byPolicy
          ? reasonByPolicy(segment, total, config, wallNow)
          : undefined;
    if (reason === undefined) break;
    reasons.push(reason);
    total -= segment.sizeInBytes;
  }
  return reasons;
}

function reasonByPolicy(
  segment: RetainedSegment,
  total: number,
  config: LogConfig,
  wallNow: number,
): RetentionReason | undefined {
  const time = segment.largestTimestamp >= 0 ? segment.largestTimestamp : segment.modifiedAt;
  if (config.retentionMs >= 0 && wallNow - time > config.retentionMs) return 'retention.ms';
  if (config.retentionBytes >= 0 && total - segment.sizeInBytes >= config.retentionBytes) return 'retention.bytes';
  return undefined;
}
