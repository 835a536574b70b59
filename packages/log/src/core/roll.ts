/** Decides when to roll a new active segment. */
import type { LogConfig } from './log-config.ts';

const int32Max = 0x7fff_ffff;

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
  const knowsTime = active.firstTimestamp >= 0 && incoming.maxTimestamp >= 0;
  const age = knowsTime ? incoming.maxTimestamp - active.firstTimestamp : wallNow - active.createdAt;
  // The active segment is never compacted, so it must roll within max.compaction.lag.ms (KIP-354).
  const lagMax = config.cleanupPolicy.includes('compact') ? config.maxCompactionLagMs : Infinity;
  if (age > Math.min(config.segmentMs - active.jitterMs, lagMax)) return true;
  return (
    active.indexEntries >= Math.floor(config.segmentIndexBytes / 8) ||
    active.timeIndexEntries >= Math.floor(config.segmentIndexBytes / 12) - 1
  );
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
