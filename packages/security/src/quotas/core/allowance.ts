/**
 * A token bucket rate limiter. Its state is a single timestamp, `paidUntil`: the time at which the usage recorded so
 * far will be within the rate. The client is throttled until then.
 *
 *   now - burstMs ◀── unused credit ──▶ now ◀── throttled ──▶ now + maxThrottleMs
 */
import type { Millis } from '@tidelog/core';

export interface AllowanceOptions {
  /** The bucket size: the maximum idle time whose unused quota can be spent later in one burst. */
  readonly savedMs: Millis;
  /** The credit that a new bucket starts with, expressed as idle time. */
  readonly headStartMs: Millis;
  /** The maximum throttle time. Usage beyond it is not charged. Unlimited by default. */
  readonly owedMs?: Millis;
}

export class Allowance {
  readonly #options: AllowanceOptions;
  #paidUntil: Millis;

  constructor(options: AllowanceOptions, now: Millis) {
    this.#options = options;
    this.#paidUntil = now - options.headStartMs;
  }

  /** Charges `amount`, even if it exceeds the available credit, and returns the resulting throttle time. */
  take(amount: number, perSecond: number, now: Millis): Millis {
    const { savedMs, owedMs = Infinity } = this.#options;
    const from = Math.max(this.#paidUntil, now - savedMs);
    this.#paidUntil = Math.min(from + (amount * 1000) / perSecond, now + owedMs);
    return this.owedMs(now);
  }

  /** Returns the remaining throttle time, or 0 if the client is within its quota. */
  owedMs(now: Millis): Millis {
    return Math.max(0, this.#paidUntil - now);
  }
}
