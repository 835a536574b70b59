/**
 * What all runs of handlers have in common: work is begun while there is some and room for it, until the consumer is
 * closed, the signal aborts or a handler has failed for good. Then what has begun comes to its end.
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
      throw new KafkaError('INVALID_ARGUMENT', `concurrency is a number from 1 on, not ${concurrency}`);
    }
    this.#options = options;
  }

  get mustEnd(): boolean {
    const { intake } = this.#options;
    return this.#isStopped || this.#failure !== undefined || intake.isEnded || intake.isDone;
  }

  /** The first failure is what the run rejects with. What other members get now comes again there, and ends nothing. */
  fail(error: unknown, { feed }: HandedOut): void {
    const { intake, logger } = this.#options;
    const isTaken = feed.isRevoked || !intake.feeds.has(feed);
    if (isTaken && !intake.isEnded) logger.warn({ partition: feed.name, error }, 'a handler failed at what was taken');
    else this.#failure ??= { error };
  }

  begun(): void {
    this.#active++;
  }

  ended(): void {
    this.#active--;
    this.#options.intake.feeds.filled.wake();
  }

  /** `startNext` says whether it has begun something; `onEnd` is called before the wait for what has. */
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
