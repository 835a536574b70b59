import type { Millis, Timer, World } from '../world/world.ts';

/** The result of a run that chooses the delay before the next run. `Infinity` makes the task idle. */
export interface NextRun {
  readonly delayMs: Millis;
}

export interface PeriodicTaskOptions {
  /** The time from the end of one run to the start of the next, unless the run returns another delay. */
  readonly intervalMs: Millis;
  readonly run: () => NextRun | void | Promise<NextRun | void>;
  /**
   * Receives the error of a failed run, even if the task was stopped during that run. The task runs again after
   * `intervalMs` unless it is stopped. Without this handler, the error is uncaught, which stops the node.
   */
  readonly onError?: (error: unknown) => void;
}

/** Runs a function repeatedly. Runs never overlap, and none starts after `stop()`. */
export class PeriodicTask {
  readonly #timers: World['timers'];
  readonly #options: PeriodicTaskOptions;
  #timer: Timer | undefined;
  #isRunning = false;
  #isStopped = false;
  /** The delay that `start()` or `wake()` requested during the current run. */
  #requestedMs: Millis = Infinity;

  constructor({ timers }: Pick<World, 'timers'>, options: PeriodicTaskOptions) {
    this.#timers = timers;
    this.#options = options;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /**
   * Schedules the first run. The delay has no default, because a task that deletes data may have to wait after a
   * restart, for example until clients have reconnected. On a started task, the call reschedules the next run.
   */
  start(firstDelayMs: Millis): void {
    if (this.#isRunning) this.#requestedMs = Math.min(this.#requestedMs, firstDelayMs);
    else this.#schedule(firstDelayMs);
  }

  /** Like `start()`, but does nothing if a run is scheduled or in progress. */
  startIfIdle(firstDelayMs: Millis): void {
    if (this.#timer === undefined && !this.#isRunning) this.#schedule(firstDelayMs);
  }

  /** Starts the next run without its delay. If a run is in progress, another one follows it. */
  wake(): void {
    this.start(0);
  }

  /** Stops the task permanently. A run that is in progress continues, and can check `isStopped`. */
  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #schedule(delayMs: Millis): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#isStopped || delayMs === Infinity) return;
    this.#timer = this.#timers.after(Math.max(0, delayMs), () => this.#run());
  }

  #run(): void {
    this.#timer = undefined;
    this.#isRunning = true;
    let result: ReturnType<PeriodicTaskOptions['run']>;
    try {
      result = this.#options.run();
    } catch (error) {
      return this.#onFailed(error);
    }
    if (!(result instanceof Promise)) return this.#onEnded(result);
    void result.then(
      (nextRun) => this.#onEnded(nextRun),
      (error: unknown) => this.#onFailed(error),
    );
  }

  #onFailed(error: unknown): void {
    const { onError } = this.#options;
    if (onError === undefined) throw error;
    onError(error);
    this.#onEnded();
  }

  #onEnded(next: NextRun | void): void {
    const delayMs = Math.min(this.#requestedMs, next?.delayMs ?? this.#options.intervalMs);
    this.#isRunning = false;
    this.#requestedMs = Infinity;
    this.#schedule(delayMs);
  }
}
