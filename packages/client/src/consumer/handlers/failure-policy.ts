/** Decides what happens after a handler fails or a record is invalid: retries, `onFailed` and the dead-letter topic. */
import { RateLimitedLog, type Backoff, type Millis } from '@tidelog/base';
import type { BatchRecord } from '@tidelog/protocol';
import { checkAtLeast } from '../../check-options.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { isCausedByClose, KafkaError } from '../../kafka-error.ts';
import { unresponsiveAfterMs } from '../../problem-list.ts';
import { errorText } from '../../queue/core/error-text.ts';
import { RetryLater } from '../../queue/core/job-errors.ts';
import {
  checkBackoff,
  planFailure,
  withDefaults,
  type JobBackoff,
  type RetryPolicy,
} from '../../queue/core/retry-policy.ts';
import type { ConsumerRuntime } from '../consumer-runtime.ts';
import { DeadLetters, type FailedMessage } from './dead-letters.ts';
import { Interrupted } from './handler-calls.ts';
import { maxReportedHandlers } from '../health.ts';
import { bytesOf } from '../message.ts';
import type { PartitionBuffer, RecordLease } from '../partition-buffer.ts';
import { DeserializationError } from '../record-decoder.ts';

/** How `Consumer.run` and `Consumer.runBatches` handle failures. */
export interface FailureOptions {
  /**
   * How often a failing handler runs, including the first run. `UnrecoverableError` skips the remaining attempts, and
   * `RetryLater` uses up none. Neither does a temporary failure of a deserializer, which is retried indefinitely.
   * @defaultValue 1
   */
  readonly attempts?: number | undefined;
  /**
   * The delay before a retry, as for a queue. Later messages of the same partition or key wait for the retry, and all
   * others continue.
   * @defaultValue `{ baseMs: 100, maxMs: 10_000 }`
   */
  readonly backoff?: JobBackoff | undefined;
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

/** A message or batch that is being retried, with its latest failure. */
interface Retry extends Failure {
  readonly lease: RecordLease;
  readonly firstFailedAt: Millis;
  error: unknown;
  attempts: number;
}

/** See `RunLoop.backOff`. */
interface Scheduler {
  backOff(lease: RecordLease, delayMs: Millis): Promise<boolean>;
}

/** Shorter than a job's, because other messages wait for the retry. */
export const defaultBackoff: Backoff = { baseMs: 100, maxMs: 10_000 };

export class FailurePolicy {
  readonly #cluster: Cluster;
  readonly #runtime: ConsumerRuntime;
  readonly #scheduler: Scheduler;
  readonly #options: FailureOptions;
  readonly #policy: RetryPolicy;
  readonly #deadLetters: DeadLetters | undefined;
  readonly #log: RateLimitedLog;
  /** In the order of their first failure. */
  readonly #retries = new Set<Retry>();

  constructor(cluster: Cluster, runtime: ConsumerRuntime, scheduler: Scheduler, options: FailureOptions) {
    const { attempts = 1, backoff = {}, deadLetter: topic } = options;
    checkAtLeast('attempts', attempts, 1);
    if (typeof backoff !== 'function') checkBackoff(backoff);
    this.#cluster = cluster;
    this.#runtime = runtime;
    this.#scheduler = scheduler;
    this.#options = options;
    this.#policy = {
      attempts,
      backoff: typeof backoff === 'function' ? backoff : withDefaults(backoff, defaultBackoff),
    };
    this.#log = new RateLimitedLog(cluster.world, cluster.logger);
    this.#deadLetters = topic === undefined ? undefined : new DeadLetters(cluster, topic, runtime.options.group);
  }

  /** True if the run continues after a handler has failed permanently. */
  get recovers(): boolean {
    return this.#options.onFailed !== undefined || this.#deadLetters !== undefined;
  }

  isRetrying(buffer: PartitionBuffer, offset: number): boolean {
    return this.#retries.values().some(({ lease }) => lease.includes(buffer, offset));
  }

