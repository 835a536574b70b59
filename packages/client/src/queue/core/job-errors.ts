/** The errors with which a handler of a queue, `run` or `runBatches` overrides its retry policy. */
import { brandErrorClasses } from '@tidelog/base';
import { checkOptions } from '../../check-options.ts';
import { checkDelay, type Delay } from './due-time.ts';

/**
 * Thrown by a handler to run its job or message again later without using up an attempt, as after a rate limit.
 *
 * @example
 * ```ts
 * if (response.status === 429) throw new RetryLater({ delayMs: 5000 });
 * ```
 */
export class RetryLater extends Error {
  /** Always `'RetryLater'`. */
  override readonly name: string = 'RetryLater';
  /** When the job runs again. */
  readonly delay: Delay;

  /** @throws {KafkaError} `INVALID_ARGUMENT` if the delay is invalid. */
  constructor(delay: Delay) {
    super('The job was postponed');
    checkOptions('RetryLater', delay, { delayMs: true, at: true });
    checkDelay(delay);
    this.delay = delay;
  }
}

/**
 * Thrown by a handler to skip the remaining attempts. A job is then dead, and a consumer's message has failed.
 *
 * @example
 * ```ts
 * if (user === undefined) throw new UnrecoverableError('no such user');
 * ```
 */
export class UnrecoverableError extends Error {
  /** Always `'UnrecoverableError'`. */
  override readonly name: string = 'UnrecoverableError';
}

brandErrorClasses({ RetryLater, UnrecoverableError });
