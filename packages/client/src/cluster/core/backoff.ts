/** The client's retry backoff, which always has jitter. */
import { backoffMs, type Backoff, type Millis, type Random } from '@tidelog/base';

/** The defaults of retry.backoff.ms and retry.backoff.max.ms. */
export const defaultBackoff: Backoff = { baseMs: 100, maxMs: 1000 };

/** Counts consecutive failures and computes their retry delays. */
export class RetryBackoff {
  readonly #random: Random;
  readonly #backoff: Backoff;
  #failures = 0;

  constructor(random: Random, backoff: Backoff) {
    this.#random = random;
    this.#backoff = backoff;
  }

  /** Counts a failure and returns the delay before the next attempt. */
  next(): Millis {
    return backoffMs(++this.#failures, this.#backoff, this.#random);
  }

  reset(): void {
    this.#failures = 0;
  }
}
