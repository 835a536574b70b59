/**
 * The forward jumps of the wall clock that do not count toward the age of data. A jump affects only the data from
 * before it. Newer data ages by the wall clock.
 */
import type { Millis } from '@tidelog/core';

export interface ClockJump {
  /** The wall clock when the jump was detected. */
  readonly at: Millis;
  /** The size of the jump. */
  readonly leadMs: Millis;
}

export type ClockJumps = readonly ClockJump[];

/**
 * A timestamp up to this long before a jump was detected still counts as after the jump. The margin allows for late
 * detection and for the clock skew of producers. It must be far below the size of the smallest jump.
 */
const detectionDelayMs = 600_000;

/**
 * Returns the total size of the jumps that occurred after a timestamp. Subtract it when computing the timestamp's age.
 */
export function leadSince(jumps: ClockJumps, timestamp: Millis): Millis {
  let total = 0;
  for (const jump of jumps) if (isBefore(timestamp, jump)) total += jump.leadMs;
  return total;
}

/**
 * Returns `timestamp` adjusted for clock jumps, so that retention can compare it with the wall clock. `writtenAt` is
 * the time of the segment's last write. -1 (no timestamp) is returned unchanged.
 *
 * If the wall clock is wrong, producers with a correct clock keep sending timestamps from before the jump. Those
 * timestamps are adjusted too, but never beyond `writtenAt`. Likewise, a segment written before a jump never appears
 * newer than that jump. Without these caps, the segment would delay the deletion of newer segments, because retention
 * deletes in order.
 */
export function agingTimestamp(jumps: ClockJumps, timestamp: Millis, writtenAt: Millis): Millis {
  if (timestamp < 0) return timestamp;
  const written = Math.max(timestamp, writtenAt);
  const latest = jumps.find((jump) => isBefore(written, jump))?.at ?? written;
  return Math.min(timestamp + leadSince(jumps, timestamp), latest + leadSince(jumps, latest));
}

function isBefore(timestamp: Millis, { at }: ClockJump): boolean {
  return timestamp < at - detectionDelayMs;
}
