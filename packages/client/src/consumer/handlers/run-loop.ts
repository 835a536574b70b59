/**
 * The scheduling loop shared by `run` and `runBatches`. Starts handlers up to the concurrency limit until the consumer
 * closes, the signal aborts or a handler fails. It then waits for the running handlers.
 */
import type { Logger } from '@tidelog/base';
import { checkAtLeast, type OptionNames } from '../../check-options.ts';
import { isCausedByClose } from '../../kafka-error.ts';
import type { ConsumerRuntime } from '../consumer-runtime.ts';
import type { FailureOptions } from './failure-policy.ts';
import { Interrupted } from './handler-calls.ts';
import type { RecordLease } from '../partition-buffer.ts';

/** The options that `Consumer.run` and `Consumer.runBatches` share. */
export interface CommonRunOptions extends FailureOptions {
  /**
   * The maximum number of handlers that run at the same time.
   * @defaultValue 1
   */
  readonly concurrency?: number | undefined;
  /** Stops the run. Running handlers finish, and the returned promise then resolves. */
  readonly signal?: AbortSignal | undefined;
}

export const commonRunOptionNames: OptionNames<CommonRunOptions> = {
  concurrency: true,
  signal: true,
  attempts: true,
  retryIf: true,
  deadLetter: true,
  onFailed: true,
};

export class RunLoop {
  readonly #logger: Logger;
  readonly #runtime: ConsumerRuntime;
  readonly #options: CommonRunOptions;
  #active = 0;
  #isStopped = false;
  #failure: { readonly error: unknown } | undefined;

  constructor(logger: Logger, runtime: ConsumerRuntime, options: CommonRunOptions) {
    checkAtLeast('concurrency', options.concurrency, 1);
    checkAtLeast('attempts', options.attempts, 1);
    this.#logger = logger;
    this.#runtime = runtime;
    this.#options = options;
  }

  get mustEnd(): boolean {
    return this.#isStopped || this.#failure !== undefined || this.#runtime.isEnded || this.#runtime.isDone;
  }

  /**
   * Records a handler failure. The run rejects with the first failure. A failure on a revoked or lost partition is only
   * logged, because the partition's new owner reprocesses those messages.
   */
  fail(error: unknown, { buffer }: RecordLease): void {
    if (error instanceof Interrupted || (this.#runtime.isEnded && isCausedByClose(error))) return;
    const isTaken = buffer.isRevoked || !this.#runtime.buffers.has(buffer);
    if (isTaken && !this.#runtime.isEnded)
      this.#logger.warn(
        { partition: buffer.name, err: error },
        'ignoring a handler error because the partition is no longer assigned to this consumer',
      );
    else this.#failure ??= { error };
  }

  onStarted(): void {
    this.#active++;
  }

  onEnded(): void {
    this.#active--;
    this.#runtime.buffers.filled.wake();
  }

  /** Runs the loop. `startNext` returns whether it started a handler. `onEnd` runs before the final wait. */
  async run(startNext: () => boolean, onEnd: () => void): Promise<void> {
    const runtime = this.#runtime;
    const { concurrency = 1, signal } = this.#options;
    const { buffers, slice } = runtime;
    const stop = (): void => {
      this.#isStopped = true;
      buffers.filled.wake();
    };
    signal?.addEventListener('abort', stop, { once: true });
    if (signal?.aborted === true) stop();
    try {
      while (!this.mustEnd) {
        if (this.#active >= concurrency) await buffers.filled.wait();
        else if (slice.isOver) await slice.next();
        else if (!startNext() && !this.mustEnd) await buffers.filled.wait();
      }
      onEnd();
      while (this.#active > 0 && !runtime.hasAbandonedHandlers) await buffers.filled.wait();
    } finally {
      signal?.removeEventListener('abort', stop);
      for (const buffer of buffers.all) buffers.rewind(buffer);
    }
    if (this.#failure !== undefined) throw this.#failure.error;
    if (runtime.failure !== undefined) throw runtime.failure;
  }
}
