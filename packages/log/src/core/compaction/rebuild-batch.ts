/**
 * Rebuilds a batch after records were removed. The record count, length, largest timestamp and CRC are updated. The
 * offsets, sequence, producer, epoch and codec are preserved. Records are copied unchanged unless the batch gets a
 * delete horizon, which replaces the base timestamp that their timestamps are relative to.
 */
import { crc32c } from '@tidelog/base';
import {
  attributeBits,
  batchHeaderLength,
  crcStart,
  readVarlong,
  sizeOfVarlong,
  writeVarint,
  writeVarlong,
  type BatchHeader,
} from '@tidelog/protocol';
import { headerField, lengthOverhead } from '../batch-layout.ts';
import { writeInt64 } from '../index-entries.ts';

export interface KeptRecords {
  /** The decompressed records of the original batch. */
  readonly payload: Buffer;
  /** The retained byte ranges of `payload`, as a flat list of start and end positions. */
  readonly ranges: readonly number[];
}

/** Concatenates the retained records. With `rebase`, their timestamp deltas are adjusted to a new base timestamp. */
export function keptPayload({ payload, ranges }: KeptRecords, rebase?: { from: number; to: number }): Buffer {
  if (rebase !== undefined) return rebased({ payload, ranges }, rebase.to - rebase.from);
  if (ranges.length === 2) return payload.subarray(ranges[0], ranges[1]);
  let length = 0;
  for (let i = 0; i < ranges.length; i += 2) length += (ranges[i + 1] as number) - (ranges[i] as number);
  const out = Buffer.allocUnsafe(length);
  let at = 0;
  for (let i = 0; i < ranges.length; i += 2) {
    at += payload.copy(out, at, ranges[i], ranges[i + 1]);
  }
  return out;
}

export interface Rebuilt {
  /** The original batch, of which the 61-byte header is copied. */
  readonly head: Buffer;
  readonly header: BatchHeader;
  /** The retained records, compressed with the original codec. */
  readonly records: Buffer;
  readonly recordCount: number;
  /** The largest timestamp of the retained records, or the original value if none remain. */
  readonly maxTimestamp: number;
  /** The delete horizon to set on the batch, if any. */
  readonly horizon: number | undefined;
}

export function rebuildBatch({ head, header, records, recordCount, maxTimestamp, horizon }: Rebuilt): Buffer {
  const batch = Buffer.allocUnsafe(batchHeaderLength + records.length);
  head.copy(batch, 0, 0, batchHeaderLength);
  records.copy(batch, batchHeaderLength);
  batch.writeInt32BE(batch.length - lengthOverhead, headerField.batchLength);
  batch.writeInt32BE(recordCount, headerField.recordCount);
  let { attributes } = header;
  if (recordCount === 0) attributes &= ~(attributeBits.codec | attributeBits.deleteHorizon);
  else if (horizon !== undefined) attributes |= attributeBits.deleteHorizon;
  batch.writeInt16BE(attributes, headerField.attributes);
  if (recordCount === 0) writeInt64(batch, -1, headerField.baseTimestamp);
  else if (horizon !== undefined) writeInt64(batch, horizon, headerField.baseTimestamp);
  if (header.timestampType === 'CreateTime') writeInt64(batch, maxTimestamp, headerField.maxTimestamp);
  batch.writeUInt32BE(crc32c(batch.subarray(crcStart)), headerField.crc);
  return batch;
}

/**
 * Copies the retained records and subtracts `shift` from their timestamp deltas.
 *
 *   record   length varint | attributes i8 | timestampDelta varlong | remaining fields, unchanged
 */
function rebased({ payload, ranges }: KeptRecords, shift: number): Buffer {
  const end = (ranges.at(-1) ?? 0) - (ranges[0] ?? 0);
  // Three times the original size is always enough. A record has at least 7 bytes, its timestamp delta can grow to 10
  // bytes, and its length field can grow by 1 byte.
  const out = Buffer.allocUnsafe(end * 3);
  const cursor = { at: 0 };
  let to = 0;
  for (let i = 0; i < ranges.length; i += 2) {
    const last = ranges[i + 1] as number;
    for (let start = ranges[i] as number; start < last;) {
      const length = readVarlong(payload, reset(cursor, start), last);
      const attributesAt = cursor.at;
      const next = attributesAt + length;
      const delta = readVarlong(payload, reset(cursor, attributesAt + 1), next) - shift;
      to = writeVarint(out, to, 1 + sizeOfVarlong(delta) + next - cursor.at);
      out[to++] = payload[attributesAt] as number;
      to = writeVarlong(out, to, delta);
      to += payload.copy(out, to, cursor.at, next);
      start = next;
    }
  }
  return out.subarray(0, to);
}

function reset(cursor: { at: number }, at: number): { at: number } {
  cursor.at = at;
  return cursor;
}
