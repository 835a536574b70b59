/**
 * One log segment: the batches in `<base>.log` and their indexes. It tracks the accepted size and the written size
 * separately. A batch is indexed when it is written.
 */
import { DiskError, type DiskPriority, type OpenMode } from '@tidelog/base';
import { batchHeaderLength, isGapBatch, readBatchHeader } from '@tidelog/protocol';
import { Chunks } from '@tidelog/base';
import { BatchScan } from './batch-scan.ts';
import { CheckedBytes } from '../core/checked-bytes.ts';
import { offsetName, suffixes } from '../core/segment-names.ts';
import {
  encodeSummary,
  type IndexSummary,
  type SegmentSummary,
  type TimestampOffset,
} from '../core/segment-summary.ts';
import type { FileHandles } from './file-handles.ts';
import type { FileQueue, FileStep } from './file-queue.ts';
import type { IndexCache } from './index-cache.ts';
import type { IndexEntry } from './index-file.ts';
import type { SegmentFile } from './segment-file.ts';
import { SegmentIndexes, type IndexContents, type WrittenBatch } from './segment-indexes.ts';
import { TransactionIndexFile } from './transaction-index-file.ts';

/** The read size for scanning batch headers. */
const scanBytes = 64 * 1024;

export interface SegmentHost {
  readonly config: { readonly flushBeforeAck: boolean };
  readonly isConfigured: boolean;
  readonly files: FileQueue;
  readonly context: { readonly handles: FileHandles; readonly cache: IndexCache };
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
  /**
   * The last offset of the batch at the position, according to the index. Undefined if the position is 0 or the end of
   * the previous read.
   */
  readonly indexedOffset?: number;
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
  /** When the newest record arrived. A cleaned or copied segment keeps the time of its source. */
  modifiedAt: number;
  /** True if a failed write may have left bytes after `writtenBytes`. They are truncated before the next write. */
  needsTrim = false;
  /** True while the indexes are incomplete and a background rebuild is running. */
  isRebuilding = false;
  #directory: string;
  #suffix: string;
  #path: string;
  readonly #files: FileQueue;
  readonly #handles: FileHandles;
  readonly #host: SegmentHost;
  readonly #cache: IndexCache;
  readonly #onCorruptIndex: SegmentStart['onCorruptIndex'];
  #indexes: SegmentIndexes;
  #summarizedBytes = 0;
  #firstTimestamp: number | undefined;
  #firstWrittenAt: number;
  #hasEarlierRecords: boolean;
  /** When the last accepted records arrived at the leader, if they are a copy of earlier ones. */
  #copyArrivedAt: number | undefined;
  #isSpillQueued = false;
  /** The end of the last file read. A sequential read starts there without an index lookup. */
  #cursor: { readonly offset: number; readonly position: number } | undefined;

