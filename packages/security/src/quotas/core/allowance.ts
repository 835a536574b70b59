/**
 * What somebody may have at a rate. It is kept as a time: the one by which all that he had will be in order.
 *
 *   now - savedMs ◀── paidUntil may not be before: so much of silence counts ──▶ now ◀── waits until ──▶ now + owedMs
 */
import type { Millis } from '@tidelog/core';

export interface AllowanceOptions {
  /** What the rate gives in so much silence may be had at once later. */
  readonly savedMs: Millis;
  /** So much of it is there from the beginning. */
  readonly headStartMs: Millis;
  /** Nobody has to be silent for longer: what more he had is forgotten. Default: nothing is. */
  readonly owedMs?: Millis;
}

export class Allowance {
  readonly #options: AllowanceOptions;
  #paidUntil: Millis;

  constructor(options: AllowanceOptions, now: Millis) {
    this.#options = options;
    this.#paidUntil = now - options.headStartMs;
  }

  /** Takes an amount, whether there is enough or not; gives how long to be silent for it. */
  take(amount: number, perSecond: number, now: Millis): Millis {
    const { savedMs, owedMs = Infinity } = this.#options;
    const from = Math.max(this.#paidUntil, now - savedMs);
    this.#paidUntil = Math.min(from + (amount * 1000) / perSecond, now + owedMs);
    return this.owedMs(now);
  }

  /** How long to be silent before anything may be had. */
  owedMs(now: Millis): Millis {
    return Math.max(0, this.#paidUntil - now);
  }
}
