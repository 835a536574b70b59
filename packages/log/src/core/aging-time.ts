/**
 * The time that retention uses to compute the age of data. It follows the wall clock, except that it ignores a forward
 * jump of more than an hour: the new value may be wrong, and deletion is irreversible. After such a jump, this time
 * keeps advancing from its old value until the wall clock is set back, or until other nodes or an operator confirm the
 * jump.
 *
 * The time is checkpointed, so a long downtime also looks like a jump. A process without a checkpoint uses its wall
 * clock until another node reports an earlier time.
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

  /**
   * True if the time comes from a checkpoint, if another node or an operator has confirmed it, or if no other source of
   * time is available.
   */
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
    // If the wall clock was set back, keep the last known time. Setting the clock back expires no data, and a later
    // correction must not look like a forward jump.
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

  /** Adopts an earlier time from another node or from stored data. Does nothing if `isTrusted` is already true. */
  adoptIfUntrusted(otherWall: Millis, { monotonic }: Clocks): void {
    if (!this.#isTrusted) this.#known = { time: otherWall, at: monotonic };
  }

  /** Returns true if two clocks differ by no more than the jump threshold. */
  static agree(one: Millis, other: Millis): boolean {
    return Math.abs(one - other) <= jumpMs;
  }
}
