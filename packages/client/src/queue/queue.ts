/** The public job queue API. */
import type { AdminOptions } from '../admin/items.ts';
import { checkInteger, checkOptions } from '../check-options.ts';
import { hasCode, KafkaError } from '../kafka-error.ts';
import { headerPairs, type MessageHeaders } from '../message-headers.ts';
import { serialize, type PlainRecord } from '../producer/record.ts';
import type { Transaction } from '../producer/transaction.ts';
import { isInvalidRecord } from '../serde/invalid-record.ts';
import { json } from '../serde/serde.ts';
import { topic, type TypedTopic } from '../serde/topic.ts';
import { dueTimeOf } from './core/due-time.ts';
import { deadReasonOf, jobHeaders, jobStateOf, type HeaderPairs } from './core/job-headers.ts';
import { checkQueueName, queueTopics, type QueueTopics } from './core/names.ts';
import type { OffsetRange } from './core/offset-ranges.ts';
import type { RetryPolicy } from './core/retry-policy.ts';
import { DeadJobs, type RedriveOptions } from './dead-jobs.ts';
import {
  checkAddOptions,
  checkQueueOptions,
  checkWorkerOptions,
  type AddOptions,
  type JobHandler,
  type QueueOptions,
  type WorkerOptions,
} from './options.ts';
import type { QueueClient } from './queue-client.ts';
import { setUpQueue, type QueueSpec } from './queue-setup.ts';
import { extentOf, readRanges } from './topic-ranges.ts';
import { Worker } from './worker.ts';

/** The result of `Queue.counts`. */
export interface QueueCounts {
  /**
   * The jobs that are waiting or running. In a backlog of more than 1,000, or while workers are busy, each transaction
   * that added jobs can count as one more until a worker reaches it.
   */
  readonly pending: number;
  /** The delayed jobs and retries that have not been moved to the job topic yet. Running workers move them when due. */
  readonly delayed: number;
  /** The dead jobs that have not been redriven. */
  readonly dead: number;
}

/** A job in the dead letters. */
export interface DeadJob<Value = unknown> {
  /** The job's ID. */
  readonly id: string;
  /** The deserialized value, or undefined if its bytes are invalid. */
  readonly value: Value | undefined;
  /** The serialized value. */
  readonly bytes: Buffer | null;
  /** The message of the last error, or the broker's reason if the job was interrupted too often. */
  readonly error: string;
  /** The number of the last attempt. */
  readonly attempts: number;
  /** When the dead letter was written, in milliseconds since the Unix epoch. */
  readonly failedAt: number;
  /** The dead letter's headers. */
  readonly headers: MessageHeaders;
  /** The dead letter's partition. */
  readonly partition: number;
  /** The dead letter's offset. */
  readonly offset: number;
}

/**
 * A job queue on a share group. Create one with `kafka.queue()`. The object holds no resources of its own.
 *
 * Every job runs at least once, in no particular order, and ends up either completed or dead. The first `add` or `work`
 * creates the queue's topics and configures its share groups.
 *
 * @example
 * ```ts
 * const emails = kafka.queue('emails', { value: json<Email>(), attempts: 5 });
 * await emails.add({ to: 'ada@example.com' }, { delayMs: 60_000 });
 * await using worker = emails.work(({ value, signal }) => send(value, signal), { concurrency: 20 });
 * ```
 */
export class Queue<Value = unknown> {
  /** The queue's name, which is also the name of its job topic and share group. */
  readonly name: string;
  readonly #client: QueueClient;
  readonly #spec: QueueSpec;
  readonly #topics: QueueTopics;
  readonly #typed: TypedTopic<unknown, Value>;
  readonly #policy: RetryPolicy;

  /** @internal */
  constructor(client: QueueClient, name: string, options: QueueOptions<Value>) {
    checkQueueName(name);
    checkQueueOptions(options);
    const { value = json<Value>(), attempts = 5, backoff = {}, partitions = 1, replicationFactor } = options;
    this.name = name;
    this.#client = client;
    this.#spec = { cluster: client.cluster, admin: client.admin, name, partitions, replicationFactor };
    this.#topics = queueTopics(name);
    this.#typed = topic(name, { value });
    this.#policy = { attempts, backoff };
  }

