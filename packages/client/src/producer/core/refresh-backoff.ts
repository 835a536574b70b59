import type { Backoff, Millis, Random } from '@tidelog/core';
import { RetryBackoff } from '../../cluster/core/backoff.ts';

/** A leader election usually takes tens of milliseconds, so the first refreshes follow each other closely. */
const electionBackoff: Backoff = { baseMs: 10, maxMs: 100 };
/** The backoff starts over when the producer has not needed a refresh for this long. */
const resetAfterMs: Millis = 1000;

/** The delay between the metadata refreshes of a producer that is waiting for a partition leader. */
export class RefreshBackoff {
  readonly #backoff: RetryBackoff;
  #resetsAt: Millis = -Infinity;

  /** If the application has set `retryBackoffMs` (retry.backoff.ms), every delay has that length, before jitter. */
  constructor(random: Random, retryBackoffMs: Millis | undefined) {
    const backoff = retryBackoffMs === undefined ? electionBackoff : { baseMs: retryBackoffMs, maxMs: retryBackoffMs };
    this.#backoff = new RetryBackoff(random, backoff);
  }

  /** Counts a refresh that completed at `now` and returns the delay before the next one. */
  next(now: Millis): Millis {
    if (now >= this.#resetsAt) this.#backoff.reset();
    const delayMs = this.#backoff.next();
    this.#resetsAt = now + delayMs + resetAfterMs;
    return delayMs;
  }
}
