/**
 * Parses the 61-byte header of a record batch (magic 2) without reading its records.
 *
 *    0 baseOffset i64          | 21 attributes i16      | 43 producerId i64
 *    8 batchLength i32         | 23 lastOffsetDelta i32 | 51 producerEpoch i16
 *   12 partitionLeaderEpoch i32| 27 baseTimestamp i64   | 53 baseSequence i32
 *   16 magic i8                | 35 maxTimestamp i64    | 57 recordCount i32
 *   17 crc u32 (bytes 21..end) |                        | 61 records
 *
 * Parsing does no validation; see validate-header.ts. An int64 above 2^53 is read as the nearest double, which
 * validation rejects.
 */
import type { Chunks } from '@tidelog/base';
import { int16At, int32At, int64At } from '../big-endian.ts';
import { codecOf, type Codec } from './compression/codec.ts';

export const batchHeaderLength = 61;
/** The size of the `baseOffset` and `batchLength` fields, which `batchLength` does not include. */
export const batchLengthOverhead = 12;
/** The byte position of each field in the header. */
export const headerField = {
  baseOffset: 0,
  batchLength: 8,
  partitionLeaderEpoch: 12,
  magic: 16,
  crc: 17,
  attributes: 21,
  lastOffsetDelta: 23,
  baseTimestamp: 27,
  maxTimestamp: 35,
  producerId: 43,
  producerEpoch: 51,
  baseSequence: 53,
  recordCount: 57,
} as const;

/** The position of the first byte that the CRC covers. */
export const crcStart: number = headerField.attributes;

export const attributeBits = {
  codec: 0x07,
  logAppendTime: 0x08,
  transactional: 0x10,
  control: 0x20,
  deleteHorizon: 0x40,
} as const;

export type TimestampType = 'CreateTime' | 'LogAppendTime';

export class BatchHeader {
  readonly baseOffset: number;
  readonly batchLength: number;
  readonly partitionLeaderEpoch: number;
  readonly magic: number;
  readonly crc: number;
  readonly attributes: number;
  readonly lastOffsetDelta: number;
  /** The base of the records' timestamp deltas. If `hasDeleteHorizon` is true, it is also the delete horizon. */
  readonly baseTimestamp: number;
  readonly maxTimestamp: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  readonly recordCount: number;

  /** Parses the header at position `at`. The caller must ensure that 61 bytes are available. */
  constructor(bytes: Buffer, at: number) {
    this.baseOffset = int64At(bytes, at);
    this.batchLength = int32At(bytes, at + headerField.batchLength);
    this.partitionLeaderEpoch = int32At(bytes, at + headerField.partitionLeaderEpoch);
    this.magic = ((bytes[at + headerField.magic] as number) << 24) >> 24;
    this.crc = int32At(bytes, at + headerField.crc) >>> 0;
    this.attributes = int16At(bytes, at + headerField.attributes);
    this.lastOffsetDelta = int32At(bytes, at + headerField.lastOffsetDelta);
    this.baseTimestamp = int64At(bytes, at + headerField.baseTimestamp);
    this.maxTimestamp = int64At(bytes, at + headerField.maxTimestamp);
    this.producerId = int64At(bytes, at + headerField.producerId);
    this.producerEpoch = int16At(bytes, at + headerField.producerEpoch);
    this.baseSequence = int32At(bytes, at + headerField.baseSequence);
    this.recordCount = int32At(bytes, at + headerField.recordCount);
  }

  /** The size of the whole batch, including the header. */
  get sizeInBytes(): number {
    return this.batchLength + batchLengthOverhead;
  }

  get lastOffset(): number {
    return this.baseOffset + this.lastOffsetDelta;
  }

  get nextOffset(): number {
    return this.baseOffset + this.lastOffsetDelta + 1;
  }

  /** The sequence number of the last record, wrapping from 2^31-1 to 0. It is -1 without a producer ID. */
  get lastSequence(): number {
    if (this.producerId < 0 || this.baseSequence < 0) return -1;
    return (this.baseSequence + this.lastOffsetDelta) % 0x8000_0000;
  }

  get codec(): Codec | 'unknown' {
    return codecOf(this.attributes);
  }

  get timestampType(): TimestampType {
    return (this.attributes & attributeBits.logAppendTime) === 0 ? 'CreateTime' : 'LogAppendTime';
  }

  get isTransactional(): boolean {
    return (this.attributes & attributeBits.transactional) !== 0;
  }

  get isControl(): boolean {
    return (this.attributes & attributeBits.control) !== 0;
  }

  get hasDeleteHorizon(): boolean {
    return (this.attributes & attributeBits.deleteHorizon) !== 0;
  }

  get hasProducerId(): boolean {
    return this.producerId >= 0;
  }
}

/** Parses the batch header at a position. Returns undefined if fewer than 61 bytes remain. */
export function readBatchHeader(bytes: Chunks, at = 0): BatchHeader | undefined {
  if (at < 0 || at + batchHeaderLength > bytes.byteLength) return undefined;
  let start = at;
  for (const piece of bytes.pieces) {
    if (start < piece.length) {
      if (start + batchHeaderLength <= piece.length) return new BatchHeader(piece, start);
      break;
    }
    start -= piece.length;
  }
  return new BatchHeader(bytes.contiguous(at, batchHeaderLength), 0);
}
