/** Runs the jobs that a worker has acquired, and completes, retries or dead-letters each of them. */
import { Deadlines } from '@tidelog/core';
import type { Cluster } from '../cluster/cluster.ts';
import { Interrupted } from '../consumer/handler-calls.ts';
import { recordSourceOf, type RecordSource } from '../consumer/message.ts';
import { DeserializationError, RecordDecoder } from '../consumer/record-decoder.ts';
import { hasCode, KafkaError } from '../kafka-error.ts';
import type { MessageHeaders } from '../message-headers.ts';
import { notify } from '../notify.ts';
import type { Serde } from '../serde/serde.ts';
import { topic as typedTopic } from '../serde/topic.ts';
import type { AcquiredMessage } from '../share/share-message.ts';
import { dueTimeOf } from './core/due-time.ts';
import { UnrecoverableError } from './core/job-errors.ts';
import { errorText } from './core/error-text.ts';
import { jobHeaders, jobStateOf, maxAttemptsOf, nextHeaders } from './core/job-headers.ts';
import type { QueueTopics } from './core/names.ts';
import { planFailure, type FailureOutcome, type RetryPolicy } from './core/retry-policy.ts';
import type { Destination, JobForwarder } from './job-forwarder.ts';
import type { Job, JobHandler, WorkerOptions } from './options.ts';

export interface JobRunnerOptions<Value> extends Pick<WorkerOptions<Value>, 'timeoutMs' | 'onCompleted'> {
  readonly cluster: Cluster;
  readonly topics: QueueTopics;
  readonly serde: Serde<Value>;
  readonly policy: RetryPolicy;
  readonly handler: JobHandler<Value>;
  readonly forwarder: JobForwarder;
  /** Aborts when the worker starts closing. */
  readonly stopping: AbortSignal;
  readonly onFailed: NonNullable<WorkerOptions<Value>['onFailed']>;
  readonly onError: (error: unknown) => void;
}

class RunningJob<Value> implements Job<Value | undefined> {
  readonly #message: AcquiredMessage;
  readonly id: string;
  value: Value | undefined = undefined;
  readonly attempt: number;
  readonly headers: MessageHeaders;

  constructor(message: AcquiredMessage) {
    this.#message = message;
    ({ id: this.id, attempt: this.attempt } = jobStateOf(message));
    this.headers = message.headers;
  }

  get signal(): AbortSignal {
    return this.#message.signal;
  }
}

export class JobRunner<Value> {
  readonly #options: JobRunnerOptions<Value>;
  readonly #sources = new Map<number, RecordSource>();
  readonly #decoder: RecordDecoder<AcquiredMessage>;
  /** All timeouts share one timer. */
  readonly #timeouts: Deadlines;

  constructor(options: JobRunnerOptions<Value>) {
    this.#options = options;
    this.#decoder = new RecordDecoder(options.cluster, { isWanted: (job) => job.isHeld && !options.stopping.aborted });
    this.#timeouts = new Deadlines(options.cluster.world, { keepTimerUntilClose: true });
  }

  /**
   * Describes the jobs whose deserializer is failing or does not finish. Each of them occupies a slot of the worker.
   */
  get problems(): string[] {
    return this.#decoder.problems;
  }

