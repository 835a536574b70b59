/**
 * Tracks which offsets of a partition are processed. Records are delivered in order but may finish in any order. The
 * committable offset is that of the first unprocessed record.
 *
 *   delivered   [10 11] [12 13 14] [15]        processed  10 11 12 15        committable  13
 *
 * Only the ranges with unprocessed records are kept, so one slow record does not retain the records after it.
 */
import { assert } from '@tidelog/base';

/** A range of records that were delivered together. Only `Progress` modifies it. */
export interface OffsetRange {
  /** The offset of the first unprocessed record in the range. */
  from: number;
  /** The offset after the last record in the range. */
  readonly end: number;
  /** True until the handler releases the range. */
  isActive: boolean;
  /** The neighbors in the list of ranges that have unprocessed records. */
  earlier?: OffsetRange | undefined;
  later?: OffsetRange | undefined;
}

export class Progress {
  /** The ends of the list of ranges that have unprocessed records, in offset order. */
  #first: OffsetRange | undefined;
  #last: OffsetRange | undefined;
  #active = 0;
  #next: number;

  /** `offset` is the offset of the first record to deliver. */
  constructor(offset: number) {
    this.#next = offset;
  }

  /** The offset of the first unprocessed record, which is safe to commit. */
  get committable(): number {
    return this.#first?.from ?? this.#next;
  }

  /** The lowest offset that has not been delivered yet. */
  get next(): number {
    return this.#next;
  }

  /** True if no handler holds a range and unprocessed records are waiting to be redelivered. */
  get hasAbandoned(): boolean {
    return this.#active === 0 && this.#first !== undefined;
  }

  /** Records that a range was delivered to a handler. */
  deliver(range: OffsetRange): void {
    assert(range.from >= this.#next, 'records must be delivered in offset order');
    range.earlier = this.#last;
    if (this.#last === undefined) this.#first = range;
    else this.#last.later = range;
    this.#last = range;
    this.#active++;
    this.#next = range.end;
  }

  /** Skips offsets that have no deliverable record: transaction markers, aborted records and compacted gaps. */
  skipTo(offset: number): void {
    this.#next = Math.max(this.#next, offset);
  }

  /** Marks the records of the range below `offset` as processed, unless the range was released. */
  markProcessed(range: OffsetRange, offset: number = range.end): void {
    if (!range.isActive || range.from === range.end || !(offset > range.from)) return;
    range.from = Math.min(offset, range.end);
    if (range.from < range.end) return;
    const { earlier, later } = range;
    if (earlier === undefined) this.#first = later;
    else earlier.later = later;
    if (later === undefined) this.#last = earlier;
    else later.earlier = earlier;
    range.earlier = undefined;
    range.later = undefined;
  }

  /**
   * Records that the handler is done with a range. Its unprocessed records block commits until they are redelivered.
   */
  release(range: OffsetRange): void {
    assert(range.isActive, 'a range must be released only once');
    range.isActive = false;
    this.#active--;
  }
}
