/**
 * Things in the order of their last use, for caches that are used with every append. To take one out of a Map or a Set
 * and put it back has V8 make new tables all the time, which outlive the young generation; this allocates nothing.
 *
 *   oldest ◀─▶ ... ◀─▶ newest
 */

/** Its neighbors are the order's to write; both are undefined while it is in none. */
export interface LruNode<T> {
  older: T | undefined;
  newer: T | undefined;
}

export class LruList<T extends LruNode<T>> {
  #oldest: T | undefined;
  #newest: T | undefined;

  /** Makes it the newest, whether it was there or not. */
  touch(item: T): void {
    if (item === this.#newest) return;
    this.remove(item);
    item.older = this.#newest;
    if (this.#newest === undefined) this.#oldest = item;
    else this.#newest.newer = item;
    this.#newest = item;
  }

  remove(item: T): void {
    const { older, newer } = item;
    if (older !== undefined) older.newer = newer;
    if (newer !== undefined) newer.older = older;
    if (item === this.#oldest) this.#oldest = newer;
    if (item === this.#newest) this.#newest = older;
    item.older = undefined;
    item.newer = undefined;
  }

  /** The oldest first. The one that was given last may be removed meanwhile. */
  *[Symbol.iterator](): Generator<T> {
    for (let item = this.#oldest; item !== undefined;) {
      const { newer } = item;
      yield item;
      item = newer;
    }
  }
}
