/**
 * Reads batches from the tail cache or, for lagging consumers, from the segment files. A call usually needs one file
 * read. It starts where the previous read ended or at a position from the offset index, and returns complete batches
 * below `upTo`. A read verifies the CRCs of data that predates this process, and `scrubNext` does the same for data
 * that is never read.
 */
import { Chunks, DiskError, must, type DiskFile } from '@tidelog/base';
import { batchHeaderLength, ErrorCode } from '@tidelog/protocol';
import type { ReadData, ReadOptions, ReadOutcome } from '../../core/outcomes.ts';
import type { AheadRead, FileBytes } from '../../memory/read-ahead.ts';
import { BatchScan } from '../../segment/batch-scan.ts';
import { scanSegment, type ScannedBatch } from '../../segment/segment-scan.ts';
import { isMissing, type ReadPosition, type Segment } from '../../segment/segment.ts';
import { toOfflineError } from '../../shared/directory-health.ts';
import { corruptionAt, CorruptLogError } from '../../shared/log-offline-error.ts';
import type { LogView } from '../log-checkpoint.ts';
import type { LogState } from '../log-state.ts';

/** Extra bytes to read, because the index points somewhat before the requested offset. */
const slackBytes = 8 * 1024;
/**
 * A read of this size or more first reads a small chunk to locate the requested batch. The index usually points at the
 * previous batch, which could otherwise take up the whole read.
 */
const probeThresholdBytes = 256 * 1024;
/**
 * Reads of this size or more use the thread pool and prefetch the next chunk. For smaller reads, the round trip through
 * the thread pool costs more than the read itself.
 */
const largeReadBytes = 256 * 1024;
/** The budget for synchronous reads is charged at least this much per read, to account for the system calls. */
const minReadCostBytes = 16 * 1024;
/** A result that uses less than this fraction of a file read is copied out of the read buffer. */
const minUsedFraction = 1 / 4;
/** The number of bytes that one scrub step verifies. */
const scrubStepBytes = 1024 * 1024;

/** Serves a read that needs no disk access. Returns undefined if the files must be read. */
export function readFromMemory(state: LogState, options: ReadOptions): ReadOutcome | undefined {
  const { offset } = options;
  const { offsets } = state;
  const { offline } = state.status;
  if (offline !== undefined) return { kind: 'error', error: ErrorCode.KAFKA_STORAGE_ERROR, detail: offline.message };
  if (offset < offsets.localStart || offset > offsets.end) return { kind: 'outOfRange' };
  const upTo = Math.min(options.upTo, offsets.end);
  if (offset >= upTo || (options.maxBytes <= 0 && !options.minOneBatch)) return nothing(state, offset);
  const { maxBytes, minOneBatch } = options;
  const found = state.tailCache.read({ offset, maxBytes, minOneBatch, upTo });
  if (found === undefined) return undefined;
  const { stats } = state.context;
  stats.memoryReads++;
  const { records, firstOffset, release } = found;
  stats.bytesFromMemory += records.byteLength;
  return { kind: 'data', records, firstOffset, release, logStartOffset: offsets.start, fromMemory: true };
}

/**
 * Serves a small read synchronously if its bytes are in the page cache. Returns undefined in every other case,
 * including all errors, which `readFromFiles` then detects and reports.
 */
export function readFromPageCache(state: LogState, options: ReadOptions): ReadData | undefined {
  if (options.allowCachedRead !== true || state.status.isClosed) return undefined;
  try {
    return new SegmentRead(state, state.segments.floor(options.offset), options).runCached();
  } catch (error) {
    if (error instanceof DiskError || error instanceof CorruptLogError) return undefined;
    throw error;
  }
}

