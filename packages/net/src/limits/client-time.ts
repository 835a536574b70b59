/**
 * Limits the time that one event loop iteration spends on starting the requests of clients. Node.js handles every
 * readable socket in each iteration. On a node that is short of CPU, replica fetches, heartbeats and Raft requests
 * would otherwise wait for the requests of all clients, and time out.
 *
 * The `Scheduler` does not fit here: its budget is so short that it would defer requests under ordinary load.
 */
import type { Millis, World } from '@tidelog/base';

/** Far below the timeouts between nodes, and longer than an iteration takes on a node with spare CPU. */
const budgetMs: Millis = 20;

export class ClientTime {
  readonly #world: Pick<World, 'clock' | 'timers'>;
  /** The callbacks of the waiting connections, in the order of their arrival. */
  readonly #waiting = new Set<() => void>();
  /** The callback of the connection that is being resumed. It takes precedence over the waiting ones. */
  #resumed: (() => void) | undefined;
  /** When the budget of this iteration ends. Undefined until a client uses it. */
  #deadline: Millis | undefined;
  #isScheduled = false;
  readonly #endIteration = (): void => {
    this.#deadline = undefined;
  };

  constructor(world: Pick<World, 'clock' | 'timers'>) {
    this.#world = world;
  }

  /**
   * Returns true if a connection may start a request now. Otherwise calls `resume` in a later iteration, after the
   * connections that are already waiting. A connection must always pass the same function.
   */
  admit(resume: () => void): boolean {
    const isNext = this.#waiting.size === 0 || resume === this.#resumed;
    if (isNext && !this.#isSpent()) return true;
    this.#waiting.add(resume);
    this.#schedule();
    return false;
  }

  #isSpent(): boolean {
    const now = this.#world.clock.monotonic();
    if (this.#deadline !== undefined) return now >= this.#deadline;
    this.#deadline = now + budgetMs;
    this.#world.timers.endOfTurn(this.#endIteration);
    return false;
  }

  /** Uses a timer, because callbacks at the end of an iteration can follow each other without any I/O in between. */
  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#world.timers.after(0, () => void this.#resumeWaiting());
  }

  async #resumeWaiting(): Promise<void> {
    this.#isScheduled = false;
    for (const resume of this.#waiting) {
      if (this.#isSpent()) return this.#schedule();
      this.#waiting.delete(resume);
      this.#resumed = resume;
      resume();
      this.#resumed = undefined;
      // Lets the continuations of the handlers run, so that they count toward the budget.
      await Promise.resolve();
    }
  }
}
