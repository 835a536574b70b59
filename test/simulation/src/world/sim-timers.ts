/**
 * The clocks and timers of one simulated process, modeled on Node.js. Delays are whole milliseconds, at least 1 ms, and
 * timers fire slightly late. The wall clock is skewed and can jump, whereas the monotonic clock only drifts.
 *
 * Callbacks that are scheduled for the end of an event loop iteration run together, with no microtasks between them. If
 * such a callback schedules another synchronously, the new callback runs in the same iteration, up to a limit. If it
 * does so from a promise continuation, the new callback runs in a later iteration, so other events may run first. This
 * last case differs from Node.js.
 */
import { maxPassesPerTurn, TurnCallbacks } from '@tidelog/base';
import type { Clock, Millis, Random, Timer, Timers } from '@tidelog/base';
import type { Owner, Scheduler } from '../scheduler.ts';

/**
 * The maximum duration of a simulated event loop iteration, in milliseconds. Events that occur during an iteration are
 * handled before its end-of-iteration callbacks.
 */
const turnMs = 0.05;
/** The wall clock time at the start of every run: 2025-11-21, chosen arbitrarily. */
export const epochMs = 1_763_700_000_000;

/** The clock state of a machine. It survives process restarts. */
export interface WallClock {
  offsetMs: Millis;
  /** The rate of this machine's clock relative to virtual time. Close to 1. */
  readonly drift: number;
  /** The maximum time that one clock read takes under CPU starvation, in milliseconds, or 0 on a healthy machine. */
  clockReadMs: Millis;
}

export class SimClock implements Clock {
  readonly #scheduler: Scheduler;
  readonly #owner: Owner;
  readonly #wall: WallClock;
  readonly #random: Random;

  constructor(scheduler: Scheduler, owner: Owner, { wall, random }: { wall: WallClock; random: Random }) {
    this.#scheduler = scheduler;
    this.#owner = owner;
    this.#wall = wall;
    this.#random = random;
  }

  monotonic(): Millis {
    const { clockReadMs } = this.#wall;
    if (clockReadMs > 0) {
      const { busyUntil } = this.#owner;
      this.#owner.busyUntil = Math.max(this.#scheduler.now, busyUntil) + clockReadMs * this.#random.next();
    }
    return Math.max(this.#scheduler.now, this.#owner.busyUntil) * this.#wall.drift;
  }

  wall(): Millis {
    return Math.floor(epochMs + this.monotonic() + this.#wall.offsetMs);
  }
}

export class SimTimers implements Timers {
  readonly #scheduler: Scheduler;
  readonly #owner: Owner;
  readonly #random: Random;
  readonly #drift: number;
  readonly #atEndOfTurn = new TurnCallbacks();
  #scheduled = false;

  constructor(scheduler: Scheduler, owner: Owner, { random, drift }: { random: Random; drift: number }) {
    this.#scheduler = scheduler;
    this.#owner = owner;
    this.#random = random;
    this.#drift = drift;
  }

  after(delayMs: Millis, callback: () => void): Timer {
    const whole = Math.max(1, Math.trunc(Math.min(delayMs, 2_147_483_647)));
    const lateMs = this.#random.next();
    const entry = this.#scheduler.after((whole + lateMs) / this.#drift, this.#owner, 'timer', callback);
    return { cancel: () => this.#scheduler.cancel(entry) };
  }

  endOfTurn(callback: () => void): void {
    this.#atEndOfTurn.add(callback);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#scheduler.after(this.#random.next() * turnMs, this.#owner, 'end of turn', () => this.#endTurn());
  }

  #endTurn(): void {
    try {
      for (let pass = 0; pass < maxPassesPerTurn && !this.#atEndOfTurn.isEmpty; pass++) this.#atEndOfTurn.runPass();
    } finally {
      this.#scheduled = false;
      if (!this.#atEndOfTurn.isEmpty) this.#schedule();
    }
  }
}
