/**
 * A memory budget shared by many connections. Like Kafka's memory pool, it lets one allocation exceed the limit, so
 * that a request larger than the remaining capacity is not starved. Callers wait in FIFO order while the budget is
 * exhausted.
 */
export class ByteBudget {
  readonly limit: number;
  #used = 0;
  #isWaking = false;
  /** Callbacks waiting for capacity, in FIFO order. */
  readonly #waiting = new Set<() => void>();

  constructor(limit: number) {
    this.limit = limit;
  }

  get used(): number {
    return this.#used;
  }

  get hasCapacity(): boolean {
    return this.#used < this.limit;
  }

  acquire(bytes: number): void {
    this.#used += bytes;
  }

  release(bytes: number): void {
    this.#used -= bytes;
    // A callback can release memory too. With a long queue, the recursion would overflow the stack.
    if (this.#isWaking || this.#waiting.size === 0) return;
    this.#isWaking = true;
    for (const callback of this.#waiting) {
      if (!this.hasCapacity) break;
      this.#waiting.delete(callback);
      callback();
    }
    this.#isWaking = false;
  }

  /** Registers a callback that is called once, when capacity becomes available. */
  waitForCapacity(callback: () => void): void {
    this.#waiting.add(callback);
  }

  cancelWait(callback: () => void): void {
    this.#waiting.delete(callback);
  }
}
