/**
 * Reads primitive values from a list of buffers, each of which is called a piece. A value that lies within one piece is
 * read in place. A value that spans pieces is copied first, which is slower but rare.
 *
 *   pieces   [ header, topics ... | ... more records ]      `bytes` is the current piece, `at` the position in it
 *
 * An int64 is read as a number and is clamped to ±(2^53 - 1). Larger values are not an error, because clients do send
 * them, for example Long.MAX_VALUE for "no limit" or nanoseconds in place of milliseconds. Offsets, epochs and producer
 * IDs never get that large. The writer converts the clamped values back to Long.MAX_VALUE and Long.MIN_VALUE.
 */
import { Chunks, type Uuid } from '@tidelog/base';
import { int32At, int64At } from '../big-endian.ts';
import { ErrorCode, ProtocolError } from '../errors.ts';
import { uuidAt } from './recent-uuids.ts';

export class ByteReader {
  #bytes: Buffer;
  #at: number;
  /** The end of the readable range in the current buffer. */
  #end: number;
  /** The position at which the current buffer starts, counted from the start of the whole input. */
  #base = 0;
  #piece = 0;
  readonly #pieces: readonly Buffer[];
  /** The absolute position at which reading must stop. */
  readonly #limit: number;

  constructor(chunks: Chunks, offset: number, maxBytes: number) {
    const { byteLength, pieces } = chunks;
    if (offset < 0 || offset > byteLength)
      throw malformed(`offset ${offset} is outside the ${byteLength} available bytes`);
    this.#pieces = pieces;
    this.#limit = Math.min(byteLength, offset + maxBytes);
    this.#bytes = pieces[0] ?? Buffer.alloc(0);
    this.#at = offset;
    this.#end = Math.min(this.#bytes.length, this.#limit);
    this.#skipExhaustedPieces();
  }

  /** The absolute position of the next byte. */
  get position(): number {
    return this.#base + this.#at;
  }

  get remaining(): number {
    return this.#limit - this.#base - this.#at;
  }

  int8(): number {
    return (this.uint8() << 24) >> 24;
  }

  bool(): boolean {
    return this.uint8() !== 0;
  }

