/**
 * Scans the records of a batch without materializing them. It checks their structure, count and offset order, and finds
 * the minimum and maximum timestamps. Every produced batch is scanned, so there are two paths:
 *
 *   walkRun      the fast path for typical records: short lengths, no headers and the expected offset delta
 *   walkRecord   the slow path for all other records, which implements the full rules and reports errors
 *
 * Only a record that spans a chunk boundary is copied.
 */
import type { Chunks, Steps } from '@tidelog/base';
import type { BatchHeader } from './batch-header.ts';
import { unusedOffsetsOf } from './offset-gaps.ts';
import { PieceCursor } from './piece-cursor.ts';
import { malformedVarint, readVarint, readVarlong, type VarintCursor } from './varint.ts';

/**
 * The maximum number of bytes that the fast path reads without a bounds check. They span the fields from the record
 * length to the key length.
 */
const maxQuickHead = 12;
/**
 * The minimum length of a record: one byte each for the attributes, the two deltas, the key and value lengths, and the
 * header count.
 */
const minRecordLength = 6;
/** The minimum size of a record header: one byte each for the key length and the value length. */
const minHeaderLength = 2;
/** Set in a raw two-byte varint if a third byte follows. */
const tooLong = 0x4000;
/** Like `tooLong`, but also matches a negative number. */
const tooLongOrNegative = 0x4001;
/** The zigzag encoding of -1, the length of a null key or value. */
const nullLength = 1;
const malformedHeaders = 'malformed headers in a record';

export interface RecordWalk extends VarintCursor {
  /** The number of records scanned so far. */
  index: number;
  readonly recordCount: number;
  /** The number of the batch's offsets that have no record. */
  readonly unusedOffsets: number;
  /** The number of unused offsets before the last scanned record. */
  unusedOffsetsSeen: number;
  minTimestampDelta: number;
  maxTimestampDelta: number;
  /** True if any record has a null key. */
  sawNullKey: boolean;
  /** True if any timestamp delta is outside the safe integer range. */
  sawUnsafeTimestamp: boolean;
  /** The structural error found at record `index`, if any. */
  failure: string | undefined;
  /**
   * State of the slow path. `at` is its position in the current buffer, and `skipped` is the length of the last field
   * that it skipped.
   */
  at: number;
  skipped: number;
  /** The headers of a record that has more than this many are not scanned with it, but left in `deferredHeaders`. */
  maxHeaders: number;
  deferredHeaders: DeferredHeaders | undefined;
}

interface DeferredHeaders {
  readonly bytes: Buffer;
  readonly start: number;
  readonly end: number;
  readonly count: number;
  readonly recordIndex: number;
}

export function newRecordWalk(header: BatchHeader): RecordWalk {
  return {
    index: 0,
    recordCount: header.recordCount,
    unusedOffsets: unusedOffsetsOf(header),
    unusedOffsetsSeen: 0,
    minTimestampDelta: Infinity,
    maxTimestampDelta: -Infinity,
    sawNullKey: false,
    sawUnsafeTimestamp: false,
    failure: undefined,
    at: 0,
    skipped: 0,
    maxHeaders: Infinity,
    deferredHeaders: undefined,
  };
}

/** Scans all records from `start` to the end of the bytes. Sets `walk.failure` if they are malformed. */
export function walkRecords(bytes: Chunks, start: number, walk: RecordWalk): void {
  walkSome(new PieceCursor(bytes, start), walk, bytes.byteLength);
}

/** Like `walkRecords`, but yields after about `stepBytes`. */
export function* walkRecordsInSteps(cursor: PieceCursor, walk: RecordWalk, stepBytes: number): Steps {
  // A record with more headers is larger than a step, so it is always the last record of its step.
  walk.maxHeaders = Math.ceil(stepBytes / minHeaderLength);
  for (;;) {
    const isDone = walkSome(cursor, walk, stepBytes);
    if (walk.deferredHeaders !== undefined) yield* walkDeferredHeaders(walk, walk.deferredHeaders);
    if (isDone || walk.failure !== undefined) return;
    yield;
  }
}

/** Scans the headers of one record in steps. A compressed batch of a few kilobytes can hold millions of them. */
function* walkDeferredHeaders(walk: RecordWalk, headers: DeferredHeaders): Steps {
  const { bytes, start, end, count, recordIndex } = headers;
  walk.deferredHeaders = undefined;
  walk.at = start;
  let isValid = true;
  for (let left = count; left > 0 && isValid; left -= walk.maxHeaders) {
    yield;
    isValid = skipHeaders(bytes, walk, end, Math.min(left, walk.maxHeaders));
  }
  if (isValid && walk.at === end) return;
  walk.index = recordIndex;
  walk.failure = isValid ? trailingBytes(end - walk.at) : malformedHeaders;
}

