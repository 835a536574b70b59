/**
 * An undo log for the in-memory state of one coordinator partition. A change is visible to later requests immediately.
 * If the log rejects the change's record, that change and all later changes are rolled back. If the record commits, the
 * undo entry is discarded. All maps of the partition share one timeline, so the cost of a commit does not depend on the
 * number of groups.
 *
 *    position   0 ────── committed ────── a ────── b ────── now          revertTo(a) undoes [a, now)
 */
import { assert } from '@tidelog/base';

export class Timeline {
  #undo: (() => void)[] = [];
  #base = 0;
  /** False while the shard loads, because replayed records are never rolled back. */
  recording = true;

  /** The position after the latest change. It counts committed changes too, so a commit does not alter it. */
  get position(): number {
    return this.#base + this.#undo.length;
  }

  /** True if there are no uncommitted changes. */
  get isClean(): boolean {
    return this.#undo.length === 0;
  }

  /** Sets a map entry and records how to undo that. Stored values must be replaced, never mutated. */
  set<K, V>(map: Map<K, V>, key: K, value: V): void {
    if (this.recording) {
      const had = map.has(key);
      const before = map.get(key) as V;
      this.#undo.push(() => void (had ? map.set(key, before) : map.delete(key)));
    }
    map.set(key, value);
  }

  delete<K, V>(map: Map<K, V>, key: K): void {
    if (!map.has(key)) return;
    if (this.recording) {
      const before = map.get(key) as V;
      this.#undo.push(() => void map.set(key, before));
    }
    map.delete(key);
  }

  assign<T extends object, K extends keyof T>(object: T, field: K, value: T[K]): void {
    const before = object[field];
    if (this.recording) this.#undo.push(() => void (object[field] = before));
    object[field] = value;
  }

  /** Registers a callback to run if the timeline is rolled back past the current position. */
  onRevert(undo: () => void): void {
    if (this.recording) this.#undo.push(undo);
  }

  revertTo(position: number): void {
    assert(position >= this.#base, 'cannot roll back a change that is already committed');
    while (this.position > position) this.#undo.pop()?.();
  }

  commitTo(position: number): void {
    const count = Math.min(position - this.#base, this.#undo.length);
    if (count <= 0) return;
    this.#undo = count === this.#undo.length ? [] : this.#undo.slice(count);
    this.#base += count;
  }
}
