/**
 * A request that changes a queue, and must take effect only once however often it is sent.
 *
 * All attempts carry the same request ID, under which the leader keeps a receipt. A retry also states its age, and a
 * request that had succeeded before its first attempt. From these, the leader can tell a receipt that was never written
 * from one that it has overwritten.
 */
import type { Millis } from '@tidelog/base';
import type { AddJobs, AlterQueue, RequestInputOf, ResponseOf } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { hasCode } from '../kafka-error.ts';
import type { QueueLeader, SendOptions } from './queue-leader.ts';
import type { RequestMonitor } from './request-monitor.ts';

/**
 * The ID of the latest request that has succeeded, by API and queue. An entry outlives its request, because the next
 * one may start only afterward.
 */
export type ConfirmedRequests = Map<string, number>;

export interface QueueChangeHost {
  readonly cluster: Cluster;
  readonly confirmed: ConfirmedRequests;
  readonly monitor: RequestMonitor;
}

type ChangeApi = typeof AddJobs | typeof AlterQueue;

/** Returns the caller's fields of an attempt. `isRetry` is true if an earlier attempt may have taken effect. */
type BuildChange<A extends ChangeApi> = (attempt: { readonly isRetry: boolean }) => Omit<RequestInputOf<A>, 'queue'>;

/** The `retryAgeMs` of a request that cannot have taken effect yet. */
const noRetryAge = -1;
/** The leader returns these errors before it applies a request. */
const rejections = ['CONCURRENT_TRANSACTIONS', 'OPERATION_NOT_ATTEMPTED', 'THROTTLING_QUOTA_EXCEEDED'] as const;
/** Bounds the client's memory. Without a confirmed request, the leader judges a retry by its age alone. */
const maxConfirmedRequests = 1024;

export class QueueChange<A extends ChangeApi> {
  readonly requestId: number;
  readonly #host: QueueChangeHost;
  readonly #leader: QueueLeader;
  readonly #api: A;
  readonly #key: string;
  /** The attempts that may have taken effect. Those that were never written to a connection have not. */
  #sentCount = 0;
  #firstSentAt: Millis = 0;
  #confirmedBeforeFirst = 0;

  constructor(host: QueueChangeHost, leader: QueueLeader, api: A) {
    this.requestId = 1 + Math.floor(host.cluster.world.random.next() * 2 ** 52);
    this.#host = host;
    this.#leader = leader;
    this.#api = api;
    this.#key = `${api.name} ${leader.name}`;
  }

  /** Sends the change as `QueueLeader.send` does. After a failure, it may be called again. */
  async send(build: BuildChange<A>, options: SendOptions): Promise<ResponseOf<A>> {
    const request = (): RequestInputOf<A> => {
      const fields = build({ isRetry: this.#sentCount > 0 });
      return { ...fields, queue: this.#leader.name, requestId: this.requestId, ...this.#onSend() } as RequestInputOf<A>;
    };
    const onRetry = (failure: unknown): void => {
      this.#onFailure(failure);
      options.onRetry?.(failure);
    };
    try {
      const response = await this.#leader.send(this.#api, request, { ...options, onRetry });
      this.#onSuccess();
      return response;
    } catch (error) {
      this.#onFailure(error);
      throw error;
    }
  }

  /** Called when an attempt is written to a connection. Returns the fields that describe a retry. */
  #onSend(): { retryAgeMs: Millis; confirmedRequestId: number } {
    const { cluster, confirmed } = this.#host;
    const now = cluster.world.clock.monotonic();
    if (this.#sentCount++ > 0)
      return { retryAgeMs: Math.ceil(now - this.#firstSentAt), confirmedRequestId: this.#confirmedBeforeFirst };
    this.#firstSentAt = now;
    this.#confirmedBeforeFirst = confirmed.get(this.#key) ?? 0;
    return { retryAgeMs: noRetryAge, confirmedRequestId: 0 };
  }

  #onSuccess(): void {
    const { confirmed, monitor } = this.#host;
    if (confirmed.size >= maxConfirmedRequests && !confirmed.has(this.#key)) confirmed.clear();
    confirmed.set(this.#key, this.requestId);
    monitor.onProgress();
  }

  #onFailure(failure: unknown): void {
    if (this.#sentCount === 1 && rejections.some((code) => hasCode(failure, code))) this.#sentCount = 0;
  }
}