  /**
   * Adds several jobs and resolves with their IDs. An array always means several jobs, so wrap a job whose value is an
   * array in another one. If a value cannot be serialized, no job is added. Otherwise the call is atomic only in a
   * transaction.
   */
  add(values: readonly Value[], options?: AddOptions): Promise<string[]>;
  /**
   * Adds a job. Resolves with its ID when all in-sync replicas have it.
   *
   * @throws {KafkaError} `INVALID_ARGUMENT` for an invalid option, an error of {@link setUp} if the queue does not
   *   exist, or an error of `Producer.send`. After `TIMED_OUT`, the job may have been added.
   * @example
   * ```ts
   * await emails.add(reminder, { at: new Date('2027-01-01T09:00Z'), attempts: 3 });
   * ```
   */
  add(value: Value, options?: AddOptions): Promise<string>;
  async add(given: Value | readonly Value[], options: AddOptions = {}): Promise<string | string[]> {
    checkAddOptions(options);
    const { attempts, transaction } = options;
    const client = this.#client;
    const timestamp = dueTimeOf(options, client.cluster.world.clock.wall());
    const common: HeaderPairs = [...headerPairs(options.headers ?? [])];
    if (attempts !== undefined) common.push([jobHeaders.maxAttempts, String(attempts)]);
    const values: readonly unknown[] = Array.isArray(given) ? given : [given];
    const started = Array.from(values, (value) => serialize(this.#typed, 'value', value));
    const serialized = started.some((bytes) => bytes instanceof Promise)
      ? await Promise.all(started.map((bytes) => Promise.resolve(bytes)))
      : (started as PlainRecord['value'][]);
    const ids = serialized.map(() => client.nextJobId());
    const records = serialized.map((value, index): PlainRecord => {
      return { value, timestamp, headers: [...common, [jobHeaders.id, ids[index] ?? null]] };
    });
    const target = timestamp === undefined ? this.#topics.jobs : this.#topics.delayed;
    try {
      await this.#send(target, records, transaction);
    } catch (error) {
      if (!hasCode(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
      // The topic is missing or has fewer partitions now, so set up the queue again and retry. A transaction cannot
      // continue after a failed record, so it gets the error instead.
      client.forget(this.name);
      if (transaction !== undefined) throw error;
      await this.#send(target, records, undefined);
    }
    return Array.isArray(given) ? ids : (ids[0] ?? '');
  }

  /**
   * Starts a worker that calls the handler for each job. A job whose handler throws is retried after the queue's
   * backoff, and is dead after its last attempt. See also `RetryLater` and `UnrecoverableError`.
   *
   * @throws {KafkaError} `INVALID_ARGUMENT` if an option is unknown or invalid.
   */
  work(handler: JobHandler<Value>, options: WorkerOptions<Value> = {}): Worker {
    checkWorkerOptions(handler, options);
    const { cluster, workers, recreator } = this.#client;
    const host = {
      cluster,
      topics: this.#topics,
      serde: this.#typed.value,
      policy: this.#policy,
      setUp: () => this.#client.setUp(this.#spec),
      awaitWrite: (target: string, write: Promise<unknown>) => recreator.during(this.#spec, target, write),
      onClosed: () => void workers.delete(worker),
    };
    const worker: Worker = new Worker(host, handler as JobHandler<unknown>, options as WorkerOptions);
    workers.add(worker);
    return worker;
  }

  /**
   * Creates the queue's topics and configures its share groups, where that has not been done. Call it from a deployment
   * script if the application itself must not have the Create and AlterConfigs permissions.
   *
   * @throws {KafkaError} `UNSUPPORTED_VERSION` if the cluster has no share groups; `TOPIC_AUTHORIZATION_FAILED` or
   *   `GROUP_AUTHORIZATION_FAILED`, with the commands that grant the permissions; or an error of `Admin.createTopics`.
   */
  async setUp(options: AdminOptions = {}): Promise<void> {
    await setUpQueue(this.#spec, options);
  }

  /**
   * Counts the jobs by state. The counts are read separately, so a job that is changing state can be counted twice or
   * not at all. This method does not create the queue; one that does not exist is empty.
   *
   * @throws {KafkaError} `TIMED_OUT`, `TOPIC_AUTHORIZATION_FAILED` or `GROUP_AUTHORIZATION_FAILED`.
   */
  async counts(options: AdminOptions = {}): Promise<QueueCounts> {
    const backlogOf = (name: string) => countBacklog(this.#spec, name, options);
    const counts = [
      backlogOf(this.#topics.jobs),
      backlogOf(this.#topics.delayed),
      this.#dead().count(options),
    ] as const;
    const [pending, delayed, dead] = await Promise.all(counts);
    return { pending, delayed, dead };
  }

  /**
   * Iterates over the jobs that are dead when the loop starts, oldest first. Reading them does not change them.
   *
   * @throws {KafkaError} `TIMED_OUT`, `REQUEST_TIMED_OUT` or `TOPIC_AUTHORIZATION_FAILED`.
   * @throws The error of a deserializer that has failed temporarily.
   * @example
   * ```ts
   * for await (const { id, error } of emails.dead()) console.log(id, error);
   * ```
   */
  async *dead(options: AdminOptions = {}): AsyncGenerator<DeadJob<Value>, void, undefined> {
    for await (const letter of this.#dead().list(options)) {
      const { value: bytes, timestamp: failedAt, headers, partition, offset } = letter;
      const { id, attempt: attempts } = jobStateOf(letter);
      const value = await this.#tryDeserialize(bytes);
      yield { id, value, bytes, error: deadReasonOf(letter), attempts, failedAt, headers, partition, offset };
    }
  }

  /**
   * Moves dead jobs back into the queue, with their IDs and with their attempts reset. Resolves with their number. A
   * redriven job is no longer dead, and concurrent or repeated calls never redrive it twice, so a failed call can be
   * repeated.
   *
   * @throws {KafkaError} `INVALID_ARGUMENT`, `TIMED_OUT`, `TOPIC_AUTHORIZATION_FAILED` or
   *   `TRANSACTIONAL_ID_AUTHORIZATION_FAILED`. Some jobs may have been redriven.
   * @example
   * ```ts
   * await emails.redrive({ max: 100 });
   * for await (const job of emails.dead()) if (job.error.includes('quota')) await emails.redrive({ jobs: [job] });
   * ```
   */
  async redrive(options: RedriveOptions = {}): Promise<number> {
    checkOptions('redrive', options, { max: true, jobs: true, timeoutMs: true, signal: true });
    if (options.max !== Infinity) checkInteger('max', options.max, 0);
    return await this.#client.serializeRedrive(this.name, () => this.#dead().redrive(options));
  }

  async #send(target: string, records: readonly PlainRecord[], transaction: Transaction | undefined): Promise<void> {
    const settingUp = this.#client.prepare(this.#spec);
    if (settingUp !== undefined) await settingUp;
    const { producer, recreator } = this.#client;
    const write =
      transaction === undefined
        ? producer.send(target, records)
        : Promise.all(records.map((record) => transaction.send(target, record)));
    await recreator.during(this.#spec, target, write);
  }

  #dead(): DeadJobs {
    return new DeadJobs(this.#spec);
  }

  async #tryDeserialize(bytes: Buffer | null): Promise<Value | undefined> {
    let how: 'thrown' | 'rejected' = 'thrown';
    try {
      const value = this.#typed.value.deserialize(bytes, { topic: this.name, part: 'value' });
      how = 'rejected';
      return await value;
    } catch (error) {
      // The job's `error` already reports why its value is invalid.
      if (isInvalidRecord(error, how)) return undefined;
      throw error;
    }
  }
}

/** The longest backlog that is read to exclude transaction markers and uncommitted records from the count. */
const maxReadOffsets = 1000;
/** An exact count is not worth decompressing a larger batch, because the console counts many queues at once. */
const maxCountedBatchBytes = 2 * 1024 * 1024;
/** Each read holds at least one batch in memory, and a queue can have thousands of partitions. */
const maxConcurrentReads = 4;

/**
 * Counts the unfinished jobs of a topic from the lag of the share group with the topic's name. A missing topic has
 * none.
 */
async function countBacklog({ cluster, admin }: QueueSpec, topic: string, options: AdminOptions): Promise<number> {
  const offsets = (await admin.listShareGroupOffsets([topic], options))[topic]?.[topic] ?? {};
  const extent = await extentOf(admin, topic, options);
  const countOf = async (partition: number, [logStart, end]: OffsetRange): Promise<number> => {
    const { startOffset = logStart, lag = end - startOffset, error } = offsets[partition] ?? {};
    if (error !== undefined)
      throw new KafkaError(error, `Cannot read the lag of partition ${topic}-${partition}: ${error}`);
    const start = Math.max(startOffset, logStart);
    // Reading the records shows which offsets hold jobs, but not which jobs are finished. It therefore gives an exact
    // count only if no offset in the range is finished.
    const estimate = Math.min(lag, end - start);
    if (lag < end - start || end - start > maxReadOffsets) return estimate;
    const source = { topic, partition, maxDecompressedBytes: maxCountedBatchBytes };
    let count = 0;
    try {
      for await (const _ of readRanges(cluster, source, [[start, end]], options)) count++;
    } catch (error) {
      if (error instanceof KafkaError && error.code === 'CORRUPT_MESSAGE') return estimate;
      throw error;
    }
    return count;
  };
  const remaining = (extent?.partitions ?? []).entries();
  const counts = Array.from({ length: maxConcurrentReads }, async () => {
    let sum = 0;
    for (const [partition, range] of remaining) sum += await countOf(partition, range);
    return sum;
  });
  return (await Promise.all(counts)).reduce((sum, count) => sum + count, 0);
}
