import type { Millis, Random } from '@tidelog/core';
import { backoffMs, type Backoff } from '../../cluster/core/backoff.ts';

/** A leader election usually takes tens of milliseconds, so the first refreshes follow each other closely. */
const defaultBackoff: Backoff = { baseMs: 10, maxMs: 100 };
/** The backoff starts over when the producer has not needed a refresh for this long. */
const resetAfterMs: Millis = 1000;

/** The delay between the metadata refreshes of a producer that is waiting for a partition leader. */
export class RefreshBackoff {
  readonly #random: Random;
  readonly #backoff: Backoff;
  #refreshes = 0;
  #resetsAt: Millis = -Infinity;

  /** If the application has set `retryBackoffMs` (retry.backoff.ms), every delay has that length, before jitter. */
  constructor(random: Random, retryBackoffMs: Millis | undefined) {
    this.#random = random;
    this.#backoff = retryBackoffMs === undefined ? defaultBackoff : { baseMs: retryBackoffMs, maxMs: retryBackoffMs };
  }

  /** Counts a refresh that completed at `now` and returns the delay before the next one. */
  next(now: Millis): Millis {
    if (now >= this.#resetsAt) this.#refreshes = 0;
    const delayMs = backoffMs(++this.#refreshes, this.#backoff, () => this.#random.next());
    this.#resetsAt = now + delayMs + resetAfterMs;
    return delayMs;
  }
}
