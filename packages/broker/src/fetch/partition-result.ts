/** The outcome of reading one partition of a fetch. Each read creates one such object, and its steps fill it in. */
import { Chunks, type Millis } from '@tidelog/base';
import { ErrorCode, readBatchHeader } from '@tidelog/protocol';
import type { Replica } from '../replication/replica.ts';
import type { FetchPartition } from './fetch-partition.ts';
import type { UnconfirmedOffset } from './unconfirmed-offset.ts';

export interface PartitionResult {
  readonly partition: FetchPartition;
  /** The value of the partition's `changes` counter at the time of the read. */
  readonly changesAtRead: number;
  readonly errorCode: ErrorCode;
  /** These offsets are from before the read. If they have advanced since, the next read reports that. */
  highWatermark: number;
  lastStableOffset: number;
  logStartOffset: number;
  records: Chunks;
  /** True if data is available but none was returned because of a size limit, a quota or a download. */
  hasUnsentData: boolean;
  /** True if the records came from disk rather than the tail cache. Repeating such a read is expensive. */
  isFromDisk: boolean;
  /** True if the records count toward `ReadLimits.catchUpBytes`. */
  isCatchUp: boolean;
  /** True if the records are a part of a batch, but not its last (see partial-batch.ts). */
  endsInBatch: boolean;
  /** Releases the records' buffer for reuse. Call it after the records have been sent or discarded. */
  release: (() => void) | undefined;
  divergingEpoch: { readonly epoch: number; readonly endOffset: number } | undefined;
  /** True if a follower may skip the offset gaps in the records (see replication/core/full-copy.ts). */
  hasAllTombstones: boolean;
  /** For a follower, with records. See `PartitionLog.reservedBytes`. */
  reservedBytes: number | undefined;
  /** For a follower that copies earlier records, so that they keep their age. */
  arrivedAt: Millis | undefined;
  /** For a follower that fetches below it. See `PartitionLog.compactionEnd`. */
  compactionEnd: number | undefined;
  /** With `divergingEpoch`. True if a follower may truncate its log but must not discard it. */
  hasLostSegment: boolean;
  /** With OFFSET_OUT_OF_RANGE, if other replicas must confirm it. */
  unconfirmed: UnconfirmedOffset | undefined;
  /** The fenced replicas that must return before the leader can report the fetch offset as out of range. */
  resetWaitsFor: readonly number[] | undefined;
  preferredReadReplica: number | undefined;
  abortedTransactions: readonly { readonly producerId: number; readonly firstOffset: number }[] | null;
}

export interface ReadLimits {
  readonly maxBytes: number;
  /** True if the first batch may exceed the size limits, because the response has no records except for a catch-up. */
  readonly minOneBatch: boolean;
  /** The rest of a follower's catch-up window. Undefined if the request has none. */
  readonly catchUpBytes?: number | undefined;
}

/** Returns a result with the replica's offsets, and no records yet. */
export function emptyResult(partition: FetchPartition, replica: Replica): PartitionResult {
  const result = resultOf(partition, ErrorCode.NONE);
  result.highWatermark = replica.highWatermark;
  result.lastStableOffset = replica.lastStableOffset;
  result.logStartOffset = replica.logStartOffset;
  return result;
}

export function resultOf(partition: FetchPartition, errorCode: ErrorCode): PartitionResult {
  return {
    partition,
    changesAtRead: partition.changes,
    errorCode,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    records: Chunks.empty,
    hasUnsentData: false,
    isFromDisk: false,
    isCatchUp: false,
    endsInBatch: false,
    release: undefined,
    divergingEpoch: undefined,
    hasAllTombstones: false,
    reservedBytes: undefined,
    arrivedAt: undefined,
    compactionEnd: undefined,
    hasLostSegment: false,
    unconfirmed: undefined,
    resetWaitsFor: undefined,
    preferredReadReplica: undefined,
    abortedTransactions: null,
  };
}

/** Returns the offset after the last batch whose header is in `records`, even if that batch is incomplete. */
export function endOffsetOf(records: Chunks): number {
  let end = 0;
  for (let at = 0; ;) {
    const header = readBatchHeader(records, at);
    if (header === undefined) return end;
    end = header.nextOffset;
    at += header.sizeInBytes;
  }
}