/** Scans about `maxBytes`. Returns true if the scan is complete or has failed. */
function walkSome(cursor: PieceCursor, walk: RecordWalk, maxBytes: number): boolean {
  const pauseAt = cursor.left - maxBytes;
  while (walk.index < walk.recordCount) {
    if (cursor.left === 0) {
      walk.failure = `the batch ends after ${walk.index} of ${walk.recordCount} declared records`;
      return true;
    }
    if (cursor.left <= pauseAt) return false;
    const end = Math.min(cursor.piece.length, cursor.at + maxBytes);
    let taken = walkRun(cursor.piece, cursor.at, end, walk) - cursor.at;
    if (walk.failure === undefined && taken === 0) taken = walkAcross(cursor, walk);
    if (walk.failure !== undefined) return true;
    cursor.skip(taken);
  }
  if (cursor.left > 0)
    walk.failure = `${cursor.left} unexpected bytes after the last of ${walk.recordCount} declared records`;
  return true;
}

/** Scans one record that is split across input buffers, and returns its size. */
function walkAcross(cursor: PieceCursor, walk: RecordWalk): number {
  const head = cursor.peek(5);
  const position: VarintCursor = { at: 0 };
  const length = readVarint(head, position, head.length);
  const size = position.at + length;
  walk.failure = wrongLength(length);
  if (walk.failure === undefined && size > cursor.left) {
    walk.failure = 'a record extends past the end of the batch';
  }
  if (walk.failure !== undefined) return 0;
  return walkRun(cursor.peek(size), 0, size, walk);
}

/** Scans the records that lie entirely within [start, end) and returns the position after the last one. */
function walkRun(bytes: Buffer, start: number, end: number, walk: RecordWalk): number {
  const { recordCount } = walk;
  // The fast path expects each offset delta to equal the record's index, so a sparse batch never takes it.
  const quickEnd = walk.unusedOffsets === 0 ? end : 0;
  let at = start;
  let index = walk.index;
  let min = walk.minTimestampDelta;
  let max = walk.maxTimestampDelta;
  while (index < recordCount) {
    quick: if (at + maxQuickHead <= quickEnd) {
      let p = at;
      let length = bytes[p++] as number;
      if (length >= 0x80) length = (length & 0x7f) | ((bytes[p++] as number) << 7);
      const recordEnd = p + (length >>> 1);
      if ((length & tooLongOrNegative) !== 0 || recordEnd > end) break quick;
      p++;
      let delta = bytes[p++] as number;
      if (delta >= 0x80) delta = (delta & 0x7f) | ((bytes[p++] as number) << 7);
      if ((delta & tooLong) !== 0) break quick;
      const low = (index << 1) & 0x7f;
      if (index < 0x40) {
        if (bytes[p++] !== low) break quick;
      } else if (index < 0x2000) {
        if (bytes[p++] !== (low | 0x80) || bytes[p++] !== index >> 6) break quick;
      } else if (index < 0x10_0000) {
        if (bytes[p++] !== (low | 0x80) || bytes[p++] !== (((index >> 6) & 0x7f) | 0x80)) break quick;
        if (bytes[p++] !== index >> 13) break quick;
      } else if (index < 0x800_0000) {
        if (bytes[p++] !== (low | 0x80) || bytes[p++] !== (((index >> 6) & 0x7f) | 0x80)) break quick;
        if (bytes[p++] !== (((index >> 13) & 0x7f) | 0x80) || bytes[p++] !== index >> 20) break quick;
      } else {
        break quick;
      }
      let key = bytes[p++] as number;
      if (key >= 0x80) key = (key & 0x7f) | ((bytes[p++] as number) << 7);
      if (key === nullLength) walk.sawNullKey = true;
      else if ((key & tooLongOrNegative) === 0) p += key >>> 1;
      else break quick;
      if (p + 2 > recordEnd) break quick;
      let value = bytes[p++] as number;
      if (value >= 0x80) value = (value & 0x7f) | ((bytes[p++] as number) << 7);
      if (value !== nullLength) {
        if ((value & tooLongOrNegative) !== 0) break quick;
        p += value >>> 1;
      }
      if (p + 1 !== recordEnd || bytes[p] !== 0) break quick;
      const timestampDelta = (delta >>> 1) ^ -(delta & 1);
      if (timestampDelta < min) min = timestampDelta;
      if (timestampDelta > max) max = timestampDelta;
      at = recordEnd;
      index++;
      continue;
    }
    walk.index = index;
    const next = walkRecord(bytes, at, end, walk);
    if (next === at) break;
    at = next;
    index++;
  }
  walk.index = index;
  if (min < walk.minTimestampDelta) walk.minTimestampDelta = min;
  if (max > walk.maxTimestampDelta) walk.maxTimestampDelta = max;
  return at;
}

