/**
 * One produce request on its way: the partitions that still wait for their acks, and the promise of the rest. The
 * response's parts are filled in as they become known, so finishing costs nothing.
 */
import { ErrorCode } from '@tidelog/protocol';
import type { Deadline, Deadlines, Millis } from '@tidelog/core';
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

/** Of bad records in one answer: each has eight bytes in the request, or two, and a sentence here. */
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

  /** Those of a batch's bad records that the answer has room for: the first one in any case. */
  toTell<T>(recordErrors: readonly T[]): readonly T[] {
    const told = recordErrors.slice(0, Math.max(1, recordErrorsMax - this.#recordErrors));
    this.#recordErrors += told.length;
    return told;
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

  /** Resolves when nobody waits any more, at the latest after so long. */
  wait(timeoutMs: Millis): Promise<void> {
    if (timeoutMs !== Infinity) this.#deadline = this.#deadlines.after(timeoutMs, () => this.#expire());
    return new Promise((resolve) => (this.#resolve = resolve));
  }

  onSettled(): void {
    this.#open--;
    if (this.#open > 0 || this.#resolve === undefined) return;
    this.#deadlines.cancel(this.#deadline);
    this.#resolve();
  }

  #expire(): void {
    this.#deadline = undefined;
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

  /** Nobody has to acknowledge anything: the append was rejected. */
  withdraw(): void {
    if (this.settled) return;
    this.settled = true;
    this.#request.onSettled();
  }
}
