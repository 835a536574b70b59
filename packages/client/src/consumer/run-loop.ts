/**
 * The scheduling loop shared by `run` and `runBatches`. Starts handlers up to the concurrency limit until the consumer
 * closes, the signal aborts or a handler fails. It then waits for the running handlers.
 */
import type { Logger } from '@tidelog/core';
import { KafkaError } from '../kafka-error.ts';
import type { ConsumerRuntime } from './consumer-runtime.ts';
import type { HandedOut } from './partition-buffer.ts';

export interface RunLoopOptions {
  readonly logger: Logger;
  readonly intake: ConsumerRuntime;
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
    const { intake } = this.#options;
    return this.#isStopped || this.#failure !== undefined || intake.isEnded || intake.isDone;
  }

  /**
   * Records a handler failure; the run rejects with the first one. Failures on revoked or lost partitions are only
   * logged, because the new owner reprocesses those messages.
   */
  fail(error: unknown, { feed }: HandedOut): void {
    const { intake, logger } = this.#options;
    const isTaken = feed.isRevoked || !intake.feeds.has(feed);
    if (isTaken && !intake.isEnded)
      logger.warn({ partition: feed.name, error }, 'handler failed on a revoked partition');
    else this.#failure ??= { error };
  }

  begun(): void {
    this.#active++;
  }

  ended(): void {
    this.#active--;
    this.#options.intake.feeds.filled.wake();
  }

  /** Runs the loop. `startNext` returns whether it started a handler. `onEnd` runs before the final wait. */
  async run(startNext: () => boolean, onEnd: () => void = () => undefined): Promise<void> {
    const { intake, concurrency, signal } = this.#options;
    const { filled } = intake.feeds;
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
      for (const feed of intake.feeds.all) intake.feeds.rewind(feed);
    }
    if (this.#failure !== undefined) throw this.#failure.error;
    if (intake.failure !== undefined) throw intake.failure;
  }
}
