/**
 * Tracks the partitions of a produce request that are waiting for acks, like Kafka's DelayedProduce. Partition
 * responses are filled in place as results arrive, so completing the request needs no further work.
 */
import { ErrorCode } from '@tidelog/protocol';
import type { Deadline, Deadlines, Millis } from '@tidelog/base';
import type { AppendWaiter } from '../replication/core/partition-events.ts';

export interface PartitionResponse {
  index: number;
  errorCode: ErrorCode;
  baseOffset: number;
  logAppendTimeMs: number;
  logStartOffset: number;
  recordErrors: { batchIndex: number; batchIndexErrorMessage: string | null }[];
  errorMessage: string | null;
  currentLeader: { leaderId: number; leaderEpoch: number } | undefined;
}

/**
 * The maximum number of record errors in one response. Without a limit the response could be far larger than the
 * request: a record can take as little as 2 to 8 bytes, but its error message is a whole sentence.
 */
const recordErrorsMax = 10_000;

export class PendingProduce {
  readonly #deadlines: Deadlines;
  readonly #waiters: PartitionWaiter[] = [];
  #open = 0;
  #recordErrors = 0;
  #deadline: Deadline | undefined;
  #resolve: (() => void) | undefined;

  constructor(deadlines: Deadlines) {
    this.#deadlines = deadlines;
  }

  add(index: number): PartitionResponse {
    return {
      index,
      errorCode: ErrorCode.NONE,
      baseOffset: -1,
      logAppendTimeMs: -1,
      logStartOffset: -1,
      recordErrors: [],
      errorMessage: null,
      currentLeader: undefined,
    };
  }

  /** Returns as many of a batch's record errors as the response limit allows, and always the first one. */
  limitRecordErrors<T>(recordErrors: readonly T[]): readonly T[] {
    const included = recordErrors.slice(0, Math.max(1, recordErrorsMax - this.#recordErrors));
    this.#recordErrors += included.length;
    return included;
  }

  waiterOf(response: PartitionResponse): PartitionWaiter {
    const waiter = new PartitionWaiter(response, this);
    this.#waiters.push(waiter);
    this.#open++;
    return waiter;
  }

  get isDone(): boolean {
    return this.#open === 0;
  }

  /** Resolves when all partitions have completed. After `timeoutMs`, the rest fail with REQUEST_TIMED_OUT. */
  wait(timeoutMs: Millis): Promise<void> {
    if (timeoutMs !== Infinity) this.#deadline = this.#deadlines.after(timeoutMs, () => this.expire());
    return new Promise((resolve) => (this.#resolve = resolve));
  }

  onSettled(): void {
    this.#open--;
    if (this.#open > 0 || this.#resolve === undefined) return;
    this.#deadlines.cancel(this.#deadline);
    this.#resolve();
  }

  /** Fails the partitions that are still waiting with REQUEST_TIMED_OUT. */
  expire(): void {
    for (const waiter of this.#waiters) waiter.onAcknowledged(ErrorCode.REQUEST_TIMED_OUT);
  }
}

export class PartitionWaiter implements AppendWaiter {
  settled = false;
  readonly #response: PartitionResponse;
  readonly #request: PendingProduce;

  constructor(response: PartitionResponse, request: PendingProduce) {
    this.#response = response;
    this.#request = request;
  }

  onAcknowledged(error: ErrorCode): void {
    if (this.settled) return;
    this.#response.errorCode = error;
    this.withdraw();
  }

  /** Stops waiting without changing the response. Used when the append was rejected. */
  withdraw(): void {
    if (this.settled) return;
    this.settled = true;
    this.#request.onSettled();
  }
}
