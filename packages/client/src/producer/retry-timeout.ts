import type { Clock, Millis } from '@tidelog/base';
import type { Attempt, BatchTimeout, DeadlineContext } from './core/batch-timeout.ts';
import type { Batch } from './core/batch.ts';
import type { PartitionQueue, Sendable } from './core/partition-queue.ts';
import { RetryClock } from './core/retry-clock.ts';

interface RetryTimeoutDeps {
  readonly clock: Clock;
  readonly requestTimeoutMs: Millis;
  readonly activeQueues: () => Iterable<PartitionQueue>;
  /** Returns the node ID of the partition's leader in the current metadata. */
  readonly leaderOf: (queue: PartitionQueue) => number | undefined;
}

/** A broken connection counts against a batch only after this many retries, which is the default limit of kafkajs. */
const connectionRetries = 5;

/**
 * The timeout of the kafkajs drop-in, `retryTimeoutMs`. kafkajs limits retries and not the delivery time, so this
 * timeout counts only while a partition keeps failing.
 */
export class RetryTimeout implements BatchTimeout {
  readonly timeoutMs: Millis;
  readonly #deps: RetryTimeoutDeps;
  readonly #clocks = new WeakMap<PartitionQueue, RetryClock>();

  constructor(timeoutMs: Millis, deps: RetryTimeoutDeps) {
    this.timeoutMs = timeoutMs;
    this.#deps = deps;
  }

  deadlineOf(queue: PartitionQueue, { createdAt }: Batch, { now, leaderOf }: DeadlineContext): Millis {
    const clock = this.#clockOf(queue);
    clock.onLeaderLookup(now, leaderOf(queue));
    return clock.deadlineOf(createdAt, this.timeoutMs);
  }

  onFirstBatch(queue: PartitionQueue, { createdAt }: Batch): void {
    this.#clockOf(queue).reset(createdAt);
  }

  onSentOneWay({ nodeId, parts }: Attempt): void {
    this.#recordProgress(nodeId, parts);
  }

  /**
   * Only a partition's oldest batch counts. One error or election fails the whole window, which can take longer than
   * the timeout on a slow link.
   */
  onResponse({ nodeId, parts, sentAt }: Attempt): void {
    const hasSameLeader = (queue: PartitionQueue): boolean => (this.#deps.leaderOf(queue) ?? nodeId) === nodeId;
    const failed = parts.filter(({ queue, batch }) => batch.failure !== undefined && hasSameLeader(queue));
    const completed = parts.filter(({ batch }) => batch.failure === undefined);
    if (failed.length > 0) this.#recordFailure({ nodeId, parts: failed, sentAt }, failed);
    if (completed.length > 0) this.#recordProgress(nodeId, completed);
  }

  onRequestFailed(attempt: Attempt): void {
    const suspects = attempt.parts.filter(({ batch }) => batch.attempts > connectionRetries);
    this.#recordFailure(attempt, suspects);
  }

  #recordProgress(nodeId: number, completed: readonly Sendable[]): void {
    const now = this.#deps.clock.monotonic();
    for (const { queue } of completed) this.#clockOf(queue).reset(now);
    for (const queue of this.#queuesOf(nodeId)) this.#clockOf(queue).leader.onProgress(now);
  }

  /** A failure counts for all partitions of the broker, and lasts until the end of their backoff. */
  #recordFailure({ nodeId, parts, sentAt }: Attempt, suspects: readonly Sendable[]): void {
    const now = this.#deps.clock.monotonic();
    // The request made progress until at most one request timeout ago.
    const from = Math.max(sentAt, now - this.#deps.requestTimeoutMs);
    const affected = [...parts.map(({ queue }) => queue), ...this.#queuesOf(nodeId)];
    for (const { queue } of suspects) this.#clockOf(queue).own.onFailure(from, Math.max(now, queue.notBefore));
    for (const queue of affected) this.#clockOf(queue).leader.onFailure(from, Math.max(now, queue.notBefore));
  }

  #queuesOf(nodeId: number): PartitionQueue[] {
    const { activeQueues, leaderOf } = this.#deps;
    return [...activeQueues()].filter((queue) => leaderOf(queue) === nodeId);
  }

  #clockOf(queue: PartitionQueue): RetryClock {
    const clock = this.#clocks.get(queue) ?? new RetryClock();
    this.#clocks.set(queue, clock);
    return clock;
  }
}
