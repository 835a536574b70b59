/**
 * Reads batches from the files of a log, for readers who are behind the tail in memory. One read of the file serves one
 * call in the common case: it begins where the last one ended, or at the place that the offset index names, and is cut
 * to whole batches below `upTo` where the log goes on beyond it.
 */
import { Chunks, DiskError, must } from '@tidelog/core';
import { ErrorCode } from '@tidelog/protocol';
import { BatchScan } from '../segment/batch-scan.ts';
import type { ReadData, ReadOptions, ReadOutcome } from '../core/outcomes.ts';
import { toOfflineError } from '../shared/directory-health.ts';
import { corruptionAt, CorruptLogError, reportCorruption } from './log-damage.ts';
import type { LogState } from './log-state.ts';
import type { AheadRead, FileBytes } from '../memory/read-ahead.ts';
import { isMissing, type Segment } from '../segment/segment.ts';

/** Read beyond what was asked for, because the index names a place somewhat before the offset. */
const slackBytes = 8 * 1024;
/**
 * That place is mostly where the batch before begins, which may be as long as all that is wanted. Who wants so much has
 * a glance at it first.
 */
const probeThresholdBytes = 256 * 1024;

/** A read from memory, or of nothing; undefined when it takes the files. */
export function readFromMemory(state: LogState, options: ReadOptions): ReadOutcome | undefined {
  const { offset } = options;
  const { offsets, offline } = state;
  if (offline !== undefined) return { kind: 'error', error: ErrorCode.KAFKA_STORAGE_ERROR, detail: offline.message };
  if (offset < offsets.start || offset > offsets.end) return { kind: 'outOfRange' };
  const upTo = Math.min(options.upTo, offsets.end);
  if (offset >= upTo || (options.maxBytes <= 0 && !options.minOneBatch)) return nothing(state, offset);
  const { maxBytes, minOneBatch } = options;
  const found = state.tail.read({ offset, maxBytes, minOneBatch, upTo });
  if (found === undefined) return undefined;
  const { stats } = state.context;
  stats.memoryReads++;
  const { records, firstOffset, release } = found;
  stats.bytesFromMemory += records.byteLength;
  return { kind: 'data', records, firstOffset, release, logStartOffset: offsets.start, fromMemory: true };
}

export async function readFromFiles(state: LogState, options: ReadOptions): Promise<ReadOutcome> {
  const { segments, truncations } = state;
  try {
    const outcome = await readSegments(state, options);
    return state.truncations === truncations ? outcome : readAgain(state, options);
  } catch (error) {
    const isCorrupt = error instanceof CorruptLogError;
    if (!isCorrupt && !(error instanceof DiskError)) throw error;
    if (state.truncations !== truncations && !state.closed) return readAgain(state, options);
    if (isCorrupt) {
      reportCorruption(state, error);
      return { kind: 'error', error: ErrorCode.KAFKA_STORAGE_ERROR, detail: error.message };
    }
    // Compaction or retention has taken the segment away, and its files are gone already.
    if (isMissing(error) && segments !== state.segments) return readAgain(state, options);
    if (state.closed || options.offset < state.offsets.start || isMissing(error)) return { kind: 'outOfRange' };
    const failure = toOfflineError(error, 'reading');
    if (error.code === 'EIO') state.fail(failure);
    return { kind: 'error', error: ErrorCode.KAFKA_STORAGE_ERROR, detail: failure.message };
  }
}

/**
 * The log has changed while it was read, and may not have the offset any more. After a truncation what was read may be
 * of two histories; of a segment that is gone nobody can say which records were aborted.
 */
function readAgain(state: LogState, options: ReadOptions): ReadOutcome | Promise<ReadOutcome> {
  return readFromMemory(state, options) ?? readFromFiles(state, options);
}

async function readSegments(state: LogState, options: ReadOptions): Promise<ReadOutcome> {
  const { offset } = options;
  const upTo = Math.min(options.upTo, state.offsets.end);
  // As they are now: while a read is under way, others may take their place.
  const { segments } = state;
  for (let index = state.segmentIndexOf(offset); index < segments.length; index++) {
    const segment = must(segments[index]);
    if (segment.baseOffset >= upTo) break;
    const reader = new SegmentRead(state, segment, { ...options, upTo });
    const found = await reader.run();
    if (state.segments[state.segmentIndexOf(segment.baseOffset)] !== segment) return readAgain(state, options);
    if (found !== undefined) return found;
  }
  return nothing(state, offset);
}

function nothing(state: LogState, offset: number): ReadData {
  const logStartOffset = state.offsets.start;
  return { kind: 'data', records: Chunks.empty, firstOffset: offset, logStartOffset, fromMemory: true };
}

class SegmentRead {
  readonly #state: LogState;
  readonly #segment: Segment;
  readonly #options: ReadOptions;
  readonly #truncations: number;
  /** What was read for this reader before it came. */
  #ahead: AheadRead | undefined;
  /** What the newest read went into. */
  #pooled: Buffer | undefined;
  /** An index named the place to begin at, which is checked: a flipped bit in it must not have us skip records. */
  #mustPrecede = false;

  constructor(state: LogState, segment: Segment, options: ReadOptions) {
    this.#state = state;
    this.#segment = segment;
    this.#options = options;
    this.#truncations = state.truncations;
  }

