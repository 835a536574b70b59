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

  /** Like `run`, for a task of the scheduler. */
  *runSteps<Step, T>(steps: Generator<Step, T, undefined>): Generator<Step | Promise<void>, T, undefined> {
    const [started, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    void this.run(() => {
      started.resolve();
      return ended.promise;
    });
    try {
      yield started.promise;
      return yield* steps;
    } finally {
      ended.resolve();
    }
  }
}
