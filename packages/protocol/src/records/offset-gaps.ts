/**
 * The batches with which a producer skips offsets, so that a mirrored record keeps its offset. Both have a shape that
 * compaction also leaves. See docs/design/offset-gaps.md.
 *
 *   sparse batch   has fewer records than offsets, and ends with a record
 *   gap batch      has no records
 */
import type { Chunks } from '@tidelog/base';
import { int32At } from '../big-endian.ts';
import { batchHeaderLength, batchLengthOverhead, headerField, type BatchHeader } from './batch-header.ts';
import { writeBatchHeader } from './write-header.ts';

/** At level 1 of this feature, a topic can set message.offset.gaps.enable. */
export const offsetGapsFeature = 'offset.gaps.version';

/**
 * Sequence numbers wrap at 2^31. Six batches must span less, or a new one could be mistaken for a duplicate. The limit
 * is odd, so that the batches of a long gap never repeat a sequence number, which would admit a delayed duplicate.
 */
export const maxOffsetsPerBatch: number = 2 ** 28 - 1;

/** The highest last offset of a batch that skips offsets. It keeps all offsets far below 2^53. */
export const maxSkippedOffset: number = 2 ** 44;

export interface GapBatchInput extends Partial<Pick<BatchHeader, 'producerId' | 'producerEpoch' | 'baseSequence'>> {
  /** The number of offsets to skip, from 1 to `maxOffsetsPerBatch`. Each also uses a sequence number. */
  readonly offsetCount: number;
  /** The current time in Unix milliseconds. The producer's state expires relative to it. */
  readonly timestamp: number;
}

/** Builds a gap batch for a Produce request. */
export function buildGapBatch(input: GapBatchInput): Buffer {
  const batch = Buffer.allocUnsafe(batchHeaderLength);
  writeBatchHeader(batch, {
    baseOffset: 0,
    partitionLeaderEpoch: -1,
    attributes: 0,
    lastOffsetDelta: input.offsetCount - 1,
    baseTimestamp: Math.floor(input.timestamp),
    maxTimestamp: -1,
    producerId: input.producerId ?? -1,
    producerEpoch: input.producerEpoch ?? -1,
    baseSequence: input.baseSequence ?? -1,
    recordCount: 0,
  });
  return batch;
}

/** Returns true if the batch was produced empty. One that replaces removed records has no base timestamp. */
export function isGapBatch({ recordCount, baseTimestamp }: BatchHeader): boolean {
  return recordCount === 0 && baseTimestamp >= 0;
}

/** Returns the number of the batch's offsets that have no record, whether they were skipped or compacted. */
export function unusedOffsetsOf({ lastOffsetDelta, recordCount }: BatchHeader): number {
  return lastOffsetDelta + 1 - recordCount;
}

const { batchLength: batchLengthAt, recordCount: recordCountAt } = headerField;

/** Returns true if any batch has no records. Every consumer fetch calls this, so it reads only two fields per batch. */
export function hasEmptyBatch(batches: Chunks): boolean {
  const lastStart = batches.byteLength - batchHeaderLength;
  let position = 0;
  let pieceStart = 0;
  for (const piece of batches.pieces) {
    const pieceEnd = pieceStart + piece.length;
    while (position < pieceEnd && position <= lastStart) {
      const isSplit = position + batchHeaderLength > pieceEnd;
      const bytes = isSplit ? batches.contiguous(position, batchHeaderLength) : piece;
      const at = isSplit ? 0 : position - pieceStart;
      if (int32At(bytes, at + recordCountAt) === 0) return true;
      position += batchLengthOverhead + (int32At(bytes, at + batchLengthAt) >>> 0);
    }
    pieceStart = pieceEnd;
  }
  return false;
}
