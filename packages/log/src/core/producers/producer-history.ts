/**
 * An undo log for producer state. It records the previous entry for every batch that may still be removed, by a failed
 * write or by truncation above the high watermark. Changes below the floor can no longer be undone.
 *
 *   ──────────┼──────────────────────┼───────────▶
 *           floor    one change for each batch    end
 */
import type { ProducerEntry } from './producer-entry.ts';

/**
 * The maximum number of undo entries that a log keeps for batches that are already written. Entries are normally
 * discarded as the high watermark advances, but the high watermark may stall for days.
 */
const writtenMax = 10_000;
/** Fewer forgotten changes are not worth a copy of the array. */
const minSlicedChanges = 64;

export interface ProducerChange {
  /** The last offset of the batch that caused the change. */
  readonly lastOffset: number;
  readonly producerId: number;
  /** The entry before the change, or undefined if the producer was unknown. */
  readonly before: ProducerEntry | undefined;
}

export class ProducerHistory {
  /** The changes in offset order. */
  #changes: ProducerChange[] = [];
  /** The number of discarded changes at the front of the array, which is compacted periodically. */
  #forgotten = 0;
  #floor: number;

  constructor(floor: number) {
    this.#floor = floor;
  }

  reaches(offset: number): boolean {
    return offset >= this.#floor;
  }

  add(change: ProducerChange): void {
    this.#changes.push(change);
  }

  /** Removes and returns the latest change if its batch ends at or after the offset. */
  popChange(offset: number): ProducerChange | undefined {
    const last = this.#changes.length > this.#forgotten ? this.#changes.at(-1) : undefined;
    return last !== undefined && last.lastOffset >= offset ? this.#changes.pop() : undefined;
  }

  /** Discards the changes below the offset, which makes them permanent. */
  forgetBelow(offset: number): void {
    if (offset <= this.#floor) return;
    this.#floor = offset;
    let index = this.#forgotten;
    while ((this.#changes[index]?.lastOffset ?? Infinity) < offset) index++;
    this.#forget(index);
  }

  /** Reports that all batches below the offset are written. Their changes are then subject to `writtenMax`. */
  onWritten(offset: number): void {
    const surplus = this.#changes.length - this.#forgotten - writtenMax;
    if (surplus <= 0) return;
    const oldest = this.#changes[this.#forgotten + surplus];
    this.forgetBelow(Math.min(offset, oldest?.lastOffset ?? offset));
  }

  #forget(count: number): void {
    this.#forgotten = count;
    if (count === this.#changes.length) this.#changes.length = 0;
    else if (count < minSlicedChanges || count * 2 < this.#changes.length) return;
    else this.#changes = this.#changes.slice(count);
    this.#forgotten = 0;
  }
}
