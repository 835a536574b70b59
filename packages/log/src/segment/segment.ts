/**
 * One log segment: the batches in `<base>.log` and their indexes. It tracks the accepted size and the written size
 * separately. Index entries are added when a batch is written, per batch as in Kafka 4.3. Once more than
 * index.interval.bytes follow the last entry, the offset index gets the batch's last offset and position, and the time
 * index gets the largest timestamp so far and its offset.
 */
import { DiskError, type DiskFile, type OpenMode } from '@tidelog/core';
import { readBatchHeader } from '@tidelog/protocol';
import { Chunks } from '@tidelog/core';
import { BatchScan } from './batch-scan.ts';
import type { AdmittedBatch } from '../core/admission.ts';
import { CheckedBytes } from '../core/checked-bytes.ts';
import { offsetName, suffixes } from '../core/segment-names.ts';
import type { FileHandles } from './file-handles.ts';
import type { IndexCache } from './index-cache.ts';
import { IndexFile } from './index-file.ts';
import { TransactionIndexFile } from './transaction-index-file.ts';

/** The read size for scanning batch headers. */
const scanBytes = 64 * 1024;

export interface SegmentHost {
  readonly handles: FileHandles;
  readonly cache: IndexCache;
}

export interface SegmentStart {
  readonly directory: string;
  readonly baseOffset: number;
  /** The size of the .log file. */
  readonly sizeInBytes: number;
  readonly createdAt: number;
  readonly jitterMs: number;
  readonly hasTxnIndex: boolean;
  /** A temporary suffix, such as `.cleaned`, for the file names until the segment joins the log. */
  readonly suffix?: string;
}

export type WrittenBatch = Pick<AdmittedBatch, 'sizeInBytes' | 'lastOffset' | 'maxTimestamp'>;

export interface ReadPosition {
  readonly position: number;
  /** True if the position came from the index. Otherwise it is 0 or the end of the previous read. */
  readonly isIndexed: boolean;
}

interface TimestampOffset {
  readonly timestamp: number;
  /** The last offset of the first batch with this timestamp. */
  readonly offset: number;
}

const noTimestamp: TimestampOffset = { timestamp: -1, offset: -1 };

export class Segment {
  readonly baseOffset: number;
  readonly createdAt: number;
  readonly jitterMs: number;
  readonly offsetIndex: IndexFile;
  readonly timeIndex: IndexFile;
  readonly transactions: TransactionIndexFile;
  checked: CheckedBytes;
  /** The size of all accepted batches, including those that are not written yet. */
  sizeInBytes: number;
  /** The size of the batches that are written to the file. */
  writtenBytes: number;
  modifiedAt: number;
  /** True if a failed write may have left bytes after `writtenBytes`. They are truncated before the next write. */
  needsTrim = false;
  readonly #directory: string;
  #suffix: string;
  #path: string;
  readonly #handles: FileHandles;
  #firstTimestamp: number | undefined;
  #newest: TimestampOffset | undefined;
  #bytesSinceEntry = 0;
  /** The end of the last file read. A sequential read starts there without an index lookup. */
  #cursor: { readonly offset: number; readonly position: number } | undefined;

  constructor(start: SegmentStart, host: SegmentHost) {
    this.baseOffset = start.baseOffset;
    this.createdAt = start.createdAt;
    this.modifiedAt = start.createdAt;
    this.jitterMs = start.jitterMs;
    this.sizeInBytes = start.sizeInBytes;
    this.writtenBytes = start.sizeInBytes;
    this.checked = new CheckedBytes(start.sizeInBytes);
    this.#directory = start.directory;
    this.#suffix = start.suffix ?? '';
    this.#path = this.pathOf(suffixes.log);
    this.#handles = host.handles;
    const transactionsPath = (): string => this.pathOf(suffixes.txnIndex);
    this.transactions = new TransactionIndexFile(transactionsPath, host.handles, start.hasTxnIndex);
    this.offsetIndex = new IndexFile('offset', this.pathOf(suffixes.index), host);
    this.timeIndex = new IndexFile('time', this.pathOf(suffixes.timeIndex), host);
    if (start.sizeInBytes === 0) this.#startEmpty();
  }

