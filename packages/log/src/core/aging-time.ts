/**
 * The time by which things grow old: that of the wall clock, as long as it goes on evenly. When the wall clock jumps
 * forward by more than an hour, nobody can tell from here whether it is right now or was right before, and what is
 * deleted is gone for good. So this time goes on from where it was, until the wall clock comes back or is confirmed. A
 * process that was down for long cannot tell that from a jump. One that remembers nothing goes by its wall clock, until
 * another node knows of an earlier time.
 *
 *   even ──ahead by over an hour──▶ held back ──back within the hour, or confirmed──▶ even
 */
import type { Millis } from '@tidelog/core';

/** Above what summer time and a clock that is set by hand make; below any retention that matters. */
const jumpMs = 3_600_000;

export interface Clocks {
  readonly wall: Millis;
  readonly monotonic: Millis;
}

export class AgingTime {
  /** What the time was, and when; undefined before anything is known. */
  #known: { readonly time: Millis; readonly at: Millis } | undefined;
  #isTrusted = false;

  /** An earlier process, another node or an operator has vouched for this time, or nobody can. */
  get isTrusted(): boolean {
    return this.#isTrusted;
  }

  /** What the time was when the last process stopped; the latest one counts. */
  resume(time: Millis, { monotonic }: Clocks): void {
    this.#isTrusted = true;
    if (this.#known === undefined || time > this.#known.time) this.#known = { time, at: monotonic };
  }

  /** How far the wall clock is ahead of this time; 0 while it is believed. */
  leadOf({ wall, monotonic }: Clocks): Millis {
    const { time, at } = this.#known ?? { time: wall, at: monotonic };
    const lead = wall - (time + monotonic - at);
    if (lead > jumpMs) return lead;
    // A clock that is set back makes nothing older, and may be set forward again.
    if (lead >= 0) this.#known = { time: wall, at: monotonic };
    return 0;
  }

  /** The wall clock is right, also where a later time was believed before. */
  confirm({ wall, monotonic }: Clocks): void {
    this.#isTrusted = true;
    this.#known = { time: wall, at: monotonic };
  }

  /** There is nothing else to go by. */
  trust(): void {
    this.#isTrusted = true;
  }

  /** Another node, or the past, knows an earlier time, which counts where there is nothing else to go by. */
  adoptIfUntrusted(otherWall: Millis, { monotonic }: Clocks): void {
    if (!this.#isTrusted) this.#known = { time: otherWall, at: monotonic };
  }

  /** Whether two clocks say the same, as far as this is concerned. */
  static agree(one: Millis, other: Millis): boolean {
    return Math.abs(one - other) <= jumpMs;
  }
}
