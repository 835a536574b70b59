/**
 * The fetched batches of one partition, from their arrival until their records are delivered. The queue owns their
 * memory and decodes them. It has no position: `PartitionBuffer` passes the offset to continue from.
 *
 *   accept ──▶ buffered ──take──▶ leased ──dropLeasedRanges──▶ released
 *                 ▲                 │
 *                 └───── rewind ────┘
 */
import { assert, Chunks, must } from '@tidelog/base';
import {
  batchesOf,
  BatchRecord,
  defaultMaxRecordsBytes,
  ProtocolError,
  recordCursor,
  verifyCrc,
  VisibleBatches,
  type BatchHeader,
  type BatchSlice,
  type Fetch,
  type RecordCursor,
  type ResponseOf,
} from '@tidelog/protocol';
import { KafkaError } from '../kafka-error.ts';
import { BatchRange } from './batch-range.ts';

export type FetchedPartition = ResponseOf<typeof Fetch>['responses'][number]['partitions'][number];

/** The maximum fetched size of the records that a handler takes at once. */
export const maxLeaseBytes = 1024 * 1024;
/**
 * The maximum decoded size of the records that a handler takes at once. The limit on fetched bytes is not enough,
 * because decompression and decoding can make records thousands of times larger.
 */
const maxDecompressedLeaseBytes = 16 * 1024 * 1024;
const heapBytesPerRecord = 100;
const heapBytesPerHeader = 250;

export type OneOrMore<T> = [T, ...T[]];

export interface AcceptOptions {
  readonly isReadCommitted: boolean;
  /** The bytes that the consumer has fetched so far, across all partitions. */
  readonly fetchedBytes: number;
  readonly maxBufferedBytes: number;
  readonly maxDecompressedBytes?: number | undefined;
}

export class BatchQueue {
  #ranges: BatchRange[] = [];
  /** The ranges that the latest lease has removed from `#ranges`, for as long as `rewind` may restore them. */
  #leasedRanges: BatchRange[] = [];
  #leasedBytes = 0;
  #bufferedBytes = 0;
  #bufferedRecords = 0;
  #gaps = 0;
  #takenEpoch = -1;
  #maxDecompressedBytes = defaultMaxRecordsBytes;
  /** The read position in the first range: the current batch's cursor and leader epoch, and the batches after it. */
  #reading: { cursor: RecordCursor; leaderEpoch: number; rest: Iterator<BatchSlice, void> } | undefined;
  readonly #name: string;
  readonly #onReleased: () => void;

  constructor(partitionName: string, onReleased: () => void) {
    this.#name = partitionName;
    this.#onReleased = onReleased;
  }

  get bufferedBytes(): number {
    return this.#bufferedBytes;
  }

  /** The bytes that count toward `maxBufferedBytes`: the buffered ones, and those that a `rewind` may restore. */
  get retainedBytes(): number {
    return this.#bufferedBytes + this.#leasedBytes;
  }

  /**
   * The number of buffered records that are not delivered yet. After a seek into a compacted batch it is an estimate.
   */
  get bufferedRecords(): number {
    return this.#bufferedRecords;
  }

  /** How many fetched batches had missing offsets before or in them, as compaction leaves them. */
  get gaps(): number {
    return this.#gaps;
  }

  /** The leader epoch of the last record that `take` has returned. */
  get takenEpoch(): number {
    return this.#takenEpoch;
  }

  get last(): Pick<BatchRange, 'nextOffset' | 'leaderEpoch'> | undefined {
    return this.#ranges.at(-1);
  }

