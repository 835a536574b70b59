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
  /** True if another node has reported the new time too. Setting the clock back does not undo such a jump. */
  readonly isShared?: boolean;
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

export function isBefore(timestamp: Millis, { at }: ClockJump): boolean {
  return timestamp < at - detectionDelayMs;
}
