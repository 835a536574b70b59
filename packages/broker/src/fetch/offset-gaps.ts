/** Presents offsets without records so that every consumer advances past them. See docs/design/offset-gaps.md. */
import { Chunks } from '@tidelog/base';
import {
  batchesOf,
  buildBatch,
  hasEmptyBatch,
  isGapBatch,
  readBatchHeader,
  unusedOffsetsOf,
  type BatchHeader,
} from '@tidelog/protocol';

/** The key is version 0 and type COMMIT. The value is version 0 and coordinator epoch 0. */
const commitRecord = { key: Buffer.of(0, 0, 0, 1), value: Buffer.alloc(6), timestamp: -1 };

/** A reader crosses this many unused offsets of a batch quickly, even one at a time. */
const negligibleOffsets = 8;

/** Returns true if a reader that handles each offset of the batch would spend most of its time on unused ones. */
export function isMostlyGaps(header: BatchHeader): boolean {
  return header.recordCount > 0 && unusedOffsetsOf(header) > Math.max(header.recordCount, negligibleOffsets);
}

/** Returns the offset after the complete batches if all of them are empty, and otherwise undefined. */
export function endOfEmptyBatches(records: Chunks): number | undefined {
  if (readBatchHeader(records)?.recordCount !== 0) return undefined;
  let end: number | undefined;
  for (const { header } of batchesOf(records)) {
    if (header.recordCount > 0) return undefined;
    end = header.nextOffset;
  }
  return end;
}

/**
 * Returns the first batch if `offset` may be in a wide gap at its end, and no other batch has records. The cleaner
 * leaves such a gap when it removes the last record of a sparse batch.
 */
export function possiblyConsumedBatch(records: Chunks, offset: number): BatchHeader | undefined {
  const first = readBatchHeader(records);
  if (first === undefined || first.baseOffset >= offset) return undefined;
  if (first.isTransactional || !isMostlyGaps(first)) return undefined;
  return hasRecordsFrom(records, first.sizeInBytes) ? undefined : first;
}

/**
 * Removes the gap batches, because kafka-go panics at consecutive empty batches. If no record would remain, returns a
 * marker at the end of the last gap. kafkajs and kafka-go advance past a marker, but not past an empty batch.
 */
export function withoutGapBatches(records: Chunks): Chunks {
  if (!hasEmptyBatch(records)) return records;
  const kept: Chunks[] = [];
  let lastGap: BatchHeader | undefined;
  let hasRecords = false;
  for (const { header, bytes } of batchesOf(records)) {
    hasRecords ||= header.recordCount > 0;
    if (isGapBatch(header)) lastGap = header;
    else kept.push(bytes);
  }
  if (lastGap === undefined) return records;
  return hasRecords ? Chunks.join(kept) : markerFor(lastGap);
}

/** The marker is never stored. It keeps the producer's fields, from which the mirror finds its position. */
function markerFor(gap: BatchHeader): Chunks {
  const { baseOffset, lastOffset, partitionLeaderEpoch, producerId, producerEpoch, baseSequence } = gap;
  const producer = { producerId, producerEpoch, baseSequence };
  const records = [{ ...commitRecord, offset: lastOffset }];
  return Chunks.of(buildBatch({ baseOffset, partitionLeaderEpoch, ...producer, isControl: true, records }));
}

function hasRecordsFrom(records: Chunks, position: number): boolean {
  for (const { header } of batchesOf(records, position)) {
    if (header.recordCount > 0) return true;
  }
  return false;
}
