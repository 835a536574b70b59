/** Capped exponential backoff with 20% jitter (KIP-580). */
import type { Millis, Random } from '@tidelog/core';

export interface Backoff {
  /** retry.backoff.ms */
  readonly baseMs: Millis;
  /** retry.backoff.max.ms */
  readonly maxMs: Millis;
}

export const defaultBackoff: Backoff = { baseMs: 100, maxMs: 1000 };

/** Returns the retry delay after `failures` failed attempts. */
export function backoffMs(failures: number, { baseMs, maxMs }: Backoff, random: () => number): number {
  const plain = Math.min(maxMs, baseMs * 2 ** Math.min(Math.max(failures - 1, 0), 30));
  return plain * (0.8 + 0.4 * random());
}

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
    return backoffMs(++this.#failures, this.#backoff, () => this.#random.next());
  }

  reset(): void {
    this.#failures = 0;
  }
}
