/**
 * Consecutive record batches of one partition, which stay unparsed until they are delivered. The objects of a parsed
 * batch take about 600 bytes, several times the size of a batch with one small record.
 */
import { Chunks } from '@tidelog/base';
import { batchesOf, verifyCrc, type BatchSlice } from '@tidelog/protocol';

/** A range is released as a whole, so only a single batch may exceed this size. */
const maxRangeBytes = 16 * 1024;
/** Ranges of different fetch responses are merged if both are smaller than this. */
const minRangeBytes = 4 * 1024;

export interface RangeSource {
  /** The partition's records in a fetch response. */
  readonly records: Chunks;
  /** False if `records` is a part of the response, and so keeps all of it in memory. */
  readonly isCopied: boolean;
  /**
   * The total number of bytes that the consumer had fetched, across all partitions, when the response arrived.
   * Comparing it with the current total shows whether this partition is consumed much more slowly than the others.
   */
  readonly fetchedAt: number;
}

export class BatchRange {
  #source: RangeSource;
  #start: number;
  #end: number;
  #paddingBytes = 0;
  #nextOffset = 0;
  #leaderEpoch = -1;
  #visibleRecords = 0;
  /** The base offsets of the aborted batches, with read_committed. */
  #aborted: number[] | undefined;
  readonly baseOffset: number;

  /** Creates an empty range that starts at a batch of `source`. */
  constructor(source: RangeSource, { header, position }: BatchSlice) {
    this.#source = source;
    this.#start = position;
    this.#end = position;
    this.baseOffset = header.baseOffset;
  }

  get source(): RangeSource {
    return this.#source;
  }

  get nextOffset(): number {
    return this.#nextOffset;
  }

  /** The leader epoch of the last batch. */
  get leaderEpoch(): number {
    return this.#leaderEpoch;
  }

  /** The bytes that are released when the range has been read. */
  get heldBytes(): number {
    return this.#end - this.#start + this.#paddingBytes;
  }

  get #bytes(): Chunks {
    return this.#source.records.slice(this.#start, this.#end);
  }

  canAdd({ header, position }: BatchSlice): boolean {
    return position === this.#end && this.heldBytes + header.sizeInBytes <= maxRangeBytes;
  }

  add({ header }: BatchSlice, { isVisible }: { readonly isVisible: boolean }): void {
    this.#end += header.sizeInBytes;
    this.#nextOffset = header.nextOffset;
    this.#leaderEpoch = header.partitionLeaderEpoch;
    if (isVisible) this.#visibleRecords += header.recordCount;
    else if (!header.isControl) (this.#aborted ??= []).push(header.baseOffset);
  }

  /** Counts bytes of the response that belong to no range, but stay in memory with this one. */
  pad(bytes: number): void {
    this.#paddingBytes += bytes;
  }

  /** Appends a copy of the following range if both are small. Returns false otherwise. */
  tryMerge(next: BatchRange): boolean {
    if (Math.max(this.heldBytes, next.heldBytes) >= minRangeBytes) return false;
    this.#copyFrom([...this.#bytes.pieces, ...next.#bytes.pieces]);
    this.#paddingBytes += next.#paddingBytes;
    this.#nextOffset = next.#nextOffset;
    this.#leaderEpoch = next.#leaderEpoch;
    this.#visibleRecords += next.#visibleRecords;
    if (next.#aborted !== undefined) (this.#aborted ??= []).push(...next.#aborted);
    return true;
  }

  /** Releases the fetch response by copying the batches, unless they are a copy already. */
  copy(): void {
    if (!this.#source.isCopied) this.#copyFrom(this.#bytes.pieces);
  }

  /** Yields the batches that end after `offset`, except for control batches and aborted batches. */
  *visibleFrom(offset: number): Generator<BatchSlice, void, undefined> {
    for (const batch of batchesOf(this.#bytes)) {
      const { baseOffset, nextOffset, isControl } = batch.header;
      if (nextOffset > offset && !isControl && this.#aborted?.includes(baseOffset) !== true) yield batch;
    }
  }

  /** Counts the visible records from `offset`. The result is an estimate if the offset is within a compacted batch. */
  countFrom(offset: number): number {
    if (offset <= this.baseOffset) return this.#visibleRecords;
    let count = 0;
    for (const { header } of this.visibleFrom(offset))
      count += Math.min(header.recordCount, header.nextOffset - offset);
    return count;
  }

  /** Returns false if a handler has modified a key or value in place, in a batch that ends after `offset`. */
  isIntactFrom(offset: number): boolean {
    return this.visibleFrom(offset).every(({ bytes, header }) => verifyCrc(bytes, 0, header));
  }

  #copyFrom(pieces: readonly Uint8Array[]): void {
    // A slice of Node's buffer pool would keep its whole slab in memory.
    const copy = Buffer.allocUnsafeSlow(pieces.reduce((sum, { length }) => sum + length, 0));
    this.#start = 0;
    this.#end = 0;
    for (const piece of pieces) {
      copy.set(piece, this.#end);
      this.#end += piece.length;
    }
    this.#source = { records: Chunks.of(copy), isCopied: true, fetchedAt: this.#source.fetchedAt };
  }
}
