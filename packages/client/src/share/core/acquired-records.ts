/** Matches the record batches of a ShareFetch response with the offset ranges that the member has acquired. */
import type { Chunks } from '@tidelog/base';
import {
  batchesOf,
  BatchRecord,
  compress,
  decompress,
  recordCursor,
  verifyCrc,
  type BatchSlice,
  type Codec,
} from '@tidelog/protocol';

export interface AcquiredRange {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryCount: number;
}

export interface AcquiredRecords {
  readonly records: { readonly record: BatchRecord; readonly deliveryCount: number }[];
  /** The acquired offsets that hold a transaction marker or were removed by compaction. */
  readonly gaps: number[];
  /** The acquired offsets whose batch is corrupt or truncated. Reporting them as gaps would discard their records. */
  readonly unreadable: number[];
  /** The codec of an unreadable batch, if the fault lies with this runtime and not with the batch. */
  missingCodec?: Codec | 'unknown';
}

/** Classifies every acquired offset. Other records in the batches belong to other members and are ignored. */
export function readAcquired(bytes: Chunks | null, ranges: readonly AcquiredRange[]): AcquiredRecords {
  const acquired: AcquiredRecords = { records: [], gaps: [], unreadable: [] };
  const batches = bytes === null ? [] : [...batchesOf(bytes)];
  const sorted = ranges.toSorted((one, other) => one.firstOffset - other.firstOffset);
  const end = (sorted.at(-1)?.lastOffset ?? -1) + 1;
  let index = 0;
  let endsInGap: boolean | undefined;
  let decoded: { readonly batch: BatchSlice; readonly records: Map<number, BatchRecord> | undefined } | undefined;
  for (const { firstOffset, lastOffset, deliveryCount } of sorted) {
    for (let offset = firstOffset; offset <= lastOffset; offset++) {
      while ((batches[index]?.header.nextOffset ?? Infinity) <= offset) index++;
      const batch = batches[index];
      if (decoded?.batch !== batch) {
        decoded = batch && { batch, records: decode(batch, offset, end) };
        if (batch && !decoded?.records && !isAvailable(batch.header.codec)) acquired.missingCodec = batch.header.codec;
      }
      const record = decoded?.records?.get(offset);
      if (record !== undefined) {
        acquired.records.push({ record, deliveryCount });
        continue;
      }
      // Kafka also acquires the offsets of batches that compaction has removed, even after the response's last batch.
      if (decoded === undefined) endsInGap ??= endsIntact(bytes, batches);
      const isGap = decoded === undefined ? endsInGap : decoded.records !== undefined;
      (isGap ? acquired.gaps : acquired.unreadable).push(offset);
    }
  }
  return acquired;
}

/** Returns false if corruption could hide records after the last offset that the batch headers declare. */
function endsIntact(bytes: Chunks | null, batches: readonly BatchSlice[]): boolean {
  const parsedBytes = batches.reduce((sum, batch) => sum + batch.bytes.byteLength, 0);
  return parsedBytes === (bytes?.byteLength ?? 0) && batches.every((batch) => verifyCrc(batch.bytes, 0, batch.header));
}

/** Returns the application records from `start` up to `end` by offset, or undefined if the batch is corrupt. */
function decode({ header, bytes }: BatchSlice, start: number, end: number): Map<number, BatchRecord> | undefined {
  if (!verifyCrc(bytes, 0, header)) return undefined;
  const records = new Map<number, BatchRecord>();
  if (header.isControl) return records;
  try {
    const cursor = recordCursor(bytes, header);
    while (cursor.next() && cursor.offset < end) {
      if (cursor.offset >= start) records.set(cursor.offset, new BatchRecord(cursor));
    }
    return records;
  } catch {
    // The caller reports the offsets as unreadable, whether decompression or record parsing failed.
    return undefined;
  }
}

/** Tests the codec on known data, because its error does not show whether the input or the runtime is at fault. */
function isAvailable(codec: Codec | 'unknown'): boolean {
  if (codec === 'unknown') return false;
  const sample = Buffer.from('sample');
  try {
    return decompress(codec, compress(codec, sample), sample.length).equals(sample);
  } catch {
    return false;
  }
}
