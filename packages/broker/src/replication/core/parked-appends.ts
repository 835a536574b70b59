/**
 * A queue of appends that wait for an offset to be reached, ordered by offset. Timed-out appends are dropped when they
 * reach the head of the queue, so on a stalled partition the queue holds only the requests received within one timeout.
 */
import type { AppendWaiter } from './partition-events.ts';

/** The queue drops its released entries when it has this many. */
const maxReleasedEntries = 1024;

interface Parked {
  readonly requiredOffset: number;
  readonly waiter: AppendWaiter;
}

export class ParkedAppends {
  #queue: Parked[] = [];
  #head = 0;

  get size(): number {
    return this.#queue.length - this.#head;
  }

  park(requiredOffset: number, waiter: AppendWaiter): void {
    this.#dropSettled();
    const last = this.#queue.at(-1);
    if (last === undefined || last.requiredOffset <= requiredOffset) {
      this.#queue.push({ requiredOffset, waiter });
      return;
    }
    // Search for the insertion point. A retried (duplicate) batch waits for its original offset, which can be lower
    // than the last offset in the queue.
    let at = this.#queue.length;
    while (at > this.#head && (this.#queue[at - 1] as Parked).requiredOffset > requiredOffset) at--;
    this.#queue.splice(at, 0, { requiredOffset, waiter });
  }

  /** Removes and returns the next waiter whose required offset is at or below `offset`. */
  takeUpTo(offset: number): AppendWaiter | undefined {
    while (this.#head < this.#queue.length) {
      const first = this.#queue[this.#head] as Parked;
      if (first.requiredOffset > offset) return undefined;
      this.#advance();
      if (!first.waiter.settled) return first.waiter;
    }
    return undefined;
  }

  /** Removes and returns all waiters whose required offset is above `offset`, in offset order. */
  takeAbove(offset: number): AppendWaiter[] {
    let from = this.#queue.length;
    while (from > this.#head && (this.#queue[from - 1] as Parked).requiredOffset > offset) from--;
    return this.#queue.splice(from).flatMap(({ waiter }) => (waiter.settled ? [] : [waiter]));
  }

  #dropSettled(): void {
    while (this.#head < this.#queue.length && (this.#queue[this.#head] as Parked).waiter.settled) this.#advance();
  }

  #advance(): void {
    this.#head++;
    if (this.#head === this.#queue.length) {
      this.#queue = [];
      this.#head = 0;
    } else if (this.#head >= maxReleasedEntries) {
      this.#queue = this.#queue.slice(this.#head);
      this.#head = 0;
    }
  }
}
