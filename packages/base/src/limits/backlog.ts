/**
 * Measures how long a position, such as a follower's fetch offset, takes to reach a moving end offset. It works on
 * periodic samples, so the code that moves the offsets does no extra work.
 *
 * A sample marks the end offset, and the age of that mark grows until the position reaches it. The age therefore grows
 * for a slow position as well as for a stuck one, stays 0 while there is nothing to do, and never overstates the delay.
 */
import type { Millis } from '../world/world.ts';

/** The time of a sample, and the value of self.healing.timeout.ms. */
export interface SampleTime {
  readonly now: Millis;
  readonly timeoutMs: Millis;
}

export class Backlog {
  #mark = -Infinity;
  #markedAt: Millis = 0;
  #ageMs: Millis = 0;
  #slowAt: Millis = -Infinity;

  /** The end offset whose age is being measured. */
  get mark(): number {
    return this.#mark;
  }

  /** How long the position had been short of `mark` at the latest sample. */
  get ageMs(): Millis {
    return this.#ageMs;
  }

  /** The caller may skip a sample if `ageMs` is 0 and the position has reached the end. */
  sample(position: number, end: number, { now, timeoutMs }: SampleTime): void {
    if (position >= Math.min(this.#mark, end)) {
      this.#mark = end;
      this.#markedAt = now;
    }
    this.#ageMs = now - this.#markedAt;
    if (this.#ageMs >= timeoutMs / 2) this.#slowAt = now;
  }

  /**
   * Returns true if the age has reached half the timeout at any time during the last timeout. This margin separates
   * one faulty broker from several that are about equally slow.
   */
  wasSlow({ now, timeoutMs }: SampleTime): boolean {
    return now - this.#slowAt < timeoutMs;
  }
}
