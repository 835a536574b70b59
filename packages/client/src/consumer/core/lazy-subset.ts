/**
 * The items that match a condition, found without visiting the others. The owner reports each change that can make an
 * item match. It need not report the reverse, because iterating removes the items that no longer match.
 */
export class LazySubset<Item> implements Iterable<Item> {
  readonly #matches: (item: Item) => boolean;
  readonly #candidates = new Set<Item>();

  constructor(matches: (item: Item) => boolean) {
    this.#matches = matches;
  }

  onChanged(item: Item): void {
    this.#candidates.add(item);
  }

  onRemoved(item: Item): void {
    this.#candidates.delete(item);
  }

  *[Symbol.iterator](): Iterator<Item> {
    for (const item of this.#candidates) {
      if (this.#matches(item)) yield item;
      else this.#candidates.delete(item);
    }
  }
}
