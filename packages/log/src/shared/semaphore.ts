/** Limits the number of concurrent asynchronous operations. Waiting operations start in FIFO order. */
export class Semaphore {
  #free: number;
  readonly #waiting: (() => void)[] = [];

  constructor(count: number) {
    this.#free = count;
  }

  async run<T>(operation: () => Promise<T>): Promise<T> {
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await operation();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#free++;
      else next();
    }
  }

  /**
   * Like `run`, for a task of the scheduler. `onCancel` receives a function that cancels the task while it waits for
   * its turn. The steps then never start, and the result is undefined.
   */
  *runSteps<Step, T>(
    steps: Generator<Step, T, undefined>,
    onCancel: (cancel: () => void) => void,
  ): Generator<Step | Promise<void>, T | undefined, undefined> {
    const woken = Promise.withResolvers<void>();
    const ended = Promise.withResolvers<void>();
    const turn = { hasCome: false };
    void this.run(() => {
      turn.hasCome = true;
      woken.resolve();
      return ended.promise;
    });
    onCancel(woken.resolve);
    try {
      yield woken.promise;
      return turn.hasCome ? yield* steps : undefined;
    } finally {
      ended.resolve();
    }
  }
}