  /**
   * Repeats `attempt` after a failure. Returns undefined once it succeeds, or the last failure if no retry is left.
   * Rejects with `Interrupted` if the lease becomes stale or the run ends.
   */
  async retry(
    lease: RecordLease,
    first: Failure,
    attempt: (attempt: number) => Promise<unknown>,
  ): Promise<Failure | undefined> {
    const { problems } = this.#runtime;
    const retry = { ...first, lease, firstFailedAt: this.#cluster.world.clock.monotonic() };
    this.#retries.add(retry);
    problems.watch(this, (now) => this.#problems(now));
    try {
      return await this.#retry(retry, attempt);
    } finally {
      this.#retries.delete(retry);
      if (this.#retries.size === 0) problems.delete(this);
    }
  }

  /** Updates `retry` after each attempt. */
  async #retry(retry: Retry, attempt: (attempt: number) => Promise<unknown>): Promise<Failure | undefined> {
    const { world } = this.#cluster;
    const { lease } = retry;
    for (;;) {
      const { error, attempts } = retry;
      this.#throwIfInterrupted(error);
      if (this.#isFinal(retry)) return retry;
      const plan = planFailure(error, attempts, this.#policy, world.random);
      if (plan.kind === 'dead') {
        if (plan.isBackoffBroken !== true) return retry;
        return { attempts, error: new KafkaError('INVALID_ARGUMENT', plan.reason, { cause: error }) };
      }
      const fields = { partition: lease.buffer.name, offset: lease.from, err: error };
      if (plan.kind === 'retry') this.#log.write('warn', 'retry', fields, 'message handler failed; retrying');
      const { at = 0, delayMs = Number(at) - world.clock.wall() } = plan.delay;
      if (!(await this.#scheduler.backOff(lease, delayMs))) throw new Interrupted(error);
      const number = plan.kind === 'retry' ? attempts + 1 : attempts;
      try {
        await attempt(number);
        return undefined;
      } catch (next) {
        retry.error = next;
        retry.attempts = number;
      }
    }
  }

  /** Applies the rules that only a consumer has. */
  #isFinal({ error, attempts, lease }: Retry): boolean {
    const { attempts: maxAttempts = 1, retryIf } = this.#options;
    if (DeserializationError.concerns(error, lease.source)) return true;
    return !(error instanceof RetryLater) && attempts < maxAttempts && retryIf !== undefined && !retryIf(error);
  }

  /** Describes the oldest retries only, because an outage can cause one for every key. */
  #problems(now: Millis): string[] {
    const problems: string[] = [];
    for (const { lease, firstFailedAt, attempts, error } of this.#retries) {
      if (now - firstFailedAt <= unresponsiveAfterMs || problems.length === maxReportedHandlers) break;
      if (error instanceof RetryLater) continue;
      problems.push(`The handler has failed ${attempts} times at ${lease.description}: ${errorText(error)}`);
    }
    return problems;
  }

  /** Reports and dead-letters a record that failed permanently. Rejects with its error if nothing is configured. */
  async recover(
    lease: RecordLease,
    record: BatchRecord,
    { error, attempts }: Failure,
    waitFor = (write: Promise<void>): Promise<void> => write,
  ): Promise<void> {
    const { handlers, options, problems } = this.#runtime;
    this.#throwIfInterrupted(error);
    const isInvalid = DeserializationError.concerns(error, lease.source);
    const report = this.#options.onFailed ?? (isInvalid ? options.onInvalid : undefined);
    if (report === undefined && this.#deadLetters === undefined) throw error;
    const failed = Object.assign(bytesOf(lease.source, record), { attempts });
    if (report !== undefined) await handlers.begin(lease).invoke((message) => report(error, message), failed);
    if (this.#deadLetters === undefined) return;
    const problem = `Waiting to write offset ${record.offset} of ${lease.buffer.name} to ${this.#deadLetters.topic}`;
    await waitFor(problems.during(this.#deadLetters.write(error, failed), () => problem));
  }

  /** A failure that a shutdown has caused is no reason to retry, skip or dead-letter the message. */
  #throwIfInterrupted(error: unknown): void {
    if (error instanceof Interrupted || isCausedByClose(error)) throw error;
    if (this.#runtime.hasAbandonedHandlers) throw new Interrupted(error);
  }

  async close(): Promise<void> {
    await this.#deadLetters?.close();
  }
}
