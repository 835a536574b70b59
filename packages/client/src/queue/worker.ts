/** A queue worker: one share consumer runs jobs, and a second one moves delayed jobs to the job topic when due. */
import { setMaxListeners } from 'node:events';
import { RateLimitedLog, sleep, type Millis } from '@tidelog/core';
import type { Cluster } from '../cluster/cluster.ts';
import { untilAborted } from '../cluster/retry-deadline.ts';
import type { ConsumerHealth } from '../consumer/health.ts';
import { hasCode, isRetriableError, KafkaError } from '../kafka-error.ts';
import { notify } from '../notify.ts';
import type { Serde } from '../serde/serde.ts';
import type { CloseOptions } from '../share/options.ts';
import { ShareConsumer } from '../share/share-consumer.ts';
import type { AcquiredMessage } from '../share/share-message.ts';
import { errorText } from './core/error-text.ts';
import type { QueueTopics } from './core/names.ts';
import type { RetryPolicy } from './core/retry-policy.ts';
import { JobForwarder, type JobForwarderOptions } from './job-forwarder.ts';
import { JobRunner } from './job-runner.ts';
import type { JobHandler, WorkerOptions } from './options.ts';
import { leaderDelays, type QueueFeatures } from './queue-setup.ts';

/** @internal The parts of a queue that a worker uses. */
export interface WorkerHost<Value> {
  readonly cluster: Cluster;
  readonly topics: QueueTopics;
  readonly serde: Serde<Value>;
  readonly policy: RetryPolicy;
  readonly setUp: () => Promise<QueueFeatures>;
  readonly awaitWrite: JobForwarderOptions['awaitWrite'];
  readonly onClosed: () => void;
}

/** How many due jobs a worker moves at once. */
const maxMovedJobs = 100;
/** How many early jobs a worker holds at once. It is the default of share.partition.max.record.locks. */
const maxHeldJobs = 2000;
/**
 * Apache Kafka delivers delayed jobs immediately. A worker holds such a job for at most this long and then appends it
 * again, so that it does not block later jobs.
 */
const maxHoldMs: Millis = 30_000;
/** A job that is at most this early by the worker's clock is held instead of being checked with its leader. */
const clockToleranceMs: Millis = 50;
const setUpRetryMs: Millis = 1000;

/**
 * Runs the jobs of a queue until it is closed. Create one with `queue.work()`.
 *
 * The worker renews the locks of running jobs, and retries network errors and broker failures indefinitely. It never
 * causes an unhandled rejection. To end the process when it stops because of an error, await {@link closed}.
 *
 * @example
 * ```ts
 * const worker = emails.work(({ value }) => send(value), { concurrency: 20 });
 * process.once('SIGTERM', () => worker.stop({ graceMs: 25_000 }));
 * await worker.closed;
 * ```
 */
export class Worker implements AsyncDisposable {
  /**
   * Resolves when the worker has closed. Rejects with the `KafkaError` that stopped it, such as `UNSUPPORTED_VERSION`
   * if the cluster has no share groups, `GROUP_MAX_SIZE_REACHED`, or an authentication or authorization error.
   */
  readonly closed: Promise<void>;
  readonly #host: WorkerHost<unknown>;
  readonly #onError: (error: unknown) => void;
  readonly #jobs: ShareConsumer<AcquiredMessage>;
  readonly #delayed: ShareConsumer<AcquiredMessage>;
  readonly #forwarder: JobForwarder;
  readonly #runner: JobRunner<unknown>;
  readonly #stopping = new AbortController();
  readonly #assigned = Promise.withResolvers<void>();
  /** The error that has stopped the worker or is delaying its set-up. */
  #problem: string | undefined;

