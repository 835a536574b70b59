/**
 * The end of a log in memory: what was appended last, exactly as it was written, so that followers and consumers at the
 * tail are served without a read. Each log has a cap, all logs together a budget; the log that was not appended to or
 * read from for the longest time gives its memory back first. A log that nobody reads, as most followers' are, keeps
 * nothing until somebody does.
 */
import { Chunks } from '@tidelog/core';
import type { AdmittedBatch } from '../core/admission.ts';
import { LruList, type LruNode } from '../core/lru-list.ts';
import { largeBytes, TailMemory, type Block } from './tail-memory.ts';

/** Of the budget, what may lie ready for the next appends. */
const shareFree = 1 / 8;
/** What a log keeps is in so many blocks at least, since they are given back one by one. */
const blocksPerLogMin = 8;

/**
 * A log whose appends are large keeps no more: they are in memory of V8's, outlive its young generation here, and are
 * gone only after a collection of the whole heap.
 */
const largeAppendsMaxBytes = 4 * 1024 * 1024;

/** However small they are: each is an object that the garbage collector has to move. */
const unreadAppendsMax = 4096;

/** What one append brought, once it is written. */
export interface Appended {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly records: Chunks;
  readonly batches: readonly AdmittedBatch[];
}

/** One append: a small object, since there may be hundreds of thousands. */
interface TailEntry {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly block: Block;
  /** Where its records are in the block. */
  readonly position: number;
  readonly byteLength: number;
  /** Undefined when it is one batch. */
  readonly batches: readonly AdmittedBatch[] | undefined;
}

export interface TailRead {
  readonly offset: number;
  readonly maxBytes: number;
  readonly minOneBatch: boolean;
  readonly upTo: number;
}

export interface TailData {
  readonly records: Chunks;
  readonly firstOffset: number;
  /** For a reader who is done with the records: their memory may then be used for others. */
  readonly release?: () => void;
}

export class TailBudget {
  readonly #max: number;
  readonly maxPerLog: number;
  readonly memory: TailMemory;
  readonly #tails = new LruList<Tail>();
  bytes = 0;

  constructor({ total, perLog }: { readonly total: number; readonly perLog: number }) {
    this.#max = total;
    this.maxPerLog = Math.min(total, perLog);
    this.memory = new TailMemory(total * shareFree);
  }

  /** What a log may keep that ends with these records. */
  maxBytesWith({ byteLength }: Chunks): number {
    return byteLength < largeBytes ? this.maxPerLog : Math.min(this.maxPerLog, largeAppendsMaxBytes);
  }

  touch(tail: Tail): void {
    this.#tails.touch(tail);
  }

