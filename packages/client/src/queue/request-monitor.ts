/** Reports the requests that change a queue to the health check while they are blocked or keep failing. */
import type { Millis } from '@tidelog/base';
import type { Cluster } from '../cluster/cluster.ts';
import { hasCode } from '../kafka-error.ts';
import { blockedText, finalFailureMs, unresponsiveAfterMs } from '../problem-list.ts';
import { isMissingQueue, type Send } from './queue-leader.ts';

export interface MonitoredRequest {
  /** Names the request in a problem, as in "Adding jobs to queue emails". */
  readonly action: string;
  /** Returns true if the error is the reason of a caller's signal. */
  readonly isCanceled: (error: unknown) => boolean;
}

/** The requests of one action that are in flight. */
interface PendingRequests {
  count: number;
  /** When one of them or a creation that they wait for last succeeded, or the first began. */
  succeededAt: Millis;
  /** The latest failed attempt since then. */
  failure: unknown;
  /**
   * When the last of them was canceled. That says nothing about the queue, so the time without progress neither grows
   * nor starts over until the next request.
   */
  canceledAt: Millis | undefined;
}

export class RequestMonitor {
  readonly #cluster: Cluster;
  /** By action. */
  readonly #pending = new Map<string, PendingRequests>();
  #progressAt: Millis = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** When a request of any queue last succeeded or advanced its upload. */
  get progressAt(): Millis {
    return this.#progressAt;
  }

  readonly onProgress = (): void => {
    this.#progressAt = this.#now;
  };

  /** Queues are created in batches, so each batch is progress for all calls that wait for a new queue. */
  onQueuesCreated(): void {
    for (const pending of this.#pending.values()) if (isMissingQueue(pending.failure)) pending.succeededAt = this.#now;
  }

  async run<T>(request: MonitoredRequest, send: Send<T>): Promise<T> {
    const { action, isCanceled } = request;
    const { problems } = this.#cluster;
    const startedAt = this.#now;
    const pending = this.#begin(action, startedAt);
    let wasCanceled = false;
    try {
      const response = await send((failure) => (pending.failure = failure));
      pending.succeededAt = this.#now;
      pending.failure = undefined;
      problems.onSucceeded(action);
      return response;
    } catch (error) {
      wasCanceled = isCanceled(error);
      // An invalid argument, such as a cron expression, concerns only its caller.
      if (!wasCanceled && !hasCode(error, 'INVALID_REQUEST')) problems.onCallFailed(action, error, startedAt);
      throw error;
    } finally {
      pending.count--;
      if (pending.count === 0 && wasCanceled) pending.canceledAt = this.#now;
      else if (pending.count === 0) this.#forget(action, pending);
    }
  }

  get #now(): Millis {
    return this.#cluster.world.clock.monotonic();
  }

  #begin(action: string, now: Millis): PendingRequests {
    const pending = this.#pending.get(action) ?? this.#watch(action, now);
    pending.count++;
    pending.succeededAt = Math.min(now, pending.succeededAt + now - (pending.canceledAt ?? now));
    pending.canceledAt = undefined;
    return pending;
  }

  #watch(action: string, startedAt: Millis): PendingRequests {
    const pending: PendingRequests = { count: 0, succeededAt: startedAt, failure: undefined, canceledAt: undefined };
    this.#pending.set(action, pending);
    this.#cluster.problems.watch(pending, (now) => {
      const waitedUntil = pending.canceledAt ?? now;
      if (now - waitedUntil > finalFailureMs) {
        this.#forget(action, pending);
        return [];
      }
      // On a slow link, a request can wait for its own upload or for those of other queues.
      const progressAt = pending.failure === undefined ? this.#progressAt : -Infinity;
      const isBlocked = waitedUntil - Math.max(pending.succeededAt, progressAt) > unresponsiveAfterMs;
      return isBlocked ? blockedText(action, pending.failure) : [];
    });
    return pending;
  }

  #forget(action: string, pending: PendingRequests): void {
    this.#pending.delete(action);
    this.#cluster.problems.delete(pending);
  }
}
