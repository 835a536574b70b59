/** Runs the jobs that a worker has acquired, and decides the outcome of each run. */
import { AsyncResource } from 'node:async_hooks';
import { Deadlines } from '@tidelog/base';
import { jobHeaderOf, JobOutcome, maxProgressBytes, type BatchRecord, type JobReport } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { Interrupted } from '../consumer/handlers/handler-calls.ts';
import { recordSourceOf, type RecordSource } from '../consumer/message.ts';
import { DeserializationError, RecordDecoder } from '../consumer/record-decoder.ts';
import { isCausedByClose, KafkaError } from '../kafka-error.ts';
import type { MessageHeaders } from '../message-headers.ts';
import { ProblemList } from '../problem-list.ts';
import type { TypedTopic } from '../serde/topic.ts';
import { traceMessage, type TraceScope } from '../telemetry/tracing.ts';
import { wireDelayOf } from './core/due-time.ts';
import { errorStack, errorText } from './core/error-text.ts';
import { UnrecoverableError } from './core/job-errors.ts';
import { defaultAttempts, planFailure, type RetryPolicy } from './core/retry-policy.ts';
import { encodeReturnValue, jobJson } from './core/return-value.ts';
import { applicationHeadersOf, retryPolicyOf } from './job-records.ts';
import type { Job, JobHandler, WorkerOptions } from './options.ts';

export interface JobRunnerOptions extends Pick<WorkerOptions, 'timeoutMs'> {
  readonly cluster: Cluster;
  readonly topic: TypedTopic<unknown, unknown>;
  readonly policy: RetryPolicy;
  readonly handler: JobHandler<unknown>;
  readonly isStopping: () => boolean;
  readonly keepsCompleted: () => boolean;
  readonly onProgress: (delivery: Delivery, json: string) => void;
  readonly onError: (error: KafkaError) => void;
}

/** One delivery of a job to this worker. */
export interface Delivery {
  readonly token: number;
  readonly attempt: number;
  readonly record: BatchRecord;
  /** Created on first use, because an AbortController costs more than running an empty job. */
  controller: AbortController | undefined;
  /** The JSON of the handler's latest progress. */
  progress?: string;
}

export interface RunResult {
  readonly job: Job;
  readonly report: JobReport;
  readonly error?: unknown;
  readonly returnValue?: unknown;
}

/** The delay of a job whose handler used a closed producer. This worker would otherwise run it again at once. */
const closedRetryMs = 1000;

export function controllerOf(delivery: Delivery): AbortController {
  return (delivery.controller ??= new AbortController());
}

class RunningJob implements Job {
  readonly #delivery: Delivery;
  readonly #options: JobRunnerOptions;
  readonly id: string;
  readonly name: string;
  value: unknown = undefined;
  readonly attempt: number;
  readonly createdAt: number;
  readonly headers: MessageHeaders;

  constructor(delivery: Delivery, options: JobRunnerOptions) {
    const { record } = delivery;
    this.#delivery = delivery;
    this.#options = options;
    this.id = record.memory.toString('utf8', record.keyAt, record.keyAt + record.keyLength);
    this.name = jobHeaderOf(record.headers).name;
    this.attempt = delivery.attempt;
    this.createdAt = record.timestamp;
    this.headers = applicationHeadersOf(record);
  }

