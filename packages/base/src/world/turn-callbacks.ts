/**
 * The callbacks to run at the end of an event loop iteration. They run in passes, and a callback added during one pass
 * runs in the next pass. The number of passes per iteration is limited so that socket I/O is never starved.
 */
export const maxPassesPerTurn = 8;

export class TurnCallbacks {
  #callbacks: (() => void)[] = [];

  get isEmpty(): boolean {
    return this.#callbacks.length === 0;
  }

  add(callback: () => void): void {
    this.#callbacks.push(callback);
  }

  /** Runs the queued callbacks. If one throws, the error propagates and the remaining callbacks stay queued. */
  runPass(): void {
    const callbacks = this.#callbacks;
    this.#callbacks = [];
    let started = 0;
    try {
      for (const callback of callbacks) {
        started++;
        callback();
      }
    } finally {
      if (started < callbacks.length) this.#callbacks = [...callbacks.slice(started), ...this.#callbacks];
    }
  }
}
