/**
 * Sends the calls of one `Queue`. A change passes these stages, in this order:
 *
 *   CallOrder         waits for the earlier calls with the same job or schedule ID
 *   SharedAdds        combines single jobs into one request; larger adds use the pipeline in this file instead
 *   RequestWindow     limits the requests in flight
 *   RequestMonitor    reports blocked and failing requests to the health check
 *   QueueChange       lets the leader recognize the retries
 *   QueueLeader       finds the leader, retries, and creates a missing queue
 *
 * A read passes only the window and the leader.
 */
import { Chunks, must } from '@tidelog/base';
import {
  AddJobs,
  AlterQueue,
  buildBatch,
  DescribeQueue,
  QueueAction,
  type Api,
  type RecordInput,
  type RequestInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import type { CallOptions } from '../call-options.ts';
import type { RetryDeadline } from '../cluster/retry-deadline.ts';
import { serialize, type Bytes } from '../producer/record.ts';
import type { TypedTopic } from '../serde/topic.ts';
import { withJobSpans } from '../telemetry/tracing.ts';
import type { RetryPolicy } from './core/retry-policy.ts';
import { copyOf, recordHeadersOf, requestsOf, toBytes, whenSerialized, type JobRecord } from './job-records.ts';
import { checkedJobId, type AddBulkOptions, type NewJob, type ScheduleOptions } from './options.ts';
import { QueueChange } from './queue-change.ts';
import type { QueueClient } from './queue-client.ts';
import { isMissingQueue, type QueueLeader, type Send, type SendOptions } from './queue-leader.ts';
import type { AddedJob } from './results.ts';

export type Alteration = Omit<RequestInputOf<typeof AlterQueue>, 'queue'> & { readonly action: number };
type AlterResponse = ResponseOf<typeof AlterQueue> | undefined;
export type AlterOptions = CallOptions & { readonly create?: boolean };

interface PreparedJobs {
  readonly jobs: readonly NewJob[];
  readonly ids: readonly string[];
  readonly records: JobRecord[] | Promise<JobRecord[]>;
  readonly hasCustomIds: boolean;
}

interface NewSchedule extends Pick<Alteration, 'owner'> {
  readonly id: string;
  readonly value: unknown;
}

/** How a queue's jobs are written. */
interface JobFormat {
  readonly topic: TypedTopic<unknown, unknown, unknown, unknown>;
  readonly policy: RetryPolicy;
}

const maxAddsInFlight = 5;
const noPreviousRequest = 0;

export class QueueSender {
  readonly #client: QueueClient;
  readonly #leader: QueueLeader;
  readonly #name: string;
  readonly #typed: JobFormat['topic'];
  readonly #policy: RetryPolicy;

  constructor(client: QueueClient, leader: QueueLeader, { topic, policy }: JobFormat) {
    this.#client = client;
    this.#leader = leader;
    this.#name = leader.name;
    this.#typed = topic;
    this.#policy = policy;
  }

  async setUp(options: CallOptions): Promise<void> {
    await this.#leader.send(DescribeQueue, { queue: this.#name }, { ...options, create: true });
  }

  add(jobs: readonly NewJob[], options: AddBulkOptions): Promise<AddedJob[]> {
    return this.#client.track(this.#add(jobs, options, this.#client.cluster.retryDeadline(options)));
  }

  async schedule({ id, value, owner }: NewSchedule, options: ScheduleOptions): Promise<void> {
    const { cron = '', timeZone = cron && 'UTC', everyMs = 0 } = options;
    const key = Buffer.from(id);
    const deadline = this.#client.cluster.retryDeadline(options);
    const headers = recordHeadersOf(options, this.#policy);
    const action = QueueAction.SCHEDULE;
    const alterationOf = (bytes: Bytes): Alteration => {
      const template = buildBatch({ records: [{ key, value: toBytes(bytes), timestamp: 0, headers }] });
      return { action, schedule: { id, cron, timeZone, everyMs: Math.ceil(everyMs), template }, owner };
    };
    const alteration = whenSerialized([serialize(this.#typed, 'value', value)], ([bytes = null]) =>
      alterationOf(bytes),
    );
    const send = async () =>
      await this.#requestAlteration(await deadline.until(Promise.resolve(alteration)), deadline, { create: true });
    await this.#client.track(this.#client.order.run({ kind: action, keys: [this.#scheduleKey(id)], deadline }, send));
  }

  /** Resolves with undefined if the queue is missing. */
  alter(alteration: Alteration, options: AlterOptions): Promise<AlterResponse> {
    const { action: kind, ids } = alteration;
    const deadline = this.#client.cluster.retryDeadline(options);
    const keys = (ids ?? []).map((id) => (kind === QueueAction.UNSCHEDULE ? this.#scheduleKey(id) : this.#jobKey(id)));
    const send = () => this.#requestAlteration(alteration, deadline, options);
    return this.#client.track(this.#client.order.run({ kind, keys, deadline }, send));
  }

  /** Resolves with undefined if the queue is missing. */
  read<A extends Api>(api: A, request: RequestInputOf<A>, options: CallOptions): Promise<ResponseOf<A> | undefined> {
    const deadline = this.#client.cluster.retryDeadline(options);
    const send: Send<ResponseOf<A>> = (onRetry) => this.#leader.send(api, request, { deadline, onRetry });
    return this.#client.window.run({ queue: this.#name, kind: 'read', deadline }, send).catch(ignoreMissing);
  }

  #jobKey(id: string): string {
    return `${this.#name} job ${id}`;
  }

  #scheduleKey(id: string): string {
    return `${this.#name} schedule ${id}`;
  }

  /** Serializes the jobs now, because the caller may change its values while the call waits for earlier ones. */
  #add(jobs: readonly NewJob[], options: AddBulkOptions, deadline: RetryDeadline): Promise<AddedJob[]> {
    const { transaction, replace = false } = options;
    const ids = jobs.map(({ id }) => (id === undefined ? this.#client.nextJobId() : checkedJobId(id)));
    const keys = ids.filter((_, index) => jobs[index]?.id !== undefined).map((id) => this.#jobKey(id));
    const hasCustomIds = keys.length > 0;
    const addId = hasCustomIds ? this.#client.cluster.world.random.next() : 0;
    const values = jobs.map(({ value }) => serialize(this.#typed, 'value', value));
    let records = whenSerialized(values, (serialized) =>
      jobs.map((job, index): JobRecord => {
        const headers = recordHeadersOf(job, this.#policy, addId);
        return { key: Buffer.from(must(ids[index])), value: toBytes(serialized[index] ?? null), timestamp: 0, headers };
      }),
    );
    let hasStarted = false;
    const send = (): Promise<AddedJob[]> => {
      hasStarted = true;
      return this.#sendJobs({ jobs, ids, records, hasCustomIds }, options, deadline);
    };
    if (!hasCustomIds || transaction !== undefined) return send();
    const added = this.#client.order.run({ kind: replace ? 'replace' : 'add', keys, deadline }, send);
    if (!hasStarted && !(records instanceof Promise)) records = records.map(copyOf);
    return added;
  }

  async #sendJobs(prepared: PreparedJobs, options: AddBulkOptions, deadline: RetryDeadline): Promise<AddedJob[]> {
    const { jobs, ids, hasCustomIds } = prepared;
    const { transaction, replace = false } = options;
    const queue = this.#name;
    const all = prepared.records instanceof Promise ? await deadline.until(prepared.records) : prepared.records;
    const seen = new Set<string>();
    const findsDuplicates = hasCustomIds && !replace;
    const added = ids.map((id) => {
      const isDuplicate = seen.has(id);
      if (findsDuplicates) seen.add(id);
      return { id, isDuplicate };
    });
    if (transaction !== undefined) {
      await this.setUp(options);
      const records = all.map(({ key, value, headers }) => {
        return { key, value, headers: headers.map((header) => [header.key, header.value] as const) };
      });
      await deadline.until(transaction.send(queue, records));
      return added;
    }
    const { tracing } = this.#client.cluster;
    const send = (records: RecordInput[]) => this.#addRecords(records, deadline, { hasCustomIds, replace });
    const add = () => {
      const { adds } = this.#client;
      if (all.length === 1 && !replace) {
        const single = { leader: this.#leader, record: must(all[0]), hasCustomId: hasCustomIds, deadline };
        return adds.add({ ...single, sendAlone: (record) => send([record]) });
      }
      adds.flush(queue);
      return send(all);
    };
    const duplicates = await (tracing === undefined ? add() : withJobSpans(tracing, queue, all, add));
    // A generated ID is a duplicate only of this call's own earlier request.
    for (const index of duplicates) must(added[index]).isDuplicate = jobs[index]?.id !== undefined;
    return added;
  }

  /**
   * Adds jobs with pipelined requests, and returns the indexes of the duplicates. The jobs stay in order, because the
   * leader rejects a request that overtakes its predecessor. The client then sends it again after that predecessor.
   */
  async #addRecords(
    all: RecordInput[],
    deadline: RetryDeadline,
    { hasCustomIds, replace }: Record<'hasCustomIds' | 'replace', boolean>,
  ): Promise<number[]> {
    const action = `Adding jobs to queue ${this.#name}`;
    const duplicates: number[] = [];
    const window: { readonly requestId: number; readonly done: Promise<void> }[] = [];
    let count = 0;
    let hasFailed = false;
    for (const records of requestsOf(all)) {
      while (window.length >= (hasFailed ? 1 : maxAddsInFlight)) await window.shift()?.done;
      hasFailed = false;
      const first = count;
      const previous = window.at(-1);
      const change = new QueueChange(this.#client, this.#leader, AddJobs);
      const request = { records: Chunks.of(buildBatch({ records })), replace };
      const send: Send<void> = async (reportFailure) => {
        const onRetry = (failure: unknown): undefined => {
          hasFailed = true;
          reportFailure(failure);
        };
        const attempt = (previousRequestId: number, how: Pick<SendOptions, 'create' | 'retry'>) =>
          change.send(({ isRetry }) => ({ ...request, previousRequestId, isRetry: isRetry && hasCustomIds }), {
            ...how,
            signal: deadline.signal,
            timeoutMs: deadline.remainingMs,
            purpose: 'queue add',
            onRetry,
            onUploadProgress: this.#client.monitor.onProgress,
          });
        const pipelined = previous && attempt(previous.requestId, { retry: false }).catch(onRetry);
        if (previous !== undefined) await previous.done;
        const response = (pipelined && (await pipelined)) ?? (await attempt(noPreviousRequest, { create: true }));
        for (const index of response.duplicates) duplicates.push(first + index);
      };
      const done = this.#send(replace ? 'change' : 'add', action, deadline, send);
      // A failure also rejects all later requests, so the caller receives it through one of them.
      done.catch(() => undefined);
      window.push({ requestId: change.requestId, done });
      count += records.length;
    }
    await window.at(-1)?.done;
    return duplicates;
  }

  #requestAlteration(
    alteration: Alteration,
    deadline: RetryDeadline,
    { create = false }: AlterOptions,
  ): Promise<AlterResponse> {
    const verb = alteration.action === QueueAction.SCHEDULE ? 'Scheduling jobs in' : 'Changing';
    return this.#send('change', `${verb} queue ${this.#name}`, deadline, (onRetry) => {
      const change = new QueueChange(this.#client, this.#leader, AlterQueue);
      this.#client.adds.flush(this.#name);
      return change.send(() => alteration, { deadline, create, onRetry }).catch(ignoreMissing);
    });
  }

  #send<T>(kind: 'add' | 'change', action: string, deadline: RetryDeadline, send: Send<T>): Promise<T> {
    const isCanceled = (error: unknown): boolean => deadline.isCanceledBy(error);
    return this.#client.send({ queue: this.#name, kind, action, deadline, isCanceled }, send);
  }
}

function ignoreMissing(error: unknown): undefined {
  if (!isMissingQueue(error)) throw error;
}
