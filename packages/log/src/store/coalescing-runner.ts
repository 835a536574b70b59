/** Runs an operation serially. Requests made during a run, or in the same tick, are coalesced into the next run. */
export class CoalescingRunner {
  readonly #operation: () => Promise<void>;
  #last: Promise<void> = Promise.resolve();
  #next: Promise<void> | undefined;

  constructor(operation: () => Promise<void>) {
    this.#operation = operation;
  }

  /** Returns the result of a run that starts after this call. */
  request(): Promise<void> {
    if (this.#next !== undefined) return this.#next;
    const run = this.#last.then(() => {
      this.#next = undefined;
      return this.#operation();
    });
    this.#next = run;
    this.#last = run.catch(() => undefined);
    return run;
  }

  /** Resolves when all requested runs have finished. */
  idle(): Promise<void> {
    return this.#last;
  }
}
