/**
 * Sends the single jobs that are added to a queue in one event loop iteration in shared requests.
 *
 * Each caller keeps its own result, error, timeout and signal. A retry has the same request ID and the same records, so
 * that the leader recognizes it. It only marks the jobs of the callers that have stopped waiting as withdrawn.
 */
import { Chunks, getOrCreate, must, onAbort, type Deadlines } from '@tidelog/base';
import { AddJobs, buildBatch, maxSizeOfRecord, type RecordInput, type ResponseOf } from '@tidelog/protocol';
import type { RetryDeadline } from '../cluster/retry-deadline.ts';
import { brokerError, hasCode } from '../kafka-error.ts';
import { copyOf, requestsOf } from './job-records.ts';
import { QueueChange, type QueueChangeHost } from './queue-change.ts';
import type { QueueLeader, Send } from './queue-leader.ts';
import type { MonitoredRequest } from './request-monitor.ts';
import type { WindowedRequest } from './request-window.ts';

interface SharedAddsHost extends QueueChangeHost {
  send<T>(request: WindowedRequest & MonitoredRequest, send: Send<T>): Promise<T>;
}

/** The indexes of the duplicates among a call's jobs. */
type Duplicates = readonly number[];

interface SingleAdd {
  readonly leader: QueueLeader;
  readonly record: RecordInput;
  readonly hasCustomId: boolean;
  readonly deadline: RetryDeadline;
  /** Sends the record in a request of its own. */
  readonly sendAlone: (record: RecordInput) => Promise<Duplicates>;
}

interface Call extends SingleAdd {
  readonly result: PromiseWithResolvers<Duplicates>;
}

/** A larger job gains little from sharing, and its upload would use up the timeouts of the others. */
const maxSharedJobBytes = 32 * 1024;

export class SharedAdds {
  readonly #host: SharedAddsHost;
  readonly #deadlines: Deadlines;
  /** The calls of this event loop iteration, by queue. */
  readonly #unsent = new Map<string, Call[]>();

  constructor(host: SharedAddsHost, deadlines: Deadlines) {
    this.#host = host;
    this.#deadlines = deadlines;
  }

