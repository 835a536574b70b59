/** Repeats an asynchronous step that uses the bucket. Steps never overlap, and a failed step is retried later. */
import { BucketError, toError, type Millis, type Timer, type World } from '@tidelog/core';

export interface BackgroundTaskOptions {
  readonly world: Pick<World, 'timers'>;
  /** Returns the delay before the next step. */
  readonly step: () => Promise<Millis>;
  /** The delay after a step that failed with a BucketError. */
  readonly retryMs: Millis;
  readonly onBucketError: (error: BucketError) => void;
  readonly onFatal: (error: Error) => void;
}

export class BackgroundTask {
  readonly #options: BackgroundTaskOptions;
  #timer: Timer | undefined;
  #isRunning = false;
  #isWoken = false;
  #isStopped = false;
  #onIdle: (() => void) | undefined;

  constructor(options: BackgroundTaskOptions) {
    this.#options = options;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Starts the first step, or the next one without its delay. */
  wake(): void {
    if (this.#isRunning) this.#isWoken = true;
    else this.#schedule(0);
  }

  /** Runs steps until one returns a delay or `timeoutMs` has passed, and then stops the task. */
  async finish(timeoutMs: Millis): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timeout = this.#options.world.timers.after(timeoutMs, resolve);
    this.#onIdle = resolve;
    this.wake();
    await promise;
    timeout.cancel();
    this.stop();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #schedule(delayMs: Millis): void {
    this.#timer?.cancel();
    if (!this.#isStopped) this.#timer = this.#options.world.timers.after(delayMs, () => void this.#run());
  }

  async #run(): Promise<void> {
    const { step, retryMs, onBucketError, onFatal } = this.#options;
    this.#isRunning = true;
    let delayMs = retryMs;
    try {
      delayMs = await step();
    } catch (error) {
      if (!(error instanceof BucketError)) return onFatal(toError(error));
      if (!this.#isStopped) onBucketError(error);
    }
    if (this.#isWoken) delayMs = 0;
    if (delayMs > 0) this.#onIdle?.();
    this.#schedule(Math.max(0, delayMs));
    this.#isRunning = false;
    this.#isWoken = false;
  }
}
