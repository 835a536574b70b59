/**
 * Shares a node's event loop between its long tasks. See "Scheduling" in docs/design/process.md.
 *
 *   one iteration:  │ high priority, in turn │ normal priority, in turn │ sockets, disk completions, end of turn │
 *                   │◀───────────────── budgetMs ──────────────────────▶│
 */
import type { Clock, Millis, Timers, World } from '../world/world.ts';

/** The time that all long tasks together may use in one event loop iteration. */
const budgetMs: Millis = 4;
/** The time that new work, and each priority with waiting tasks, may use even if the budget is spent. */
const minSliceMs: Millis = 1;
/** A task's turn has ended when this many microtasks have run without a check of `mustYield`. */
const idleMicrotasks = 64;

/** `high` is for Raft and metadata, on which leader elections and broker sessions depend. */
export type Priority = 'high' | 'normal';

/** The result of a task, a promise that the task waits for, or undefined if the task must yield. */
type SliceEnd<Result> = IteratorReturnResult<Result> | Promise<unknown> | undefined;

const schedulers = new WeakMap<Timers, Scheduler>();

/**
 * A cooperative scheduler with one time budget per event loop iteration. It has no `close()`: its only timer expires in
 * the next iteration, and a task that resumes must check whether its owner was closed, as after any other `await`.
 *
 * @example
 * for (const item of items) {
 *   process(item);
 *   if (scheduler.mustYield) await scheduler.yield();
 * }
 */
export class Scheduler {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #waiting: Record<Priority, (() => void)[]> = { high: [], normal: [] };
  /** When this iteration's budget ends. Undefined until a task uses the budget. The timer is armed while it is set. */
  #deadline: Millis | undefined;
  /** The number of microtasks for which `#awaitIdle` has waited since the last check of `mustYield`. */
  #idleFor = 0;

  /** Returns the scheduler of the world's event loop. Worlds that have the same timers have the same scheduler. */
  static of(world: Pick<World, 'clock' | 'timers'>): Scheduler {
    let scheduler = schedulers.get(world.timers);
    if (scheduler === undefined) schedulers.set(world.timers, (scheduler = new Scheduler(world)));
    return scheduler;
  }

  private constructor({ clock, timers }: Pick<World, 'clock' | 'timers'>) {
    this.#clock = clock;
    this.#timers = timers;
  }

  /** True if this iteration's budget is spent. The first check in an iteration starts the budget. */
  get mustYield(): boolean {
    this.#idleFor = 0;
    return this.#clock.monotonic() >= this.#startBudget();
  }

  /** Resolves in a later iteration, after the tasks of the same priority that are already waiting have had a turn. */
  yield(priority: Priority = 'normal'): Promise<void> {
    this.#startBudget();
    return new Promise((resolve) => void this.#waiting[priority].push(resolve));
  }

  /**
   * Runs the steps, yielding between them when the budget is spent. The first steps run immediately, so short work
   * returns its result or throws synchronously, and needs neither a promise nor a timer. `steps` is a `Steps`
   * generator, or an iterator that wraps one.
   */
  run<Result>(steps: Iterator<unknown, Result>, priority: Priority = 'normal'): Result | Promise<Result> {
    const end = this.#runSlice(steps);
    return end === undefined || end instanceof Promise ? this.#runRest(steps, end, priority) : end.value;
  }

  async #runRest<Result>(
    steps: Iterator<unknown, Result>,
    firstEnd: SliceEnd<Result>,
    priority: Priority,
  ): Promise<Result> {
    let end = firstEnd;
    while (end === undefined || end instanceof Promise) {
      await (end ?? this.yield(priority));
      end = this.#runSlice(steps);
    }
    return end.value;
  }

  #runSlice<Result>(steps: Iterator<unknown, Result>): SliceEnd<Result> {
    const guaranteedUntil = this.#clock.monotonic() + minSliceMs;
    do {
      const step = steps.next();
      if (step.done === true) return step;
      if (step.value instanceof Promise) return step.value;
    } while (this.#clock.monotonic() < guaranteedUntil || !this.mustYield);
    return undefined;
  }

  /**
   * Starts the budget unless it is running, and returns its deadline. The timer is armed now rather than when a task
   * yields. It is therefore due when the budget is spent, and the event loop does not idle between slices.
   */
  #startBudget(): Millis {
    if (this.#deadline !== undefined) return this.#deadline;
    this.#timers.after(0, () => void this.#onIteration());
    return (this.#deadline = this.#clock.monotonic() + budgetMs);
  }

  async #onIteration(): Promise<void> {
    this.#deadline = undefined;
    // A task that yields again during this iteration is not counted, so it waits for the next one.
    const queues = [this.#waiting.high, this.#waiting.normal].map((queue) => ({ queue, count: queue.length }));
    for (const { queue, count } of queues) {
      if (count === 0) continue;
      this.#deadline = Math.max(this.#startBudget(), this.#clock.monotonic() + minSliceMs);
      let resumed = 0;
      do {
        queue.shift()?.();
        await this.#awaitIdle();
      } while (++resumed < count && !this.mustYield);
    }
  }

  /**
   * Waits until the resumed task has yielded, waits for I/O or has ended. An `await` of a settled promise must not end
   * its turn, or the next task would spend the budget and leave it one step per turn. JavaScript does not report that
   * the microtask queue is empty, so the task counts as running while it keeps checking `mustYield`.
   */
  async #awaitIdle(): Promise<void> {
    for (this.#idleFor = 0; this.#idleFor < idleMicrotasks; this.#idleFor++) await Promise.resolve();
  }
}
