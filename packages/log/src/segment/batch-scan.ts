/**
 * Iterates over the batches in a buffer that was read from a segment. It parses only the header fields needed to locate
 * batches, and allocates nothing per batch.
 */
import { crc32c } from '@tidelog/base';
import { batchHeaderLength } from '@tidelog/protocol';
import { currentMagic, headerField, lengthOverhead, minBatchLength } from '../core/batch-layout.ts';
import { readInt64 } from '../core/index-entries.ts';

/** The position in a batch where the CRC field ends. The CRC covers all bytes from here on. */
export const crcEnd = 21;

export class BatchScan {
  readonly bytes: Buffer;
  /** The position of the current batch in the buffer. */
  at = 0;
  baseOffset = -1;
  lastOffset = -1;
  sizeInBytes = 0;
  maxTimestamp = -1;

  constructor(bytes: Buffer, start = 0) {
    this.bytes = bytes;
    this.at = start;
  }

  /** Parses the header at the current position. Returns false if it is incomplete or invalid. */
  readHeader(): boolean {
    const { bytes, at } = this;
    if (at + batchHeaderLength > bytes.length) return false;
    const length = bytes.readInt32BE(at + headerField.batchLength);
    const lastOffsetDelta = bytes.readInt32BE(at + headerField.lastOffsetDelta);
    if (length < minBatchLength || bytes[at + headerField.magic] !== currentMagic || lastOffsetDelta < 0) return false;
    this.baseOffset = readInt64(bytes, at);
    this.lastOffset = this.baseOffset + lastOffsetDelta;
    this.maxTimestamp = readInt64(bytes, at + headerField.maxTimestamp);
    this.sizeInBytes = length + lengthOverhead;
    return true;
  }

  /** Reads the base offset at a position without parsing that header. Returns Infinity if the header is incomplete. */
  baseOffsetAt(at: number): number {
    const { bytes } = this;
    if (at + batchHeaderLength > bytes.length) return Infinity;
    return readInt64(bytes, at);
  }

  /** True if the current batch ends inside the buffer. */
  get isComplete(): boolean {
    return this.at + this.sizeInBytes <= this.bytes.length;
  }

  /** True if the CRC of the current batch is valid. The batch must be complete. */
  get hasValidCrc(): boolean {
    const { bytes, at, sizeInBytes } = this;
    return crc32c(bytes.subarray(at + crcEnd, at + sizeInBytes)) === bytes.readUInt32BE(at + headerField.crc);
  }

  /** Returns true if a batch starts here and ends with the offset. */
  endsWith(lastOffset: number): boolean {
    return this.readHeader() && this.lastOffset === lastOffset;
  }

  skip(): void {
    this.at += this.sizeInBytes;
  }
}
