/**
 * Updates the header fields that a broker assigns in a produced batch. The CRC does not cover the base offset and
 * leader epoch, but must be recomputed when the timestamp fields change. The bytes are modified in place, even across
 * chunk boundaries. A previously parsed `BatchHeader` keeps its old values.
 */
import { assert, crc32cOf, type Chunks } from '@tidelog/base';
import {
  attributeBits,
  batchHeaderLength,
  crcStart,
  headerField,
  type BatchHeader,
  type TimestampType,
} from './batch-header.ts';

export interface BatchAssignment {
  readonly baseOffset: number;
  readonly partitionLeaderEpoch: number;
}

export interface BatchTimestamps {
  readonly timestampType: TimestampType;
  /** In Unix milliseconds. With LogAppendTime this is the timestamp of every record. */
  readonly maxTimestamp: number;
}

/** Returns true if the batch is complete and its stored CRC matches its contents. */
export function verifyCrc(bytes: Chunks, at: number, header: BatchHeader): boolean {
  const end = at + header.sizeInBytes;
  if (header.sizeInBytes < batchHeaderLength || end > bytes.byteLength) return false;
  return crc32cOf(bytes, at + crcStart, end) === header.crc;
}

/** Sets the base offset and partition leader epoch of a batch in place. */
export function patchBatch(bytes: Chunks, at: number, { baseOffset, partitionLeaderEpoch }: BatchAssignment): void {
  assert(Number.isSafeInteger(baseOffset) && baseOffset >= 0, () => `invalid base offset ${baseOffset}`);
  const high = Math.floor(baseOffset / 0x1_0000_0000);
  let start = at;
  for (const piece of bytes.pieces) {
    if (start < piece.length) {
      if (start + headerField.magic > piece.length) break;
      piece.writeInt32BE(high, start);
      piece.writeUInt32BE(baseOffset >>> 0, start + 4);
      piece.writeInt32BE(partitionLeaderEpoch, start + headerField.partitionLeaderEpoch);
      return;
    }
    start -= piece.length;
  }
  const scratch = Buffer.alloc(12);
  scratch.writeInt32BE(high, 0);
  scratch.writeUInt32BE(baseOffset >>> 0, 4);
  scratch.writeInt32BE(partitionLeaderEpoch, 8);
  bytes.patch(at, scratch.subarray(0, 8));
  bytes.patch(at + headerField.partitionLeaderEpoch, scratch.subarray(8));
}

/** Sets the timestamp type and maximum timestamp in place, then updates the CRC and returns it. */
export function patchTimestamps(bytes: Chunks, at: number, header: BatchHeader, timestamps: BatchTimestamps): number {
  const { timestampType, maxTimestamp } = timestamps;
  const others = header.attributes & ~attributeBits.logAppendTime;
  const scratch = Buffer.alloc(8);
  scratch.writeInt16BE(timestampType === 'LogAppendTime' ? others | attributeBits.logAppendTime : others);
  bytes.patch(at + headerField.attributes, scratch.subarray(0, 2));
  scratch.writeInt32BE(Math.floor(maxTimestamp / 0x1_0000_0000), 0);
  scratch.writeUInt32BE(maxTimestamp >>> 0, 4);
  bytes.patch(at + headerField.maxTimestamp, scratch);
  const crc = crc32cOf(bytes, at + crcStart, at + header.sizeInBytes);
  scratch.writeUInt32BE(crc);
  bytes.patch(at + headerField.crc, scratch.subarray(0, 4));
  return crc;
}

/** Adds `byMs` to the timestamp of every record in the batch at the start of `bytes`, then updates the CRC. */
export function shiftTimestamps(bytes: Chunks, header: BatchHeader, byMs: number): void {
  const { timestampType, baseTimestamp, maxTimestamp } = header;
  const scratch = Buffer.alloc(8);
  scratch.writeBigInt64BE(BigInt(baseTimestamp + byMs));
  bytes.patch(headerField.baseTimestamp, scratch);
  patchTimestamps(bytes, 0, header, { timestampType, maxTimestamp: maxTimestamp + byMs });
}

/** Sets the producer ID of the batch at the start of `bytes` in place, then updates the CRC. */
export function patchProducerId(bytes: Chunks, header: BatchHeader, producerId: number): void {
  const scratch = Buffer.alloc(8);
  scratch.writeBigInt64BE(BigInt(producerId));
  bytes.patch(headerField.producerId, scratch);
  scratch.writeUInt32BE(crc32cOf(bytes, crcStart, header.sizeInBytes));
  bytes.patch(headerField.crc, scratch.subarray(0, 4));
}
