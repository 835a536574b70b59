import { DeadlineQueue } from '../tasks/deadline-queue.ts';
import { realTime } from '../node/node-real-time.ts';
import { NodeTimers } from '../node/node-timers.ts';
import type { Clock, Millis, Timers } from '../world/world.ts';

interface VirtualTimeOptions {
  /** The initial wall-clock time. Defaults to 0. */
  readonly wallStart?: Millis;
  /** The shortest delay of a timer. Defaults to 1, so that no timer is due in the iteration that created it. */
  readonly minDelayMs?: Millis;
}

const pending = Symbol('pending');

/** A clock and timers that a test advances. A fixture that controls the event loop supplies its own `endOfTurn`. */
export class VirtualTime {
  readonly clock: Clock = { monotonic: () => this.#now, wall: () => this.#now + this.#wallOffsetMs };
  readonly timers: Timers = {
    after: (delayMs, callback) => {
      const entry = this.#due.add(callback, this.#now + Math.max(this.#minDelayMs, delayMs));
      return { cancel: () => void this.#due.remove(entry) };
    },
    endOfTurn: (callback) => realTime.queueMicrotask(callback),
  };
  readonly #due = new DeadlineQueue<() => void>();
  readonly #minDelayMs: Millis;
  #wallOffsetMs: Millis;
  #now: Millis = 0;

  constructor({ wallStart = 0, minDelayMs = 1 }: VirtualTimeOptions = {}) {
    this.#wallOffsetMs = wallStart;
    this.#minDelayMs = minDelayMs;
  }

  get pendingTimers(): number {
    return this.#due.size;
  }

  /** Advances the clock without firing timers, as synchronous work does. */
  work(ms: Millis): void {
    this.#now += ms;
  }

  /** Advances the clock in one step, as a process stall does, and then fires the timers that are due. */
  jump(ms: Millis): void {
    this.work(ms);
    while (this.#due.nextDeadline() <= this.#now) this.fireNext();
  }

  /** Steps only the wall clock, in either direction. */
  stepWallClock(byMs: Millis): void {
    this.#wallOffsetMs += byMs;
  }

  /** Advances the clock to the next timer and fires it. Returns false if no timer is due by `until`. */
  fireNext(until: Millis = Infinity): boolean {
    if (this.#due.size === 0 || this.#due.nextDeadline() > until) return false;
    this.#now = Math.max(this.#now, this.#due.nextDeadline());
    this.#due.popDue(this.#now)?.();
    return true;
  }

  cancelTimers(): void {
    while (this.#due.size > 0) this.#due.popDue(Infinity);
  }

  /** Waits for the next timer, fires it, and runs the promise continuations that follow from it. */
  async iterate(): Promise<void> {
    this.fireNext();
    await microtasks();
  }

  /** Advances the clock by `ms` and fires each timer at its deadline. */
  async advance(ms: Millis): Promise<void> {
    const until = this.#now + ms;
    await microtasks();
    while (this.#due.nextDeadline() <= until) await this.iterate();
    this.#now = Math.max(this.#now, until);
  }

  /** Lets the real event loop run, so that work that needs neither time nor disk access completes. */
  async settle(): Promise<void> {
    const real = new NodeTimers();
    for (let turn = 0; turn < 2; turn++) await new Promise<void>((resolve) => void real.after(0, resolve));
  }

  /** Advances the clock in steps until the promise settles. The promise may also wait for real I/O. */
  async runUntil<T>(promise: Promise<T>, stepMs: Millis = 10): Promise<T> {
    while ((await Promise.race([promise, this.settle().then(() => pending)])) === pending) this.jump(stepMs);
    return promise;
  }
}

function microtasks(): Promise<void> {
  return new Promise((resolve) => realTime.setImmediate(resolve));
}
