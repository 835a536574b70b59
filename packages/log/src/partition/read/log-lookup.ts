/**
 * Finds records by timestamp, using the time indexes and a scan of the batches. If a segment is unreadable before the
 * match, the lookup fails: returning a later offset, or none, would make the consumer skip records.
 */
import { DiskError, Scheduler } from '@tidelog/base';
import { scanRecords, type Record, type RecordCursor } from '@tidelog/protocol';
import { maxStoredPayloadBytes } from '../../core/log-config.ts';
import type { TimestampedOffset } from '../../core/outcomes.ts';
import { scanSegment, type ScannedBatch, type ScanOptions } from '../../segment/segment-scan.ts';
import { isMissing, type Segment } from '../../segment/segment.ts';
import { verifiedPositionBefore, verifiedPositionBeforeTime } from '../../segment/verified-position.ts';
import type { LogState } from '../log-state.ts';

/** The indexes usually lead to within a few batches of the match. */
const firstReadBytes = 32 * 1024;

export interface LookupOptions {
  /** If this returns true when the search is due to start, it is skipped and finds nothing. */
  readonly isCanceled?: () => boolean;
}

/** Runs a search under the concurrency limit, and retries it if a segment was deleted meanwhile. */
export async function lookUp<T>(
  state: LogState,
  search: () => Promise<T>,
  options: LookupOptions,
): Promise<T | undefined> {
  const segments = state.segments.all;
  try {
    return await state.directory.lookups.run(async () =>
      options.isCanceled?.() === true ? undefined : await search(),
    );
  } catch (error) {
    if (isMissing(error) && segments !== state.segments.all) return lookUp(state, search, options);
    throw error;
  }
}

/** Finds the first record between the log start offset and `upTo` with a timestamp at or after `timestamp`. */
export async function findByTimestamp(
  state: LogState,
  timestamp: number,
  upTo: number,
): Promise<TimestampedOffset | undefined> {
  for (const segment of state.segments.all) {
    if (segment.writtenBytes === 0 || segment.maxTimestamp < timestamp) continue;
    if (segment.baseOffset >= upTo) return undefined;
    const found = await findInSegment(state, segment, timestamp);
    if (found !== undefined) return found.offset < upTo ? found : undefined;
  }
  return undefined;
}

async function findInSegment(
  state: LogState,
  segment: Segment,
  timestamp: number,
): Promise<TimestampedOffset | undefined> {
  const from = await verifiedPositionBeforeTime(segment, timestamp);
  let found: TimestampedOffset | undefined;
  const visit = (batch: ScannedBatch): boolean | Promise<boolean> => {
    const { header } = batch;
    if (header.maxTimestamp < timestamp || header.lastOffset < state.offsets.localStart) return false;
    return scanBatch(state, batch, (record) => {
      if (record.timestamp < timestamp || record.offset < state.offsets.localStart) return false;
      found = describe(record, header.partitionLeaderEpoch);
      return true;
    });
  };
  await scanWhole(segment, { from, until: visit });
  return found;
}

/** Finds the first record with the largest timestamp, ignoring records below the log start offset. */
export async function findMaxTimestamp(state: LogState): Promise<TimestampedOffset | undefined> {
  const start = state.offsets.localStart;
  const segments = state.segments.all.slice(state.segments.floorIndex(start));
  let best: TimestampedOffset | undefined;
  // Search the segments in descending order of their largest timestamp. The first one has the record, unless that
  // record has been deleted.
  for (const segment of segments.sort((a, b) => b.maxTimestamp - a.maxTimestamp)) {
    if (!isLater({ timestamp: segment.maxTimestamp, offset: segment.baseOffset }, best)) break;
    const { timestamp, offset } = segment.indexes.newest;
    const inspect = (batch: ScannedBatch): Promise<boolean> =>
      scanBatch(state, batch, (record) => {
        if (record.offset < start) return false;
        if (isLater(record, best)) best = describe(record, batch.header.partitionLeaderEpoch);
        return record.timestamp >= timestamp;
      });
    // Compare whole batches by their headers, because one read can hold gigabytes of compressed records.
    let newest: ScannedBatch | undefined;
    const visit = (batch: ScannedBatch): boolean | Promise<boolean> => {
      const { baseOffset, lastOffset, maxTimestamp, recordCount } = batch.header;
      if (lastOffset < start || recordCount === 0) return false;
      if (baseOffset < start) return inspect(batch);
      if (maxTimestamp > (newest?.header.maxTimestamp ?? -1)) newest = batch;
      return maxTimestamp >= timestamp;
    };
    await scanWhole(segment, { from: await verifiedPositionBefore(segment, Math.max(offset, start)), until: visit });
    if (newest !== undefined) await inspect(newest);
  }
  return best;
}

function isLater({ timestamp, offset }: Pick<Record, 'timestamp' | 'offset'>, best?: TimestampedOffset): boolean {
  if (best === undefined) return timestamp >= 0;
  return timestamp > best.timestamp || (timestamp === best.timestamp && offset < best.offset);
}

/** Passes the records of a batch to `until`, and resolves to true as soon as that returns true. */
function scanBatch(state: LogState, batch: ScannedBatch, until: (record: RecordCursor) => boolean): Promise<boolean> {
  const steps = scanRecords(batch.bytes, batch.header, { maxBytes: maxStoredPayloadBytes(state.config), until });
  return state.directory.recordScans.run(async () => await Scheduler.of(state.context.world).run(steps));
}

/** Scans until `options.until` matches or the segment ends. Throws DiskError if the segment is corrupt. */
async function scanWhole(segment: Segment, options: ScanOptions): Promise<void> {
  const { end, problem } = await scanSegment(segment, { ...options, firstReadBytes });
  if (problem !== undefined) throw new DiskError('EIO', segment.path, new Error(`${problem}, at byte ${end}`));
}

function describe({ offset, timestamp }: Pick<Record, 'timestamp' | 'offset'>, leaderEpoch: number): TimestampedOffset {
  return { offset, timestamp, leaderEpoch };
}
