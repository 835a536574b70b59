/**
 * Tracks which offsets of a partition are processed. Records are delivered in order but may finish in any order. The
 * committable offset is that of the first unprocessed record.
 *
 *   delivered   [10 11] [12 13 14] [15]        processed  10 11 12 15        committable  13
 *
 * Only the ranges with unprocessed records are kept, so one slow record does not retain the records after it. The
 * records that have finished early, such as 15, are passed on to the next `Progress`, which does not deliver them.
 */
import { assert, must } from '@tidelog/base';
import { distanceBits, maxReadAheadBits, maxUnfinishedOffsets, type UnfinishedOffsets } from './finished-ranges.ts';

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
  /** What an earlier run or consumer has left unfinished. */
  readonly #inherited: UnfinishedOffsets;
  readonly #inheritedEnd: number;
  /** The offset after the last record that has finished before an earlier one. */
  #finishedEnd: number;
  /** The bits that the distances between the ranges in the list take in a commit. */
  #distanceBits = 0;

  /** `offset` is the offset of the first record to deliver, unless `inherited` shows that it has finished. */
  constructor(offset: number, inherited: UnfinishedOffsets = []) {
    this.#next = offset;
    this.#inherited = inherited;
    this.#inheritedEnd = inherited.at(-1) ?? 0;
    this.#finishedEnd = this.#inheritedEnd;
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

  /** The offset after the last finished record beyond `committable`. Undefined if there is no such record. */
  get finishedEnd(): number | undefined {
    return this.#finishedEnd > this.committable ? this.#finishedEnd : undefined;
  }

  /** True if `unfinished` will fit in a commit even after one more record is delivered on its own. */
  get canReadAhead(): boolean {
    return this.#distanceBits <= maxReadAheadBits || this.#next < this.#inheritedEnd;
  }

  /** Lists the offsets from `committable` that are not finished. Returns an empty list if no later record is. */
  unfinished(): UnfinishedOffsets {
    const end = this.finishedEnd;
    if (end === undefined) return [];
    const offsets: number[] = [];
    const add = (from: number, to: number): void => {
      let offset = this.firstUnfinishedFrom(from);
      while (offset < to && offsets.length < maxUnfinishedOffsets) {
        offsets.push(offset);
        offset = this.firstUnfinishedFrom(offset + 1);
      }
    };
    for (let range = this.#first; range !== undefined && range.from < end; range = range.later)
      add(range.from, Math.min(range.end, end));
    add(this.#next, end);
    add(end, end + 1);
    return offsets;
  }

  /** Skips the offsets that an earlier run or consumer has finished. */
  firstUnfinishedFrom(offset: number): number {
    if (offset >= this.#inheritedEnd) return offset;
    let low = 0;
    let high = this.#inherited.length - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (must(this.#inherited[middle]) < offset) low = middle + 1;
      else high = middle;
    }
    return must(this.#inherited[low]);
  }

  /** Records that a range was delivered to a handler. */
  deliver(range: OffsetRange): void {
    assert(range.from >= this.#next, 'records must be delivered in offset order');
    range.earlier = this.#last;
    this.#distanceBits += bitsBetween(this.#last, range);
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
    this.#distanceBits += bitsBetween(earlier, later) - bitsBetween(earlier, range) - bitsBetween(range, later);
    if (earlier !== undefined) this.#finishedEnd = Math.max(this.#finishedEnd, range.end);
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

function bitsBetween(earlier: OffsetRange | undefined, later: OffsetRange | undefined): number {
  return earlier === undefined || later === undefined ? 0 : distanceBits(later.end - earlier.end);
}
