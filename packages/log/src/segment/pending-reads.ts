/**
 * Numbers the disk reads in flight in one log directory. Reads start in order, so the oldest one changes after the
 * duration of a single read, however many others wait for a thread. If it stays the same, the disk has stalled.
 */
export class PendingReads {
  readonly #pending: number[] = [];
  #next = 0;

  /** The number of the oldest read in flight, or undefined if there is none. */
  get oldest(): number | undefined {
    return this.#pending[0];
  }

  async track<T>(read: Promise<T>): Promise<T> {
    const number = this.#next++;
    this.#pending.push(number);
    try {
      return await read;
    } finally {
      this.#pending.splice(this.#pending.indexOf(number), 1);
    }
  }
}
