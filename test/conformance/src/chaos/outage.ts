/** Tracks how long partitions go without an acknowledgment during a fault. Times are monotonic milliseconds. */
export class Outage {
  readonly #lastAt: (number | undefined)[];
  #since = 0;
  #longest = 0;

  constructor(partitions: number) {
    this.#lastAt = Array.from({ length: partitions }, () => undefined);
  }

  /** Marks the start of a fault and resets the measurement. */
  begin(now: number): void {
    this.#since = now;
    this.#longest = 0;
  }

  acknowledged(partition: number, now: number): void {
    this.#longest = Math.max(this.#longest, now - Math.max(this.#since, this.#lastAt[partition] ?? 0));
    this.#lastAt[partition] = now;
  }

  /** Returns true if every partition has had an acknowledgment after `time`. */
  hasAllSince(time: number): boolean {
    return this.#lastAt.every((at) => at !== undefined && at > time);
  }

  /** Returns the longest time that any partition has been waiting for its next acknowledgment. */
  currentMs(now: number): number {
    return Math.max(...this.#lastAt.map((at) => now - Math.max(this.#since, at ?? 0)));
  }

  /** The longest completed stall of any partition since the fault began. */
  get longestMs(): number {
    return this.#longest;
  }
}
