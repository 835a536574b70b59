/**
 * A token bucket rate limiter. Its state is a single timestamp, `paidUntil`, at which the allowed rate will have caught
 * up with the usage recorded so far. The caller is throttled until then.
 *
 *   now - burstMs ◀── unused credit ──▶ now ◀── throttled ──▶ now + maxThrottleMs
 */
import type { Millis } from '../world/world.ts';

export interface TokenBucketOptions {
  /**
   * The bucket size, expressed as time. An idle client saves up its unused quota for at most this long, and can then
   * spend it in one burst.
   */
  readonly burstMs: Millis;
  /** The credit that a new bucket starts with, expressed as idle time. */
  readonly initialCreditMs: Millis;
  /**
   * The maximum throttle time. Usage that would throttle the client for longer is not charged. Unlimited by default.
   */
  readonly maxThrottleMs?: Millis;
}

export class TokenBucket {
  readonly #options: TokenBucketOptions;
  #paidUntil: Millis;

  constructor(options: TokenBucketOptions, now: Millis) {
    this.#options = options;
    this.#paidUntil = now - options.initialCreditMs;
  }

  /** Charges `amount`, even if it exceeds the available credit, and returns the resulting throttle time. */
  take(amount: number, perSecond: number, now: Millis): Millis {
    const { burstMs, maxThrottleMs = Infinity } = this.#options;
    const from = Math.max(this.#paidUntil, now - burstMs);
    this.#paidUntil = Math.min(from + (amount * 1000) / perSecond, now + maxThrottleMs);
    return this.throttleMs(now);
  }

  /** Restores the initial credit. Call it when the rate changes, if the old rate's throttle time must not apply. */
  reset(now: Millis): void {
    this.#paidUntil = now - this.#options.initialCreditMs;
  }

  /** Returns the remaining throttle time, or 0 if the client is within its quota. */
  throttleMs(now: Millis): Millis {
    return Math.max(0, this.#paidUntil - now);
  }
}
