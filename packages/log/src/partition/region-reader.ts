/**
 * Serves a large read as a region of a segment file, which the socket sends with sendfile. A read that does not qualify
 * is left to log-reader.ts, which also verifies checksums and reports errors. See docs/design/zero-copy.md.
 */
import { chunksOfRegion, DiskError, minFileRegionBytes, type Millis } from '@tidelog/core';
import type { ReadData, ReadOptions } from '../core/outcomes.ts';
import { findBatchRange, type BatchRange } from '../segment/region-search.ts';
import type { LogState } from './log-state.ts';
import { SegmentRegion } from './segment-region.ts';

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
  const { context, offsets, truncations } = state;
  const { offset, maxBytes, minOneBatch } = options;
  const minBytes = Math.max(context.sendfileMinBytes, minFileRegionBytes);
  if (options.allowRegion !== true || maxBytes < minBytes) return undefined;
  if (offset < offsets.localStart || offset >= offsets.highWatermark) return undefined;
  if (state.closed || state.pendingTruncation !== undefined) return undefined;
  const segment = state.segments.floor(offset);
  if (segment.writtenBytes < minBytes || context.ahead.has({ segment, offset, truncations })) return undefined;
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
 * truncation of shared records is recognized even after a crash (see unshare-segment.ts).
 */
function shareableEnd({ checkpointed, truncations, offsets }: LogState): number {
  return checkpointed.truncations === truncations ? Math.min(checkpointed.highWatermark, offsets.highWatermark) : 0;
}

/** Checkpoints the high watermark early, so that the consumer's next reads can use regions. */
function requestCheckpoint({ context, directory }: LogState): void {
  const now = context.world.clock.monotonic();
  if (now < directory.nextEarlyCheckpointAt) return;
  directory.nextEarlyCheckpointAt = now + checkpointIntervalMs;
  // The periodic checkpoint reports a failure. Until it succeeds, reads are copied.
  directory.saveCheckpoints?.().catch(() => undefined);
}