export async function readFromFiles(state: LogState, options: ReadOptions): Promise<ReadOutcome> {
  const view = state.view();
  const segments = state.segments.all;
  try {
    const outcome = await readSegments(state, options);
    return view.isTruncated ? readAgain(state, options) : outcome;
  } catch (error) {
    if (error instanceof ReadCanceledError) return nothing(state, options.offset);
    const isCorrupt = error instanceof CorruptLogError;
    if (!isCorrupt && !(error instanceof DiskError)) throw error;
    if (view.isTruncated && !state.status.isClosed) return readAgain(state, options);
    if (isCorrupt) {
      state.status.reportCorruption(error);
      return { kind: 'error', error: ErrorCode.KAFKA_STORAGE_ERROR, detail: error.message };
    }
    // Compaction or retention has already deleted the segment's files.
    if (isMissing(error) && segments !== state.segments.all) return readAgain(state, options);
    if (state.status.isClosed || options.offset < state.offsets.localStart || isMissing(error))
      return { kind: 'outOfRange' };
    const failure = toOfflineError(error, 'reading');
    if (error.code === 'EIO') state.status.fail(failure);
    return { kind: 'error', error: ErrorCode.KAFKA_STORAGE_ERROR, detail: failure.message };
  }
}

/** Verifies the next chunk of data that predates this process, and its indexes. Returns false if nothing is left. */
export async function scrubNext(state: LogState): Promise<boolean> {
  const { status, segments } = state;
  if (!status.isOnline || status.corruption !== undefined) return false;
  const segment = segments.all.find(({ checked }) => checked.next !== undefined);
  const from = segment?.checked.next;
  if (segment === undefined || from === undefined) return false;
  const view = state.view(segment);
  if (from === 0) await segment.indexes.read();
  const { writtenBytes: size } = segment;
  const { nextOffset } = segment.indexes;
  const isMisplaced = ({ header, position }: ScannedBatch): boolean =>
    position + header.sizeInBytes === size && header.nextOffset !== nextOffset;
  let misplaced: string | undefined;
  const until = (batch: ScannedBatch): boolean => {
    if (isMisplaced(batch)) misplaced = `the last batch ends at offset ${batch.header.nextOffset}, not ${nextOffset}`;
    return misplaced !== undefined || batch.position >= from + scrubStepBytes;
  };
  const { end, problem = misplaced } = await scanSegment(segment, { from, size, checkCrc: true, until });
  if (view.isStale) return true;
  segment.checked.add(from, end);
  if (problem !== undefined) status.reportCorruption(corruptionAt(segment.path, end, problem));
  return true;
}

/**
 * Repeats a read because the log changed while the read was in progress. After a truncation, the data could mix old and
 * new records. After a segment is deleted, its aborted transactions are no longer known.
 */
function readAgain(state: LogState, options: ReadOptions): ReadOutcome | Promise<ReadOutcome> {
  return readFromMemory(state, options) ?? readFromFiles(state, options);
}

async function readSegments(state: LogState, options: ReadOptions): Promise<ReadOutcome> {
  const { offset } = options;
  const upTo = Math.min(options.upTo, state.offsets.end);
  // Use a snapshot of the list, because segments may be replaced during the read.
  const segments = state.segments.all;
  for (let index = state.segments.floorIndex(offset); index < segments.length; index++) {
    const segment = must(segments[index]);
    if (segment.baseOffset >= upTo) break;
    const reader = new SegmentRead(state, segment, options);
    const found = await reader.run();
    if (!state.segments.contains(segment)) return readAgain(state, options);
    if (found !== undefined) return found;
  }
  return nothing(state, offset);
}

function nothing(state: LogState, offset: number): ReadData {
  const logStartOffset = state.offsets.start;
  return { kind: 'data', records: Chunks.empty, firstOffset: offset, logStartOffset, fromMemory: true };
}

class ReadCanceledError extends Error {}

class SegmentRead {
  readonly #state: LogState;
  readonly #segment: Segment;
  readonly #options: ReadOptions;
  readonly #upTo: number;
  /** Undefined for a synchronous read, whose result cannot be stale. */
  #view: LogView | undefined;
  /** The prefetched chunk for this read, if any. */
  #ahead: AheadRead | undefined;
  /** The pooled buffer of the latest file read. */
  #pooled: Buffer | undefined;