/**
 * Scans one record with full validation and returns the position after it. Returns `start` if the record is invalid
 * (see `walk.failure`) or continues past `end`, possibly into the next input buffer.
 */
function walkRecord(bytes: Buffer, start: number, end: number, walk: RecordWalk): number {
  walk.at = start;
  const length = readVarint(bytes, walk, end);
  if (length === malformedVarint && end - start < 5) return start;
  const wrong = wrongLength(length);
  if (wrong !== undefined) return fail(walk, wrong, start);
  const recordEnd = walk.at + length;
  if (recordEnd > end) return start;
  walk.at++;
  const timestampDelta = readVarlong(bytes, walk, recordEnd);
  if (timestampDelta === malformedVarint) return fail(walk, 'malformed timestamp delta in a record', start);
  const offsetDelta = readVarint(bytes, walk, recordEnd);
  const misplaced = wrongOffsetDelta(offsetDelta, walk);
  if (misplaced !== undefined) return fail(walk, misplaced, start);
  walk.unusedOffsetsSeen = offsetDelta - walk.index;
  if (!skipField(bytes, walk, recordEnd, true)) return fail(walk, 'invalid key length in a record', start);
  const keyIsNull = walk.skipped === -1;
  if (!skipField(bytes, walk, recordEnd, true)) return fail(walk, 'invalid value length in a record', start);
  const count = readVarint(bytes, walk, recordEnd);
  if (count < 0 || count * minHeaderLength > recordEnd - walk.at) return fail(walk, malformedHeaders, start);
  if (count > walk.maxHeaders)
    walk.deferredHeaders = { bytes, start: walk.at, end: recordEnd, count, recordIndex: walk.index };
  else if (!skipHeaders(bytes, walk, recordEnd, count)) return fail(walk, malformedHeaders, start);
  else if (walk.at !== recordEnd) return fail(walk, trailingBytes(recordEnd - walk.at), start);
  if (keyIsNull) walk.sawNullKey = true;
  if (Number.isNaN(timestampDelta)) walk.sawUnsafeTimestamp = true;
  if (timestampDelta < walk.minTimestampDelta) walk.minTimestampDelta = timestampDelta;
  if (timestampDelta > walk.maxTimestampDelta) walk.maxTimestampDelta = timestampDelta;
  return recordEnd;
}

/** Offset deltas must increase, and the last record must have the batch's last offset. */
function wrongOffsetDelta(offsetDelta: number, walk: RecordWalk): string | undefined {
  const max = walk.index + walk.unusedOffsets;
  const min = walk.index === walk.recordCount - 1 ? max : walk.index + walk.unusedOffsetsSeen;
  if (offsetDelta >= min && offsetDelta <= max) return undefined;
  return `record offset delta is ${offsetDelta}, expected ${min === max ? min : `${min} to ${max}`}`;
}

function trailingBytes(count: number): string {
  return `${count} unexpected bytes at the end of a record`;
}

function wrongLength(length: number): string | undefined {
  if (length === malformedVarint) return 'malformed record length';
  return length < minRecordLength ? `invalid record length ${length}` : undefined;
}

function fail(walk: RecordWalk, failure: string, start: number): number {
  walk.failure = failure;
  return start;
}

function skipHeaders(bytes: Buffer, walk: RecordWalk, end: number, count: number): boolean {
  let { at } = walk;
  for (let i = 0; i < count; i++) {
    // The fast path, for one-byte lengths.
    const key = at < end ? (bytes[at] as number) : 0x80;
    const valueAt = at + 1 + (key >>> 1);
    const value = (key & 0x81) === 0 && valueAt < end ? (bytes[valueAt] as number) : 0x80;
    if ((value & 0x81) === 0 || value === nullLength) {
      at = valueAt + 1 + (value >>> 1);
      continue;
    }
    walk.at = at;
    if (at > end || !skipField(bytes, walk, end, false) || !skipField(bytes, walk, end, true)) return false;
    at = walk.at;
  }
  walk.at = at;
  return at <= end;
}

/** Skips a length-prefixed field and stores its length in `walk.skipped`. Returns false if the length is invalid. */
function skipField(bytes: Buffer, walk: RecordWalk, end: number, nullable: boolean): boolean {
  const length = readVarint(bytes, walk, end);
  walk.skipped = length;
  if (length < 0) return nullable && length === -1;
  walk.at += length;
  return walk.at <= end;
}
