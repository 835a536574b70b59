/** Exposes the outcome of one acks=all append as a promise, which resolves with REQUEST_TIMED_OUT at the deadline. */
import type { Deadline, Deadlines, Millis } from '@tidelog/core';
import { ErrorCode } from '@tidelog/protocol';
import type { AppendWaiter } from './core/partition-events.ts';

export class CommitWaiter implements AppendWaiter {
  readonly promise: Promise<ErrorCode>;
  settled = false;
  readonly #deadlines: Deadlines;
  readonly #deadline: Deadline;
  #resolve: (error: ErrorCode) => void = () => undefined;

  constructor(deadlines: Deadlines, timeoutMs: Millis) {
    this.promise = new Promise((resolve) => (this.#resolve = resolve));
    this.#deadlines = deadlines;
    this.#deadline = deadlines.after(timeoutMs, () => this.#settle(ErrorCode.REQUEST_TIMED_OUT));
  }

  onAcknowledged(error: ErrorCode): void {
    if (this.settled) return;
    this.#deadlines.cancel(this.#deadline);
    this.#settle(error);
  }

  #settle(error: ErrorCode): void {
    this.settled = true;
    this.#resolve(error);
  }
}
