/** Timeouts, cancellation and retry backoff. */
import { backoffMs, onAbort, sleep, type Backoff, type Millis, type World } from '@tidelog/base';
import { requestFor, type RequestFor } from '@tidelog/net';
import type { Api } from '@tidelog/protocol';
import { hasCode, KafkaError } from '../kafka-error.ts';

export interface RetryDeadlineOptions {
  readonly world: World;
  readonly timeoutMs: Millis;
  readonly signal?: AbortSignal | undefined;
  readonly backoff: Backoff;
  /** `false` allows a single attempt. */
  readonly retry?: boolean | undefined;
}

/** Tracks one operation across its attempts: the overall timeout, the abort signal and the retry backoff. */
export class RetryDeadline {
  /** The signal that cancels the operation. */
  readonly signal: AbortSignal | undefined;
  readonly #options: RetryDeadlineOptions;
  readonly #deadline: Millis;
  #failures = 0;
  #lastFailure: unknown;

  constructor(options: RetryDeadlineOptions) {
    this.#options = options;
    this.signal = options.signal;
    this.#deadline = options.world.clock.monotonic() + options.timeoutMs;
    this.signal?.throwIfAborted();
  }

  /** The milliseconds left until the deadline, or 0 if it has passed. */
  get remainingMs(): Millis {
    return Math.max(0, this.#deadline - this.#options.world.clock.monotonic());
  }

  /** The most informative failure so far. */
  get lastFailure(): unknown {
    return this.#lastFailure;
  }

  /** @internal Returns true if the error is the reason for which the caller has aborted the signal. */
  isCanceledBy(error: unknown): boolean {
    return this.signal?.aborted === true && error === this.signal.reason;
  }

  /** Records a failed attempt. The last failure becomes the `cause` of the `TIMED_OUT` error. */
  recordFailure(failure: unknown): void {
    this.#failures++;
    // An attempt that the deadline itself has ended explains less than an earlier failure.
    const isCutShort = this.remainingMs < 1 && hasCode(failure, 'REQUEST_TIMED_OUT');
    if (!isCutShort || this.#lastFailure === undefined) this.#lastFailure = failure;
  }

  /** Waits for the retry backoff. Returns false immediately if the deadline would pass during the wait. */
  async backOff(): Promise<boolean> {
    const { world, backoff } = this.#options;
    const waitMs = backoffMs(this.#failures, backoff, world.random);
    if (waitMs >= this.remainingMs || this.#options.retry === false) return false;
    await this.sleep(waitMs);
    return true;
  }

  /** Waits for `ms` milliseconds. Rejects if the signal aborts first. */
  async sleep(ms: Millis): Promise<void> {
    await sleep(this.#options.world, ms, this.signal);
  }

  /** Awaits a promise, or rejects if the signal aborts first. The underlying work is not canceled. */
  async until<T>(promise: Promise<T>): Promise<T> {
    return await untilAborted(promise, this.signal);
  }

  /** Creates the `TIMED_OUT` error for the named operation. */
  timedOut(what: string): KafkaError {
    const { timeoutMs, retry } = this.#options;
    if (retry === false && this.#lastFailure instanceof KafkaError) return this.#lastFailure;
    const last = this.#lastFailure instanceof Error ? `: ${this.#lastFailure.message}` : '';
    return new KafkaError('TIMED_OUT', `${what} timed out after ${Math.round(timeoutMs)} ms${last}`, {
      cause: this.#lastFailure,
    });
  }
}

/** Awaits a promise, or rejects if the signal aborts first. The underlying work is not canceled. */
export async function untilAborted<T>(promise: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return await promise;
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  if (signal.aborted) reject(signal.reason);
  const stopListening = onAbort(signal, () => reject(signal.reason));
  try {
    return await Promise.race([promise, aborted]);
  } finally {
    stopListening();
  }
}

/** Awaits a promise, or rejects with REQUEST_TIMED_OUT after `ms` milliseconds. */
export async function within<T>(world: World, ms: Millis, promise: Promise<T>): Promise<T> {
  const { promise: late, reject } = Promise.withResolvers<never>();
  const timer = world.timers.after(ms, () =>
    reject(new KafkaError('REQUEST_TIMED_OUT', `No response from the broker within ${Math.round(ms)} ms`)),
  );
  try {
    return await Promise.race([promise, late]);
  } finally {
    timer.cancel();
  }
}

/** Only request listeners see this error, because the request's caller has stopped waiting. */
export class RequestWithdrawnError extends Error {}

/**
 * Runs `call` with a request that can be written only until that call has settled. A call can time out or be aborted
 * while its request waits for a lookup or a connection. Sent later, the request could undo the caller's next one: for
 * example, an InitProducerId would fence its own producer.
 */
export async function withdrawingUnsent<A extends Api, T>(
  request: RequestFor<A>,
  call: (request: RequestFor<A>) => Promise<T>,
): Promise<T> {
  let isSettled = false;
  try {
    return await call((version) => {
      if (isSettled) throw new RequestWithdrawnError('The request was not sent, because its call has ended');
      return requestFor(request, version);
    });
  } finally {
    isSettled = true;
  }
}
