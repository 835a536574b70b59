/** Trims a record batch to the part that a share consumer has acquired. See docs/design/share-groups.md. */
import { Chunks, must, type Steps } from '@tidelog/base';
import { attributeBits, batchHeaderLength, RecordCursor, writeBatchHeader, type BatchHeader } from '@tidelog/protocol';
import type { LogBatch } from './core/log-scan.ts';
import type { OffsetRange } from './core/range-list.ts';

const bytesPerPosition = 8;
/** The index has the position of every 64th record. */
const indexInterval = 64;
const recordsPerStep = 4096;

interface RecordLocation {
  readonly offset: number;
  /** The number of records before this one. */
  readonly index: number;
  /** The number of bytes before this record. */
  readonly position: number;
}

/** The uncompressed records of a batch with a sparse index, so that trimming takes time only for the part it keeps. */
export class IndexedBatch {
  readonly #header: BatchHeader;
  readonly #records: Buffer;
  readonly #positions: readonly number[];

  private constructor(header: BatchHeader, records: Buffer, positions: readonly number[]) {
    this.#header = header;
    this.#records = records;
    this.#positions = positions;
  }

  /** @throws ProtocolError INVALID_RECORD if a record is malformed. */
  static *build(header: BatchHeader, records: Buffer): Steps<IndexedBatch> {
    const positions: number[] = [];
    const cursor = new RecordCursor(records, header);
    for (let index = 0; cursor.next(); index++) {
      if (index % indexInterval === 0) positions.push(cursor.start);
      if (index % recordsPerStep === 0) yield;
    }
    return new IndexedBatch(header, records, positions);
  }

  /** The memory that the batch keeps. A decompressor's buffer can be larger than its output. */
  get retainedBytes(): number {
    return this.#records.buffer.byteLength + bytesPerPosition * this.#positions.length;
  }

  /** Returns the end of the longest range from `firstOffset` that fits into `maxBytes`. The first record is exempt. */
  lastOffsetWithin(firstOffset: number, maxBytes: number): number {
    const first = this.#find((record) => record.offset >= firstOffset);
    const excess = this.#find((record, end) => record.offset > first.offset && end > first.position + maxBytes);
    return excess.offset - 1;
  }

  /**
   * Returns the runs of consecutive records in a range, for at most `maxRecords` records. If the range ends with a gap
   * after those records, the gap follows as an invisible run.
   */
  runsIn({ firstOffset, lastOffset }: OffsetRange, maxRecords: number): LogBatch[] {
    const start = this.#find((record) => record.offset >= firstOffset);
    const record = this.#cursorAt(start.position);
    const runs: { firstOffset: number; lastOffset: number; isVisible: boolean }[] = [];
    for (let index = start.index; index < this.#header.recordCount; index++) {
      if (index - start.index === maxRecords) return runs;
      record.next();
      const { offset } = record;
      if (offset > lastOffset) break;
      const run = runs.at(-1);
      if (run?.lastOffset === offset - 1) run.lastOffset = offset;
      else runs.push({ firstOffset: offset, lastOffset: offset, isVisible: true });
    }
    const gapStart = (runs.at(-1)?.lastOffset ?? firstOffset - 1) + 1;
    if (gapStart <= lastOffset) runs.push({ firstOffset: gapStart, lastOffset, isVisible: false });
    return runs;
  }

  /**
   * Returns an uncompressed batch with only the records between the inclusive bounds, as compaction would leave it.
   * Returns undefined if the stored batch is no larger.
   */
  trim(firstOffset: number, lastOffset: number): Chunks | undefined {
    const start = this.#find((record) => record.offset >= firstOffset);
    const end = this.#find((record) => record.offset > lastOffset);
    const sizeInBytes = batchHeaderLength + end.position - start.position;
    if (sizeInBytes >= this.#header.sizeInBytes) return undefined;
    // Copy the records, so that an unread response does not keep the whole batch in memory.
    const trimmed = Buffer.allocUnsafe(sizeInBytes);
    this.#records.copy(trimmed, batchHeaderLength, start.position, end.position);
    const attributes = this.#header.attributes & ~attributeBits.codec;
    writeBatchHeader(trimmed, Object.assign({}, this.#header, { attributes, recordCount: end.index - start.index }));
    return Chunks.of(trimmed);
  }

  /**
   * Returns the first record that matches, or the end of the batch. All records after a match must match too. `end` is
   * the position after the record.
   */
  #find(matches: (record: RecordCursor, end: number) => boolean): RecordLocation {
    // Find the last index entry before the match, and scan from there.
    let low = 0;
    let high = this.#positions.length - 1;
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      const position = must(this.#positions[middle]);
      const record = this.#cursorAt(position);
      record.next();
      if (matches(record, position + record.end)) high = middle - 1;
      else low = middle;
    }
    const { recordCount, nextOffset } = this.#header;
    const base = this.#positions[low] ?? 0;
    const record = this.#cursorAt(base);
    for (let index = low * indexInterval; index < recordCount; index++) {
      record.next();
      if (matches(record, base + record.end)) return { offset: record.offset, index, position: base + record.start };
    }
    return { offset: nextOffset, index: recordCount, position: this.#records.length };
  }

  #cursorAt(position: number): RecordCursor {
    return new RecordCursor(this.#records.subarray(position), this.#header);
  }
}