  get path(): string {
    return this.#path;
  }

  pathOf(suffix: string): string {
    return `${this.#directory}/${offsetName(this.baseOffset)}${suffix}${this.#suffix}`;
  }

  /** Returns the .log file. The handle is valid only during the current event loop iteration. */
  file(mode: OpenMode): DiskFile {
    return this.#handles.get(this.#path, mode);
  }

  use<T>(mode: OpenMode, operation: (file: DiskFile) => Promise<T>): Promise<T> {
    return this.#handles.use(this.#path, mode, operation);
  }

  /** The largest timestamp of the first batch, from which segment.ms is measured. -1 if there is none. */
  get firstTimestamp(): number {
    if (this.#firstTimestamp === undefined) {
      const head = this.file('read').read(0, 61);
      this.#firstTimestamp = readBatchHeader(Chunks.of(head))?.maxTimestamp ?? -1;
    }
    return this.#firstTimestamp;
  }

  /** The largest timestamp in the segment and its offset. */
  get newest(): TimestampOffset {
    if (this.#newest === undefined) {
      const { last } = this.timeIndex;
      this.#newest = last === undefined ? noTimestamp : { timestamp: last.key, offset: last.value + this.baseOffset };
    }
    return this.#newest;
  }

  /** The largest timestamp in the segment, or -1 if no batch has one. */
  get maxTimestamp(): number {
    return this.newest.timestamp;
  }

  /** Updates the segment for an append that was accepted but is not written yet. */
  onAccepted(bytes: number, maxTimestamp: number): void {
    if (this.sizeInBytes === 0) this.#firstTimestamp = maxTimestamp;
    this.sizeInBytes += bytes;
  }

  /** Updates the size and the indexes for a batch that was written at the end of the file. */
  onWritten(batch: WrittenBatch, indexIntervalBytes: number): void {
    if (batch.maxTimestamp > this.maxTimestamp) {
      this.#newest = { timestamp: batch.maxTimestamp, offset: batch.lastOffset };
    }
    if (this.#bytesSinceEntry > indexIntervalBytes) {
      this.offsetIndex.append(batch.lastOffset - this.baseOffset, this.writtenBytes);
      this.#indexTime();
      this.#bytesSinceEntry = 0;
    }
    this.writtenBytes += batch.sizeInBytes;
    if (this.sizeInBytes < this.writtenBytes) this.sizeInBytes = this.writtenBytes;
    this.#bytesSinceEntry += batch.sizeInBytes;
  }

  /** Discards the appends that were accepted but not written. */
  revertToWritten(): void {
    this.sizeInBytes = this.writtenBytes;
    if (this.writtenBytes === 0) this.#startEmpty();
  }