  grow(tail: Tail, bytes: number): void {
    this.bytes += bytes;
    for (const other of this.#tails) {
      if (this.bytes <= this.#max) return;
      if (other === tail) continue;
      while (this.bytes > this.#max && other.dropFirst());
    }
  }

  shrink(bytes: number): void {
    this.bytes -= bytes;
  }

  forget(tail: Tail): void {
    this.#tails.remove(tail);
  }
}

export class Tail implements LruNode<Tail> {
  older: Tail | undefined;
  newer: Tail | undefined;
  readonly #budget: TailBudget;
  #kept: (TailEntry | undefined)[] = [];
  /** Entries before it are gone; their slots are cut off now and then. */
  #start = 0;
  #heldBytes = 0;
  /** Appended since the last read. */
  #unreadBytes = 0;
  #unreadAppends = 0;

  constructor(budget: TailBudget) {
    this.#budget = budget;
  }

  add({ firstOffset, lastOffset, records, batches }: Appended): void {
    const { memory, maxPerLog } = this.#budget;
    const { byteLength } = records;
    this.#unreadBytes += byteLength;
    this.#unreadAppends++;
    if (this.#unreadBytes > maxPerLog || this.#unreadAppends > unreadAppendsMax) {
      if (this.#kept.length > 0) this.clear();
      return;
    }
    this.#budget.touch(this);
    const block = memory.keep(records, this.#kept[this.#kept.length - 1]?.block, maxPerLog / blocksPerLogMin);
    this.#kept.push({
      firstOffset,
      lastOffset,
      block,
      position: block.usedBytes - byteLength,
      byteLength,
      batches: batches.length > 1 ? batches : undefined,
    });
    if (block.appends++ > 0) return;
    this.#heldBytes += block.heldBytes;
    const maxBytes = this.#budget.maxBytesWith(records);
    while (this.#heldBytes > maxBytes && this.#start < this.#kept.length - 1) this.dropFirst();
    this.#budget.grow(this, block.heldBytes);
  }

  /** Records from the batch that holds the offset on, or undefined when it is not in memory. */
  read({ offset, maxBytes, minOneBatch, upTo }: TailRead): TailData | undefined {
    this.#unreadBytes = 0;
    this.#unreadAppends = 0;
    const first = this.#kept[this.#start];
    if (first === undefined || offset < first.firstOffset) return undefined;
    let index = this.#find(offset);
    let kept = this.#kept[index];
    // An offset between two appends (compacted away at the leader) is answered with what follows it.
    if (kept !== undefined && offset > kept.lastOffset) kept = this.#kept[++index];
    if (kept === undefined) return undefined;
    this.#budget.touch(this);
    if (kept.firstOffset >= upTo) return { records: Chunks.empty, firstOffset: offset };
    const range = rangeOf(kept, offset, upTo);
    if (range.length < range.firstBatchLength || (range.firstBatchLength > maxBytes && !minOneBatch)) {
      return { records: Chunks.empty, firstOffset: offset };
    }
    let left = Math.max(maxBytes, range.firstBatchLength);
    const taken = new ReadResultBuilder();
    left -= taken.add(kept, range.start, Math.min(left, range.length));
    for (index++; left > 0; index++) {
      const next = this.#kept[index];
      if (next === undefined || next.firstOffset >= upTo) break;
      const length = next.lastOffset < upTo ? next.byteLength : rangeOf(next, next.firstOffset, upTo).length;
      if (length > left && next.batches === undefined) break;
      left -= taken.add(next, 0, Math.min(left, length));
      if (length !== next.byteLength) break;
    }
    return { ...taken.end(), firstOffset: range.firstOffset };
  }

  /**
   * Forgets what reaches to or beyond the offset. An append that is cut in its middle takes all before it along: what
   * follows would else stand behind a gap, and readers take gaps for records that were compacted away.
   */
  truncateTo(offset: number): void {
    const straddling = this.#kept[this.#find(offset)];
    if (straddling !== undefined && straddling.firstOffset < offset && straddling.lastOffset >= offset)
      return this.clear();
    for (
      let last = this.#kept.at(-1);
      this.#kept.length > this.#start && last !== undefined;
      last = this.#kept.at(-1)
    ) {
      if (last.lastOffset < offset) return;
      this.#kept.pop();
      this.#release(last);
    }
  }

  /** Forgets what begins below the offset. */
  dropBelow(offset: number): void {
    for (let first = this.#kept[this.#start]; first !== undefined && first.firstOffset < offset;) {
      this.dropFirst();
      first = this.#kept[this.#start];
    }
  }

  clear(): void {
    for (const kept of this.#kept) if (kept !== undefined) this.#release(kept);
    this.#kept = [];
    this.#start = 0;
    this.#budget.forget(this);
  }

  /** Forgets the oldest append; false when there was none. */
  dropFirst(): boolean {
    const first = this.#kept[this.#start];
    if (first === undefined) return false;
    this.#release(first);
    this.#kept[this.#start] = undefined;
    this.#start++;
    if (this.#start === this.#kept.length) this.clear();
    if (this.#start < 64 || this.#start * 2 < this.#kept.length) return true;
    this.#kept = this.#kept.slice(this.#start);
    this.#start = 0;
    return true;
  }

  #find(offset: number): number {
    let low = this.#start;
    let high = this.#kept.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if ((this.#kept[middle]?.firstOffset ?? Infinity) <= offset) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  #release({ block }: TailEntry): void {
    if (--block.appends > 0) return;
    this.#heldBytes -= block.heldBytes;
    this.#budget.shrink(block.heldBytes);
    this.#budget.memory.release(block);
  }
}

/** What a reader is given: a piece for each run of appends that stand one behind the other in a block. */
class ReadResultBuilder {
  readonly #pieces: Buffer[] = [];
  readonly #pinned: Block[] = [];
  #block: Block | undefined;
  #start = 0;
  #end = 0;

  /** Part of an append; gives how long it is. */
  add({ block, position }: TailEntry, start: number, length: number): number {
    const from = position + start;
    if (block !== this.#block || from !== this.#end) {
      this.#endPiece();
      if (block !== this.#block) {
        block.readers++;
        this.#pinned.push(block);
      }
      this.#block = block;
      this.#start = from;
    }
    this.#end = from + length;
    return length;
  }

  end(): { readonly records: Chunks; readonly release: () => void } {
    this.#endPiece();
    const release = (): void => {
      for (const block of this.#pinned) block.readers--;
    };
    return { records: Chunks.from(this.#pieces), release };
  }

  #endPiece(): void {
    if (this.#block === undefined) return;
    for (const piece of this.#block.bytes.slice(this.#start, this.#end).pieces) this.#pieces.push(piece);
  }
}

/** Where in one append the batch that holds the offset begins, and how much from there on lies below `upTo`. */
function rangeOf(
  kept: TailEntry,
  offset: number,
  upTo: number,
): { start: number; length: number; firstBatchLength: number; firstOffset: number } {
  const { batches, byteLength, firstOffset } = kept;
  if (batches === undefined) {
    return { start: 0, length: byteLength, firstBatchLength: byteLength, firstOffset };
  }
  let start = 0;
  let index = 0;
  for (; index < batches.length - 1; index++) {
    const batch = batches[index];
    if (batch === undefined || batch.lastOffset >= offset) break;
    start += batch.sizeInBytes;
  }
  const first = batches[index];
  let length = 0;
  for (let i = index; i < batches.length; i++) {
    const batch = batches[i];
    if (batch === undefined || batch.firstOffset >= upTo) break;
    length += batch.sizeInBytes;
  }
  return {
    start,
    length,
    firstBatchLength: first?.sizeInBytes ?? 0,
    firstOffset: first?.firstOffset ?? firstOffset,
  };
}