  /** Undefined when no batch of this segment reaches the offset. */
  async run(): Promise<ReadData | undefined> {
    const { offset } = this.#options;
    const truncations = this.#truncations;
    this.#ahead = this.#state.context.ahead.take({ segment: this.#segment, offset, truncations });
    const { position: start, isIndexed } =
      this.#ahead === undefined
        ? this.#segment.positionBefore(offset)
        : { position: this.#ahead.position, isIndexed: false };
    this.#mustPrecede = isIndexed;
    const found = await this.#from(start);
    if (found !== 'lost') return found;
    const { path } = this.#segment;
    const { logger } = this.#state.context;
    // What a truncation has taken away meanwhile is not the fault of an index.
    if (start > 0 && this.#state.truncations === truncations) {
      logger.warn({ path, position: start }, 'an index named a place where no batch is; it is not used any more');
      this.#segment.discardIndexes();
      this.#mustPrecede = false;
      const again = await this.#from(0);
      if (again !== 'lost') return again;
    }
    throw corruptionAt(path, start, `there is no whole batch where offset ${offset} should be`);
  }

  /** Reads from a position that a batch should begin at; `lost` when there is none. */
  async #from(start: number): Promise<ReadData | undefined | 'lost'> {
    const { offset, maxBytes } = this.#options;
    let position = start;
    let length = maxBytes + slackBytes;
    let isProbe = this.#mustPrecede && maxBytes >= probeThresholdBytes;
    for (; position < this.#segment.writtenBytes; isProbe = false) {
      const scan = new BatchScan(await this.#read(position, isProbe ? slackBytes : length));
      if (this.#mustPrecede && position === start && !scan.mayPrecede(offset, this.#segment.baseOffset)) return 'lost';
      while (scan.readHeader() && scan.lastOffset < offset && scan.isComplete) scan.skip();
      if (!scan.readHeader()) {
        if (scan.at === 0) return 'lost';
        position += scan.at;
      } else if (scan.lastOffset < offset) {
        // This batch is longer than what was read, and not wanted: go on behind it.
        position += scan.at + scan.sizeInBytes;
      } else if ((scan.isComplete && !isProbe) || !this.#mustBeWhole(scan)) {
        return this.#collect(scan, position);
      } else {
        position += scan.at;
        length = Math.max(length, scan.sizeInBytes);
        if (position + scan.sizeInBytes > this.#segment.writtenBytes) return 'lost';
      }
    }
    return position > this.#segment.writtenBytes ? 'lost' : undefined;
  }

  #mustBeWhole({ sizeInBytes }: BatchScan): boolean {
    return this.#options.minOneBatch || sizeInBytes <= this.#options.maxBytes;
  }

  async #read(position: number, length: number): Promise<Buffer> {
    if (this.#pooled !== undefined) this.#state.context.readBuffers.release(this.#pooled);
    this.#pooled = undefined;
    const ahead = this.#ahead?.position === position ? await this.#ahead.bytes : undefined;
    this.#ahead = undefined;
    const { bytes, pooled } =
      ahead ?? (await this.#readFile(position, Math.min(length, this.#segment.writtenBytes - position)));
    this.#pooled = pooled;
    return bytes;
  }

  async #readFile(position: number, length: number): Promise<FileBytes> {
    const { stats, readBuffers } = this.#state.context;
    const pooled = readBuffers.acquire(length);
    const bytes = await this.#segment.use('read', (file) => file.readAsync(position, length, pooled));
    stats.fileReads++;
    stats.bytesFromFiles += bytes.length;
    return { bytes, pooled };
  }

  /** From the current batch on, as much as is wanted; remembers where the last whole batch ends. */
  #collect(scan: BatchScan, position: number): ReadData {
    const { maxBytes, minOneBatch, offset, upTo } = this.#options;
    const logStartOffset = this.#state.offsets.start;
    const start = scan.at;
    const firstOffset = scan.baseOffset;
    const tooSmall = scan.sizeInBytes > maxBytes && !minOneBatch;
    const limit = tooSmall ? 0 : Math.max(maxBytes, scan.sizeInBytes);
    if (scan.baseOffset >= upTo || limit === 0) {
      return { kind: 'data', records: Chunks.empty, firstOffset: offset, logStartOffset, fromMemory: false };
    }
    const { checked } = this.#segment;
    const isChecked = checked.has(position + start, position + scan.bytes.length);
    let next = offset;
    while (scan.readHeader()) {
      if (scan.baseOffset >= upTo || !scan.isComplete || scan.at + scan.sizeInBytes - start > limit) break;
      if (!isChecked && !scan.hasValidCrc) {
        if (scan.at > start) break;
        const problem = `the checksum of the batch at offset ${scan.baseOffset} is wrong`;
        throw corruptionAt(this.#segment.path, position + start, problem);
      }
      next = scan.lastOffset + 1;
      scan.skip();
    }
    if (!isChecked) checked.add(position + start, position + scan.at);
    this.#segment.rememberPosition(next, position + scan.at);
    const records = Chunks.of(scan.bytes.subarray(start, scan.at));
    const found = { kind: 'data', records, firstOffset, logStartOffset, fromMemory: false } as const;
    const pooled = this.#pooled;
    if (pooled === undefined) return found;
    const release = (): void => {
      this.#state.context.readBuffers.release(pooled);
      if (next < upTo) this.#readAhead(next, position + scan.at);
    };
    return { ...found, release };
  }

  /**
   * As much again, from where this read ends: once the reader has what it asked for, so that nothing competes with that
   * for a processor, and into the buffer that has just come back.
   */
  #readAhead(offset: number, position: number): void {
    const segment = this.#segment;
    const { ahead } = this.#state.context;
    const length = Math.min(this.#options.maxBytes + slackBytes, segment.writtenBytes - position);
    if (length <= 0 || this.#state.closed || this.#state.truncations !== this.#truncations) return;
    const read = (): Promise<FileBytes> => this.#readFile(position, length);
    ahead.begin({ segment, offset, truncations: this.#truncations }, { position, length, read });
  }
}
