/** Decides what happens after a handler fails or a record is invalid: retries, `onFailed` and the dead-letter topic. */
import { backoffMs, sleep } from '@tidelog/base';
import type { BatchRecord } from '@tidelog/protocol';
import type { Cluster } from '../../cluster/cluster.ts';
import { isCausedByClose } from '../../kafka-error.ts';
import { errorText } from '../../queue/core/error-text.ts';
import type { ConsumerRuntime } from '../consumer-runtime.ts';
import { DeadLetters, type FailedMessage } from './dead-letters.ts';
import { Interrupted } from './handler-calls.ts';
import { bytesOf } from '../message.ts';
import type { RecordLease } from '../partition-buffer.ts';
import { DeserializationError } from '../record-decoder.ts';

/** How `Consumer.run` and `Consumer.runBatches` handle failures. */
export interface FailureOptions {
  /**
   * How often a failing handler runs, including the first run. The backoff grows from 100 ms to 10 s. A temporary
   * failure of a deserializer does not count: it is retried indefinitely.
   * @defaultValue 1
   */
  readonly attempts?: number | undefined;
  /**
   * Returns false for an error that a retry cannot fix. The remaining retries are then skipped.
   * @defaultValue Every error is retried.
   */
  readonly retryIf?: ((error: unknown) => boolean) | undefined;
  /**
   * The dead-letter topic for messages that exhaust their retries or are invalid. The consumer writes the
   * original bytes with the current time, and the headers `dead-letter-topic`, `-partition`, `-offset`, `-timestamp`,
   * `-group`, `-attempts` and `-error`. It logs a warning, and the message then counts as processed.
   */
  readonly deadLetter?: string | undefined;
  /**
   * Called for a message that exhausts its retries or is invalid, before it is written to `deadLetter`. If
   * the callback succeeds, the message counts as processed. If neither option is set, the run rejects with the error
   * and the message stays unprocessed.
   */
  readonly onFailed?: ((error: unknown, failed: FailedMessage) => void | Promise<void>) | undefined;
}

export interface Failure {
  /** The error of the last attempt. */
  readonly error: unknown;
  readonly attempts: number;
}

const backoff = { baseMs: 100, maxMs: 10_000 };

export class FailurePolicy {
  readonly #cluster: Cluster;
  readonly #runtime: ConsumerRuntime;
  readonly #options: FailureOptions;
  readonly #deadLetters: DeadLetters | undefined;
  readonly #ending = new AbortController();

  constructor(cluster: Cluster, runtime: ConsumerRuntime, options: FailureOptions) {
    this.#cluster = cluster;
    this.#runtime = runtime;
    this.#options = options;
    const { deadLetter: topic } = options;
    this.#deadLetters = topic === undefined ? undefined : new DeadLetters(cluster, topic, runtime.options.group);
  }

  /** True if the run continues after a handler has failed permanently. */
  get recovers(): boolean {
    return this.#options.onFailed !== undefined || this.#deadLetters !== undefined;
  }

  /**
   * Repeats `attempt` after a first failure. Returns undefined once it succeeds, or the failure if no retry is left.
   * Rejects with `Interrupted` if the lease becomes stale or the run ends.
   */
  retry(lease: RecordLease, firstError: unknown, attempt: () => Promise<unknown>): Promise<Failure | undefined> {
    const failure = { error: firstError, attempts: 1 };
    return this.#runtime.problems.during(this.#retry(lease, failure, attempt), () => {
      return `The handler has failed ${failure.attempts} times at ${lease.description}: ${errorText(failure.error)}`;
    });
  }

  /** Updates `failure` after each attempt. */
  async #retry(
    lease: RecordLease,
    failure: { error: unknown; attempts: number },
    attempt: () => Promise<unknown>,
  ): Promise<Failure | undefined> {
    const { attempts: maxAttempts = 1, retryIf } = this.#options;
    const { world, logger } = this.#cluster;
    const { signal } = this.#ending;
    for (;;) {
      const { error, attempts } = failure;
      this.#throwIfInterrupted(error);
      const isFinal = attempts >= maxAttempts || DeserializationError.concerns(error, lease.source);
      if (isFinal || (retryIf !== undefined && !retryIf(error))) return failure;
      logger.warn({ partition: lease.buffer.name, offset: lease.from, err: error }, 'message handler failed; retrying');
      const waitMs = backoffMs(attempts, backoff, world.random);
      await sleep(world, waitMs, signal).catch(() => undefined);
      if (lease.isStale || signal.aborted) throw new Interrupted(error);
      try {
        await attempt();
        return undefined;
      } catch (next) {
        failure.error = next;
        failure.attempts++;
      }
    }
  }

  /** Reports and dead-letters a record that failed permanently. Rejects with its error if nothing is configured. */
  async recover(lease: RecordLease, record: BatchRecord, { error, attempts }: Failure): Promise<void> {
    const { handlers, options, problems } = this.#runtime;
    this.#throwIfInterrupted(error);
    const isInvalid = DeserializationError.concerns(error, lease.source);
    const report = this.#options.onFailed ?? (isInvalid ? options.onInvalid : undefined);
    if (report === undefined && this.#deadLetters === undefined) throw error;
    const failed = Object.assign(bytesOf(lease.source, record), { attempts });
    if (report !== undefined) await handlers.begin(lease).invoke((message) => report(error, message), failed);
    if (this.#deadLetters === undefined) return;
    const problem = `Waiting to write offset ${record.offset} of ${lease.buffer.name} to ${this.#deadLetters.topic}`;
    await problems.during(this.#deadLetters.write(error, failed), () => problem);
  }

  /** A failure that a shutdown has caused is no reason to retry, skip or dead-letter the message. */
  #throwIfInterrupted(error: unknown): void {
    if (error instanceof Interrupted || isCausedByClose(error)) throw error;
    if (this.#runtime.hasAbandonedHandlers) throw new Interrupted(error);
  }

  /** Cancels the retry backoffs, because the run is ending. */
  cancelRetries(): void {
    this.#ending.abort();
  }

  async close(): Promise<void> {
    await this.#deadLetters?.close();
  }
}
