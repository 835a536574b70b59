/**
 * One log segment: the batches in `<base>.log` and their indexes. It tracks the accepted size and the written size
 * separately. A batch is indexed when it is written.
 */
import { DiskError, type DiskFile, type OpenMode } from '@tidelog/core';
import { readBatchHeader } from '@tidelog/protocol';
import { Chunks } from '@tidelog/core';
import { BatchScan } from './batch-scan.ts';
import { CheckedBytes } from '../core/checked-bytes.ts';
import { offsetName, suffixes } from '../core/segment-names.ts';
import { encodeSummary, type IndexSummary, type SegmentSummary } from '../core/segment-summary.ts';
import type { FileHandles } from './file-handles.ts';
import type { IndexCache } from './index-cache.ts';
import { SegmentIndexes, type WrittenBatch } from './segment-indexes.ts';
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
  /** Called after a corrupt offset index or time index was emptied. */
  readonly onCorruptIndex: (segment: Segment, problem: string) => void;
}

export interface ReadPosition {
  readonly position: number;
  /** True if the position came from the index. Otherwise it is 0 or the end of the previous read. */
  readonly isIndexed: boolean;
}

export class Segment {
  readonly baseOffset: number;
  readonly createdAt: number;
  readonly jitterMs: number;
  readonly transactions: TransactionIndexFile;
  checked: CheckedBytes;
  /** The size of all accepted batches, including those that are not written yet. */
  sizeInBytes: number;
  /** The size of the batches that are written to the file. */
  writtenBytes: number;
  modifiedAt: number;
  /** True if a failed write may have left bytes after `writtenBytes`. They are truncated before the next write. */
  needsTrim = false;
  /** True while the indexes are incomplete and a background rebuild is running. */
  isRebuilding = false;
  #directory: string;
  #suffix: string;
  #path: string;
  readonly #handles: FileHandles;
  readonly #cache: IndexCache;
  readonly #onCorruptIndex: SegmentStart['onCorruptIndex'];
  #indexes: SegmentIndexes;
  #summarizedBytes = 0;
  #firstTimestamp: number | undefined;
  /** The end of the last file read. A sequential read starts there without an index lookup. */
  #cursor: { readonly offset: number; readonly position: number } | undefined;

