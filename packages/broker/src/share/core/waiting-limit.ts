/** Bounds the memory for records that are waiting or archiving, per share-partition and per broker. */

/** A share-partition stops reading ahead while this many of its records are waiting or archiving. */
export const maxWaitingRecords = 100_000;
/** A share-partition may have this many waiting or archiving records even if the broker's limit is used up. */
const guaranteedWaitingRecords = 1000;

export class WaitingLimit {
  /** max.share.waiting.records */
  readonly #max: () => number;
  readonly #counts = new Map<object, number>();
  #used = 0;

  constructor(max: () => number) {
    this.#max = max;
  }

  /** The sum of the reported counts. */
  get used(): number {
    return this.#used;
  }

  /** Sets the number of waiting or archiving records of the share-partition `owner`. */
  report(owner: object, count: number): void {
    this.#used += count - (this.#counts.get(owner) ?? 0);
    if (count === 0) this.#counts.delete(owner);
    else this.#counts.set(owner, count);
  }

  /** Returns how many more waiting or archiving records the share-partition `owner` may have if it has `count`. */
  capacityOf(owner: object, count: number): number {
    const ofOthers = this.#used - (this.#counts.get(owner) ?? 0);
    const limit = Math.min(maxWaitingRecords, Math.max(guaranteedWaitingRecords, this.#max() - ofOthers));
    return Math.max(0, limit - count);
  }
}
