/**
 * Measures a per-second rate over a sliding set of time windows, like Kafka's `Rate` with a `SampledStat`. The newest
 * window is partial. Idle windows are included in the average, so a burst after an idle period can stay within a quota.
 * Time before the first sample is not included, so a new client has no burst allowance.
 */
import type { Millis } from '../world/world.ts';

export interface Windows {
  readonly windows: number;
  readonly windowMs: Millis;
}

export class WindowedRate {
  readonly #windowMs: Millis;
  readonly #sums: number[];
  /** The sequence number of the newest window. Window 0 starts at the first sample. */
  #newest = 0;
  #firstAt: Millis | undefined;
  #total = 0;

  constructor({ windows, windowMs }: Windows) {
    this.#windowMs = windowMs;
    this.#sums = Array.from({ length: windows }, () => 0);
  }

  record(amount: number, now: Millis): void {
    this.#firstAt ??= now;
    this.#advance(now);
    const at = this.#newest % this.#sums.length;
    this.#sums[at] = (this.#sums[at] ?? 0) + amount;
    this.#total += amount;
  }

  /** Returns the sum of the amounts in all current windows. */
  total(now: Millis): number {
    this.#advance(now);
    return this.#total;
  }

  perSecond(now: Millis): number {
    return (this.total(now) * 1000) / Math.max(this.#coveredMs(now), this.#windowMs);
  }

  /** Returns the length of time that the current windows cover. */
  #coveredMs(now: Millis): Millis {
    const knownMs = this.#knownMs(now);
    const full = Math.max(1, this.#sums.length - 1);
    return Math.min(full * this.#windowMs + (knownMs % this.#windowMs), knownMs);
  }

  #knownMs(now: Millis): Millis {
    return now - (this.#firstAt ?? now);
  }

  #advance(now: Millis): void {
    const newest = Math.floor(this.#knownMs(now) / this.#windowMs);
    if (newest <= this.#newest) return;
    const { length } = this.#sums;
    for (let window = Math.max(this.#newest + 1, newest - length + 1); window <= newest; window++) {
      this.#sums[window % length] = 0;
    }
    this.#newest = newest;
    // Recompute the total so that floating-point errors do not accumulate.
    this.#total = this.#sums.reduce((total, sum) => total + sum, 0);
  }
}
