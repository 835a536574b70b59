/**
 * The time that retention uses to compute ages. It follows the wall clock, except that it ignores a forward jump of
 * more than an hour: the new value may be wrong, and deletion is irreversible. It then advances from its old value
 * until the wall clock returns or is confirmed. A long downtime is indistinguishable from a jump. A process without a
 * checkpoint uses its wall clock until another node reports an earlier time.
 *
 *   following ──wall clock over an hour ahead──▶ ignoring the jump ──back within an hour, or confirmed──▶ following
 */
import type { Millis } from '@tidelog/core';

/** The jump threshold. It tolerates daylight saving and manual adjustments, and is below typical retention times. */
const jumpMs = 3_600_000;

export interface Clocks {
  readonly wall: Millis;
  readonly monotonic: Millis;
}

export class AgingTime {
  /** The last known time and the monotonic time at which it was valid. Undefined until the first reading. */
  #known: { readonly time: Millis; readonly at: Millis } | undefined;
  #isTrusted = false;

  /** True if a checkpoint, another node or an operator confirmed the time, or if no confirmation is possible. */
  get isTrusted(): boolean {
    return this.#isTrusted;
  }

  /** Resumes from a checkpointed time. If there are several checkpoints, the latest time wins. */
  resume(time: Millis, { monotonic }: Clocks): void {
    this.#isTrusted = true;
    if (this.#known === undefined || time > this.#known.time) this.#known = { time, at: monotonic };
  }

  /** Returns how far the wall clock has jumped ahead of this time, or 0 if the wall clock is accepted. */
  leadOf({ wall, monotonic }: Clocks): Millis {
    const { time, at } = this.#known ?? { time: wall, at: monotonic };
    const lead = wall - (time + monotonic - at);
    if (lead > jumpMs) return lead;
    // Keep the baseline if the clock was set back. That expires nothing, and the clock may be corrected again.
    if (lead >= 0) this.#known = { time: wall, at: monotonic };
    return 0;
  }

  /** Accepts the wall clock as correct, even if it is earlier than the last known time. */
  confirm({ wall, monotonic }: Clocks): void {
    this.#isTrusted = true;
    this.#known = { time: wall, at: monotonic };
  }

  /** Marks the current time as trusted because no other source is available. */
  trust(): void {
    this.#isTrusted = true;
  }

  /** Adopts an earlier time from another node or from stored data, unless the current time is trusted. */
  adoptIfUntrusted(otherWall: Millis, { monotonic }: Clocks): void {
    if (!this.#isTrusted) this.#known = { time: otherWall, at: monotonic };
  }

  /** Returns true if two clocks differ by no more than the jump threshold. */
  static agree(one: Millis, other: Millis): boolean {
    return Math.abs(one - other) <= jumpMs;
  }
}
