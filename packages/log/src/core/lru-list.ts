/**
 * An intrusive least-recently-used list for caches on the append path. It allocates nothing. The usual alternative,
 * deleting and reinserting Map or Set entries, makes V8 keep allocating hash tables that survive into the old
 * generation.
 *
 *   oldest ◀─▶ ... ◀─▶ newest
 */

/** The links of a list item. Only LruList writes them. Both are undefined while the item is in no list. */
export interface LruNode<T> {
  older: T | undefined;
  newer: T | undefined;
}

export class LruList<T extends LruNode<T>> {
  #oldest: T | undefined;
  #newest: T | undefined;

  /** Inserts the item or moves it to the most recently used position. */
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

  /** Iterates from the least recently used item. The caller may remove the current item. */
  *[Symbol.iterator](): Generator<T> {
    for (let item = this.#oldest; item !== undefined;) {
      const { newer } = item;
      yield item;
      item = newer;
    }
  }
}
