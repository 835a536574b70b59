/**
 * Runs shutdown hooks in reverse order of registration. A failing hook does not prevent the others from running. For
 * example, the logs are still closed cleanly if a listener fails to close.
 */
export class ShutdownHooks {
  readonly #hooks: (() => Promise<void> | void)[] = [];
  #running: Promise<void> | undefined;

  add(stop: () => Promise<void> | void): void {
    this.#hooks.push(stop);
  }

  /** Runs all hooks once. If any of them failed, rejects after the last one has finished. */
  run(): Promise<void> {
    this.#running ??= this.#runAll();
    return this.#running;
  }

  async #runAll(): Promise<void> {
    const failures: unknown[] = [];
    for (const stop of this.#hooks.toReversed()) {
      try {
        await stop();
      } catch (error) {
        failures.push(error);
      }
    }
    if (failures.length === 1) throw failures[0];
    if (failures.length > 1) throw new AggregateError(failures, 'multiple components failed to shut down');
  }
}