  /** @internal */
  constructor(host: WorkerHost<unknown>, handler: JobHandler<unknown>, options: WorkerOptions) {
    const { cluster, topics, awaitWrite } = host;
    const log = new RateLimitedLog(cluster.world, cluster.logger);
    const {
      onError = (err) => log.write('warn', 'error', { queue: topics.jobs, err }, 'queue worker error'),
      onFailed = (err, { id, attempt }, { isDead }) => {
        const text = isDead ? 'job failed and was moved to the dead letters' : 'job failed and will be retried';
        log.write('warn', text, { queue: topics.jobs, id, attempt, err }, text);
      },
    } = options;
    this.#host = host;
    this.#onError = (error) => notify(cluster.logger, 'onError', () => onError(error));
    const consumerOf = (name: string, onAssigned?: () => void): ShareConsumer<AcquiredMessage> => {
      const listeners = { onAssigned, onAcknowledgeFailed: this.#onError };
      return new ShareConsumer(cluster, { group: name, topics: [name], acknowledgement: 'explicit', ...listeners });
    };
    this.#jobs = consumerOf(topics.jobs, () => this.#assigned.resolve());
    this.#delayed = consumerOf(topics.delayed);
    const forwarder = new JobForwarder({ cluster, deadTopic: topics.dead, awaitWrite, onError: this.#onError });
    this.#forwarder = forwarder;
    const listeners = { onFailed, onError: this.#onError };
    const stopping = this.#stopping.signal;
    this.#runner = new JobRunner({ ...options, ...host, ...listeners, handler, forwarder, stopping });
    setMaxListeners(0, this.#stopping.signal);
    this.closed = this.#run(options.concurrency);
    this.closed.catch(() => undefined);
  }

  /**
   * Resolves when the queue is set up and the worker has joined its share group. Awaiting it is optional.
   *
   * @throws {KafkaError} The error of {@link closed}, or `CLOSED` if the worker is closed first.
   */
  async ready(): Promise<void> {
    const closed = this.closed.then(() => {
      throw new KafkaError('CLOSED', 'The worker was closed before it was ready');
    });
    await Promise.race([this.#assigned.promise, closed]);
  }

  /** Reports problems that keep the worker from making progress, for use in a health check. Sends no request. */
  health(): ConsumerHealth {
    const reported = [this.#jobs, this.#delayed].flatMap((consumer) => consumer.health().problems);
    reported.push(...this.#runner.problems, ...this.#forwarder.problems());
    const problems = this.#problem === undefined ? [...new Set(reported)] : [this.#problem];
    return { isHealthy: problems.length === 0, problems };
  }

  /**
   * Starts closing the worker and returns immediately. Use it in a handler.
   *
   * The worker stops taking jobs and waits up to `graceMs` for the running ones. It then aborts their signals and
   * releases them to other workers, which uses up no attempt. Leaving the group takes at most 5 more seconds. A second
   * call can shorten the wait.
   *
   * @throws {KafkaError} `INVALID_ARGUMENT` if `graceMs` is negative or not a number.
   */
  stop(options: CloseOptions = {}): void {
    this.#jobs.stop(options);
    this.#delayed.stop(options);
    this.#stopping.abort();
  }

  /**
   * Calls {@link stop} and resolves when the worker has closed. Do not await it in a handler: it waits for that
   * handler, so it blocks for `graceMs`.
   *
   * @throws {KafkaError} `INVALID_ARGUMENT` if `graceMs` is negative or not a number.
   */
  async close(options: CloseOptions = {}): Promise<void> {
    this.stop(options);
    await this.#jobs.close();
    await this.closed.catch(() => undefined);
  }

  /** @internal Like {@link close}, but does not warn about running handlers. For callers that are not a handler. */
  closeQuietly(): Promise<void> {
    this.stop();
    return this.closed.catch(() => undefined);
  }

  /** Calls {@link close} at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #run(concurrency: number | undefined): Promise<void> {
    try {
      const { brokerDelays } = await this.#setUp();
      await Promise.all([
        this.#jobs.run((message) => this.#runner.run(message), { concurrency }),
        this.#delayed.run((message) => this.#move(message, brokerDelays), {
          concurrency: brokerDelays ? maxMovedJobs : maxHeldJobs,
        }),
      ]);
    } catch (error) {
      if (error === this.#stopping.signal.reason) return;
      this.#problem = `The worker has stopped: ${errorText(error)}`;
      this.#onError(error);
      throw error;
    } finally {
      this.stop();
      await Promise.all([this.#jobs.closeQuietly(), this.#delayed.closeQuietly()]);
      this.#runner.close();
      await this.#forwarder.close();
      this.#host.onClosed();
    }
  }

  async #setUp(): Promise<QueueFeatures> {
    const { signal } = this.#stopping;
    for (;;) {
      try {
        const result = await untilAborted(this.#host.setUp(), signal);
        this.#problem = undefined;
        return result;
      } catch (error) {
        signal.throwIfAborted();
        // The replication factor is invalid while brokers are down, which is as temporary as a retriable error.
        const isTemporary = hasCode(error, 'INVALID_REPLICATION_FACTOR');
        if (!isTemporary && !isRetriableError(error)) throw error;
        this.#problem = `Cannot set up the queue: ${errorText(error)}`;
        this.#onError(error);
        await sleep(this.#host.cluster.world, setUpRetryMs, signal);
      }
    }
  }

  /**
   * Moves a due job to the job topic, or appends an early one to the delayed topic again.
   *
   * A job that is early by the worker's clock is due only if its leader delays delivery. That is checked each time,
   * because the topic may have been recreated or reconfigured since the set-up.
   */
  async #move(message: AcquiredMessage, brokerDelays: boolean): Promise<void> {
    const { cluster, topics } = this.#host;
    const { timestamp, headers } = message;
    const { signal } = this.#stopping;
    const { clock } = cluster.world;
    const needsCheck = brokerDelays && timestamp - clock.wall() > clockToleranceMs;
    const receivedAt = clock.monotonic();
    const isLeaderDelaying = needsCheck && (await leaderDelays(cluster, message, signal));
    // The leader checks the timestamp only before the first delivery, so a redelivered job is appended again.
    const isDueOnLeader = isLeaderDelaying && message.deliveryCount === 1;
    const isEarly = (): boolean => !isDueOnLeader && clock.wall() < timestamp;
    const holdUntil = receivedAt + (isLeaderDelaying ? 0 : maxHoldMs);
    while (isEarly() && clock.monotonic() < holdUntil && !signal.aborted) {
      const waitMs = Math.ceil(Math.min(timestamp - clock.wall(), holdUntil - clock.monotonic()));
      await sleep(cluster.world, waitMs, signal).catch(() => undefined);
    }
    const destination = isEarly() ? { topic: topics.delayed, timestamp } : { topic: topics.jobs };
    await this.#forwarder.forward(message, { ...destination, headers });
  }
}
