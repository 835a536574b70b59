/**
 * Transfers a batch that exceeds a follower's catch-up window in several Fetch responses. In one response, a batch of
 * 1 MB would occupy a link of 2 Mbit/s for four seconds.
 *
 * Each part starts with the batch's header. The header has the offsets and the CRC, so the follower notices if
 * compaction has replaced the batch between two parts.
 */
import { Chunks } from '@tidelog/base';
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

/** The parts that a follower has received of the batch at its fetch offset. */
export class PartialBatch {
  #parts = Chunks.empty;
  #reportedBytes = 0;

  get bytes(): number {
    return this.#parts.byteLength;
  }

  /** True if the size differs from the one that the leader has. */
  get isUnreported(): boolean {
    return this.bytes !== this.#reportedBytes;
  }

  onReported(): void {
    this.#reportedBytes = this.bytes;
  }

  /** Passes complete batches through. For a split batch, the result has no records until the last part has arrived. */
  join<Data extends { readonly records: Chunks | null }>(data: Data): Data {
    let { records } = data;
    if (records === null || records.byteLength < batchHeaderLength) return data;
    if (this.bytes > 0) {
      const isSameBatch = headerOf(this.#parts).toBuffer().equals(headerOf(records).toBuffer());
      records = isSameBatch ? Chunks.join([this.#parts, records.slice(batchHeaderLength)]) : Chunks.empty;
    }
    const isPartial = records.byteLength < (readBatchHeader(records)?.sizeInBytes ?? 0);
    this.#parts = isPartial ? records : Chunks.empty;
    if (isPartial) records = Chunks.empty;
    return records === data.records ? data : { ...data, records };
  }
}

function headerOf(batch: Chunks): Chunks {
  return batch.slice(0, batchHeaderLength);
}
