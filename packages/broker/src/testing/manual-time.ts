/**
 * A clock and timers that advance only when a test says so. A timer of at most one millisecond is the exception: code
 * uses it to yield to the event loop, so it advances the clock and fires by itself.
 */
import { DeadlineQueue, NodeTimers, type Clock, type Millis, type Timer, type Timers } from '@tidelog/base';

const pending = Symbol('pending');

export class ManualTime implements Clock, Timers {
  readonly #real = new NodeTimers();
  readonly #queue = new DeadlineQueue<() => void>();
  #now: Millis = 0;
  #wallOffsetMs: Millis = 1_700_000_000_000;

  monotonic(): Millis {
    return this.#now;
  }

  wall(): Millis {
    return this.#now + this.#wallOffsetMs;
  }

  after(delayMs: Millis, callback: () => void): Timer {
    const entry = this.#queue.add(callback, this.#now + delayMs);
    const real = delayMs > 1 ? undefined : this.#real.after(0, () => this.advance(entry.deadline - this.#now));
    return {
      cancel: () => {
        real?.cancel();
        this.#queue.remove(entry);
      },
    };
  }

  endOfTurn(callback: () => void): void {
    this.#real.endOfTurn(callback);
  }

  /** Advances both clocks in one step and runs the timers that are then due. */
  advance(byMs: Millis): void {
    this.#now += Math.max(0, byMs);
    for (let due = this.#queue.popDue(this.#now); due !== undefined; due = this.#queue.popDue(this.#now)) due();
  }

  /** Steps only the wall clock, in either direction. */
  stepWallClock(byMs: Millis): void {
    this.#wallOffsetMs += byMs;
  }

  /** Lets the event loop run, so that work that needs neither time nor disk access completes. */
  async settle(): Promise<void> {
    for (let turn = 0; turn < 2; turn++) await new Promise<void>((resolve) => void this.#real.after(0, resolve));
  }

  /** Advances the clocks in steps until the promise settles. */
  async runUntil<T>(promise: Promise<T>, stepMs: Millis = 10): Promise<T> {
    while ((await Promise.race([promise, this.settle().then(() => pending)])) === pending) this.advance(stepMs);
    return promise;
  }
}
