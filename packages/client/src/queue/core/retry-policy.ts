/** Decides what happens to a job or a consumer's message whose handler has thrown. */
import { backoffMs, type Millis, type Random } from '@tidelog/base';
import { checkOptions } from '../../check-options.ts';
import { KafkaError } from '../../kafka-error.ts';
import { isDelay, type Delay } from './due-time.ts';
import { RetryLater, UnrecoverableError } from './job-errors.ts';
import { errorText } from './error-text.ts';

/**
 * The delay before a retry. With an object, it starts at `baseMs` and doubles after each failure, with 20% jitter, up
 * to `maxMs`. A function receives the number of the failed attempt and its error, and returns milliseconds.
 */
export type JobBackoff = ExponentialBackoff | ((attempt: number, error: unknown) => Millis);

/** A backoff that can be stored with a job. For a fixed delay, set both fields to it. */
export interface ExponentialBackoff {
  /**
   * The delay before the first retry, in milliseconds.
   * @defaultValue 1000 for a job, and 100 for a consumer
   */
  readonly baseMs?: Millis | undefined;
  /**
   * The longest delay, in milliseconds.
   * @defaultValue 3600000 for a job and 10000 for a consumer, or `baseMs` if that is larger
   */
  readonly maxMs?: Millis | undefined;
}

export interface RetryPolicy {
  readonly attempts: number | undefined;
  readonly backoff: JobBackoff | undefined;
}

export type FailureOutcome =
  | { readonly kind: 'postpone'; readonly delay: Delay }
  | { readonly kind: 'retry'; readonly delay: Delay; readonly reason: string }
  | { readonly kind: 'dead'; readonly reason: string; readonly isBackoffBroken?: true };

export const defaultAttempts = 5;
const defaultBackoff = { baseMs: 1000, maxMs: 3_600_000 };

/** A job whose backoff function fails is dead, so that the mistake is visible and the job can be redriven. */
export function planFailure(error: unknown, attempt: number, policy: RetryPolicy, random: Random): FailureOutcome {
  if (error instanceof RetryLater) return { kind: 'postpone', delay: error.delay };
  const reason = errorText(error);
  const { attempts = defaultAttempts, backoff = {} } = policy;
  if (error instanceof UnrecoverableError || attempt >= attempts) return { kind: 'dead', reason };
  if (typeof backoff !== 'function') {
    const { baseMs, maxMs } = withDefaults(backoff);
    // A fixed delay is often the minimum that another service demands, so it has no jitter.
    const delayMs = baseMs >= maxMs ? maxMs : Math.min(maxMs, backoffMs(attempt, { baseMs, maxMs }, random));
    return { kind: 'retry', delay: { delayMs }, reason };
  }
  try {
    const delayMs: unknown = backoff(attempt, error);
    if (isDelay(delayMs)) return { kind: 'retry', delay: { delayMs }, reason };
    return {
      kind: 'dead',
      reason: `${reason} (the backoff function returned ${errorText(delayMs)}, not a delay)`,
      isBackoffBroken: true,
    };
  } catch (failure) {
    return {
      kind: 'dead',
      reason: `${reason} (the backoff function failed: ${errorText(failure)})`,
      isBackoffBroken: true,
    };
  }
}

/** Returns the text that a job stores: `<baseMs>,<maxMs>`, or `function`, because code cannot be stored. */
export function encodeBackoff(backoff: JobBackoff): string {
  if (typeof backoff === 'function') return 'function';
  const { baseMs, maxMs } = withDefaults(backoff);
  return `${baseMs},${maxMs}`;
}

/** Returns a job's stored backoff, or undefined if it was a function. */
export function decodeBackoff(text: string): ExponentialBackoff | undefined {
  const [baseMs, maxMs] = text.split(',').map(Number);
  return isDelay(baseMs) && isDelay(maxMs) ? { baseMs, maxMs } : undefined;
}

export function withDefaults(backoff: ExponentialBackoff, defaults = defaultBackoff): typeof defaultBackoff {
  const { baseMs = defaults.baseMs, maxMs = Math.max(baseMs, defaults.maxMs) } = backoff;
  return { baseMs, maxMs };
}

export function checkBackoff(backoff: ExponentialBackoff = {}): void {
  if (typeof backoff === 'object') checkOptions('backoff', backoff, { baseMs: true, maxMs: true });
  if (typeof backoff === 'object' && isDelay(backoff.baseMs ?? 0) && isDelay(backoff.maxMs ?? 0)) return;
  const expected =
    'expected { baseMs, maxMs } with finite numbers of at least 0. Only a queue or a consumer can have a function';
  throw new KafkaError('INVALID_ARGUMENT', `Invalid backoff ${JSON.stringify(backoff) ?? typeof backoff}: ${expected}`);
}
