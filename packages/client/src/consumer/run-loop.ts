/**
 * The scheduling loop shared by `run` and `runBatches`. Starts handlers up to the concurrency limit until the consumer
 * closes, the signal aborts or a handler fails. It then waits for the running handlers.
 */
import type { Logger } from '@tidelog/core';
import { KafkaError } from '../kafka-error.ts';
import type { ConsumerRuntime } from './consumer-runtime.ts';
import type { RecordLease } from './partition-buffer.ts';

export interface RunLoopOptions {
  readonly logger: Logger;
  readonly runtime: ConsumerRuntime;
  readonly concurrency: number;
  readonly signal: AbortSignal | undefined;
}

export class RunLoop {
  readonly #options: RunLoopOptions;
  #active = 0;
  #isStopped = false;
  #failure: { readonly error: unknown } | undefined;

  constructor(options: RunLoopOptions) {
    const { concurrency } = options;
    if (!(concurrency >= 1)) {
      throw new KafkaError('INVALID_ARGUMENT', `Invalid concurrency ${concurrency}: expected a number of at least 1`);
    }
    this.#options = options;
  }

  get mustEnd(): boolean {
    const { runtime } = this.#options;
    return this.#isStopped || this.#failure !== undefined || runtime.isEnded || runtime.isDone;
  }

  /**
   * Records a handler failure. The run rejects with the first failure. A failure on a revoked or lost partition is only
   * logged, because the partition's new owner reprocesses those messages.
   */
  fail(error: unknown, { buffer }: RecordLease): void {
    const { runtime, logger } = this.#options;
    const isTaken = buffer.isRevoked || !runtime.buffers.has(buffer);
    if (isTaken && !runtime.isEnded)
      logger.warn(
        { partition: buffer.name, error },
        'ignoring a handler error because the partition is no longer assigned to this consumer',
      );
    else this.#failure ??= { error };
  }

  onStarted(): void {
    this.#active++;
  }

  onEnded(): void {
    this.#active--;
    this.#options.runtime.buffers.filled.wake();
  }

  /** Runs the loop. `startNext` returns whether it started a handler. `onEnd` runs before the final wait. */
  async run(startNext: () => boolean, onEnd: () => void = () => undefined): Promise<void> {
    const { runtime, concurrency, signal } = this.#options;
    const { filled } = runtime.buffers;
    const stop = (): void => {
      this.#isStopped = true;
      filled.wake();
    };
    signal?.addEventListener('abort', stop, { once: true });
    if (signal?.aborted === true) stop();
    try {
      while (!this.mustEnd) {
        while (this.#active < concurrency && startNext());
        if (!this.mustEnd) await filled.wait();
      }
      onEnd();
      while (this.#active > 0) await filled.wait();
    } finally {
      signal?.removeEventListener('abort', stop);
      for (const buffer of runtime.buffers.all) runtime.buffers.rewind(buffer);
    }
    if (this.#failure !== undefined) throw this.#failure.error;
    if (runtime.failure !== undefined) throw runtime.failure;
  }
}
