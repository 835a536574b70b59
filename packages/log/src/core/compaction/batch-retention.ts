/**
 * Decides whether the cleaner retains a batch (KIP-98, KIP-534). The decision depends on the batch's transaction, its
 * delete horizon, the producer state, and whether it is the last batch of the segments being merged. RecordFilter
 * decides about individual records.
 */
import type { BatchHeader } from '@tidelog/protocol';
import type { ExpiryClock } from '../expiry-clock.ts';
import type { LogConfig } from '../log-config.ts';
import type { ProducerEntry } from '../producers/producer-entry.ts';
import { lastOffsetOf } from '../producers/producer-entry.ts';
import type { EpochRange } from '../segment-summary.ts';

/** The last record of a producer, which the cleaner must retain so that the producer state can be rebuilt. */
export interface LastRecord {
  /** A lower bound on the offset of the producer's last committed data record, or -1 if only a marker remains. */
  readonly lastDataOffset: number;
  readonly producerEpoch: number;
}

export interface BatchContext {
  /** True for data of an aborted transaction, and for a marker whose transaction has no data left. */
  readonly isRemovable: boolean;
  /** True if the batch ends where the next segment starts. It is retained so that segments have no gap between them. */
  readonly isLastOfGroup: boolean;
  readonly lastOfProducer: LastRecord | undefined;
}

export interface BatchRetention {
  /** Whether to filter the records individually, keep them all or drop them all. */
  readonly records: 'filter' | 'keep' | 'drop';
  /** If true, the batch is retained even if it has no records left. */
  readonly keepEmpty: boolean;
  /** If true, the batch gets a delete horizon unless it already has one. */
  readonly needsHorizon: boolean;
}

export function decideBatchRetention(header: BatchHeader, facts: BatchContext, wallNow: number): BatchRetention {
  const keepEmpty = facts.isLastOfGroup || isLastOfProducer(header, facts.lastOfProducer);
  if (!header.isControl) return { records: facts.isRemovable ? 'drop' : 'filter', keepEmpty, needsHorizon: false };
  const expired = header.recordCount === 0 || hasPassedHorizon(header, wallNow);
  const records = facts.isRemovable && expired ? 'drop' : 'keep';
  return { records, keepEmpty, needsHorizon: facts.isRemovable };
}

/**
 * Returns the base offset of the first batch of each leader epoch. The cleaner leaves a batch there, so that a copy of
 * the log has the same epoch at every offset.
 */
export function epochStartsOf(ranges: readonly EpochRange[]): Set<number> {
  return new Set(ranges.flatMap(({ epoch, firstOffset }, at) => (epoch === ranges[at - 1]?.epoch ? [] : firstOffset)));
}

/**
 * Returns the offset from which batches keep their expired tombstones and markers, or Infinity. Kafka never cleans the
 * active segment, so many table readers wait for the record before the end offset. Only max.compaction.lag.ms, which
 * promises to erase a key, removes that record.
 */
export function lastBatchKeptFrom({ maxCompactionLagMs }: LogConfig, highWatermark: number): number {
  return maxCompactionLagMs === Infinity ? highWatermark - 1 : Infinity;
}

/**
 * Caps the delete horizon at about 70,000 years. Record timestamps are stored as deltas from the horizon, and a delta
 * is exact only up to 2^52.
 */
export const horizonMax = 2 ** 51;

/**
 * The earliest delete horizon of a log whose only tombstones are in its kept last batch. It is later than every real
 * horizon, because those tombstones do not wait for a time, but for an append or a compaction deadline.
 */
export const lastBatchHorizon = horizonMax + 1;

/** Returns the time to compare a delete horizon with. Tombstones age from the time at which their horizon was set. */
export function timeForHorizon(horizon: number, clock: ExpiryClock, deleteRetentionMs: number): number {
  const setAt = Math.max(0, horizon - deleteRetentionMs);
  return setAt + clock.ageOf(setAt);
}

/** Returns true if the batch's delete horizon has passed, so that its tombstones may be removed. */
export function hasPassedHorizon(header: BatchHeader, wallNow: number): boolean {
  return header.hasDeleteHorizon && header.baseTimestamp <= wallNow;
}

/**
 * An uncommitted batch does not replace a producer's last committed one, because a truncation can remove it. The
 * producer state may no longer have that committed batch, so the bound is then the producer's last batch in the dirty
 * section, or else the start of the log.
 */
export function lastRecordsOfProducers(
  entries: Iterable<ProducerEntry>,
  highWatermark: number,
  lastDirtyOffsets: ReadonlyMap<number, number>,
): Map<number, LastRecord> {
  const lasts = new Map<number, LastRecord>();
  for (const entry of entries) {
    const lastOffset = lastOffsetOf(entry);
    const lastDataOffset = lastOffset < highWatermark ? lastOffset : (lastDirtyOffsets.get(entry.producerId) ?? 0);
    lasts.set(entry.producerId, { lastDataOffset, producerEpoch: entry.producerEpoch });
  }
  return lasts;
}

/**
 * Returns true if the batch may hold the producer's last committed sequence number. For a producer with no data left,
 * returns true for a marker with the producer's current epoch.
 */
function isLastOfProducer(header: BatchHeader, last: LastRecord | undefined): boolean {
  if (last === undefined || !header.hasProducerId) return false;
  if (last.lastDataOffset >= 0) return !header.isControl && header.lastOffset >= last.lastDataOffset;
  return header.isControl && header.producerEpoch === last.producerEpoch;
}
