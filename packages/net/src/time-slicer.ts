/**
 * Spreads long request work over several event loop iterations, in time slices of a few milliseconds. New work runs for
 * one slice immediately, so short work completes synchronously. Unfinished work joins a round-robin queue, which runs
 * one slice per event loop iteration. Other clients therefore wait only a few milliseconds, no matter how many large
 * requests are in flight.
 */
import type { Millis, World } from '@tidelog/core';

const sliceMs: Millis = 4;
const longIterationMs: Millis = 50;

/**
 * An iterator that does one short step of a long task per `next()` call and returns the task's result. If it yields a
 * promise, that promise is awaited before the next step and must not reject.
 */
export type StepsTo<Result> = Iterator<unknown, Result, undefined>;

interface Unfinished {
  /** Runs one slice. Returns true if work remains, false if it is finished, or a promise that the work waits for. */
  advance(): boolean | Promise<unknown>;
}

export class TimeSlicer {
  readonly #world: Pick<World, 'clock' | 'timers'>;
  readonly #unfinished: Unfinished[] = [];
  #isDue = false;
  /** When the first slow handler of the current event loop iteration started. */
  #busySince: Millis | undefined;

  constructor(world: Pick<World, 'clock' | 'timers'>) {
    this.#world = world;
  }

  /** Runs the steps. Returns the result directly if they finish within the first slice, and otherwise a promise. */
  run<Result>(steps: StepsTo<Result>): Result | Promise<Result> {
    const first = this.#advance(steps);
    if (first !== undefined && !(first instanceof Promise)) return first.value;
    return new Promise((resolve, reject) => {
      const advance = (): boolean | Promise<unknown> => {
        try {
          const last = this.#advance(steps);
          if (last === undefined) return true;
          if (last instanceof Promise) return last;
          resolve(last.value);
        } catch (cause) {
          reject(cause);
        }
        return false;
      };
      if (first === undefined) this.#queue({ advance });
      else void this.#resumeAfter(first, { advance });
    });
  }

  /**
   * Records how long a handler ran. Returns true if slow handlers have used up the time for this event loop iteration,
   * so that the connection's next request must wait for a later iteration.
   */
  mustYield(startedAt: Millis, returnedAt: Millis): boolean {
    if (returnedAt - startedAt < 1) return false;
    if (this.#busySince === undefined) {
      this.#busySince = startedAt;
      this.#world.timers.after(0, () => (this.#busySince = undefined));
    }
    return returnedAt - this.#busySince > longIterationMs;
  }

  /** Resumes work as soon as `wait` resolves. Like new work, it runs immediately instead of being queued. */
  async #resumeAfter(wait: Promise<unknown>, unfinished: Unfinished): Promise<void> {
    await wait;
    this.#resume(unfinished);
  }

  #resume(unfinished: Unfinished): void {
    const rest = unfinished.advance();
    if (rest === true) this.#queue(unfinished);
    else if (rest instanceof Promise) void this.#resumeAfter(rest, unfinished);
  }

  #queue(unfinished: Unfinished): void {
    this.#unfinished.push(unfinished);
    this.#continueLater();
  }

  /** Runs steps for one slice. Returns the final result, a promise to wait for, or undefined if the slice ran out. */
  #advance<Result>(steps: StepsTo<Result>): IteratorReturnResult<Result> | Promise<unknown> | undefined {
    const { clock } = this.#world;
    const until = clock.monotonic() + sliceMs;
    do {
      const step = steps.next();
      if (step.done === true) return step;
      if (step.value instanceof Promise) return step.value;
    } while (clock.monotonic() < until);
    return undefined;
  }

  #continueLater(): void {
    if (this.#isDue || this.#unfinished.length === 0) return;
    this.#isDue = true;
    this.#world.timers.after(0, () => {
      this.#isDue = false;
      const next = this.#unfinished.shift();
      if (next !== undefined) this.#resume(next);
      this.#continueLater();
    });
  }
}
