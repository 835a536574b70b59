/** Exponential backoff with 20% jitter for consecutive failures. */
import type { Millis, Random } from '@tidelog/core';

export interface RetryBackoffOptions {
  readonly random: Random;
  readonly firstMs: Millis;
  readonly longestMs: Millis;
}

export class RetryBackoff {
  readonly #options: RetryBackoffOptions;
  #failures = 0;

  constructor(options: RetryBackoffOptions) {
    this.#options = options;
  }

  /** Counts a failure and returns the delay before the next attempt. */
  next(): Millis {
    const { random, firstMs, longestMs } = this.#options;
    const pause = Math.min(longestMs, firstMs * 2 ** Math.min(this.#failures++, 20));
    return pause * (0.8 + 0.4 * random.next());
  }

  reset(): void {
    this.#failures = 0;
  }
}
