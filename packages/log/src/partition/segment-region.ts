/**
 * Serves a large read as a region of a segment file, which the socket sends with sendfile. A read that does not qualify
 * is left to log-reader.ts, which also verifies checksums and reports errors. See docs/design/zero-copy.md.
 */
import {
  chunksOfRegion,
  DiskError,
  minFileRegionBytes,
  type Chunks,
  type FileRegion,
  type Millis,
  type Timer,
} from '@tidelog/core';
import type { ReadData, ReadOptions } from '../core/outcomes.ts';
import type { PinnedFile } from '../segment/file-handles.ts';
import { findBatchRange, type BatchRange } from '../segment/region-search.ts';
import { toOfflineError } from '../shared/directory-health.ts';
import type { LogState } from './log-state.ts';

export const maxPinnedMs: Millis = 10_000;
/** The minimum time between two checkpoints of a directory that reads request. */
const checkpointIntervalMs: Millis = 1000;

/** Returns undefined if the records must be read into memory instead. The offset must be in the local log. */
export function readRegion(state: LogState, options: ReadOptions): ReadData | undefined {
  const range = findSendableRange(state, options);
  if (range === undefined) return undefined;
  const segment = state.segments.floor(options.offset);
  const region = new SegmentRegion(state, segment.path, range);
  segment.rememberPosition(range.endOffset, range.position + range.length);
  return {
    kind: 'data',
    records: chunksOfRegion(region),
    firstOffset: range.firstOffset,
    logStartOffset: state.offsets.start,
    fromMemory: false,
    release: () => region.release(),
  };
}

/**
 * Returns the range of a read if it is large enough and has verified checksums, and both of its ends are in the page
 * cache. The rest of the range is checked when it is sent.
 */
export function findSendableRange(state: LogState, options: ReadOptions): BatchRange | undefined {
  const { context, offsets } = state;
  const { offset, maxBytes, minOneBatch } = options;
  const minBytes = Math.max(context.sendfileMinBytes, minFileRegionBytes);
  if (options.allowRegion !== true || maxBytes < minBytes) return undefined;
  if (offset < offsets.localStart || offset >= offsets.highWatermark) return undefined;
  if (state.status.isClosed || state.checkpoint.pendingTruncation !== undefined) return undefined;
  const segment = state.segments.floor(offset);
  if (segment.writtenBytes < minBytes || context.ahead.has({ segment, offset })) return undefined;
  const upTo = Math.min(options.upTo, shareableEnd(state));
  if (offset >= upTo) {
    if (offset < options.upTo) requestCheckpoint(state);
    return undefined;
  }
  try {
    const range = findBatchRange(segment, { offset, maxBytes, minOneBatch, upTo });
    if (range === undefined || range.length < minBytes) return undefined;
    return segment.checked.has(range.position, range.position + range.length) ? range : undefined;
  } catch (error) {
    // The regular read that follows encounters the error again and reports it.
    if (error instanceof DiskError) return undefined;
    throw error;
  }
}

/**
 * Returns the offset below which records may be shared with sockets. It is the checkpointed high watermark, so that a
 * truncation of shared records is recognized even after a crash (see `unshareSegment` in log-truncation.ts).
 */
function shareableEnd({ checkpoint, offsets }: LogState): number {
  return Math.min(checkpoint.savedHighWatermark, offsets.highWatermark);
}

/** Checkpoints the high watermark early, so that the consumer's next reads can use regions. */
function requestCheckpoint({ context, directory }: LogState): void {
  const now = context.world.clock.monotonic();
  if (now < directory.nextEarlyCheckpointAt) return;
  directory.nextEarlyCheckpointAt = now + checkpointIntervalMs;
  // The periodic checkpoint reports a failure. Until it succeeds, reads are copied.
  directory.saveCheckpoints?.().catch(() => undefined);
}

/**
 * The records of a fetch response that are sent directly from a segment file. The region keeps its file open, so it
 * remains valid if retention, compaction or a log directory move removes the segment.
 *
 * An open file occupies a descriptor, and disk space if it was deleted. If a slow consumer has not received the region
 * after a few seconds, the region therefore reads its records into memory and closes the file.
 */
export class SegmentRegion implements FileRegion {
  readonly length: number;
  /** An offset after the last batch of the region, and not after the first batch that follows it. */
  readonly endOffset: number;
  readonly #position: number;
  readonly #state: LogState;
  readonly #timer: Timer;
  /** Undefined once the region has been released or read into memory. */
  #pinned: PinnedFile | undefined;
  /** Counts the reads in flight, plus one until the region is released. */
  #users = 1;
  #inMemory: Promise<Buffer> | undefined;

  constructor(state: LogState, path: string, { position, length, endOffset }: BatchRange) {
    const { handles, world } = state.context;
    this.length = length;
    this.endOffset = endOffset;
    this.#position = position;
    this.#state = state;
    this.#pinned = handles.pin(path);
    this.#timer = world.timers.after(maxPinnedMs, () => this.#readIntoMemory());
  }

  /** Returns the region that `records` wraps, or undefined if the records are in memory. */
  static of(records: Chunks): SegmentRegion | undefined {
    const [first] = records.pieces;
    return first instanceof SegmentRegion ? first : undefined;
  }

  sendTo(socketDescriptor: number, position: number, length: number): number {
    const sent = this.#pinned?.file.sendTo?.(socketDescriptor, this.#position + position, length) ?? 0;
    this.#state.context.stats.bytesSentFromFiles += sent;
    return sent;
  }

  async read(position: number, length: number): Promise<Buffer> {
    if (this.#inMemory !== undefined) return (await this.#inMemory).subarray(position, position + length);
    const pinned = this.#pinned;
    if (pinned === undefined) throw new Error('cannot read a segment region after it has been released');
    this.#users++;
    const bytes = await pinned.file
      .readAsync(this.#position + position, length)
      .catch((error: unknown) => this.#onReadFailed(error))
      .finally(() => this.#leave(pinned));
    const { stats } = this.#state.context;
    stats.fileReads++;
    stats.bytesFromFiles += bytes.length;
    if (bytes.length < length) throw new DiskError('EIO', pinned.file.path, 'ends before the records of a response');
    return bytes;
  }

  /** Closes the file. Call it when the region has been sent or discarded. Further calls have no effect. */
  release(): void {
    this.#timer.cancel();
    if (this.#pinned !== undefined) this.#leave(this.#pinned);
    this.#pinned = undefined;
  }

  /** Takes the log offline after a disk failure, as a regular read does. The socket can only close the connection. */
  #onReadFailed(error: unknown): never {
    const state = this.#state;
    if (error instanceof DiskError && error.code === 'EIO' && !state.status.isClosed)
      state.status.fail(toOfflineError(error, 'reading'));
    throw error;
  }

  #leave(pinned: PinnedFile): void {
    if (--this.#users === 0) pinned.unpin();
  }

  #readIntoMemory(): void {
    this.#inMemory = this.read(0, this.length);
    // The socket receives the error when it reads the region.
    this.#inMemory.catch(() => undefined);
    this.release();
  }
}
