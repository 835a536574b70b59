/** A healthy partition acknowledges records much more often than this. */
const minStallMs = 3000;
/** A shorter time without a stall may be only the pause between two stalls. */
const settledMs = 3000;

/** Tracks how long partitions go without an acknowledgment during a fault. Times are monotonic milliseconds. */
export class Outage {
  readonly #lastAt: (number | undefined)[];
  /** The sum of each partition's completed stalls. */
  readonly #stalledMs: number[];
  #stallEndedAt = -Infinity;
  #since = 0;
  #longest = 0;

  constructor(partitions: number) {
    this.#lastAt = Array.from({ length: partitions }, () => undefined);
    this.#stalledMs = this.#lastAt.map(() => 0);
  }

  /** Marks the start of a fault and resets the measurement. */
  begin(now: number): void {
    this.#since = now;
    this.#longest = 0;
    this.#stalledMs.fill(0);
    this.#stallEndedAt = -Infinity;
  }

  acknowledged(partition: number, now: number): void {
    const waitMs = this.#waitMs(partition, now);
    this.#longest = Math.max(this.#longest, waitMs);
    this.#lastAt[partition] = now;
    if (waitMs < minStallMs) return;
    this.#stalledMs[partition] = (this.#stalledMs[partition] ?? 0) + waitMs;
    this.#stallEndedAt = now;
  }

  /** Returns true if every partition has had an acknowledgment after `time`. */
  hasAllSince(time: number): boolean {
    return this.#lastAt.every((at) => at !== undefined && at > time);
  }

  /**
   * Returns the sum of the stalls of the worst partition, so that an occasional acknowledgment does not hide an outage.
   * Without a stall, it returns the longest wait for an acknowledgment.
   */
  totalMs(now: number): number {
    const totals = this.#stalledMs.map((completedMs, partition) => {
      const waitMs = this.#waitMs(partition, now);
      return completedMs + (waitMs < minStallMs ? 0 : waitMs);
    });
    return Math.round(Math.max(this.#longest, ...totals));
  }

  /** Returns true if a partition is stalled, or was until a moment ago. */
  isUnresolved(now: number): boolean {
    const isStalled = this.#lastAt.some((_, partition) => this.#waitMs(partition, now) >= minStallMs);
    return isStalled || now - this.#stallEndedAt < settledMs;
  }

  /** The longest completed stall of any partition since the fault began. */
  get longestMs(): number {
    return this.#longest;
  }

  #waitMs(partition: number, now: number): number {
    return now - Math.max(this.#since, this.#lastAt[partition] ?? 0);
  }
}
