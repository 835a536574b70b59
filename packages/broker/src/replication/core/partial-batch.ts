/**
 * Transfers a batch that exceeds a follower's catch-up window in several Fetch responses. In one response, a batch of
 * 1 MB would occupy a link of 2 Mbit/s for four seconds.
 *
 * Each part starts with the batch's header. The header has the offsets and the CRC, so the follower notices if
 * compaction has replaced the batch between two parts.
 */
import { Chunks } from '@tidelog/core';
import { batchHeaderLength, readBatchHeader } from '@tidelog/protocol';

/** Returns the next part of the first batch, or all records if they fit and the follower has none of their bytes. */
export function splitBatch(
  records: Chunks,
  receivedBytes: number,
  maxBytes: number,
): { readonly records: Chunks; readonly endsInBatch: boolean } {
  const size = readBatchHeader(records)?.sizeInBytes ?? 0;
  if (size === 0 || (receivedBytes <= 0 && size <= maxBytes)) return { records, endsInBatch: false };
  const start = Math.min(size, Math.max(batchHeaderLength, receivedBytes));
  const end = Math.min(size, start + maxBytes);
  return { records: Chunks.join([headerOf(records), records.slice(start, end)]), endsInBatch: end < size };
}

/** Collects the parts of a batch in `partialBatch`. The result has no records until the last part has arrived. */
export function joinBatch<Data extends { readonly records: Chunks | null }>(
  followed: { partialBatch: Chunks },
  data: Data,
): Data {
  let { records } = data;
  if (records === null || records.byteLength < batchHeaderLength) return data;
  const earlier = followed.partialBatch;
  if (earlier.byteLength > 0) {
    const isSameBatch = headerOf(earlier).toBuffer().equals(headerOf(records).toBuffer());
    records = isSameBatch ? Chunks.join([earlier, records.slice(batchHeaderLength)]) : Chunks.empty;
  }
  const isPartial = records.byteLength < (readBatchHeader(records)?.sizeInBytes ?? 0);
  followed.partialBatch = isPartial ? records : Chunks.empty;
  if (isPartial) records = Chunks.empty;
  return records === data.records ? data : { ...data, records };
}

function headerOf(batch: Chunks): Chunks {
  return batch.slice(0, batchHeaderLength);
}
