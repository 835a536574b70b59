/**
 * The scheduling loop shared by `run` and `runBatches`. Starts handlers up to the concurrency limit until the consumer
 * closes, the signal aborts or a handler fails. It then waits for the running handlers.
 *
 * A handler gives up its slot during a backoff. Due retries and other work then take turns, so neither can starve.
 */
import { Deadlines, type Logger, type Millis } from '@tidelog/base';
import { checkAtLeast, type OptionNames } from '../../check-options.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { isCausedByClose } from '../../kafka-error.ts';
import { Fifo } from '../../queue/core/fifo.ts';
import type { ConsumerRuntime } from '../consumer-runtime.ts';
import type { FailureOptions } from './failure-policy.ts';
import { Interrupted } from './handler-calls.ts';
import type { RecordLease } from '../partition-buffer.ts';

/** The options that `Consumer.run` and `Consumer.runBatches` share. */
export interface CommonRunOptions extends FailureOptions {
  /**
   * The maximum number of handlers that run at the same time. A message that waits for its retry does not count.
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
  backoff: true,
  retryIf: true,
  deadLetter: true,
  onFailed: true,
};

export class RunLoop {
  readonly #logger: Logger;
  readonly #runtime: ConsumerRuntime;
  readonly #options: CommonRunOptions;
  readonly #deadlines: Deadlines;
  /** Each function ends a backoff, and takes a slot for its handler. */
  readonly #backoffs = new Set<() => void>();
  readonly #dueRetries = new Fifo<() => void>();
  #isRetryNext = false;
  /** Whether the event loop has polled for I/O since all slots became busy. */
  #eventLoop: 'unwatched' | 'watched' | 'polled' = 'unwatched';
  #active = 0;
  /** The number of calls of `withoutSlot` that have not ended. */
  #waiting = 0;
  #isStopped = false;
  #failure: { readonly error: unknown } | undefined;

  constructor({ logger, world }: Cluster, runtime: ConsumerRuntime, options: CommonRunOptions) {
    checkAtLeast('concurrency', options.concurrency, 1);
    this.#deadlines = new Deadlines(world);
    this.#logger = logger;
    this.#runtime = runtime;
    this.#options = options;
  }

  /** Stays true, because a message may have been left unprocessed on the strength of it. */
  get mustEnd(): boolean {
    this.#isStopped ||= this.#failure !== undefined || this.#runtime.isEnded || this.#runtime.isDone;
    return this.#isStopped;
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

  /**
   * Frees the caller's slot for the delay, and resolves once it has a slot again. Resolves with false as soon as the
   * lease becomes stale or the run ends. The caller must then end without calling the handler.
   */
  async backOff(lease: RecordLease, delayMs: Millis): Promise<boolean> {
    if (lease.isStale || this.mustEnd) return false;
    const { promise, resolve } = Promise.withResolvers<void>();
    const resume = (): void => {
      if (!this.#backoffs.delete(resume)) return;
      this.#deadlines.cancel(deadline);
      stopWatching();
      this.onStarted();
      resolve();
    };
    const deadline = this.#deadlines.after(delayMs, () => {
      this.#dueRetries.push(resume);
      this.#runtime.buffers.filled.wake();
    });
    const stopWatching = lease.buffer.onStale(resume);
    this.#backoffs.add(resume);
    this.onEnded();
    await promise;
    return !lease.isStale && !this.mustEnd;
  }

  /** Frees the caller's slot until the work has ended, and so must the caller then. The run waits for the work. */
  async withoutSlot(work: Promise<void>): Promise<void> {
    this.#waiting++;
    this.onEnded();
    try {
      await work;
    } finally {
      this.#waiting--;
      this.onStarted();
    }
  }

  /** Runs the loop. `startNext` returns false if it has nothing to do. `onEnd` runs before the final wait. */
  async run(startNext: () => boolean, onEnd?: () => void): Promise<void> {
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
        if (this.#active >= concurrency) await this.#waitForSlot();
        else if (this.#isSliceOver()) await slice.next();
        else if (!this.#startAny(startNext) && !this.mustEnd) await buffers.filled.wait();
      }
      this.#endWaits(onEnd);
      while (this.#active + this.#waiting > 0 && !runtime.hasAbandonedHandlers) await buffers.filled.wait();
    } finally {
      signal?.removeEventListener('abort', stop);
      // Taking a corrupt batch ends the loop with an exception.
      this.#endWaits(onEnd);
      for (const buffer of buffers.all) buffers.rewind(buffer);
    }
    if (this.#failure !== undefined) throw this.#failure.error;
    if (runtime.failure !== undefined) throw runtime.failure;
  }

  /**
   * The time slice would otherwise expire while the handlers wait for I/O. The handlers that end together would then
   * leave their slots empty until the last of them has ended, which costs a tenth of the throughput.
   */
  #waitForSlot(): Promise<void> {
    const { buffers, slice, isReadingAhead } = this.#runtime;
    if (isReadingAhead && this.#eventLoop === 'unwatched') {
      this.#eventLoop = 'watched';
      void slice.next().then(() => (this.#eventLoop = 'polled'));
    }
    return buffers.filled.wait();
  }

  #isSliceOver(): boolean {
    const { slice } = this.#runtime;
    if (this.#eventLoop === 'polled') {
      this.#eventLoop = 'unwatched';
      slice.restart();
    }
    return slice.isOver;
  }

  #startAny(startNext: () => boolean): boolean {
    const resume = this.#dueRetries.first;
    if (resume === undefined) return startNext();
    this.#isRetryNext = !this.#isRetryNext;
    if (!this.#isRetryNext && startNext()) return true;
    this.#dueRetries.dropFirst();
    resume();
    return true;
  }

  #endWaits(onEnd: (() => void) | undefined): void {
    this.#isStopped = true;
    for (const resume of this.#backoffs) resume();
    onEnd?.();
  }
}
