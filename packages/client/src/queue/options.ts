/** The options of queues, jobs and workers. */
import type { Millis } from '@tidelog/core';
import { checkAtLeast, checkInteger, checkOptions } from '../check-options.ts';
import { KafkaError } from '../kafka-error.ts';
import type { HeadersInput, MessageHeaders } from '../message-headers.ts';
import type { Transaction } from '../producer/transaction.ts';
import type { Serde } from '../serde/serde.ts';
import type { StandardSchema } from '../serde/standard-schema.ts';
import { checkDelay, isDelay, type Delay } from './core/due-time.ts';
import type { JobBackoff } from './core/retry-policy.ts';

/** Options for `kafka.queue()`. */
export interface QueueOptions<Value = unknown> {
  /**
   * The serde for jobs. A Standard Schema stands for `json(schema)`.
   * @defaultValue `json()`
   */
  readonly value?: Serde<Value> | StandardSchema<Value> | undefined;
  /**
   * How often this queue's workers run a failing job before it is dead, including the first run.
   * @defaultValue 5
   */
  readonly attempts?: number | undefined;
  /**
   * The delay before each retry.
   * @defaultValue `{ baseMs: 1000, maxMs: 3_600_000 }`
   */
  readonly backoff?: JobBackoff | undefined;
  /**
   * The number of partitions of the job topic and the delayed topic, if they have to be created. Any number of workers
   * can share a partition.
   * @defaultValue 1
   */
  readonly partitions?: number | undefined;
  /**
   * The replication factor of the topics that have to be created.
   * @defaultValue The cluster's `default.replication.factor`.
   */
  readonly replicationFactor?: number | undefined;
}

/** Options for `Queue.add`. */
export interface AddOptions extends Delay {
  /** Overrides the workers' `attempts` for these jobs. */
  readonly attempts?: number | undefined;
  /** The application's own headers. They stay with the job through retries and in its dead letter. */
  readonly headers?: HeadersInput | undefined;
  /** Adds the jobs in this transaction, so that they run only if it commits. Await `add` inside the transaction. */
  readonly transaction?: Transaction | undefined;
}

/** One run of a job. */
export interface Job<Value = unknown> {
  /** The ID that `add` returned. It is the same in every run, so it can serve as an idempotency key. */
  readonly id: string;
  /** The deserialized value. */
  readonly value: Value;
  /** The number of this attempt, starting at 1. `RetryLater` and interrupted runs do not raise it. */
  readonly attempt: number;
  /** The record's headers. */
  readonly headers: MessageHeaders;
  /**
   * Aborts when the handler should stop. The reason is a `KafkaError`: `TIMED_OUT` after `timeoutMs`, `CLOSED` after
   * the `graceMs` of `close`, or the error with which the job's lock was lost.
   */
  readonly signal: AbortSignal;
}

/** Runs a job. The job is completed when the handler returns or its promise resolves, and fails if it throws. */
export type JobHandler<Value> = (job: Job<Value>) => unknown;

/** Options for `Queue.work`. An exception in a listener is logged and does not affect the job. */
export interface WorkerOptions<Value = unknown> {
  /**
   * How many jobs run at the same time. The worker takes jobs only when it can start them.
   * @defaultValue 1
   */
  readonly concurrency?: number | undefined;
  /**
   * How long a handler may run, in milliseconds. After that, its signal aborts, the attempt fails with `TIMED_OUT`, and
   * the worker starts another job even if the handler has not stopped.
   * @defaultValue No limit.
   */
  readonly timeoutMs?: Millis | undefined;
  /** Called when the broker has confirmed that a job is completed. */
  readonly onCompleted?: ((job: Job<Value>) => void) | undefined;
  /**
   * Called after a failed attempt, once the retry or the dead letter is written. The job's `value` is undefined if it
   * cannot be deserialized.
   * @defaultValue Logs a warning.
   */
  readonly onFailed?:
    | ((error: unknown, job: Job<Value | undefined>, outcome: { readonly isDead: boolean }) => void)
    | undefined;
  /**
   * Called for a problem of the worker itself, such as a lost lock or an unreachable cluster. The worker continues
   * unless `Worker.closed` rejects with the error.
   * @defaultValue Logs a warning.
   */
  readonly onError?: ((error: unknown) => void) | undefined;
}

export function checkQueueOptions(options: QueueOptions): void {
  const names = { value: true, attempts: true, backoff: true, partitions: true, replicationFactor: true } as const;
  checkOptions('queue', options, names);
  checkInteger('attempts', options.attempts, 1);
  checkInteger('partitions', options.partitions, 1);
  checkInteger('replicationFactor', options.replicationFactor, 1);
  const { backoff = {} } = options;
  if (typeof backoff === 'function') return;
  if (typeof backoff === 'object') checkOptions('backoff', backoff, { baseMs: true, maxMs: true });
  if (typeof backoff === 'object' && isDelay(backoff.baseMs ?? 0) && isDelay(backoff.maxMs ?? 0)) return;
  const expected = 'expected { baseMs, maxMs } with finite numbers of at least 0, or a function';
  throw new KafkaError('INVALID_ARGUMENT', `Invalid backoff ${JSON.stringify(backoff)}: ${expected}`);
}

export function checkAddOptions(options: AddOptions): void {
  checkOptions('job', options, { delayMs: true, at: true, attempts: true, headers: true, transaction: true });
  checkDelay(options);
  checkInteger('attempts', options.attempts, 1);
}

export function checkWorkerOptions<Value>(handler: unknown, options: WorkerOptions<Value>): void {
  if (typeof handler !== 'function') throw new KafkaError('INVALID_ARGUMENT', 'work() requires a handler function');
  const names = { concurrency: true, timeoutMs: true, onCompleted: true, onFailed: true, onError: true } as const;
  checkOptions('worker', options, names);
  checkInteger('concurrency', options.concurrency, 1);
  checkAtLeast('timeoutMs', options.timeoutMs, 1);
}
