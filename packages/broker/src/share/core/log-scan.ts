/**
 * Decides what a share-partition reads from the log, and sorts the records that it has read into finished, delayed and
 * available ones. Only a batch whose largest timestamp is in the future is inspected record by record, and a delayed
 * record is not read again until it is due.
 */
import { DeliveryState } from '@tidelog/coordinator';
import type { Millis } from '@tidelog/core';
import type { DeliveryPolicy } from './delivery-policy.ts';
import type { OffsetRange } from './range-list.ts';
import { changed, type RecordRanges } from './record-ranges.ts';
import type { StateChanges } from './state-changes.ts';

export interface TimestampedRange extends OffsetRange {
  readonly timestamp: Millis;
}

export interface LogBatch extends OffsetRange {
  /** False for a control batch, an empty batch and, with read_committed, a batch of an aborted transaction. */
  readonly isVisible: boolean;
  readonly maxTimestamp: Millis;
  /** The number of bytes that `timestamps` has decompressed or scanned. */
  readonly inspectedBytes: number;
  /** Returns the records from the offset on, in order. Adjacent records with the same timestamp form one range. */
  timestamps(fromOffset: number): Iterable<TimestampedRange>;
}

/**
 * Returns how many more waiting records a share-partition may have, given its `count` of waiting or archiving records.
 */
export type WaitingCapacity = (count: number) => number;

/** The number of delayed ranges that one read may create, so that it does not block the event loop. */
const maxDelaysPerRead = 1024;
/** For the same reason, a read inspects no further batch after this many bytes of records. */
const maxInspectedBytesPerRead = 1024 * 1024;

export class LogScan {
  readonly #ranges: RecordRanges;
  readonly #changes: StateChanges;
  readonly #capacity: WaitingCapacity;
  #delaysLeft = 0;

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

  /** Applies the result of a read at `offset`. `batches` must be consecutive in the log. */
  onRead(offset: number, batches: readonly LogBatch[], policy: DeliveryPolicy, wallNow: Millis): void {
    this.#delaysLeft = maxDelaysPerRead;
    let bytesLeft = maxInspectedBytesPerRead;
    let end = offset;
    let stoppedAt = this.isReadAheadStopped ? offset : Infinity;
    for (const batch of batches) {
      // Compaction has removed the batches in between.
      if (batch.firstOffset > end) this.archive(end, batch.firstOffset - 1);
      if (!batch.isVisible) this.archive(batch.firstOffset, batch.lastOffset);
      else if (stoppedAt === Infinity && policy.isEarly(batch.maxTimestamp, wallNow)) {
        stoppedAt = bytesLeft > 0 ? this.#delayEarlyRecords(batch, policy, wallNow) : batch.firstOffset;
        bytesLeft -= batch.inspectedBytes;
      }
      end = batch.lastOffset + 1;
    }
    const { unread, available } = this.#ranges;
    for (const range of unread.take(offset, Math.min(end, stoppedAt) - 1)) available.add(range);
  }

  /** Finishes the records between the inclusive bounds that are neither locked nor archiving. */
  archive(firstOffset: number, lastOffset: number): void {
    const { unread, available, delayed, backingOff } = this.#ranges;
    for (const ranges of [unread, available, delayed, backingOff]) {
      for (const range of ranges.take(firstOffset, lastOffset)) this.#changes.onDecided(range, DeliveryState.ARCHIVED);
    }
  }

  /** Returns the offset at which a limit stopped the inspection, or Infinity if it is complete. */
  #delayEarlyRecords(batch: LogBatch, policy: DeliveryPolicy, wallNow: Millis): number {
    const { unread, delayed } = this.#ranges;
    const from = unread.nextOffset(batch.firstOffset);
    if (from > batch.lastOffset) return Infinity;
    for (const { firstOffset, lastOffset, timestamp } of batch.timestamps(from)) {
      if (!policy.isEarly(timestamp, wallNow)) continue;
      if (this.#delaysLeft <= 0) return firstOffset;
      const end = Math.min(lastOffset + 1, firstOffset + this.#freeCapacity());
      for (const range of unread.take(firstOffset, end - 1)) {
        delayed.add(changed(range, { deadline: timestamp }));
        this.#delaysLeft--;
      }
      if (end <= lastOffset) return end;
    }
    return Infinity;
  }

  #freeCapacity(): number {
    return this.#capacity(this.#ranges.waitingCount + this.#ranges.archiving.count);
  }
}
