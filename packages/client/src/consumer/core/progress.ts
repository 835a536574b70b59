/**
 * Tracks which offsets of a partition are processed. Records are delivered in order but may finish in any order. The
 * committable offset is that of the first unprocessed record.
 *
 *   delivered   [10 11] [12 13 14] [15]        finished  10 11 12 15        committable  13
 */
import { assert } from '@tidelog/core';

/** A range of records that were delivered together. Only `Progress` modifies it. */
export interface OffsetRange {
  /** The offset of the first unprocessed record in the range. */
  from: number;
  /** The offset after the last record in the range. */
  readonly end: number;
  /** True while a handler holds the range, until it is finished or abandoned. */
  isActive: boolean;
}

export class Progress {
  /** The delivered ranges in offset order. `#head` is the index of the first unfinished one. */
  #open: OffsetRange[] = [];
  #head = 0;
  #active = 0;
  #next: number;

  /** `offset` is the offset of the first record to deliver. */
  constructor(offset: number) {
    this.#next = offset;
  }

  /** The offset of the first unprocessed record, which is safe to commit. */
  get committable(): number {
    return this.#open[this.#head]?.from ?? this.#next;
  }

  /** The lowest offset that has not been delivered yet. */
  get next(): number {
    return this.#next;
  }

  /** True if no handler holds a range. */
  get isIdle(): boolean {
    return this.#active === 0;
  }

  /** True if no handler is active and abandoned records are waiting to be redelivered. */
  get hasAbandoned(): boolean {
    return this.isIdle && this.#head < this.#open.length;
  }

  /** Records that a range was delivered to a handler. */
  deliver(range: OffsetRange): void {
    assert(range.from >= this.#next, 'records must be delivered in offset order');
    this.#open.push(range);
    this.#active++;
    this.#next = range.end;
  }

  /** Skips offsets that have no deliverable record: transaction markers, aborted records and compacted gaps. */
  skipTo(offset: number): void {
    this.#next = Math.max(this.#next, offset);
  }

  /** Marks the records of the range below `offset` as processed. */
  finish(range: OffsetRange, offset: number = range.end): void {
    if (!range.isActive) return;
    range.from = Math.min(Math.max(range.from, offset), range.end);
    if (range.from < range.end) return;
    this.#end(range);
    while (isFinished(this.#open[this.#head])) this.#head++;
    if (this.#head === this.#open.length) this.#open = [];
    else if (this.#head < 1024) return;
    else this.#open.splice(0, this.#head);
    this.#head = 0;
  }

  /** Releases a range without finishing it. Its unprocessed records block commits until they are redelivered. */
  abandon(range: OffsetRange): void {
    if (range.isActive) this.#end(range);
  }

  #end(range: OffsetRange): void {
    range.isActive = false;
    this.#active--;
  }
}

function isFinished(range: OffsetRange | undefined): boolean {
  return range !== undefined && range.from === range.end;
}
