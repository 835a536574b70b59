/**
 * Writes primitive values into a reusable buffer, the slab. Records and large byte arrays are not copied into it.
 * Instead, the output is a list of buffers in which they alternate with contiguous ranges of the slab, called runs:
 *
 *   slab  [ used ][ run 1 ][ run 2 ]             output  run 1, records, run 2
 *                          ↑ records go here
 *
 * Each method throws a ProtocolError for a value that its type cannot represent, so the peer never receives a wrong
 * value. The reader clamps an int64 to ±(2^53 - 1), so these two values are written as Long.MAX_VALUE and
 * Long.MIN_VALUE.
 */
import { Chunks, writeUuid, type Uuid } from '@tidelog/base';
import { EncodeError, ErrorCode } from '../errors.ts';
import { maxStringBytes } from './reader.ts';

const slabBytes = 32 * 1024;
/** The output buffer is replaced when it has fewer free bytes than this. */
const minFreeBytes = 512;
/**
 * Byte arrays smaller than this are copied into the output buffer, because that is cheaper than passing one more buffer
 * to writev.
 */
const spliceBytes = 1024;
/**
 * When the output buffer is full, the bytes written so far are normally copied into a larger buffer. From this size on,
 * copying would be too slow, so they are emitted as a separate chunk instead.
 */
const runBytes = 256 * 1024;
const twoTo32 = 0x1_0000_0000;

export class ByteWriter {
  #bytes: Buffer = Buffer.allocUnsafeSlow(slabBytes);
  /** The position in the slab at which the current run starts. */
  #start = 0;
  #at = 0;
  #pieces: Buffer[] = [];
  #pieceBytes = 0;
  /**
   * The number of tagged fields that have been started but not finished. Their size prefixes are filled in at the end,
   * so their bytes must stay contiguous in the output buffer.
   */
  #openTags = 0;

  /** Prepares the writer for the next message, discarding any unfinished output. */
  reset(): void {
    this.#pieces = [];
    this.#pieceBytes = 0;
    this.#openTags = 0;
    if (this.#bytes.length !== slabBytes || slabBytes - this.#start < minFreeBytes) {
      this.#bytes = Buffer.allocUnsafeSlow(slabBytes);
      this.#start = 0;
    }
    this.#at = this.#start;
  }

  /** The number of bytes written so far. */
  get byteLength(): number {
    return this.#pieceBytes + this.#at - this.#start;
  }

