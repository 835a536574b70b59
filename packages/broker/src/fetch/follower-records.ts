/** Adds to a follower's records what it needs to keep an exact copy of the log. */
import type { Chunks, Millis } from '@tidelog/base';
import type { PartitionLog } from '@tidelog/log';
import { batchesOf } from '@tidelog/protocol';
import type { PartitionResult } from './partition-result.ts';

/** A follower counts records as new if they may have arrived within this time. */
const recentMs: Millis = 60_000;

/** Call it after the read, because a cleaning can begin or remove a tombstone during the read. */
export function describeForFollower(result: PartitionResult, log: PartitionLog, wallNow: Millis): void {
  const { records } = result;
  const { fetchOffset } = result.partition.position;
  if (fetchOffset < log.compactionEnd) result.compactionEnd = log.compactionEnd;
  // Nothing above the high watermark is compacted, so a follower that is in sync needs no such confirmation.
  result.hasAllTombstones = fetchOffset < log.highWatermark && fetchOffset >= log.resumableFrom;
  if (records.byteLength === 0) return;
  result.reservedBytes = log.reservedBytes;
  result.arrivedAt = arrivalBefore(wallNow - recentMs, log, fetchOffset, records);
}

/** Returns the time by which the records had arrived, or undefined if they may be recent. */
function arrivalBefore(recentFrom: Millis, log: PartitionLog, offset: number, records: Chunks): Millis | undefined {
  if (log.arrivalAt(offset) >= recentFrom) return undefined;
  let end = offset;
  for (const { header } of batchesOf(records)) end = header.nextOffset;
  const arrivedAt = Math.ceil(log.arrivalAt(Math.max(offset, end - 1)));
  return arrivedAt < recentFrom ? arrivedAt : undefined;
}
