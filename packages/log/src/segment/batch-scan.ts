/**
 * Iterates over the batches in a buffer that was read from a segment. It parses only the header fields needed to locate
 * batches, and allocates nothing per batch.
 */
import { crc32c } from '@tidelog/base';

const headerBytes = 61;
const lengthOverhead = 12;
const currentMagic = 2;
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
    if (at + headerBytes > bytes.length) return false;
    const length = bytes.readInt32BE(at + 8);
    const lastOffsetDelta = bytes.readInt32BE(at + 23);
    if (length < headerBytes - lengthOverhead || bytes[at + 16] !== currentMagic || lastOffsetDelta < 0) return false;
    this.baseOffset = bytes.readInt32BE(at) * 0x1_0000_0000 + bytes.readUInt32BE(at + 4);
    this.lastOffset = this.baseOffset + lastOffsetDelta;
    this.maxTimestamp = bytes.readInt32BE(at + 35) * 0x1_0000_0000 + bytes.readUInt32BE(at + 39);
    this.sizeInBytes = length + lengthOverhead;
    return true;
  }

  /** Reads the base offset at a position without parsing that header. Returns Infinity if the header is incomplete. */
  baseOffsetAt(at: number): number {
    const { bytes } = this;
    if (at + headerBytes > bytes.length) return Infinity;
    return bytes.readInt32BE(at) * 0x1_0000_0000 + bytes.readUInt32BE(at + 4);
  }

  /** True if the current batch ends inside the buffer. */
  get isComplete(): boolean {
    return this.at + this.sizeInBytes <= this.bytes.length;
  }

  /** True if the CRC of the current batch is valid. The batch must be complete. */
  get hasValidCrc(): boolean {
    const { bytes, at, sizeInBytes } = this;
    return crc32c(bytes.subarray(at + crcEnd, at + sizeInBytes)) === bytes.readUInt32BE(at + crcEnd - 4);
  }

  /** Returns true if a batch starts here and ends with the offset. */
  endsWith(lastOffset: number): boolean {
    return this.readHeader() && this.lastOffset === lastOffset;
  }

  skip(): void {
    this.at += this.sizeInBytes;
  }
}
