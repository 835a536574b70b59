import { DeadlineQueue } from '../tasks/deadline-queue.ts';
import { realTime } from '../node/node-real-time.ts';
import type { Clock, Millis, Timers } from '../world/world.ts';

/** A clock and timers that a test advances. As in Node.js, a timer never fires in the iteration that created it. */
export class VirtualTime {
  readonly clock: Clock = { monotonic: () => this.#now, wall: () => this.#now };
  readonly timers: Timers = {
    after: (delayMs, callback) => {
      const entry = this.#due.add(callback, this.#now + Math.max(1, delayMs));
      return { cancel: () => void this.#due.remove(entry) };
    },
    endOfTurn: (callback) => realTime.queueMicrotask(callback),
  };
  readonly #due = new DeadlineQueue<() => void>();
  #now: Millis = 0;

  get pendingTimers(): number {
    return this.#due.size;
  }

  /** Advances the clock without firing timers, as synchronous work does. */
  work(ms: Millis): void {
    this.#now += ms;
  }

  /** Waits for the next timer, fires it, and runs the promise continuations that follow from it. */
  async iterate(): Promise<void> {
    if (this.#due.size > 0) this.#now = Math.max(this.#now, this.#due.nextDeadline());
    this.#due.popDue(this.#now)?.();
    await microtasks();
  }

  /** Advances the clock by `ms` and fires each timer at its deadline. */
  async advance(ms: Millis): Promise<void> {
    const until = this.#now + ms;
    await microtasks();
    while (this.#due.nextDeadline() <= until) await this.iterate();
    this.#now = Math.max(this.#now, until);
  }
}

function microtasks(): Promise<void> {
  return new Promise((resolve) => realTime.setImmediate(resolve));
}
