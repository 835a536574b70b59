/** The problems that the parts of a consumer, share consumer or queue worker report to its `health()`. */
import type { Millis, World } from '@tidelog/base';
import { errorText } from '../queue/core/error-text.ts';
import { unresponsiveAfterMs } from './health.ts';

type Describe = (now: Millis) => string | readonly string[];

/** Failures of a single record are reported for only this long after the last one, because it may be dead by then. */
const singleRecordMs: Millis = 60_000;

export class ProblemList {
  readonly #clock: World['clock'];
  readonly #entries = new Map<unknown, Describe>();
  readonly #failures = new Map<string, { firstAt: Millis; count: number; onlyRecord: string | undefined }>();

  constructor({ clock }: Pick<World, 'clock'>) {
    this.#clock = clock;
  }

  get all(): string[] {
    const now = this.#clock.monotonic();
    return [...this.#entries.values()].flatMap((describe) => describe(now));
  }

  /** Reports the results of `describe` until the key is replaced or deleted. */
  set(key: string | object, describe: Describe): void {
    this.#entries.set(key, describe);
  }

  delete(key: string | object): void {
    this.#entries.delete(key);
  }

  /** Awaits work that blocks progress, and reports it once it has taken `unresponsiveAfterMs`. */
  async during<T>(work: Promise<T>, describe: () => string): Promise<T> {
    const reportAt = this.#clock.monotonic() + unresponsiveAfterMs;
    this.set(work, (now) => (now > reportAt ? describe() : []));
    return await work.finally(() => this.delete(work));
  }

  /** Reports a recurring action, such as "The handler", once it has only failed for `unresponsiveAfterMs`. */
  onFailed(action: string, error: unknown, record?: string): void {
    const now = this.#clock.monotonic();
    const { firstAt, count, ...earlier } = this.#failures.get(action) ?? { firstAt: now, count: 0, onlyRecord: record };
    const onlyRecord = earlier.onlyRecord === record ? record : undefined;
    this.#failures.set(action, { firstAt, count: count + 1, onlyRecord });
    if (now - firstAt < unresponsiveAfterMs) return;
    const until = onlyRecord === undefined ? Infinity : now + singleRecordMs;
    const describe = (): string => `${action} has failed ${count + 1} times in a row: ${errorText(error)}`;
    this.set(action, (at) => (at < until ? describe() : []));
  }

  /** Only a success ends a series of failures, because any amount of time can pass between two attempts. */
  onSucceeded(action: string): void {
    if (this.#failures.delete(action)) this.delete(action);
  }
}
