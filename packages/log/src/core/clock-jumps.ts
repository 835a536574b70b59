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
 * A timestamp this long before a jump was detected still counts as after the jump. That covers the delay of the
 * detection and the clock skew of producers. It must be far below the size of the smallest jump.
 */
const detectionDelayMs = 600_000;

/** Returns the total size of the jumps after a timestamp. Its age is the wall clock minus the timestamp minus this. */
export function leadSince(jumps: ClockJumps, timestamp: Millis): Millis {
  let total = 0;
  for (const jump of jumps) if (isBefore(timestamp, jump)) total += jump.leadMs;
  return total;
}

/**
 * Returns the timestamp to compare with the wall clock, for a segment that was last written at `writtenAt`. -1, which
 * means no timestamp, is unchanged.
 *
 * If the wall clock is wrong, producers with a correct clock keep sending timestamps from before the jump. Those
 * records are protected too, but their age is at least the time since `writtenAt`. Likewise, a segment from before a
 * jump is at least as old as the jump. Retention deletes in order, so it would otherwise delay newer segments.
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