  add(add: SingleAdd): Promise<Duplicates> {
    const { name } = add.leader;
    if (maxSizeOfRecord(add.record) > maxSharedJobBytes) {
      this.flush(name);
      return add.sendAlone(add.record);
    }
    const result = Promise.withResolvers<Duplicates>();
    if (!this.#unsent.has(name)) this.#host.cluster.world.timers.endOfTurn(() => this.flush(name));
    getOrCreate(this.#unsent, name, () => []).push({ ...add, record: copyOf(add.record), result });
    return result.promise;
  }

  /** Sends a queue's unsent jobs now. Call it before any other request that changes the queue, to keep the order. */
  flush(queue: string): void {
    const calls = this.#unsent.get(queue) ?? [];
    this.#unsent.delete(queue);
    for (const records of requestsOf(calls.map(({ record }) => record))) {
      const sharing = calls.splice(0, records.length);
      if (sharing.length === 1) sendAlone(must(sharing[0]));
      else void new SharedRequest(this.#host, this.#deadlines, sharing).send();
    }
  }
}

class SharedRequest {
  readonly #host: SharedAddsHost;
  readonly #calls: readonly Call[];
  readonly #leader: QueueLeader;
  /** The calls without an outcome, each with a function that stops watching its timeout and signal. */
  readonly #waiting = new Map<Call, () => void>();
  /** Aborts when the last caller has stopped waiting. */
  readonly #abandoned = new AbortController();

  constructor(host: SharedAddsHost, deadlines: Deadlines, calls: readonly Call[]) {
    this.#host = host;
    this.#calls = calls;
    this.#leader = must(calls[0]).leader;
    for (const call of calls) {
      const { signal, remainingMs } = call.deadline;
      const timeout = deadlines.after(remainingMs, () => this.#withdraw(call, this.#timedOut(call)));
      const stopListening = onAbort(signal, () => this.#withdraw(call, signal?.reason));
      this.#waiting.set(call, () => {
        deadlines.cancel(timeout);
        stopListening();
      });
    }
    for (const call of calls) if (call.deadline.signal?.aborted) this.#withdraw(call, call.deadline.signal.reason);
  }

  /** Settles all calls, and never rejects. */
  async send(): Promise<void> {
    const { name: queue } = this.#leader;
    const action = `Adding jobs to queue ${queue}`;
    const isCanceled = (error: unknown): boolean => this.#calls.some(({ deadline }) => deadline.isCanceledBy(error));
    const timeoutMs = Math.max(...this.#calls.map(({ deadline }) => deadline.remainingMs));
    try {
      const deadline = this.#host.cluster.retryDeadline({ timeoutMs, signal: this.#abandoned.signal });
      await this.#host.send({ queue, kind: 'add', action, deadline, isCanceled }, async (onRetry) =>
        this.#onResponse(await this.#request(deadline, onRetry)),
      );
    } catch (error) {
      const hasExpired = hasCode(error, 'TIMED_OUT') && !hasCode((error as Error).cause, 'UNKNOWN_PRODUCER_ID');
      for (const call of this.#waiting.keys()) {
        this.#remove(call);
        call.result.reject(hasExpired ? this.#timedOut(call) : error);
      }
    }
  }

  #request(shared: RetryDeadline, reportFailure: (failure: unknown) => void): Promise<ResponseOf<typeof AddJobs>> {
    const calls = this.#calls;
    const records = Chunks.of(buildBatch({ records: calls.map(({ record }) => record) }));
    const hasCustomIds = calls.some(({ hasCustomId }) => hasCustomId);
    const build = ({ isRetry }: { readonly isRetry: boolean }) => {
      const withdrawn = calls.flatMap((call, index) => (this.#waiting.has(call) ? [] : index));
      return { records, isShared: true, isRetry: isRetry && hasCustomIds, withdrawn };
    };
    const onRetry = (failure: unknown): void => {
      for (const { deadline } of this.#waiting.keys()) deadline.recordFailure(failure);
      reportFailure(failure);
    };
    return new QueueChange(this.#host, this.#leader, AddJobs).send(build, {
      deadline: shared,
      purpose: 'queue add',
      create: true,
      onRetry,
      onUploadProgress: this.#host.monitor.onProgress,
    });
  }

  /** Throws if all jobs have failed, so that the health check counts the request as a failure. */
  #onResponse(response: ResponseOf<typeof AddJobs>): void {
    const failures = [];
    const callCount = this.#waiting.size;
    for (const { jobIndex, errorCode, errorMessage } of response.rejected) {
      const call = must(this.#calls[jobIndex]);
      if (!this.#remove(call)) continue;
      const error = brokerError(`AddJobs failed for queue ${this.#leader.name}`, errorCode, errorMessage);
      failures.push(error);
      // The leader has stored the rejection, so no late attempt of this request can add the job too.
      if (error.retriable) sendAlone(call);
      else call.result.reject(error);
    }
    const duplicates = new Set(response.duplicates);
    for (const [index, call] of this.#calls.entries())
      if (this.#remove(call)) call.result.resolve(duplicates.has(index) ? [0] : []);
    if (callCount > 0 && failures.length === callCount) throw must(failures[0]);
  }

  #withdraw(call: Call, reason: unknown): void {
    this.#remove(call);
    call.result.reject(reason);
    if (this.#waiting.size === 0) this.#abandoned.abort(reason);
  }

  /** Returns false if the call has an outcome already. */
  #remove(call: Call): boolean {
    this.#waiting.get(call)?.();
    return this.#waiting.delete(call);
  }

  #timedOut({ deadline }: Call): Error {
    return deadline.timedOut(`AddJobs for queue ${this.#leader.name}`);
  }
}

function sendAlone(call: Call): void {
  call.result.resolve(call.sendAlone(call.record));
}