  /**
   * Acknowledges the message unless its lock is lost or the worker closes before the job starts. Rethrows a job's
   * failure afterward, for tracing. An invalid job is dead at once. Waiting for a deserializer uses up no attempt and
   * does not count toward `timeoutMs`.
   */
  async run(message: AcquiredMessage): Promise<void> {
    const { cluster, timeoutMs = Infinity, handler, onCompleted } = this.#options;
    const job = new RunningJob<Value>(message);
    const source = this.#sourceOf(message);
    try {
      const decoded = this.#decoder.decode(source, message.record, message);
      job.value = (decoded instanceof Promise ? await decoded : decoded).value as Value;
      const result = handler(job as Job<Value>);
      await (timeoutMs === Infinity ? result : this.#limit(result, timeoutMs, job, message));
    } catch (failure) {
      if (failure instanceof Interrupted) return await this.#handOver(job, message);
      const error = DeserializationError.concerns(failure, source) ? invalidJob(failure) : failure;
      if ((await this.#onFailure(error, job, message)) === 'postpone') return;
      throw error;
    }
    const accepted = message.accept();
    if (onCompleted === undefined) return;
    const report = (): void => notify(cluster.logger, 'onCompleted', () => onCompleted(job as Job<Value>));
    // The share consumer reports a failed acknowledgement.
    accepted.then(report, () => undefined);
  }

  close(): void {
    this.#timeouts.close();
  }

  #sourceOf({ topic, partition }: AcquiredMessage): RecordSource {
    let source = this.#sources.get(partition);
    if (source === undefined) {
      source = recordSourceOf(typedTopic(topic, { value: this.#options.serde }), partition);
      this.#sources.set(partition, source);
    }
    return source;
  }

  /**
   * Hands over a job that was waiting for its deserializer when the worker closed. Each release counts toward the
   * delivery limit, so restarts during an outage would dead-letter a valid job. A redelivered job is therefore appended
   * again, which resets its delivery count. After a first delivery, the job is released and keeps its position.
   */
  async #handOver({ attempt }: RunningJob<Value>, message: AcquiredMessage): Promise<void> {
    if (message.deliveryCount === 1) return;
    const { forwarder, topics } = this.#options;
    const reason = message.headers.get(jobHeaders.error) ?? undefined;
    await forwarder.forward(message, { topic: topics.jobs, reason, headers: nextHeaders(message, attempt, reason) });
  }

  async #limit(result: unknown, timeoutMs: number, job: RunningJob<Value>, message: AcquiredMessage): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers();
    const timeout = this.#timeouts.after(timeoutMs, () => {
      const error = new KafkaError('TIMED_OUT', `Job ${job.id} timed out after ${timeoutMs} ms (timeoutMs)`);
      reject(error);
      message.abort(error);
    });
    Promise.resolve(result).then(resolve, reject);
    try {
      await promise;
    } finally {
      this.#timeouts.cancel(timeout);
    }
  }

  async #onFailure(
    error: unknown,
    job: RunningJob<Value>,
    message: AcquiredMessage,
  ): Promise<FailureOutcome['kind'] | 'lost'> {
    const { cluster, policy, forwarder, onFailed, onError } = this.#options;
    if (!message.isHeld) {
      // The run was interrupted. The broker delivers the job again, with the same attempt number.
      const reason: unknown = message.signal.reason;
      if (!hasCode(reason, 'CLOSED')) onError(reason);
      return 'lost';
    }
    const attempts = maxAttemptsOf(message) ?? policy.attempts;
    const outcome = planFailure(error, job.attempt, { ...policy, attempts }, cluster.world.random);
    const result = await forwarder.forward(message, this.#destinationOf(outcome, job.attempt, message));
    if (result === 'lost') return result;
    const isDead = outcome.kind === 'dead' || result === 'rejected';
    if (outcome.kind !== 'postpone' || isDead)
      notify(cluster.logger, 'onFailed', () => onFailed(error, job, { isDead }));
    return outcome.kind;
  }

  #destinationOf(outcome: FailureOutcome, attempt: number, message: AcquiredMessage): Destination {
    const { cluster, topics } = this.#options;
    if (outcome.kind === 'dead') return { topic: topics.dead, headers: nextHeaders(message, attempt, outcome.reason) };
    const timestamp = dueTimeOf(outcome.delay, cluster.world.clock.wall());
    const topic = timestamp === undefined ? topics.jobs : topics.delayed;
    const [next, reason] =
      outcome.kind === 'retry'
        ? [attempt + 1, outcome.reason]
        : [attempt, message.headers.get(jobHeaders.error) ?? undefined];
    return { topic, timestamp, reason, headers: nextHeaders(message, next, reason) };
  }
}

function invalidJob({ cause }: DeserializationError): UnrecoverableError {
  return new UnrecoverableError(`Cannot deserialize the job: ${errorText(cause)}`, { cause });
}
