/**
 * Iterates over the records of a batch without allocating, exposing the current record as positions and lengths. Unlike
 * the validation in validate-records.ts, it accepts the offset gaps of compacted batches. Every length is still
 * bounds-checked, and a malformed record throws INVALID_RECORD.
 *
 *   record  length | attributes | timestampDelta | offsetDelta | keyLength key | valueLength value | count headers
 *           varint   int8         varlong          varint        varint, -1 = null for both          varint
 */
import { ErrorCode, ProtocolError } from '../errors.ts';
import type { BatchHeader } from './batch-header.ts';
import { malformedVarint, readVarint, readVarlong, type VarintCursor } from './varint.ts';

/** The maximum number of bytes before the key in a record that the fast path can read. */
const maxFastPathHead = 9;
/**
 * Bit masks for a varint that has not been zigzag-decoded yet. `tooLong` matches a varint of more than two bytes, and
 * `tooLongOrNegative` also matches a negative one.
 */
const tooLong = 0x4000;
const tooLongOrNegative = 0x4001;
/** A sentinel length that overruns any record, which forces the slow path. */
const invalidLength = 0x3fff_ffff;

/** Private fields come first to keep V8's fast properties (see docs/design/process.md). */
export class RecordCursor {
  readonly #position: VarintCursor = { at: 0 };
  readonly #header: BatchHeader;
  readonly #appendTime: boolean;
  #left: number;
  /** The decompressed records. */
  readonly bytes: Buffer;
  offset = -1;
  timestamp = -1;
  /** The start of the current record, including its length prefix. `end` is the position after the record. */
  start = 0;
  end = 0;
  keyAt = 0;
  /** The key length in bytes, or -1 for a null key. */
  keyLength = -1;
  valueAt = 0;
  valueLength = -1;
  headerCount = 0;
  headersAt = 0;

  constructor(bytes: Buffer, header: BatchHeader) {
    this.bytes = bytes;
    this.#header = header;
    this.#appendTime = header.timestampType === 'LogAppendTime';
    this.#left = header.recordCount;
  }

  /** Advances to the next record. Returns false after the last one, or throws if there are trailing bytes. */
  next(): boolean {
    const { bytes } = this;
    if (this.#left <= 0) {
      if (this.end !== bytes.length) throw invalid(`${bytes.length - this.end} unexpected bytes after the last record`);
      return false;
    }
    this.#left--;
    this.start = this.end;
    if (!this.#tryReadFast()) this.#readSlow();
    return true;
  }

  /**
   * The fast path, for a record with no headers whose varints all have one or two bytes. It covers nearly all records
   * and is three times as fast. Returns false for any other record, valid or not.
   */
  #tryReadFast(): boolean {
    const { bytes, start } = this;
    if (start + maxFastPathHead > bytes.length) return false;
    let at = start;
    const length = shortVarint(bytes, at);
    at += sizeOfShort(length);
    const end = at + (length >>> 1);
    at++;
    const time = shortVarint(bytes, at);
    at += sizeOfShort(time);
    const offset = shortVarint(bytes, at);
    at += sizeOfShort(offset);
    if (((length | offset) & tooLongOrNegative) !== 0 || (time & tooLong) !== 0 || end > bytes.length) return false;
    const key = shortVarint(bytes, at);
    this.keyAt = at += sizeOfShort(key);
    this.keyLength = shortLength(key);
    at += Math.max(this.keyLength, 0);
    if (at + 2 > end) return false;
    const value = shortVarint(bytes, at);
    this.valueAt = at += sizeOfShort(value);
    this.valueLength = shortLength(value);
    at += Math.max(this.valueLength, 0);
    if (at + 1 !== end || bytes[at] !== 0) return false;
    this.headerCount = 0;
    this.headersAt = end;
    this.end = end;
    this.#setTimes((time >>> 1) ^ -(time & 1), offset >>> 1);
    return true;
  }

  #readSlow(): void {
    const { bytes } = this;
    this.#position.at = this.start;
    const length = this.#varint(bytes.length);
    const end = this.#position.at + length;
    if (length < 0 || end > bytes.length) throw invalid(`invalid record length ${length} at position ${this.start}`);
    this.end = end;
    this.#position.at++;
    this.#times(end);
    this.keyLength = this.#length(end);
    this.keyAt = this.#skip(this.keyLength, end);
    this.valueLength = this.#length(end);
    this.valueAt = this.#skip(this.valueLength, end);
    this.headerCount = this.#varint(end);
    this.headersAt = this.#position.at;
    if (this.headerCount === 0 ? this.headersAt !== end : this.headerCount < 0)
      throw invalid('invalid record header count');
  }

  /** Returns the key of the current record without copying it. */
  key(): Buffer | null {
    return this.keyLength < 0 ? null : this.bytes.subarray(this.keyAt, this.keyAt + this.keyLength);
  }

  /** Returns the value of the current record without copying it. */
  value(): Buffer | null {
    return this.valueLength < 0 ? null : this.bytes.subarray(this.valueAt, this.valueAt + this.valueLength);
  }

  #times(end: number): void {
    const { bytes } = this;
    const at = this.#position.at;
    const group = at < end ? (bytes[at] as number) : 0x80;
    let delta: number;
    if (group < 0x80) {
      this.#position.at = at + 1;
      delta = (group >>> 1) ^ -(group & 1);
    } else {
      delta = readVarlong(bytes, this.#position, end);
      if (delta === malformedVarint) throw invalid('malformed timestamp delta in a record');
    }
    this.#setTimes(delta, this.#varint(end));
  }

  #setTimes(timestampDelta: number, offsetDelta: number): void {
    this.timestamp = this.#appendTime ? this.#header.maxTimestamp : this.#header.baseTimestamp + timestampDelta;
    this.offset = this.#header.baseOffset + offsetDelta;
  }

  #varint(end: number): number {
    const at = this.#position.at;
    if (at < end) {
      const group = this.bytes[at] as number;
      if (group < 0x80) {
        this.#position.at = at + 1;
        return (group >>> 1) ^ -(group & 1);
      }
    }
    const value = readVarint(this.bytes, this.#position, end);
    if (value === malformedVarint) throw invalid('malformed varint in a record');
    return value;
  }

  #length(end: number): number {
    const length = this.#varint(end);
    if (length < -1) throw invalid(`invalid key or value length ${length}`);
    return length;
  }

  #skip(length: number, end: number): number {
    const at = this.#position.at;
    if (length > 0) this.#position.at = at + length;
    if (this.#position.at > end) throw invalid('a key or value extends past the end of its record');
    return at;
  }
}

/** Reads a one- or two-byte varint without zigzag decoding. For any other varint the result has `tooLong` set. */
function shortVarint(bytes: Buffer, at: number): number {
  const low = bytes[at] as number;
  if (low < 0x80) return low;
  const high = bytes[at + 1] as number;
  return high === 0 ? tooLong : (low & 0x7f) | (high << 7);
}

const sizeOfShort = (raw: number): number => (raw < 0x80 ? 1 : 2);

/**
 * Zigzag-decodes a one- or two-byte varint as a length. Returns -1 for null. For a longer varint or another negative
 * value, it returns `invalidLength`, which forces the slow path.
 */
function shortLength(raw: number): number {
  if ((raw & tooLongOrNegative) === 0) return raw >>> 1;
  return raw === 1 ? -1 : invalidLength;
}

function invalid(detail: string): ProtocolError {
  return new ProtocolError(ErrorCode.INVALID_RECORD, detail);
}
