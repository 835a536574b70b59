/** Lets tasks wait for the next change. Unlike a shared promise, it does not retain the waits that were aborted. */
import { untilAborted } from '../cluster/retry-deadline.ts';

export class Condition {
  readonly #waiters = new Set<() => void>();

  /** Resolves at the next `notifyAll`, or rejects with the signal's reason. */
  async wait(signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiters.add(resolve);
    try {
      await untilAborted(promise, signal);
    } finally {
      this.#waiters.delete(resolve);
    }
  }

  notifyAll(): void {
    for (const resolve of this.#waiters) resolve();
  }
}