  /** The indexes start empty. For an existing file, the caller must load or rebuild them. */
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
    this.#cache = host.cache;
    this.#onCorruptIndex = start.onCorruptIndex;
    this.#indexes = this.newIndexes();
    if (start.sizeInBytes === 0) this.#firstTimestamp = -1;
  }

  get indexes(): SegmentIndexes {
    return this.#indexes;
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

  /** The largest timestamp in the segment, or -1 if no batch has one. */
  get maxTimestamp(): number {
    return this.#indexes.newest.timestamp;
  }

  /** Updates the segment for an append that was accepted but is not written yet. */
  onAccepted(bytes: number, maxTimestamp: number): void {
    if (this.sizeInBytes === 0) this.#firstTimestamp = maxTimestamp;
    this.sizeInBytes += bytes;
  }

  /** Updates the size and the indexes for a batch that was written at the end of the file. */
  onWritten(batch: WrittenBatch, indexIntervalBytes: number): void {
    this.#indexes.add(batch, this.writtenBytes, indexIntervalBytes);
    this.writtenBytes += batch.sizeInBytes;
    if (this.sizeInBytes < this.writtenBytes) this.sizeInBytes = this.writtenBytes;
  }

  /** Discards the appends that were accepted but not written. */
  revertToWritten(): void {
    this.sizeInBytes = this.writtenBytes;
    if (this.writtenBytes === 0) this.#firstTimestamp = -1;
  }

  /** True if enough index entries are buffered that they should be written. */
  get wantsSpill(): boolean {
    return this.#indexes.offsets.wantsSpill || this.#indexes.times.wantsSpill || this.transactions.wantsSpill;
  }

  /** Writes the buffered index entries. Throws DiskError. */
  spillIndexes(): void {
    this.#indexes.spill();
    this.transactions.spill();
  }

  /** The size of the batches that the summary file does not describe, and that recovery would therefore read. */
  get unsummarizedBytes(): number {
    return this.writtenBytes - this.#summarizedBytes;
  }

  /** Writes all index entries, and returns the summary of the batches written so far. Throws DiskError. */
  summarize(): SegmentSummary {
    const { baseOffset, writtenBytes: sizeInBytes } = this;
    this.#indexes.indexNewest();
    return { baseOffset, sizeInBytes, ...this.#indexes.spill(), txnIndex: this.transactions.spill() };
  }

  /** Records that the summary file describes the first `sizeInBytes` bytes. */
  onSummarized(sizeInBytes: number): void {
    this.#summarizedBytes = sizeInBytes;
  }

  /** Writes all index entries and the summary that lets the next startup verify them. Throws DiskError. */
  saveIndexes(): void {
    const summary = this.summarize();
    const { sizeInBytes } = summary;
    // Skip the summary for an empty segment, which needs none, and during a rebuild, because startup would then accept
    // the incomplete indexes.
    if (sizeInBytes === 0 || this.isRebuilding) return;
    const content = encodeSummary(summary);
    this.#handles.once(this.pathOf(suffixes.summary), 'write', (file) => {
      file.write([content], 0);
      if (file.size() > content.length) file.truncate(content.length);
    });
    this.onSummarized(sizeInBytes);
  }

  /**
   * Returns a position at or before the batch that contains the offset. The caller must verify a position that came
   * from the index; see verified-position.ts.
   */
  positionBefore(offset: number): ReadPosition {
    const cursor = this.#cursor;
    if (cursor !== undefined && cursor.offset === offset) return { position: cursor.position, isIndexed: false };
    const entry = this.#indexes.offsets.floor(offset - this.baseOffset);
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

  /** Truncates the file and the indexes. `position` must be the start of a batch other than the first. */
  truncateTo(position: number, offset: number): void {
    this.file('write').truncate(position);
    this.sizeInBytes = position;
    this.writtenBytes = position;
    this.#summarizedBytes = 0;
    this.checked.truncate(position);
    this.#cursor = undefined;
    this.#indexes.truncate(position, offset);
    this.transactions.truncate(offset);
    this.#findNewest();
  }

  /** Clears the indexes and all other state derived from the .log file, before recovery rebuilds them. */
  resetDerivedState(): void {
    this.checked = new CheckedBytes(0);
    this.writtenBytes = 0;
    this.#summarizedBytes = 0;
    this.replaceIndexes(this.newIndexes());
    this.transactions.truncate(0);
  }

  /** Adopts a verified summary. If it describes only a prefix of the file, recovery must add the remaining batches. */
  loadSummary(summary: SegmentSummary): void {
    this.checked = new CheckedBytes(summary.sizeInBytes);
    this.writtenBytes = summary.sizeInBytes;
    this.#summarizedBytes = summary.sizeInBytes;
    this.replaceIndexes(this.newIndexes(summary));
  }

  /** Creates indexes for this segment's files. They are not used until they are passed to `replaceIndexes`. */
  newIndexes(summary?: IndexSummary): SegmentIndexes {
    const host = {
      baseOffset: this.baseOffset,
      handles: this.#handles,
      cache: this.#cache,
      pathOf: (suffix: string) => this.pathOf(suffix),
      onCorrupt: (problem: string) => this.#onCorruptIndex(this, problem),
    };
    return new SegmentIndexes(host, summary);
  }

  replaceIndexes(indexes: SegmentIndexes): void {
    this.#indexes.release();
    this.#indexes = indexes;
  }

  /** Clears the offset index after it led to a position where no batch starts, and requests a rebuild. */
  discardIndex(position: number): void {
    this.#cursor = undefined;
    this.#indexes.offsets.clear();
    this.#onCorruptIndex(this, `${this.pathOf(suffixes.index)} points to byte ${position}, where no batch starts`);
  }

  /** Returns the paths of all files that this segment may have, with the .log file first. */
  paths(): string[] {
    const { log, index, timeIndex, txnIndex, summary } = suffixes;
    return [log, index, timeIndex, txnIndex, summary].map((suffix) => this.pathOf(suffix));
  }

  close(): void {
    this.#handles.forget(this.#path);
    this.#indexes.release();
  }

  /** Updates the paths after the files were renamed to `.swap`, `.deleted` or no suffix. Readers use the new paths. */
  setSuffix(suffix: string): void {
    this.close();
    this.#suffix = suffix;
    this.#path = this.pathOf(suffixes.log);
  }

  /** Updates the paths after the files were renamed or copied to another directory. */
  setDirectory(directory: string): void {
    this.close();
    this.#directory = directory;
    this.#path = this.pathOf(suffixes.log);
  }

  /** Scans the batches after the last time index entry for a larger timestamp. */
  #findNewest(): void {
    const { offset } = this.#indexes.newest;
    let position = offset < 0 ? 0 : this.positionBefore(offset).position;
    while (position < this.writtenBytes) {
      const scan = new BatchScan(this.file('read').read(position, scanBytes));
      for (; scan.readHeader(); scan.skip()) this.#indexes.onTimestamp(scan.maxTimestamp, scan.lastOffset);
      if (scan.at === 0) return;
      position += scan.at;
    }
  }
}

/** Returns true if the error means that a file does not exist. */
export function isMissing(error: unknown): boolean {
  return error instanceof DiskError && error.code === 'ENOENT';
}