  /** Adds the largest timestamp to the time index when the segment becomes inactive. Recovery may supply the value. */
  seal(found?: TimestampOffset): void {
    this.#newest = found ?? this.#newest;
    if (this.sizeInBytes > 0 && this.#newest !== undefined) this.#indexTime();
  }

  /** Writes the buffered index entries to the index files. */
  spillIndexes(options: { readonly sync: boolean }): void {
    this.offsetIndex.spill(options);
    this.timeIndex.spill(options);
    this.transactions.spill();
  }

  get wantsSpill(): boolean {
    return this.offsetIndex.wantsSpill || this.timeIndex.wantsSpill || this.transactions.wantsSpill;
  }

  /**
   * Returns a position at or before the batch that contains the offset. The caller must verify a position that came
   * from the index; see verified-position.ts.
   */
  positionBefore(offset: number): ReadPosition {
    const cursor = this.#cursor;
    if (cursor !== undefined && cursor.offset === offset) return { position: cursor.position, isIndexed: false };
    const entry = this.offsetIndex.floor(offset - this.baseOffset);
    if (entry === undefined || entry.value >= this.writtenBytes) return { position: 0, isIndexed: false };
    return { position: entry.value, isIndexed: entry.value > 0 };
  }

  rememberPosition(offset: number, position: number): void {
    this.#cursor = { offset, position };
  }

  /** Creates the empty .log file, so that the log's start offset survives a restart. */
  create(): void {
    this.#handles.once(this.#path, 'write', () => undefined);
  }

  /** Truncates the file and the indexes. `position` must be the start of a batch. */
  truncateTo(position: number, offset: number): void {
    this.file('write').truncate(position);
    this.sizeInBytes = position;
    this.writtenBytes = position;
    this.checked.truncate(position);
    this.#cursor = undefined;
    this.offsetIndex.truncateWhere((entry) => entry.value >= position);
    this.timeIndex.truncateWhere((entry) => entry.value + this.baseOffset >= offset);
    this.transactions.truncate(offset);
    this.#newest = undefined;
    this.#bytesSinceEntry = 0;
    if (position === 0) this.#startEmpty();
    else this.#findNewest();
  }

  /** Clears the indexes and all other state derived from the .log file, before recovery rebuilds them. */
  resetDerivedState(): void {
    this.checked = new CheckedBytes(0);
    this.#startEmpty();
    this.writtenBytes = 0;
    this.transactions.startEmpty();
  }

  /** Clears the indexes after a wrong entry was found. Lookups scan from the start of the segment until a restart. */
  discardIndexes(): void {
    // Cache the largest timestamp before the time index is cleared.
    this.#newest = this.newest;
    this.#cursor = undefined;
    this.offsetIndex.startEmpty();
    this.timeIndex.startEmpty();
    // Add it back, because the index may be written in this state and startup reads the largest timestamp from it.
    this.#indexTime();
  }

  /** Returns the paths of all files that this segment may have, with the .log file first. */
  paths(): string[] {
    const { index, timeIndex, txnIndex } = suffixes;
    return [this.#path, this.pathOf(index), this.pathOf(timeIndex), this.pathOf(txnIndex)];
  }

  close(): void {
    this.#handles.forget(this.#path);
    this.offsetIndex.release();
    this.timeIndex.release();
  }

  /** Updates the paths after the files were renamed to `.swap`, `.deleted` or no suffix. Readers use the new paths. */
  setSuffix(suffix: string): void {
    this.close();
    this.#suffix = suffix;
    this.#path = this.pathOf(suffixes.log);
    this.offsetIndex.renameTo(this.pathOf(suffixes.index));
    this.timeIndex.renameTo(this.pathOf(suffixes.timeIndex));
  }

  #startEmpty(): void {
    this.offsetIndex.startEmpty();
    this.timeIndex.startEmpty();
    this.#firstTimestamp = undefined;
    this.#newest = noTimestamp;
    this.#bytesSinceEntry = 0;
    if (this.writtenBytes === 0 && this.sizeInBytes === 0) this.#firstTimestamp = -1;
  }

  /** Scans the batches after the last time index entry for a larger timestamp. */
  #findNewest(): void {
    const { offset } = this.newest;
    let position = offset < 0 ? 0 : this.positionBefore(offset).position;
    while (position < this.writtenBytes) {
      const scan = new BatchScan(this.file('read').read(position, scanBytes));
      for (; scan.readHeader(); scan.skip()) {
        if (scan.maxTimestamp <= this.maxTimestamp) continue;
        this.#newest = { timestamp: scan.maxTimestamp, offset: scan.lastOffset };
      }
      if (scan.at === 0) return;
      position += scan.at;
    }
  }

  #indexTime(): void {
    const { timestamp, offset } = this.newest;
    const last = this.timeIndex.last;
    if (timestamp < 0 || (last !== undefined && timestamp <= last.key)) return;
    this.timeIndex.append(timestamp, offset - this.baseOffset);
  }
}

/** Returns true if the error means that a file does not exist. */
export function isMissing(error: unknown): boolean {
  return error instanceof DiskError && error.code === 'ENOENT';
}
