/** Decides what happens to a job whose handler has thrown. */
import { backoffMs, type Millis, type Random } from '@tidelog/core';
import { isDelay, type Delay } from './due-time.ts';
import { RetryLater, UnrecoverableError } from './job-errors.ts';
import { errorText } from './error-text.ts';

/**
 * The delay before a retry. With an object, it starts at `baseMs` and doubles after each failure, with 20% jitter, up
 * to `maxMs`. A function receives the number of the failed attempt and its error, and returns milliseconds.
 */
export type JobBackoff =
  | { readonly baseMs?: Millis | undefined; readonly maxMs?: Millis | undefined }
  | ((attempt: number, error: unknown) => Millis);

export interface RetryPolicy {
  readonly attempts: number;
  readonly backoff: JobBackoff;
}

export type FailureOutcome =
  | { readonly kind: 'postpone'; readonly delay: Delay }
  | { readonly kind: 'retry'; readonly delay: Delay; readonly reason: string }
  | { readonly kind: 'dead'; readonly reason: string };

const defaultBackoff = { baseMs: 1000, maxMs: 3_600_000 };

/** A job whose backoff function fails is dead, so that the mistake is visible and the job can be redriven. */
export function planFailure(error: unknown, attempt: number, policy: RetryPolicy, random: Random): FailureOutcome {
  if (error instanceof RetryLater) return { kind: 'postpone', delay: error.delay };
  const reason = errorText(error);
  if (error instanceof UnrecoverableError || attempt >= policy.attempts) return { kind: 'dead', reason };
  const { backoff } = policy;
  if (typeof backoff !== 'function') {
    const { baseMs = defaultBackoff.baseMs, maxMs = Math.max(baseMs, defaultBackoff.maxMs) } = backoff;
    const jittered = backoffMs(attempt, { baseMs, maxMs }, random);
    return { kind: 'retry', delay: { delayMs: Math.min(maxMs, jittered) }, reason };
  }
  try {
    const delayMs: unknown = backoff(attempt, error);
    if (isDelay(delayMs)) return { kind: 'retry', delay: { delayMs }, reason };
    return { kind: 'dead', reason: `${reason} (the backoff function returned ${errorText(delayMs)}, not a delay)` };
  } catch (failure) {
    return { kind: 'dead', reason: `${reason} (the backoff function failed: ${errorText(failure)})` };
  }
}
