/**
 * Measures the age of data for every decision that deletes it: retention, compaction, and the expiration of producers,
 * transactional IDs and committed offsets. Callers compare an age with their limit and need not know about clock jumps.
 */
import type { Millis } from '@tidelog/core';
import { isBefore, leadSince, type ClockJumps } from './clock-jumps.ts';

/** One reading of the time. It does not advance, so read a new one for each run. */
export interface ExpiryClock {
  /**
   * Returns the time since a wall-clock timestamp, without the unconfirmed forward jumps of the wall clock since then.
   *
   * For a record's timestamp, pass the time of the last write to its segment as `writtenAt`. If the wall clock is
   * wrong, producers with a correct clock keep sending timestamps from before the jump. Those are protected too, but
   * never appear newer than `writtenAt`. Likewise, a segment written before a jump never appears newer than that jump.
   * Without these caps, the segment would delay the deletion of newer segments, because retention deletes in order.
   */
  ageOf(timestamp: Millis, writtenAt?: Millis): Millis;
}

export function expiryClockAt(wallNow: Millis, jumps: ClockJumps = []): ExpiryClock {
  const ageOf = (timestamp: Millis): Millis => wallNow - timestamp - leadSince(jumps, timestamp);
  return {
    ageOf: (timestamp, writtenAt) => {
      if (writtenAt === undefined) return ageOf(timestamp);
      const written = Math.max(timestamp, writtenAt);
      const latest = jumps.find((jump) => isBefore(written, jump))?.at ?? written;
      return Math.max(ageOf(timestamp), ageOf(latest));
    },
  };
}
