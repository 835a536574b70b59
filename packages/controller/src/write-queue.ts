/**
 * Runs the controller's writes one at a time, like the event queue of Kafka's `QuorumController`. A stepped write can
 * span many event loop iterations, and the state must not change in between.
 *
 * When a stepped write ends, all waiting short writes run first, then the periodic tasks, then the next stepped write.
 * A heartbeat therefore waits for at most one stepped write, and is processed before its broker could be fenced.
 */
import { Scheduler, type Clock, type Millis, type Steps, type World } from '@tidelog/base';

/**
 * On a busy event loop, the scheduler's budget could stretch a write until heartbeats time out. A write that has run
 * for `overdueMs` therefore takes steps of `overdueStepMs` while short writes wait.
 */
const overdueMs: Millis = 1000;
const overdueStepMs: Millis = 50;

export class WriteQueue {
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  readonly #short: (() => void)[] = [];
  readonly #periodic = new Map<unknown, () => void>();
  readonly #stepped = new Set<() => void>();
  /** True from the start of a stepped write, or from the deferral of a task, until the waiting work starts. */
  #isBusy = false;
  #isPaused = false;

  constructor(world: Pick<World, 'clock' | 'timers'>) {
    this.#clock = world.clock;
    this.#scheduler = Scheduler.of(world);
  }

  /** True if a periodic task or a stepped write must wait. */
  get isBusy(): boolean {
    return this.#isBusy || this.#isPaused;
  }

  /** Runs only short writes until `done` resolves. The queue must not be busy. */
  async pauseUntil(done: Promise<void>): Promise<void> {
    this.#isPaused = true;
    await done;
    this.#isPaused = false;
    this.#schedule();
  }

  /** Runs a write that does not yield. */
  run<Result>(write: () => Result | Promise<Result>): Result | Promise<Result> {
    if (!this.#isBusy) return write();
    return new Promise((resolve) => this.#short.push(() => resolve(settled(write))));
  }

  /**
   * Queues a periodic task, which replaces a waiting task of the same name. A task can queue its own continuation,
   * which then runs in a later event loop iteration, before any waiting stepped write.
   */
  defer(name: string, task: () => void): void {
    this.#periodic.set(name, task);
    this.#schedule();
  }

  /** Queues the next batch of a write. It runs with the periodic tasks, once the queue is no longer paused. */
  runWhenIdle<Result>(write: () => Result | Promise<Result>): Promise<Result> {
    return new Promise((resolve) => {
      const attempt = (): void => (this.isBusy ? void this.#periodic.set(attempt, attempt) : resolve(settled(write)));
      this.#periodic.set(attempt, attempt);
      this.#schedule();
    });
  }

  #schedule(): void {
    if (this.isBusy) return;
    this.#isBusy = true;
    void this.#runWaiting(true);
  }

  /** Runs a stepped write. If `onClose` fires before the write starts, the write is dropped and never settles. */
  runSteps<Result>(
    steps: Steps<Result | Promise<Result>>,
    onClose: (cancel: () => void) => void,
  ): Result | Promise<Result> {
    const write = () => this.#scheduler.run(this.#exclusively(steps), 'high') as Result | Promise<Result>;
    if (!this.isBusy) return write();
    return new Promise((resolve) => {
      const start = (): void => resolve(settled(write));
      this.#stepped.add(start);
      onClose(() => this.#stepped.delete(start));
    });
  }

  *#exclusively<Result>(steps: Steps<Result>): Steps<Result> {
    this.#isBusy = true;
    const overdueAt = this.#clock.monotonic() + overdueMs;
    try {
      for (;;) {
        const now = this.#clock.monotonic();
        const until = now >= overdueAt && this.#short.length > 0 ? now + overdueStepMs : now;
        do {
          const step = steps.next();
          if (step.done === true) return step.value;
        } while (this.#clock.monotonic() < until);
        yield;
      }
    } finally {
      this.#isBusy = this.#short.length + this.#periodic.size + this.#stepped.size > 0;
      if (this.#isBusy) void this.#runWaiting(this.#scheduler.mustYield);
    }
  }

  async #runWaiting(mustYield: boolean): Promise<void> {
    await (mustYield ? this.#scheduler.yield('high') : Promise.resolve());
    this.#isBusy = false;
    for (const write of this.#short.splice(0)) write();
    const tasks = [...this.#periodic.values()];
    this.#periodic.clear();
    for (const task of tasks) task();
    const [start] = this.#stepped;
    if (start === undefined || this.isBusy) return;
    this.#stepped.delete(start);
    start();
  }
}

/** Calls `write` immediately, and turns an exception into a rejected promise. */
async function settled<Result>(write: () => Result | Promise<Result>): Promise<Result> {
  return await write();
}
