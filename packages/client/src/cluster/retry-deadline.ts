/**
 * How long an operation may take, from its first attempt to its last: a deadline, an AbortSignal, the waits between
 * attempts. Everything that waits does so through it: nothing hangs for ever, and an abort is felt at once.
 */
import type { Millis, World } from '@tidelog/core';
import { KafkaError } from '../kafka-error.ts';
import { backoffMs, type Backoff } from './core/backoff.ts';

export interface RetryDeadlineOptions {
  readonly world: World;
  readonly timeoutMs: Millis;
  readonly signal?: AbortSignal | undefined;
  readonly backoff: Backoff;
  /** `false` allows a single attempt. */
  readonly retry?: boolean | undefined;
}

export class RetryDeadline {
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

  get remainingMs(): Millis {
    return Math.max(0, this.#deadline - this.#options.world.clock.monotonic());
  }

  /** What went wrong last; it becomes the cause of TIMED_OUT. */
  recordFailure(failure: unknown): void {
    this.#failures++;
    this.#lastFailure = failure;
  }

  /** Waits before the next attempt. False, at once, when the time would be up by then. */
  async backOff(): Promise<boolean> {
    const { world, backoff } = this.#options;
    const waitMs = backoffMs(this.#failures, backoff, () => world.random.next());
    if (waitMs >= this.remainingMs || this.#options.retry === false) return false;
    await this.sleep(waitMs);
    return true;
  }

  /** Rejects when the signal aborts. */
  async sleep(ms: Millis): Promise<void> {
    await sleep(this.#options.world, ms, this.signal);
  }

  /** The promise's value, unless the signal aborts before. What it waited for goes on and is ignored. */
  async until<T>(promise: Promise<T>): Promise<T> {
    return await untilAborted(promise, this.signal);
  }

  timedOut(what: string): KafkaError {
    const { timeoutMs, retry } = this.#options;
    if (retry === false && this.#lastFailure instanceof KafkaError) return this.#lastFailure;
    const last = this.#lastFailure instanceof Error ? `: ${this.#lastFailure.message}` : '';
    return new KafkaError('TIMED_OUT', `${what} did not succeed within ${Math.round(timeoutMs)} ms${last}`, {
      cause: this.#lastFailure,
    });
  }
}

/** Resolves after a while; rejects when the signal aborts before. */
export async function sleep(world: World, ms: Millis, signal?: AbortSignal): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const timer = world.timers.after(ms, resolve);
  try {
    await untilAborted(promise, signal);
  } finally {
    timer.cancel();
  }
}

/** The promise's value, unless the signal aborts before. */
export async function untilAborted<T>(promise: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return await promise;
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const onAbort = (): void => reject(signal.reason);
  if (signal.aborted) onAbort();
  else signal.addEventListener('abort', onAbort, { once: true });
  try {
    return await Promise.race([promise, aborted]);
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
}

/** The promise's value, or REQUEST_TIMED_OUT when it takes longer. */
export async function within<T>(world: World, ms: Millis, promise: Promise<T>): Promise<T> {
  const { promise: late, reject } = Promise.withResolvers<never>();
  const timer = world.timers.after(ms, () =>
    reject(new KafkaError('REQUEST_TIMED_OUT', `No answer within ${Math.round(ms)} ms`)),
  );
  try {
    return await Promise.race([promise, late]);
  } finally {
    timer.cancel();
  }
}
