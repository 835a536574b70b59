/** A queue call that waits for earlier calls. It keeps its own timeout, signal and async context meanwhile. */
import { AsyncResource } from 'node:async_hooks';
import { onAbort, type Deadlines } from '@tidelog/base';
import type { RetryDeadline } from '../cluster/retry-deadline.ts';

interface WaitingCallOptions<Result> {
  readonly deadlines: Deadlines;
  readonly deadline: RetryDeadline;
  /** Names the calls that this one waits for, in the error of its timeout. */
  readonly awaited: string;
  readonly send: () => Promise<Result>;
  /** Called if the timeout or the signal ends the wait. */
  readonly onWithdrawn: () => void;
}

export class WaitingCall<Result = unknown> {
  readonly #result = Promise.withResolvers<unknown>();
  readonly #context = new AsyncResource('tidelog.queue');
  readonly #send: () => Promise<Result>;
  #stopWatching: (() => void) | undefined;

  /** The call's signal must not have aborted yet. */
  constructor({ deadlines, deadline, awaited, send, onWithdrawn }: WaitingCallOptions<Result>) {
    this.#send = send;
    const { signal, remainingMs } = deadline;
    const withdraw = (reason: unknown): void => {
      this.#endWait();
      this.#result.reject(reason);
      onWithdrawn();
    };
    const timeout = deadlines.after(remainingMs, () => withdraw(deadline.timedOut(`Waiting for ${awaited}`)));
    const stopListening = onAbort(signal, () => withdraw(signal?.reason));
    this.#stopWatching = () => {
      deadlines.cancel(timeout);
      stopListening();
    };
  }

  get result(): Promise<Result> {
    return this.#result.promise as Promise<Result>;
  }

  get isWaiting(): boolean {
    return this.#stopWatching !== undefined;
  }

  /** Sends the call synchronously, so that no later call can overtake it. */
  start(): Promise<Result> {
    this.#endWait();
    this.#result.resolve(this.#context.runInAsyncScope(this.#send));
    return this.result;
  }

  /** Ends the call with the result of another call, which has made this one unnecessary. */
  supersede(result: Result): void {
    this.#endWait();
    this.#result.resolve(result);
  }

  #endWait(): void {
    this.#stopWatching?.();
    this.#stopWatching = undefined;
  }
}
