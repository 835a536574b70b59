/** The problems that the parts of a client report to `health()`. */
import type { Logger, Millis, Timer, World } from '@tidelog/base';
import { isCausedByClose } from './kafka-error.ts';
import { errorText } from './queue/core/error-text.ts';

/** The result of `Kafka.health`, and of the `health` method of a consumer or worker. */
export interface Health {
  /** True if `problems` is empty. */
  readonly isHealthy: boolean;
  /** One message per problem. The messages are for people and may change. */
  readonly problems: readonly string[];
}

export function healthOf(problems: readonly string[]): Health {
  return { isHealthy: problems.length === 0, problems };
}

type Describe = (now: Millis) => string | readonly string[];

/** Work is reported after this long without progress, in addition to any wait that a setting prescribes. */
export const unresponsiveAfterMs: Millis = 10_000;
/** A failure that may never be retried is reported for only this long. */
export const finalFailureMs: Millis = 60_000;
/** Actions name topics and queues, and one that was deleted never succeeds again. */
const maxUnreportedFailures = 1000;
const logCheckMs: Millis = 1000;
/** One cause can block thousands of messages at once. */
const maxLogsPerCheck = 10;

/** Describes an action, such as "Sending to orders", that has made no progress for `unresponsiveAfterMs`. */
export function blockedText(action: string, reason: unknown = 'no response'): string {
  return `${action} has been blocked for more than ${unresponsiveAfterMs / 1000} s: ${errorText(reason)}`;
}

interface Failures {
  readonly firstAt: Millis;
  readonly lastAt: Millis;
  readonly count: number;
  readonly onlyRecord: string | undefined;
}

export class ProblemList {
  readonly #world: World;
  readonly #logger: Logger;
  readonly #entries = new Map<unknown, Describe>();
  /** By action, in the order of their last failure. */
  readonly #failures = new Map<string, Failures>();
  /** The keys of `watch`, and whether each has a problem that was logged. */
  readonly #watched = new Map<unknown, { isLogged: boolean }>();
  #timer: Timer | undefined;

  constructor({ world, logger }: { readonly world: World; readonly logger: Logger }) {
    this.#world = world;
    this.#logger = logger;
  }

  get all(): string[] {
    const now = this.#world.clock.monotonic();
    return [...new Set([...this.#entries.values()].flatMap((describe) => describe(now)))];
  }

  /** Reports the results of `describe` until the key is replaced or deleted. */
  set(key: string | object, describe: Describe): void {
    this.#entries.set(key, describe);
  }

  /** Like `set`, but also logs a warning when a problem begins. Use it for work that retries silently. */
  watch(key: object, describe: Describe): void {
    if (this.#watched.has(key)) return;
    this.set(key, describe);
    this.#watched.set(key, { isLogged: false });
    if (this.#timer === undefined) this.#scheduleLog();
  }

  delete(key: string | object): void {
    this.#entries.delete(key);
    if (!this.#watched.delete(key) || this.#watched.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** Awaits work that blocks progress, and reports it once it has taken `unresponsiveAfterMs`. */
  async during<T>(work: Promise<T>, describe: () => string): Promise<T> {
    const reportAt = this.#world.clock.monotonic() + unresponsiveAfterMs;
    this.watch(work, (now) => (now > reportAt ? describe() : []));
    return await work.finally(() => this.delete(work));
  }

  /** Awaits a call of the application, and passes its outcome to `onSucceeded` or `onCallFailed`. */
  async track<T>(action: string, call: Promise<T>): Promise<T> {
    const startedAt = this.#world.clock.monotonic();
    try {
      const result = await call;
      this.onSucceeded(action);
      return result;
    } catch (error) {
      this.onCallFailed(action, error, startedAt);
      throw error;
    }
  }

  /** Like `onFailed`, for a call that the application may never repeat. */
  onCallFailed(action: string, error: unknown, startedAt: Millis): void {
    if (!isCausedByClose(error)) this.onFailed(action, error, { record: action, startedAt });
  }

  /**
   * Reports a recurring action, such as "The handler", once it has only failed for `unresponsiveAfterMs`. If all
   * failures name the same `record`, the report ends `finalFailureMs` after the last, because that record may be dead.
   */
  onFailed(action: string, error: unknown, attempt: { readonly record?: string; readonly startedAt?: Millis }): void {
    const now = this.#world.clock.monotonic();
    const { record, startedAt = now } = attempt;
    const earlier = this.#failures.get(action) ?? { firstAt: startedAt, count: 0, onlyRecord: record };
    const { firstAt } = earlier;
    const count = earlier.count + 1;
    const onlyRecord = earlier.onlyRecord === record ? record : undefined;
    this.#failures.delete(action);
    this.#failures.set(action, { firstAt, lastAt: now, count, onlyRecord });
    this.#forgetOldFailures(now);
    if (now - firstAt < unresponsiveAfterMs) return;
    const until = onlyRecord === undefined ? Infinity : now + finalFailureMs;
    const howOften = count === 1 ? '' : ` ${count} times in a row`;
    this.set(action, (at) => (at < until ? `${action} has failed${howOften}: ${errorText(error)}` : []));
  }

  /** Only a success ends a series of failures, because any amount of time can pass between two attempts. */
  onSucceeded(action: string): void {
    if (this.#failures.delete(action)) this.delete(action);
  }

  #forgetOldFailures(now: Millis): void {
    for (const [action, { lastAt }] of this.#failures) {
      if (this.#failures.size <= maxUnreportedFailures || now - lastAt < finalFailureMs) return;
      this.#failures.delete(action);
      this.delete(action);
    }
  }

  #scheduleLog(): void {
    this.#timer = this.#world.timers.after(logCheckMs, () => this.#logNewProblems());
    this.#timer.unref?.();
  }

  #logNewProblems(): void {
    const now = this.#world.clock.monotonic();
    this.#scheduleLog();
    const begun: string[] = [];
    for (const [key, state] of this.#watched) {
      const problems = [this.#entries.get(key)?.(now) ?? []].flat();
      if (!state.isLogged) begun.push(...problems);
      state.isLogged = problems.length > 0;
    }
    const omitted = begun.splice(maxLogsPerCheck).length;
    for (const problem of begun) this.#logger.warn(omitted === 0 ? {} : { omitted }, problem);
  }
}