  finish(): Chunks {
    this.#endRun();
    return Chunks.from(this.#pieces);
  }

  int8(value: number): void {
    if ((value << 24) >> 24 !== value) throw cannotEncode('an int8', value);
    this.byte(value & 0xff);
  }

  bool(value: boolean): void {
    if (typeof value !== 'boolean') throw cannotEncode('a boolean', value);
    this.byte(value ? 1 : 0);
  }

  int16(value: number): void {
    if ((value << 16) >> 16 !== value) throw cannotEncode('an int16', value);
    this.two(value);
  }

  uint16(value: number): void {
    if ((value & 0xffff) !== value) throw cannotEncode('a uint16', value);
    this.two(value);
  }

  int32(value: number): void {
    if ((value | 0) !== value) throw cannotEncode('an int32', value);
    this.four(value);
  }

  uint32(value: number): void {
    if (value >>> 0 !== value) throw cannotEncode('a uint32', value);
    this.four(value);
  }

  int64(value: number): void {
    if ((value | 0) === value) {
      this.four(value < 0 ? -1 : 0);
      this.four(value);
      return;
    }
    if (!Number.isSafeInteger(value)) throw cannotEncode('an int64', value);
    if (value === Number.MAX_SAFE_INTEGER) {
      this.four(0x7fff_ffff);
      this.four(-1);
    } else if (value === Number.MIN_SAFE_INTEGER) {
      this.four(-0x8000_0000);
      this.four(0);
    } else {
      this.four(Math.floor(value / twoTo32));
      this.four(value | 0);
    }
  }

  float64(value: number): void {
    if (typeof value !== 'number') throw cannotEncode('a float64', value);
    const at = this.#reserve(8);
    this.#bytes.writeDoubleBE(value, at);
  }

  uuid(value: Uuid): void {
    const at = this.#reserve(16);
    if (typeof value !== 'string' || !writeUuid(value, this.#bytes, at)) throw cannotEncode('a uuid', value);
  }

  uvarint(value: number): void {
    if (value < 0x80) {
      this.byte(value);
      return;
    }
    let rest = value;
    for (; rest >= 0x80; rest >>>= 7) this.byte((rest & 0x7f) | 0x80);
    this.byte(rest);
  }

  string(value: string): void {
    if (typeof value !== 'string') throw cannotEncode('a string', value);
    const maxLength = value.length * 3;
    if (maxLength > 3 * maxStringBytes) throw cannotEncode('a string', `${value.length} characters (too long)`);
    const at = this.#reserve(2 + maxLength);
    const length = this.#text(value, at + 2);
    if (length > maxStringBytes) throw cannotEncode('a string', `${length} bytes (too long)`);
    this.#bytes[at] = length >> 8;
    this.#bytes[at + 1] = length;
    this.#at = at + 2 + length;
  }

  compactString(value: string): void {
    if (typeof value !== 'string') throw cannotEncode('a string', value);
    const maxLength = value.length * 3;
    if (maxLength < 0x7f) {
      const at = this.#reserve(1 + maxLength);
      const length = this.#text(value, at + 1);
      this.#bytes[at] = length + 1;
      this.#at = at + 1 + length;
      return;
    }
    const length = Buffer.byteLength(value);
    if (length > maxStringBytes) throw cannotEncode('a string', `${length} bytes (too long)`);
    this.uvarint(length + 1);
    const at = this.#reserve(length);
    this.#bytes.write(value, at, length);
  }

  /** Starts a tagged field. Pass the return value to `endTag`, which fills in the field's size. */
  beginTag(tag: number): number {
    this.uvarint(tag);
    this.#openTags++;
    return this.#reserve(1) - this.#start;
  }

  endTag(mark: number): void {
    const at = this.#start + mark;
    const size = this.#at - at - 1;
    this.#openTags--;
    if (size < 0x80) {
      this.#bytes[at] = size;
      return;
    }
    let width = 1;
    for (let rest = size; rest >= 0x80; rest >>>= 7) width++;
    const end = this.#reserve(width - 1);
    const from = this.#start + mark;
    this.#bytes.copyWithin(from + width, from + 1, end);
    this.#at = from;
    this.uvarint(size);
    this.#at = from + width + size;
  }

  protected byte(value: number): void {
    const at = this.#reserve(1);
    this.#bytes[at] = value;
  }

  protected two(value: number): void {
    const at = this.#reserve(2);
    this.#bytes[at] = value >> 8;
    this.#bytes[at + 1] = value;
  }

  protected four(value: number): void {
    const at = this.#reserve(4);
    const bytes = this.#bytes;
    bytes[at] = value >> 24;
    bytes[at + 1] = value >> 16;
    bytes[at + 2] = value >> 8;
    bytes[at + 3] = value;
  }

  /** Writes UTF-8 into space that is already reserved, and returns the number of bytes written. */
  #text(value: string, at: number): number {
    const { length } = value;
    const bytes = this.#bytes;
    if (length > 24) return bytes.write(value, at);
    for (let i = 0; i < length; i++) {
      const code = value.charCodeAt(i);
      if (code >= 0x80) return bytes.write(value, at);
      bytes[at + i] = code;
    }
    return length;
  }

  /** Reserves `length` bytes and returns their position. This can replace `#bytes`, so read that field afterward. */
  #reserve(length: number): number {
    if (this.#at + length > this.#bytes.length) this.#grow(length);
    const at = this.#at;
    this.#at = at + length;
    return at;
  }

  #grow(length: number): void {
    if (this.#at - this.#start >= runBytes && this.#openTags === 0) this.#endRun();
    const used = this.#at - this.#start;
    const bytes = Buffer.allocUnsafeSlow(2 * slabBytes + 2 * used + length);
    this.#bytes.copy(bytes, 0, this.#start, this.#at);
    this.#bytes = bytes;
    this.#start = 0;
    this.#at = used;
  }

  protected splice(pieces: readonly Buffer[], byteLength: number): void {
    if (byteLength >= spliceBytes && this.#openTags === 0) {
      this.#endRun();
      for (const piece of pieces) this.#pieces.push(piece);
      this.#pieceBytes += byteLength;
      return;
    }
    for (const piece of pieces) {
      const at = this.#reserve(piece.length);
      this.#bytes.set(piece, at);
    }
  }

  #endRun(): void {
    if (this.#at > this.#start) this.#pieces.push(this.#bytes.subarray(this.#start, this.#at));
    this.#pieceBytes += this.#at - this.#start;
    this.#start = this.#at;
  }
}

/** Creates the error for a value that the expected wire type cannot represent. */
export function cannotEncode(type: string, value: unknown): EncodeError {
  const primitive = (): string => (typeof value === 'string' ? JSON.stringify(value) : String(value));
  const shown = typeof value === 'object' && value !== null ? Object.prototype.toString.call(value) : primitive();
  return new EncodeError(ErrorCode.INVALID_REQUEST, `cannot encode ${shown} as ${type}`);
}
