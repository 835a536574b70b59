import { realTime } from './node-real-time.ts';
import type { Millis } from '../world/world.ts';

/** The time that the tasks of one listener may use in one event loop iteration. */
const budgetMs: Millis = 8;

/**
 * Queues a listener's work to accept, authenticate and close connections. Node.js handles all ready sockets
 * before any response is written, so thousands of such events would otherwise stall the established clients.
 *
 * The `Scheduler` cannot limit this work, because Node.js does most of it in `nextTick` callbacks after a task returns.
 */
export class ConnectionTasks {
  readonly #waiting: (() => void)[] = [];
  #isScheduled = false;

  /** Runs the task after all earlier ones, at the end of this event loop iteration or a later one. */
  add(task: () => void): void {
    this.#waiting.push(task);
    if (!this.#isScheduled) this.#schedule();
  }

  #schedule(): void {
    this.#isScheduled = true;
    realTime.setImmediate(() => this.#runUntil(realTime.monotonic() + budgetMs));
  }

  #runUntil(deadline: Millis): void {
    try {
      this.#waiting.shift()?.();
    } finally {
      // The callbacks and promise continuations of the task count toward the budget.
      realTime.queueMicrotask(() => realTime.nextTick(() => this.#continueUntil(deadline)));
    }
  }

  #continueUntil(deadline: Millis): void {
    if (this.#waiting.length === 0) this.#isScheduled = false;
    else if (realTime.monotonic() < deadline) this.#runUntil(deadline);
    else this.#schedule();
  }
}
