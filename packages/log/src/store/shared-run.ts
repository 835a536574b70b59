/** An operation that runs one at a time. Those who ask while it runs, or in the same turn, share the run after it. */
export class CoalescingRunner {
  readonly #operation: () => Promise<void>;
  #last: Promise<void> = Promise.resolve();
  #next: Promise<void> | undefined;

  constructor(operation: () => Promise<void>) {
    this.#operation = operation;
  }

  /** Settles as a run does that began after the call. */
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

  /** Resolves when what was asked for has run. */
  idle(): Promise<void> {
    return this.#last;
  }
}