  /** True if the read verifies the offsets of the batches, which the CRC does not cover. */
  readonly #checksOffsets: boolean;
  /** The lowest base offset that the next batch may have. */
  #lowestOffset: number;

  constructor(state: LogState, segment: Segment, options: ReadOptions) {
    this.#checksOffsets = options.rechecks === true || segment.checked.next !== undefined;
    this.#lowestOffset = segment.baseOffset;
    this.#state = state;
    this.#segment = segment;
    this.#options = options;
    this.#upTo = Math.min(options.upTo, state.offsets.end);
  }

  /** Reads without waiting for the disk. Returns undefined if that does not find the batch. */
  runCached(): ReadData | undefined {
    const file = this.#segment.cachedFile('read');
    const start = this.#segment.cachedPositionBefore(this.#options.offset);
    return file === undefined || start === undefined ? undefined : this.#fromCached(file, start);
  }

  #fromCached(file: DiskFile, { position, indexedOffset }: ReadPosition): ReadData | undefined {
    const { offset, maxBytes } = this.#options;
    const { cachedReads, readBuffers, stats } = this.#state.context;
    const segment = this.#segment;
    const isIndexed = indexedOffset !== undefined;
    const wanted = Math.min(
      maxBytes + (isIndexed ? slackBytes : this.#lookaheadBytes),
      segment.writtenBytes - position,
    );
    const length = this.#skipsLargeBatch(indexedOffset) ? batchHeaderLength : wanted;
    if (wanted <= 0 || wanted >= largeReadBytes || !cachedReads.take(Math.max(length, minReadCostBytes)))
      return undefined;
    const pooled = readBuffers.acquire(length);
    const scan = new BatchScan(pooled.subarray(0, length));
    const isRead = file.readCached?.(position, scan.bytes) === true;
    if (isRead && (!isIndexed || scan.endsWith(indexedOffset))) {
      while (scan.readHeader() && scan.lastOffset < offset) this.#skip(scan, position);
      if (scan.readHeader() && this.#isWhole(scan, position)) {
        stats.fileReads++;
        stats.bytesFromFiles += length;
        this.#pooled = pooled;
        return this.#collect(scan, position);
      }
    }
    readBuffers.release(pooled);
    // The index usually points at the previous batch. If that batch is large, a second read starts after it.
    if (scan.at === 0) return undefined;
    return this.#fromCached(file, { position: position + scan.at });
  }

