/**
 * A priority queue ordered by deadline. It is a binary heap whose entries store their index, so removing any entry
 * takes O(log n). Ties are broken by insertion order, which keeps runs deterministic.
 */
import type { Millis } from '../world/world.ts';

export interface DeadlineEntry<T> {
  readonly value: T;
  readonly deadline: Millis;
}

interface Slot<T> extends DeadlineEntry<T> {
  value: T;
  deadline: Millis;
  order: number;
  index: number;
}

export class DeadlineQueue<T> {
  readonly #heap: Slot<T>[] = [];
  #order = 0;

  get size(): number {
    return this.#heap.length;
  }

  /** Returns the earliest deadline, or Infinity if the queue is empty. */
  nextDeadline(): Millis {
    return this.#heap[0]?.deadline ?? Infinity;
  }

  add(value: T, deadline: Millis): DeadlineEntry<T> {
    const index = this.#heap.length;
    const slot: Slot<T> = { value, deadline, order: this.#order++, index };
    this.#heap.push(slot);
    this.#up(slot, index);
    return slot;
  }

  /** Removes an entry. Returns false if it is not in the queue. */
  remove(entry: DeadlineEntry<T>): boolean {
    const slot = entry as Slot<T>;
    const { index } = slot;
    // Check the sign first: a negative array index causes a slow property lookup.
    if (index < 0 || this.#heap[index] !== slot) return false;
    const last = this.#heap.pop() as Slot<T>;
    if (last !== slot) {
      const goesUp = index > 0 && before(last, this.#heap[(index - 1) >> 1] as Slot<T>);
      if (goesUp) this.#up(last, index);
      else this.#down(last, index);
    }
    slot.index = -1;
    return true;
  }

  /** Removes and returns the earliest entry if its deadline is at or before `now`. */
  popDue(now: Millis): T | undefined {
    const first = this.#heap[0];
    if (first === undefined || first.deadline > now) return undefined;
    this.remove(first);
    return first.value;
  }

  #put(slot: Slot<T>, index: number): void {
    this.#heap[index] = slot;
    slot.index = index;
  }

  /** Sifts `slot` up from the vacant heap index `free`. */
  #up(slot: Slot<T>, free: number): void {
    let index = free;
    while (index > 0) {
      const parentIndex = (index - 1) >> 1;
      const parent = this.#heap[parentIndex] as Slot<T>;
      if (!before(slot, parent)) break;
      this.#put(parent, index);
      index = parentIndex;
    }
    this.#put(slot, index);
  }

  /** Sifts `slot` down from the vacant heap index `free`. */
  #down(slot: Slot<T>, free: number): void {
    const heap = this.#heap;
    const { length } = heap;
    let index = free;
    for (let childIndex = 2 * index + 1; childIndex < length; childIndex = 2 * index + 1) {
      const next = childIndex + 1;
      if (next < length && before(heap[next] as Slot<T>, heap[childIndex] as Slot<T>)) childIndex = next;
      const child = heap[childIndex] as Slot<T>;
      if (!before(child, slot)) break;
      this.#put(child, index);
      index = childIndex;
    }
    this.#put(slot, index);
  }
}

function before<T>(a: Slot<T>, b: Slot<T>): boolean {
  return a.deadline < b.deadline || (a.deadline === b.deadline && a.order < b.order);
}
