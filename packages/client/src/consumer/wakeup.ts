/** Lets tasks wait for a state change. A wake-up without a waiter is kept for the next `wait`. */
export class Wakeup {
  #isDue = false;
  #waiting: PromiseWithResolvers<void> | undefined;

  /** Waits for the next wake-up, or resolves immediately if one is pending. */
  wait(): Promise<void> {
    if (this.#isDue) {
      this.#isDue = false;
      return Promise.resolve();
    }
    this.#waiting ??= Promise.withResolvers<void>();
    return this.#waiting.promise;
  }

  wake(): void {
    this.#isDue = this.#waiting === undefined;
    this.#waiting?.resolve();
    this.#waiting = undefined;
  }
}