  /** Returns true if the indexed batch precedes the offset and is probably too large to read along with the result. */
  #skipsLargeBatch(indexedOffset = Infinity): boolean {
    const { writtenBytes, indexes } = this.#segment;
    return indexedOffset < this.#options.offset && writtenBytes > slackBytes * (indexes.offsets.count + 1);
  }

  /** Returns undefined if no batch in this segment reaches the offset. */
  async run(): Promise<ReadData | undefined> {
    const { offset } = this.#options;
    const view = this.#state.view();
    this.#view = view;
    this.#ahead = this.#state.context.ahead.take({ segment: this.#segment, offset });
    const { position: start, indexedOffset }: ReadPosition =
      this.#ahead === undefined
        ? (this.#segment.cachedPositionBefore(offset) ?? (await this.#segment.positionBefore(offset)))
        : { position: this.#ahead.position };
    const found = await this.#from(start, indexedOffset);
    if (found !== 'lost') return found;
    const { path } = this.#segment;
    // Treat the index as corrupt only if the log was not truncated during the read.
    if (start > 0 && !view.isTruncated) {
      this.#segment.discardIndex(start);
      const again = await this.#from(0);
      if (again !== 'lost') return again;
    }
    throw corruptionAt(path, start, `no complete batch found for offset ${offset}`);
  }

  /**
   * Reads from a position where a batch should start. Returns 'lost' if no valid batch is found, or if the first one is
   * not the indexed batch, so that a corrupt index cannot make the read skip records.
   */
  async #from(start: number, indexedOffset?: number): Promise<ReadData | undefined | 'lost'> {
    const { offset, maxBytes } = this.#options;
    let position = start;
    this.#lowestOffset = this.#segment.baseOffset;
    let length = maxBytes + slackBytes;
    const isIndexed = indexedOffset !== undefined;
    let isProbe = isIndexed && (maxBytes >= probeThresholdBytes || this.#skipsLargeBatch(indexedOffset));
    for (; position < this.#segment.writtenBytes; isProbe = false) {
      const scan = new BatchScan(await this.#read(position, isProbe ? slackBytes : length));
      if (isIndexed && position === start && !scan.endsWith(indexedOffset)) return 'lost';
      while (scan.readHeader() && scan.lastOffset < offset && scan.isComplete) this.#skip(scan, position);
      if (!scan.readHeader()) {
        if (scan.at === 0) return 'lost';
        position += scan.at;
      } else if (scan.lastOffset < offset) {
        // This batch precedes the offset and extends past the buffer, so skip it.
        this.#skip(scan, position);
        position += scan.at;
      } else if ((this.#isWhole(scan, position) && !isProbe) || !this.#mustBeWhole(scan)) {
        return this.#collect(scan, position);
      } else {
        position += scan.at;
        length = Math.max(length, scan.sizeInBytes + this.#lookaheadBytes);
        if (position + scan.sizeInBytes > this.#segment.writtenBytes) return 'lost';
      }
    }
    return position > this.#segment.writtenBytes ? 'lost' : undefined;
  }

  /** Only the following header shows that a batch's offsets are not too high. */
  get #lookaheadBytes(): number {
    return this.#checksOffsets ? batchHeaderLength : 0;
  }

  #isWhole(scan: BatchScan, position: number): boolean {
    const end = scan.at + scan.sizeInBytes;
    return end + this.#lookaheadBytes <= scan.bytes.length || (scan.isComplete && this.#endsSegment(scan, position));
  }

  #endsSegment({ bytes }: BatchScan, position: number): boolean {
    return position + bytes.length >= this.#segment.writtenBytes;
  }

  /** Returns false unless the batch lies between its neighbors. The last batch must end where the segment does. */
  #hasValidOffsets(scan: BatchScan, position: number): boolean {
    if (!this.#checksOffsets) return true;
    const { indexes, writtenBytes } = this.#segment;
    const end = scan.at + scan.sizeInBytes;
    if (scan.baseOffset < this.#lowestOffset || scan.lastOffset >= indexes.nextOffset) return false;
    if (position + end === writtenBytes) return scan.lastOffset + 1 === indexes.nextOffset;
    return scan.baseOffsetAt(end) > scan.lastOffset || !new BatchScan(scan.bytes, end).readHeader();
  }

  #checkOffsets(scan: BatchScan, position: number): void {
    if (this.#hasValidOffsets(scan, position)) return;
    const problem = `the batch with base offset ${scan.baseOffset} or the next one is out of order`;
    throw corruptionAt(this.#segment.path, position + scan.at, problem);
  }

  #skip(scan: BatchScan, position: number): void {
    this.#checkOffsets(scan, position);
    this.#lowestOffset = scan.lastOffset + 1;
    scan.skip();
  }

  #mustBeWhole({ sizeInBytes }: BatchScan): boolean {
    return this.#options.minOneBatch || sizeInBytes <= this.#options.maxBytes;
  }

  async #read(position: number, length: number): Promise<Buffer> {
    this.#releasePooled();
    const ahead = this.#ahead?.position === position ? await this.#ahead.bytes : undefined;
    this.#ahead = undefined;
    const { bytes, pooled } =
      ahead ??
      (await this.#readFile(
        position,
        Math.min(length, this.#segment.writtenBytes - position),
        this.#options.isCanceled,
      ));
    this.#pooled = pooled;
    return bytes;
  }

  #readFile(position: number, length: number, isCanceled?: () => boolean): Promise<FileBytes> {
    const { stats, readBuffers } = this.#state.context;
    const { priority = 'normal' } = this.#options;
    return this.#state.directory.readSlots[priority].run(async () => {
      if (isCanceled?.() === true) throw new ReadCanceledError();
      const pooled = length < largeReadBytes ? undefined : readBuffers.acquire(length);
      const bytes = await this.#segment.read(position, length, pooled, priority);
      stats.fileReads++;
      stats.bytesFromFiles += bytes.length;
      return { bytes, pooled };
    });
  }

  /** Collects complete batches from the current one up to the limits, and caches the end position for the next read. */
  #collect(scan: BatchScan, position: number): ReadData {
    const { maxBytes, minOneBatch, offset } = this.#options;
    const upTo = this.#upTo;
    const logStartOffset = this.#state.offsets.start;
    const start = scan.at;
    const firstOffset = scan.baseOffset;
    const tooSmall = scan.sizeInBytes > maxBytes && !minOneBatch;
    const limit = tooSmall ? 0 : Math.max(maxBytes, scan.sizeInBytes);
    this.#checkOffsets(scan, position);
    if (scan.baseOffset >= upTo || limit === 0) {
      return { kind: 'data', records: Chunks.empty, firstOffset: offset, logStartOffset, fromMemory: false };
    }
    const { checked } = this.#segment;
    const isChecked = this.#options.rechecks !== true && checked.has(position + start, position + scan.bytes.length);
    let next = offset;
    while (scan.readHeader()) {
      if (scan.baseOffset >= upTo || scan.at + scan.sizeInBytes - start > limit) break;
      if (!this.#isWhole(scan, position) || !this.#hasValidOffsets(scan, position)) break;
      if (!isChecked && !scan.hasValidCrc) {
        if (scan.at > start) break;
        const problem = `the batch at offset ${scan.baseOffset} has an invalid CRC`;
        throw corruptionAt(this.#segment.path, position + start, problem);
      }
      next = this.#lowestOffset = scan.lastOffset + 1;
      scan.skip();
    }
    if (!isChecked) checked.add(position + start, position + scan.at);
    this.#segment.rememberPosition(next, position + scan.at);
    const records = Chunks.of(this.#copyIfSmall(scan.bytes.subarray(start, scan.at), scan.bytes));
    const pooled = this.#pooled;
    const release =
      pooled &&
      ((): void => {
        this.#state.context.readBuffers.release(pooled);
        if (next < upTo && scan.bytes.length >= largeReadBytes) this.#readAhead(next, position + scan.at);
      });
    return { kind: 'data', records, firstOffset, release, logStartOffset, fromMemory: false };
  }

  /**
   * Copies batches that are a small part of the bytes read, and releases the read buffer. The response memory budget
   * counts only the batches, but a client that does not read its response would keep the whole buffer in memory.
   */
  #copyIfSmall(batches: Buffer, read: Buffer): Buffer {
    if (batches.length >= read.length * minUsedFraction) return batches;
    const copy = Buffer.from(batches);
    this.#releasePooled();
    return copy;
  }

  #releasePooled(): void {
    if (this.#pooled !== undefined) this.#state.context.readBuffers.release(this.#pooled);
    this.#pooled = undefined;
  }

  /**
   * Prefetches the next chunk. It runs after the response is sent, so that it does not compete with sending for CPU and
   * can reuse the buffer that was just released.
   */
  #readAhead(offset: number, position: number): void {
    const segment = this.#segment;
    const { ahead } = this.#state.context;
    const length = Math.min(this.#options.maxBytes + slackBytes, segment.writtenBytes - position);
    const view = this.#view;
    if (length <= 0 || view === undefined || view.isStale) return;
    const read = (): Promise<FileBytes> => this.#readFile(position, length);
    ahead.begin({ segment, offset }, { position, length, view, read });
  }
}
