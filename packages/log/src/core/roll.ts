/** Decides when to roll a new active segment. */
import { offsetEntryBytes, timeEntryBytes } from './index-entries.ts';
import type { LogConfig } from './log-config.ts';
import { entryBytes } from './producers/producer-snapshot.ts';

/** A maximum age for `PartitionLog.rollIfOld` that every segment exceeds. */
export const anyAge = -1;

const int32Max = 0x7fff_ffff;
const dayMs = 86_400_000;
/** A snapshot of fewer producers never delays a roll. */
const largeSnapshotProducers = 1000;
/** The longest time span of a segment whose roll a large snapshot delays. It is the default of segment.ms. */
const extendedSpanMaxMs = 7 * dayMs;
/** That span is also at most this part of retention.ms, because a segment expires only with its newest record. */
const extendedSpanPerRetention = 0.02;
/**
 * How long a segment that starts with a future timestamp stays active. It is short, because a restart resets it.
 * Without it, alternating timestamps would cause a segment for each batch.
 */
const futureSegmentMs = 3_600_000;
/** Equal compaction lags cause at most this many segments within max.compaction.lag.ms, or one a day. */
const maxSegmentsPerLag = 10;

/** The state of the active segment, including accepted batches that are not written yet. */
export interface ActiveSegment {
  readonly baseOffset: number;
  readonly sizeInBytes: number;
  /** The creation time on the wall clock. */
  readonly createdAt: number;
  /** The largest timestamp of the first batch, or -1 if there is none. */
  readonly firstTimestamp: number;
  readonly jitterMs: number;
  readonly indexEntries: number;
  readonly timeIndexEntries: number;
  /** The number of producers in the snapshot that a roll would write. */
  readonly producerCount: number;
}

export interface Incoming {
  readonly sizeInBytes: number;
  readonly lastOffset: number;
  readonly maxTimestamp: number;
}

export function shouldRoll(active: ActiveSegment, incoming: Incoming, config: LogConfig, wallNow: number): boolean {
  if (active.sizeInBytes === 0) return false;
  if (incoming.lastOffset - active.baseOffset > int32Max) return true;
  if (active.sizeInBytes + incoming.sizeInBytes > config.segmentBytes) return true;
  const spanMs = Math.min(maxSpanMs(active, config, wallNow), compactedSpanMs(config));
  if (exceedsSpan(active, incoming, spanMs, wallNow)) return true;
  // Old timestamps may never span segment.ms, and each write would then renew the age of the whole segment.
  const expiresByArrival = config.agesFromArrival && config.cleanupPolicy.includes('delete');
  if (expiresByArrival && wallNow - Math.max(active.createdAt, active.firstTimestamp) > spanMs) return true;
  return (
    active.indexEntries >= Math.floor(config.segmentIndexBytes / offsetEntryBytes) ||
    active.timeIndexEntries >= Math.floor(config.segmentIndexBytes / timeEntryBytes) - 1
  );
}

/** Returns true if the segment and the incoming batch together cover more than `spanMs`. */
function exceedsSpan(active: ActiveSegment, { maxTimestamp }: Incoming, spanMs: number, wallNow: number): boolean {
  const { firstTimestamp, createdAt } = active;
  const openMs = wallNow - createdAt;
  if (firstTimestamp < 0 || maxTimestamp < 0) return openMs > spanMs;
  if (maxTimestamp - firstTimestamp > spanMs) return true;
  if (firstTimestamp <= wallNow) return false;
  // A future timestamp must not keep the segment active, because DeleteRecords could then never remove all of it.
  const isOutlier = firstTimestamp - maxTimestamp > spanMs;
  return openMs > (isOutlier ? Math.min(spanMs, futureSegmentMs) : spanMs);
}

/**
 * Returns the time span that a segment's records may cover. A replica that copies a history passes segment.ms with
 * every fetch, and has all producers of that history. Its snapshots would then be far larger than its records.
 */
function maxSpanMs(active: ActiveSegment, { segmentMs, retentionMs }: LogConfig, wallNow: number): number {
  const { producerCount, sizeInBytes, createdAt, jitterMs } = active;
  const configured = segmentMs - jitterMs;
  const isSnapshotLarge = producerCount >= largeSnapshotProducers && producerCount * entryBytes > sizeInBytes;
  if (!isSnapshotLarge || wallNow - createdAt > configured) return configured;
  const retentionBound = retentionMs < 0 ? Infinity : extendedSpanPerRetention * retentionMs;
  return Math.max(configured, Math.min(extendedSpanMaxMs, retentionBound));
}

/**
 * Returns the time span that lets a segment's last record pass min.compaction.lag.ms by the deadline of its first one
 * (KIP-354). The lower bound keeps nearly equal lags from causing a segment and a cleaning for each batch.
 */
function compactedSpanMs({ cleanupPolicy, minCompactionLagMs, maxCompactionLagMs }: LogConfig): number {
  if (!cleanupPolicy.includes('compact')) return Infinity;
  const lowerBoundMs = Math.min(maxCompactionLagMs / maxSegmentsPerLag, dayMs);
  return Math.max(maxCompactionLagMs - minCompactionLagMs, lowerBoundMs);
}

/** The size at which a segment rolls even at max.log.segments. It is the default of segment.bytes. */
const postponedSegmentBytes = 1024 ** 3;

/**
 * Returns true if max.log.segments may postpone a roll. A topic with a tiny segment.ms or segment.index.bytes would
 * otherwise get a segment for every batch. A log can always have one inactive segment, so that it can be compacted.
 */
export function canPostponeRoll(active: ActiveSegment, incoming: Incoming, segmentCount: number): boolean {
  if (incoming.lastOffset - active.baseOffset > int32Max) return false;
  return segmentCount > 1 && active.sizeInBytes + incoming.sizeInBytes <= postponedSegmentBytes;
}
