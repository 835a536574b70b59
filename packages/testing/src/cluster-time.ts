/**
 * The clock that all nodes of a test cluster share. Its wall time, which decides what has expired, can be moved
 * forward. Its monotonic time, which drives heartbeats, sessions and elections, is always real.
 */
import { NodeClock, type Clock, type Millis } from '@tidelog/base';
import { batchesOf, shiftTimestamps, verifyCrc, type Produce, type RequestOf } from '@tidelog/protocol';

/** A record whose timestamp is at most this far from the real time is assumed to have the producer's default one. */
const defaultTimestampWindowMs = 120_000;

export class ClusterTime implements Clock {
  readonly #real = new NodeClock();
  #offsetMs: Millis = 0;

  /** How far the wall time is ahead of the real time. */
  get offsetMs(): Millis {
    return this.#offsetMs;
  }

  advance(byMs: Millis): void {
    this.#offsetMs += byMs;
  }

  reset(): void {
    this.#offsetMs = 0;
  }

  monotonic(): Millis {
    return this.#real.monotonic();
  }

  wall(): Millis {
    return this.#real.wall() + this.#offsetMs;
  }

  /**
   * Moves default record timestamps to the cluster's time. Producers stamp records with the real time, so a new record
   * would otherwise look old and could expire immediately.
   */
  restamp({ topicData }: RequestOf<typeof Produce>): void {
    if (this.#offsetMs === 0) return;
    const windowMs = Math.min(defaultTimestampWindowMs, this.#offsetMs / 2);
    for (const topic of topicData) {
      const batches = topic.partitionData.flatMap(({ records }) => (records === null ? [] : [...batchesOf(records)]));
      for (const { header, bytes } of batches) {
        const isRealTime = Math.abs(header.maxTimestamp - this.#real.wall()) <= windowMs;
        if (isRealTime && verifyCrc(bytes, 0, header)) shiftTimestamps(bytes, header, this.#offsetMs);
      }
    }
  }
}