  /** The indexes start empty. For an existing file, the caller must load or rebuild them. */
  constructor(start: SegmentStart, host: SegmentHost) {
    this.baseOffset = start.baseOffset;
    this.createdAt = start.createdAt;
    this.#firstWrittenAt = start.createdAt;
    this.#hasEarlierRecords = start.sizeInBytes > 0;
    this.modifiedAt = start.createdAt;
    this.jitterMs = start.jitterMs;
    this.sizeInBytes = start.sizeInBytes;
    this.writtenBytes = start.sizeInBytes;
    this.checked = new CheckedBytes(start.sizeInBytes);
    this.#directory = start.directory;
    this.#suffix = start.suffix ?? '';
    this.#path = this.pathOf(suffixes.log);
    this.#files = host.files;
    this.#handles = host.context.handles;
    this.transactions = new TransactionIndexFile(host.files, start.hasTxnIndex);
    this.#host = host;
    this.#cache = host.context.cache;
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

  /** Returns the .log file if it is open. The handle is valid only during the current event loop iteration. */
  cachedFile(mode: OpenMode): SegmentFile | undefined {
    return this.#handles.cached(this.#path, mode);
  }

  /** Runs an operation on the .log file, after opening it if necessary. */
  use<T>(mode: OpenMode, operation: (file: SegmentFile) => Promise<T>): Promise<T> {
    return this.#files.use(this.#path, mode, operation);
  }

  /** Reads from the .log file. See `DiskFile.readAsync`. */
  read(position: number, length: number, into?: Buffer, priority?: DiskPriority): Promise<Buffer> {
    return this.#files.reads.track(this.use('read', (file) => file.readAsync(position, length, into, priority)));
  }

  /**
   * The largest timestamp of the first batch that has one, from which segment.ms and the compaction deadline are
   * measured. -1 if there is none, or if the segment predates this process and the timestamp has not been loaded. A gap
   * batch counts with its base timestamp.
   */
  get firstTimestamp(): number {
    return this.#firstTimestamp ?? -1;
  }

  /** Rejects with DiskError. */
  async loadFirstTimestamp(): Promise<void> {
    if (this.#firstTimestamp !== undefined) return;
    let timestamp = firstTimestampIn(await this.read(0, batchHeaderLength));
    if (timestamp < 0) timestamp = firstTimestampIn(await this.read(0, this.#leadingBytes));
    this.#firstTimestamp ??= timestamp;
  }

  /** Blocks the event loop, so use it only during startup. Throws DiskError. */
  loadFirstTimestampNow(): void {
    if (this.#firstTimestamp !== undefined) return;
    let timestamp = firstTimestampIn(this.#handles.readNow(this.#path, batchHeaderLength));
    if (timestamp < 0) timestamp = firstTimestampIn(this.#handles.readNow(this.#path, this.#leadingBytes));
    this.#firstTimestamp = timestamp;
  }

  /** Compaction leaves an empty batch without a timestamp for each leader epoch. This length reaches past them. */
  get #leadingBytes(): number {
    return Math.min(this.writtenBytes, scanBytes + this.#indexes.epochs.length * batchHeaderLength);
  }

  /** The largest timestamp in the segment, or -1 if no batch has one. */
  get maxTimestamp(): number {
    return this.#indexes.newest.timestamp;
  }

  /** The time from which the segment ages toward retention.ms and min.compaction.lag.ms. */
  get newestTime(): number {
    return this.maxTimestamp < 0 ? this.modifiedAt : this.maxTimestamp;
  }

  /** The time from which the records age toward compaction. A missing or future timestamp does not postpone it. */
  get firstBatchTime(): number {
    const writtenBy = Math.min(this.#firstWrittenAt, this.modifiedAt);
    return this.firstTimestamp < 0 ? writtenBy : Math.min(this.firstTimestamp, writtenBy);
  }

  /** Records the wall-clock time of a write that started at the position. */
  onModified(position: number, wallNow: number): void {
    if (position === 0) this.#firstWrittenAt = wallNow;
    this.modifiedAt = Math.min(wallNow, this.#copyArrivedAt ?? wallNow);
  }

  /** True if records may have been produced before `createdAt`: the segment was reopened, or it is a copy. */
  get hasEarlierRecords(): boolean {
    return this.#hasEarlierRecords;
  }

  /** Records that the segment receives older batches: in a catch-up, from a backup or from the cleaner. */
  onRecordsCopied(): void {
    this.#hasEarlierRecords = true;
  }

  /** Updates the segment for an append that was accepted but is not written yet. */
  onAccepted(bytes: number, timestamp: number, arrivedAt?: number): void {
    this.#copyArrivedAt = arrivedAt;
    if (this.sizeInBytes === 0 || this.#firstTimestamp === -1) this.#firstTimestamp = timestamp;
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
    if (this.#isSpillQueued) return false;
    return this.#indexes.offsets.wantsSpill || this.#indexes.times.wantsSpill || this.transactions.wantsSpill;
  }

  /** Writes the buffered index entries in the background. They stay buffered if the disk is full. */
  spillIndexes(): void {
    const spill = this.#spillStep();
    this.#isSpillQueued = true;
    this.#files.attempt(() => spill().finally(() => (this.#isSpillQueued = false)));
  }

  /** The size of the batches that the summary file does not describe, and that recovery would therefore read. */
  get unsummarizedBytes(): number {
    return this.writtenBytes - this.#summarizedBytes;
  }

  /** Writes the buffered index entries. Rejects with DiskError. */
  writeIndexes(): Promise<void> {
    return this.#files.run(this.#spillStep());
  }

  /** Returns the summary of the batches written so far. The index files match it after `writeIndexes`. */
  summarize(): SegmentSummary {
    const { baseOffset, writtenBytes: sizeInBytes } = this;
    this.#indexes.indexNewest();
    const txnIndex = this.transactions.checksum;
    return { baseOffset, sizeInBytes, ...this.#indexes.summary, txnIndex, modifiedAt: this.modifiedAt };
  }

  /** Records that the summary file describes the first `sizeInBytes` bytes. */
  onSummarized(sizeInBytes: number): void {
    this.#summarizedBytes = sizeInBytes;
  }

  /** Writes all index entries and the summary that lets the next startup verify them. Rejects with DiskError. */
  saveIndexes(): Promise<void> {
    const summary = this.summarize();
    const { sizeInBytes } = summary;
    // Skip the summary for an empty segment, which needs none, and during a rebuild, because startup would then accept
    // the incomplete indexes.
    if (sizeInBytes === 0 || this.isRebuilding) return this.writeIndexes();
    const content = encodeSummary(summary);
    const path = this.pathOf(suffixes.summary);
    const spill = this.#spillStep();
    return this.#files.run(async () => {
      await spill();
      await this.#files.writeTail(path, content);
      // The segment may have been truncated in the meantime.
      if (sizeInBytes <= this.writtenBytes) this.onSummarized(sizeInBytes);
    });
  }

  /** Saves and syncs rebuilt indexes, so that a power failure does not make them look corrupt. */
  async saveRebuiltIndexes(): Promise<void> {
    await this.saveIndexes();
    for (const path of this.paths().slice(1))
      await this.#files.useOnce(path, (file) => file.sync(), { ifExists: true });
  }

  /**
   * Returns a position at or before the batch that contains the offset. The caller must verify a position that came
   * from the index; see verified-position.ts. Rejects with DiskError.
   */
  async positionBefore(offset: number): Promise<ReadPosition> {
    const cached = this.cachedPositionBefore(offset);
    return cached ?? this.#positionOf(await this.#indexes.offsets.floor(offset - this.baseOffset));
  }

  /** Like `positionBefore`, but returns undefined if the index file would have to be read. */
  cachedPositionBefore(offset: number): ReadPosition | undefined {
    const cursor = this.#cursor;
    if (cursor !== undefined && cursor.offset === offset) return { position: cursor.position };
    const entry = this.#indexes.offsets.cachedFloor(offset - this.baseOffset);
    return entry === 'uncached' ? undefined : this.#positionOf(entry);
  }

  /** Like `positionBefore`, from indexes that were read whole and match their checksums. */
  positionIn(contents: IndexContents, offset: number): number {
    const entry = this.#indexes.offsets.findLast(({ key }) => this.baseOffset + key <= offset, contents.offsets);
    return this.#positionOf(entry).position;
  }

  rememberPosition(offset: number, position: number): void {
    this.#cursor = { offset, position };
  }

  /** Creates the empty .log file, so that the log's start offset survives a restart. */
  create(): void {
    this.#files.commit(this.#files.creationOf(this.#path));
  }

  /** Like `create`, but on a full disk it leaves the creation to the first write. */
  tryCreate(): void {
    this.#files.attempt(this.#files.creationOf(this.#path));
  }

  /**
   * Reads what a truncation needs, and returns a function that truncates the file and the indexes without reading.
   * `position` must be the start of a batch other than the first. Rejects with DiskError.
   */
  async prepareTruncation(position: number, offset: number, contents: IndexContents): Promise<() => void> {
    const indexed = this.#indexes.times.findLast(({ value }) => this.baseOffset + value < offset, contents.times);
    const from = indexed === undefined ? 0 : this.positionIn(contents, this.baseOffset + indexed.value);
    const newest = await this.#findNewest(from, position);
    return () => {
      this.truncateFile(position);
      this.writtenBytes = position;
      this.#summarizedBytes = 0;
      this.checked.truncate(position);
      this.#cursor = undefined;
      this.#indexes.truncate(position, offset, contents);
      this.#indexes.onTimestamp(newest.timestamp, newest.offset);
      this.transactions.truncate(offset);
    };
  }

  /** Truncates only the .log file. The next write waits for that, because it must reopen the file. */
  truncateFile(position: number): void {
    const path = this.#path;
    this.#handles.forget(path);
    this.#files.commit(() => this.#files.withFile(path, 'write', (file) => file.truncateAsync(position)));
    // After a power failure, a mix of old and new batches would look corrupt to a syncing broker.
    if (this.#host.config.flushBeforeAck || !this.#host.isConfigured)
      this.#files.commit(() => this.#files.withFile(path, 'write', (file) => file.sync()));
    this.sizeInBytes = position;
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
    const isWhole = summary.sizeInBytes === this.sizeInBytes;
    if (isWhole && summary.modifiedAt !== undefined) this.modifiedAt = summary.modifiedAt;
    this.checked = new CheckedBytes(summary.sizeInBytes);
    this.writtenBytes = summary.sizeInBytes;
    this.#summarizedBytes = summary.sizeInBytes;
    this.replaceIndexes(this.newIndexes(summary));
  }

  /** Creates indexes for this segment's files. They are not used until they are passed to `replaceIndexes`. */
  newIndexes(summary?: IndexSummary): SegmentIndexes {
    const host = {
      baseOffset: this.baseOffset,
      files: this.#files,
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
    this.#handles.forget(this.pathOf(suffixes.index));
    this.#indexes.release();
  }

  /** Updates the paths for a rename of the files to `.swap`, `.deleted` or no suffix. Readers use the new paths. */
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

  #positionOf(entry: IndexEntry | undefined): ReadPosition {
    if (entry === undefined || entry.value === 0 || entry.value >= this.writtenBytes) return { position: 0 };
    return { position: entry.value, indexedOffset: this.baseOffset + entry.key };
  }

  /** Returns the step that writes the buffered entries of the current indexes to their current paths. */
  #spillStep(): FileStep {
    const spills = [
      { index: this.#indexes.offsets, path: this.pathOf(suffixes.index) },
      { index: this.#indexes.times, path: this.pathOf(suffixes.timeIndex) },
      { index: this.transactions, path: this.pathOf(suffixes.txnIndex) },
    ];
    return async () => {
      for (const { index, path } of spills) await index.spill(path);
    };
  }

  /** Returns the largest timestamp of the batches between two positions. */
  async #findNewest(from: number, end: number): Promise<TimestampOffset> {
    let newest = { timestamp: -1, offset: -1 };
    for (let position = from; position < end;) {
      const start = position;
      const length = Math.min(scanBytes, end - start);
      const scan = new BatchScan(await this.read(start, length));
      for (; scan.readHeader(); scan.skip()) {
        if (scan.maxTimestamp > newest.timestamp) newest = { timestamp: scan.maxTimestamp, offset: scan.lastOffset };
      }
      if (scan.at === 0) break;
      position += scan.at;
    }
    return newest;
  }
}

function firstTimestampIn(head: Buffer): number {
  const bytes = Chunks.of(head);
  for (const scan = new BatchScan(head); scan.readHeader(); scan.skip()) {
    const header = readBatchHeader(bytes, scan.at);
    if (header !== undefined && isGapBatch(header)) return header.baseTimestamp;
    if (scan.maxTimestamp >= 0) return scan.maxTimestamp;
  }
  return -1;
}

/** Returns true if the error means that a file does not exist. */
export function isMissing(error: unknown): boolean {
  return error instanceof DiskError && error.code === 'ENOENT';
}