  uint8(): number {
    const at = this.#at;
    if (at >= this.#end) return this.#gather(1)[0] as number;
    this.#at = at + 1;
    return this.#bytes[at] as number;
  }

  int16(): number {
    return (this.uint16() << 16) >> 16;
  }

  uint16(): number {
    const at = this.#at;
    if (at + 2 > this.#end) return this.#gather(2).readUInt16BE(0);
    this.#at = at + 2;
    const bytes = this.#bytes;
    return ((bytes[at] as number) << 8) | (bytes[at + 1] as number);
  }

  int32(): number {
    const at = this.#at;
    if (at + 4 > this.#end) return this.#gather(4).readInt32BE(0);
    this.#at = at + 4;
    return int32At(this.#bytes, at);
  }

  uint32(): number {
    return this.int32() >>> 0;
  }

  int64(): number {
    const at = this.#at;
    if (at + 8 > this.#end) return clamp(int64At(this.#gather(8), 0));
    this.#at = at + 8;
    return clamp(int64At(this.#bytes, at));
  }

  float64(): number {
    return this.take(8).readDoubleBE(0);
  }

  uuid(): Uuid {
    const at = this.#at;
    if (at + 16 > this.#end) return uuidAt(this.#gather(16), 0);
    this.#at = at + 16;
    return uuidAt(this.#bytes, at);
  }

  /** Reads an unsigned varint of at most 5 bytes and 32 bits. */
  uvarint(): number {
    let byte = this.uint8();
    if (byte < 0x80) return byte;
    let value = byte & 0x7f;
    for (let shift = 7; shift < 35; shift += 7) {
      byte = this.uint8();
      if (shift === 28 && byte > 0x0f) break;
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return value >>> 0;
    }
    throw malformed(`the varint before byte ${this.position} exceeds 32 bits`);
  }

  int32s(count: number): number[] {
    const out: number[] = [];
    const at = this.#at;
    if (at + 4 * count > this.#end) {
      for (let i = 0; i < count; i++) out.push(this.int32());
      return out;
    }
    this.#at = at + 4 * count;
    const bytes = this.#bytes;
    for (let i = 0; i < count; i++) out.push(int32At(bytes, at + 4 * i));
    return out;
  }

  /** Returns the next `length` bytes as one buffer. They are copied only if they span several input buffers. */
  take(length: number): Buffer {
    const at = this.#at;
    if (at + length > this.#end) return this.#gather(length);
    this.#at = at + length;
    return this.#bytes.subarray(at, at + length);
  }

  /** Reads a UTF-8 string. As in Kafka, a malformed sequence is decoded as U+FFFD. */
  protected text(length: number): string {
    const at = this.#at;
    if (at + length > this.#end) return this.#gather(length).toString();
    this.#at = at + length;
    return length <= 16 ? shortText(this.#bytes, at, at + length) : this.#bytes.toString('utf8', at, at + length);
  }

  /** Returns the next `length` bytes as chunks, without copying. */
  protected chunks(length: number): Chunks {
    if (length > this.remaining) throw this.tooShort(length);
    if (length === 0) return Chunks.empty;
    if (this.#at + length <= this.#end) return Chunks.from([this.take(length)]);
    const pieces: Buffer[] = [];
    for (let left = length; left > 0;) {
      this.#skipExhaustedPieces();
      const n = Math.min(left, this.#end - this.#at);
      pieces.push(this.#bytes.subarray(this.#at, this.#at + n));
      this.#at += n;
      left -= n;
    }
    return Chunks.from(pieces);
  }

  /** Copies bytes that span several input buffers into one buffer. */
  #gather(length: number): Buffer {
    if (length > this.remaining) throw this.tooShort(length);
    const out = Buffer.allocUnsafe(length);
    for (let done = 0; done < length;) {
      this.#skipExhaustedPieces();
      const n = Math.min(length - done, this.#end - this.#at);
      this.#bytes.copy(out, done, this.#at, this.#at + n);
      this.#at += n;
      done += n;
    }
    return out;
  }

  protected skip(length: number): void {
    if (length < 0 || length > this.remaining) throw this.tooShort(length);
    this.#at += length;
    this.#skipExhaustedPieces();
  }

  /** Advances to the input buffer with the next byte, if there is one. The absolute position does not change. */
  #skipExhaustedPieces(): void {
    while (this.#at >= this.#end) {
      const next = this.#pieces[this.#piece + 1];
      if (next === undefined || this.position >= this.#limit) return;
      this.#at -= this.#bytes.length;
      this.#base += this.#bytes.length;
      this.#piece++;
      this.#bytes = next;
      this.#end = Math.min(next.length, this.#limit - this.#base);
    }
  }

  protected tooShort(wanted: number): ProtocolError {
    return malformed(
      `truncated message: need ${wanted} bytes at position ${this.position}, but ${this.remaining} remain`,
    );
  }
}

function clamp(value: number): number {
  if (value > Number.MAX_SAFE_INTEGER) return Number.MAX_SAFE_INTEGER;
  return value < Number.MIN_SAFE_INTEGER ? Number.MIN_SAFE_INTEGER : value;
}

/** Decodes a short ASCII string in JavaScript, which is faster than a native call for up to 16 characters. */
function shortText(bytes: Buffer, from: number, to: number): string {
  let text = '';
  for (let i = from; i < to; i++) {
    const byte = bytes[i] as number;
    if (byte >= 0x80) return bytes.toString('utf8', from, to);
    text += String.fromCharCode(byte);
  }
  return text;
}

/** Creates the INVALID_REQUEST error for a malformed message. */
export function malformed(detail: string): ProtocolError {
  return new ProtocolError(ErrorCode.INVALID_REQUEST, detail);
}
