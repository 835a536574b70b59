/**
 * Measures the age of data for every decision that deletes it: retention, compaction, and the expiration of producers,
 * transactional IDs and committed offsets.
 */
import type { Millis } from '@tidelog/base';

/** One reading of the time. It does not advance, so read a new one for each run. */
export interface ExpiryClock {
  /** Returns the age of a wall-clock timestamp. It is negative for a timestamp in the future. */
  ageOf(timestamp: Millis): Millis;
}

/** The interval that the wall clock skipped when it jumped forward. */
export interface SkippedTime {
  readonly from: Millis;
  readonly to: Millis;
}

/** An age is the time since the timestamp, as in Kafka, except that the skipped time does not count. */
export function expiryClockAt(wallNow: Millis, skipped?: SkippedTime): ExpiryClock {
  const skippedSince = (timestamp: Millis): Millis =>
    skipped === undefined ? 0 : Math.max(0, skipped.to - Math.max(skipped.from, timestamp));
  return { ageOf: (timestamp) => wallNow - timestamp - skippedSince(timestamp) };
}
