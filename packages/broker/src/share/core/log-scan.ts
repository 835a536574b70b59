/** Decides what a share-partition reads from the log, and sorts it into finished and available records. */
import { DeliveryState } from '@tidelog/coordinator';
import type { OffsetRange } from './range-list.ts';
import type { RecordRanges } from './record-ranges.ts';
import type { StateChanges } from './state-changes.ts';

export interface LogBatch extends OffsetRange {
  /** False for a control batch, an empty batch and, with read_committed, a batch of an aborted transaction. */
  readonly isVisible: boolean;
}

/**
 * Returns how many more waiting records a share-partition may have, given its `count` of waiting or archiving records.
 */
export type WaitingCapacity = (count: number) => number;

export class LogScan {
  readonly #ranges: RecordRanges;
  readonly #changes: StateChanges;
  readonly #capacity: WaitingCapacity;

  constructor(ranges: RecordRanges, changes: StateChanges, capacity: WaitingCapacity) {
    this.#capacity = capacity;
    this.#ranges = ranges;
    this.#changes = changes;
  }

  get isReadAheadStopped(): boolean {
    return this.#freeCapacity() <= 0;
  }

  /**
   * Returns the lowest available or unread offset that is at least `from`, or Infinity if there is none. Unread offsets
   * are ignored while read-ahead is stopped.
   */
  nextOffset(from: number): number {
    const { available, unread } = this.#ranges;
    return Math.min(available.nextOffset(from), this.isReadAheadStopped ? Infinity : unread.nextOffset(from));
  }

  /**
   * Returns the number of offsets to read, starting at `offset`. The read extends to the last available or unread
   * offset within `maxLength` offsets.
   */
  readLength(offset: number, maxLength: number): number {
    const { available, unread } = this.#ranges;
    const limit = offset + maxLength;
    let end = offset + 1;
    for (let next = offset; next < limit; next = this.nextOffset(end)) {
      const range = available.nextOffset(next) === next ? available.ceiling(next) : unread.ceiling(next);
      end = Math.min(limit, (range?.lastOffset ?? next) + 1);
    }
    return end - offset;
  }

  /** Returns true if none of the offsets has been delivered or finished yet. */
  isUndelivered({ firstOffset, lastOffset }: OffsetRange): boolean {
    const { available, unread } = this.#ranges;
    const range = (available.nextOffset(firstOffset) === firstOffset ? available : unread).ceiling(firstOffset);
    return range?.deliveryCount === 0 && range.firstOffset <= firstOffset && range.lastOffset >= lastOffset;
  }

  /** Applies the result of a read at `offset`. `batches` must be consecutive in the log. */
  onRead(offset: number, batches: readonly LogBatch[]): void {
    let end = offset;
    const stoppedAt = this.isReadAheadStopped ? offset : Infinity;
    for (const batch of batches) {
      // The offsets in between were compacted or skipped.
      if (batch.firstOffset > end) this.archive(end, batch.firstOffset - 1);
      if (!batch.isVisible) this.archive(batch.firstOffset, batch.lastOffset);
      end = batch.lastOffset + 1;
    }
    const { unread, available } = this.#ranges;
    for (const range of unread.take(offset, Math.min(end, stoppedAt) - 1)) available.add(range);
  }

  /** Finishes the records between the inclusive bounds that are neither locked nor archiving, and counts them. */
  archive(firstOffset: number, lastOffset: number): number {
    let count = 0;
    const { unread, available, backingOff } = this.#ranges;
    for (const ranges of [unread, available, backingOff]) {
      for (const range of ranges.take(firstOffset, lastOffset)) {
        this.#changes.onDecided(range, DeliveryState.ARCHIVED);
        count += range.lastOffset - range.firstOffset + 1;
      }
    }
    return count;
  }

  #freeCapacity(): number {
    return this.#capacity(this.#ranges.waitingCount + this.#ranges.archiving.count);
  }
}