  /**
   * Appends the batches that end after `from`. At a checksum mismatch, it keeps the earlier batches and throws.
   *
   * If this partition is paused or much slower than the others, its batches are copied. A batch otherwise keeps its
   * whole fetch response in memory, so a few small batches could retain far more than `maxBufferedBytes`.
   */
  accept(
    records: Chunks,
    abortedTransactions: FetchedPartition['abortedTransactions'],
    { from, isPaused }: { readonly from: number; readonly isPaused: boolean },
    { isReadCommitted, fetchedBytes, maxBufferedBytes, maxDecompressedBytes }: AcceptOptions,
  ): void {
    this.#maxDecompressedBytes = maxDecompressedBytes ?? defaultMaxRecordsBytes;
    const [oldest] = this.#ranges;
    const isSlow = oldest !== undefined && fetchedBytes - oldest.source.fetchedAt > maxBufferedBytes;
    const isCopied = isSlow || isPaused;
    const kept = isCopied ? Chunks.of(Buffer.concat(records.pieces)) : records;
    const visible = isReadCommitted ? new VisibleBatches(abortedTransactions) : undefined;
    const source = { records: kept, isCopied, fetchedAt: fetchedBytes };
    const ranges: BatchRange[] = [];
    let restBytes = kept.byteLength;
    try {
      for (const batch of batchesOf(kept)) {
        const { header, bytes } = batch;
        if (!verifyCrc(bytes, 0, header)) throw corruptBatch(this.#name, header);
        const isVisible = visible?.has(header, bytes) ?? !header.isControl;
        const position = ranges.at(-1)?.nextOffset ?? from;
        if (header.nextOffset <= position) continue;
        if (header.recordCount < header.nextOffset - Math.min(header.baseOffset, position)) this.#gaps++;
        if (ranges.at(-1)?.canAdd(batch) !== true) ranges.push(new BatchRange(source, batch));
        must(ranges.at(-1)).add(batch, { isVisible });
        restBytes -= bytes.byteLength;
      }
      // Apache Kafka may end a response with a partial batch, which the consumer fetches again later.
      ranges.at(-1)?.pad(restBytes);
    } finally {
      for (const range of ranges) this.#append(range, from);
    }
  }

  /** Removes the records of one lease, starting at `from`. Returns undefined if the queue has none. */
  take(from: number, maxRecords: number): OneOrMore<BatchRecord> | undefined {
    const first = this.#first(from);
    this.dropLeasedRanges();
    if (first === undefined) {
      this.#bufferedRecords = 0;
      assert(this.#bufferedBytes === 0, 'an empty batch queue must hold no bytes');
      return undefined;
    }
    const records: OneOrMore<BatchRecord> = [first];
    let decompressedBytes = heapBytesOf(first);
    while (
      records.length < maxRecords &&
      this.#leasedBytes < maxLeaseBytes &&
      decompressedBytes < maxDecompressedLeaseBytes
    ) {
      const record = this.#nextIfDecodable(from);
      if (record === undefined) break;
      records.push(record);
      decompressedBytes += heapBytesOf(record);
    }
    this.#bufferedRecords -= records.length;
    return records;
  }

  /** Buffers the records from `offset` again. Empties the queue if they are not all in memory and intact. */
  rewind(offset: number): void {
    const kept = this.#rangesFrom(offset);
    this.clear();
    for (const range of kept) this.#append(range, offset);
  }

  clear(): void {
    this.#ranges = [];
    this.#leasedRanges = [];
    this.#bufferedBytes = 0;
    this.#bufferedRecords = 0;
    this.#leasedBytes = 0;
    this.#reading = undefined;
  }

  dropLeasedRanges(): void {
    if (this.#leasedBytes === 0) return;
    this.#leasedRanges = [];
    this.#leasedBytes = 0;
    this.#onReleased();
  }

  /** Releases the fetch responses, which a long pause would otherwise keep in memory. */
  copy(): void {
    if (this.#ranges[0]?.source.isCopied === false) this.#reading = undefined;
    for (const range of this.#ranges) range.copy();
  }

  #append(range: BatchRange, from: number): void {
    this.#bufferedBytes += range.heldBytes;
    this.#bufferedRecords += range.countFrom(this.last?.nextOffset ?? from);
    // At the end of the log, each response can have a single small batch. The first range may be open for reading.
    const isMerged = this.#ranges.length > 1 && must(this.#ranges.at(-1)).tryMerge(range);
    if (!isMerged) this.#ranges.push(range);
  }

  #rangesFrom(offset: number): BatchRange[] {
    const read = this.#leasedRanges.concat(this.#ranges.slice(0, 1));
    if ((read[0]?.baseOffset ?? Infinity) > offset) return [];
    const unprocessed = read.filter(({ nextOffset }) => nextOffset > offset);
    if (!unprocessed.every((range) => range.isIntactFrom(offset))) return [];
    return unprocessed.concat(this.#ranges.slice(1));
  }

  /** Returns the next visible record at or after `from`. A fetched batch may start before the requested offset. */
  #next(from: number): BatchRecord | undefined {
    for (;;) {
      const [range] = this.#ranges;
      if (range === undefined) return undefined;
      let reading = this.#reading ?? this.#openNext(range.visibleFrom(from));
      // If a cursor throws, the next call must decode its batch again instead of continuing after the failure.
      this.#reading = undefined;
      while (reading !== undefined) {
        const { cursor } = reading;
        while (cursor.next()) {
          if (cursor.offset < from) continue;
          this.#reading = reading;
          this.#takenEpoch = reading.leaderEpoch;
          return new BatchRecord(cursor);
        }
        reading = this.#openNext(reading.rest);
      }
      this.#ranges.shift();
      this.#bufferedBytes -= range.heldBytes;
      this.#leasedRanges.push(range);
      this.#leasedBytes += range.heldBytes;
    }
  }

  #openNext(rest: Iterator<BatchSlice, void>) {
    const { done, value: batch } = rest.next();
    if (done === true) return undefined;
    const cursor = recordCursor(batch.bytes, batch.header, { maxBytes: this.#maxDecompressedBytes });
    return { cursor, leaderEpoch: batch.header.partitionLeaderEpoch, rest };
  }

  #first(from: number): BatchRecord | undefined {
    try {
      return this.#next(from);
    } catch (cause) {
      if (!(cause instanceof ProtocolError)) throw cause;
      throw new KafkaError('CORRUPT_MESSAGE', `Cannot decode a batch of ${this.#name}: ${cause.message}`, { cause });
    }
  }

  /** Ends a lease before a batch that cannot be decoded. Throwing would lose the records that the lease has so far. */
  #nextIfDecodable(from: number): BatchRecord | undefined {
    try {
      return this.#next(from);
    } catch {
      // The next `take` decodes the batch again and throws the error.
      return undefined;
    }
  }
}

function corruptBatch(partitionName: string, { baseOffset }: BatchHeader): KafkaError {
  const text = `The record batch at offset ${baseOffset} of ${partitionName} is corrupt: its checksum does not match`;
  return new KafkaError('CORRUPT_MESSAGE', text);
}

/** Estimates the memory that a record takes once it is delivered with its headers. */
export function heapBytesOf({ size, headerCount }: BatchRecord): number {
  return size + heapBytesPerRecord + heapBytesPerHeader * headerCount;
}