  get attempts(): number {
    return retryPolicyOf(this.#delivery.record, this.#options.policy).attempts ?? defaultAttempts;
  }

  /** A getter, so that a handler can destructure it. */
  get setProgress(): Job['setProgress'] {
    return (progress) => {
      try {
        const json = jobJson(progress);
        const size = Buffer.byteLength(json);
        if (size > maxProgressBytes) throw new Error(`${size} bytes of JSON, expected at most ${maxProgressBytes}`);
        this.#options.onProgress(this.#delivery, json);
      } catch (cause) {
        const text = `Dropped a progress value of job ${this.id}: ${errorText(cause)}`;
        this.#options.onError(new KafkaError('INVALID_ARGUMENT', text, { cause }));
      }
    };
  }

  get signal(): AbortSignal {
    return controllerOf(this.#delivery).signal;
  }
}

export class JobRunner {
  readonly #options: JobRunnerOptions;
  readonly #source: RecordSource;
  readonly #traceScope: TraceScope;
  readonly #decoder: RecordDecoder<Delivery>;
  /** All timeouts share one timer. */
  readonly #timeouts: Deadlines;
  readonly problems: ProblemList;

  constructor(options: JobRunnerOptions) {
    const { cluster, topic } = options;
    this.#options = options;
    this.#source = recordSourceOf(topic, 0);
    this.#traceScope = { group: topic.name, tracing: cluster.tracing };
    this.#decoder = new RecordDecoder(cluster, { isWanted: (delivery) => this.#isWanted(delivery) });
    this.#timeouts = new Deadlines(cluster.world, { keepTimerUntilClose: true });
    this.problems = new ProblemList(cluster);
    this.problems.set('decoder', () => this.#decoder.problems);
  }

  /**
   * Never rejects. An invalid job is dead at once. Waiting for a deserializer uses up no attempt and does not count
   * toward `timeoutMs`.
   */
  async run(delivery: Delivery): Promise<RunResult> {
    const { timeoutMs = Infinity, handler, cluster, keepsCompleted } = this.#options;
    const { token, record } = delivery;
    const job = new RunningJob(delivery, this.#options);
    if (!this.#isWanted(delivery)) return { job, report: { token, outcome: JobOutcome.RELEASE } };
    const startedAt = cluster.world.clock.monotonic();
    const elapsedMs = (): number => Math.round(cluster.world.clock.monotonic() - startedAt);
    try {
      const decoded = this.#decoder.decode(this.#source, record, delivery);
      const message = decoded instanceof Promise ? await decoded : decoded;
      job.value = message.value;
      const call = () => (timeoutMs === Infinity ? handler(job) : this.#limit(handler(job), timeoutMs, job, delivery));
      // The scope keeps a handler's `AsyncLocalStorage.enterWith` from reaching the next job.
      const scope = new AsyncResource('tidelog.job');
      const returnValue = await scope.runInAsyncScope(() => traceMessage(call, message, this.#traceScope));
      this.problems.onSucceeded('The handler');
      const report = { token, outcome: JobOutcome.COMPLETE, durationMs: elapsedMs() };
      return { job, returnValue, report: keepsCompleted() ? { ...report, ...encodeReturnValue(returnValue) } : report };
    } catch (failure) {
      if (failure instanceof Interrupted) return { job, report: { token, outcome: JobOutcome.RELEASE } };
      const error = DeserializationError.concerns(failure, this.#source) ? invalidJob(failure) : failure;
      return { job, error, report: { ...this.#reportOf(error, delivery), durationMs: elapsedMs() } };
    }
  }

  close(): void {
    this.#timeouts.close();
  }

  #isWanted({ controller }: Delivery): boolean {
    return controller?.signal.aborted !== true && !this.#options.isStopping();
  }

  async #limit(result: unknown, timeoutMs: number, job: Job, delivery: Delivery): Promise<unknown> {
    const { promise, resolve, reject } = Promise.withResolvers();
    const context = new AsyncResource('tidelog.job');
    const timeout = this.#timeouts.after(timeoutMs, () => {
      const error = new KafkaError('TIMED_OUT', `Job ${job.id} timed out after ${timeoutMs} ms (timeoutMs)`);
      reject(error);
      context.runInAsyncScope(() => controllerOf(delivery).abort(error));
    });
    Promise.resolve(result).then(resolve, reject);
    try {
      return await promise;
    } finally {
      this.#timeouts.cancel(timeout);
    }
  }

  #reportOf(error: unknown, { token, attempt, record }: Delivery): RunResult['report'] {
    const { cluster, onError } = this.#options;
    const policy = retryPolicyOf(record, this.#options.policy);
    const plan = planFailure(error, attempt, policy, cluster.world.random);
    if (plan.kind === 'postpone') return { token, outcome: JobOutcome.POSTPONE, ...wireDelayOf(plan.delay) };
    this.problems.onFailed('The handler', error, { record: String(record.key) });
    if (isCausedByClose(error)) {
      const text = `Job ${String(record.key)} will run again without using up an attempt: ${errorText(error)}`;
      onError(new KafkaError('CLOSED', text, { cause: error }));
      return { token, outcome: JobOutcome.POSTPONE, ...wireDelayOf({ delayMs: closedRetryMs }) };
    }
    const failure = { token, error: plan.reason, stack: errorStack(error) };
    if (plan.kind === 'dead') return { ...failure, outcome: JobOutcome.DEAD };
    if (policy.lacksFunction) {
      const text = `Job ${String(record.key)} was added with a backoff function, but uses the worker's backoff`;
      onError(new KafkaError('INVALID_ARGUMENT', `${text}. Set the function on the worker's queue too`));
    }
    return { ...failure, outcome: JobOutcome.RETRY, ...wireDelayOf(plan.delay) };
  }
}

function invalidJob({ cause }: DeserializationError): UnrecoverableError {
  return new UnrecoverableError(`Cannot deserialize the job: ${errorText(cause)}`, { cause });
}
