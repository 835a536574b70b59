/**
 * Pending changes to an immutable map. A later change to a key replaces an earlier one. When a snapshot is replayed,
 * the base map is used only to compute the difference, and keys that the snapshot does not contain are deleted.
 */
import { isDeepStrictEqual } from 'node:util';

export class MapDelta<K, V> {
  readonly #base: ReadonlyMap<K, V>;
  readonly #isSnapshot: boolean;
  readonly #changes = new Map<K, V | undefined>();

  constructor(base: ReadonlyMap<K, V>, options: { readonly isSnapshot: boolean }) {
    this.#base = base;
    this.#isSnapshot = options.isSnapshot;
  }

  /** The changed keys with their new values. The value of a deleted key is undefined. */
  get changes(): ReadonlyMap<K, V | undefined> {
    return this.#changes;
  }

  /** Returns the value with the pending changes applied. */
  get(key: K): V | undefined {
    if (this.#isSnapshot || this.#changes.has(key)) return this.#changes.get(key);
    return this.#base.get(key);
  }

  set(key: K, value: V): void {
    this.#changes.set(key, value);
  }

  delete(key: K): void {
    if (this.#base.has(key)) this.#changes.set(key, undefined);
    else this.#changes.delete(key);
  }

  /** Deletes the keys that the snapshot did not contain, and drops changes that equal the base value. */
  finishSnapshot(): void {
    for (const [key, before] of this.#base) {
      if (!this.#changes.has(key)) this.#changes.set(key, undefined);
      else if (isDeepStrictEqual(this.#changes.get(key), before)) this.#changes.delete(key);
    }
  }

  applyTo<M extends { with(changes: Iterable<readonly [K, V | undefined]>): M }>(map: M): M {
    return this.#changes.size === 0 ? map : map.with(this.#changes);
  }
}
