/**
 * Decodes the records of a batch into objects, for consumers, coordinator replay, dump-log and the
 * metadata log. Keys, values and headers are sliced lazily and share the batch's memory. Use `recordCursor` in hot
 * loops to avoid one object per record.
 */
import type { Chunks, Steps } from '@tidelog/base';
import { ErrorCode, ProtocolError } from '../errors.ts';
import { lazyArray } from '../schema/lazy-list.ts';
import { batchHeaderLength, readBatchHeader, type BatchHeader } from './batch-header.ts';
import { decompress, decompressInSteps } from './compression/compression.ts';
import { RecordCursor } from './record-cursor.ts';
import { readVarint, type VarintCursor } from './varint.ts';

/** The default limit on the decompressed size of one batch. */
export const defaultMaxRecordsBytes: number = 128 * 1024 * 1024;

export interface RecordHeader {
  readonly key: Buffer;
  readonly value: Buffer | null;
}

export interface Record {
  readonly offset: number;
  /** Milliseconds since the Unix epoch, or -1 if the record has no timestamp. */
  readonly timestamp: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly RecordHeader[];
}

export interface ReadOptions {
  readonly maxBytes?: number;
}

/** Iterates over the records of the batch at the start of `batch`. Throws a ProtocolError if they are malformed. */
export function* recordsOf(
  batch: Chunks,
  header?: BatchHeader,
  options?: ReadOptions,
): Generator<Record, void, undefined> {
  const cursor = recordCursor(batch, header, options);
  while (cursor.next()) yield new BatchRecord(cursor);
}

/** Returns a cursor positioned before the first record of a batch. */
export function recordCursor(batch: Chunks, header?: BatchHeader, options: ReadOptions = {}): RecordCursor {
  const head = header ?? readBatchHeader(batch);
  if (head === undefined || head.sizeInBytes > batch.byteLength || head.sizeInBytes < batchHeaderLength) {
    throw new ProtocolError(ErrorCode.CORRUPT_MESSAGE, `the record batch is truncated at ${batch.byteLength} bytes`);
  }
  return new RecordCursor(recordsPayload(batch, head, options.maxBytes ?? defaultMaxRecordsBytes), head);
}

const recordsPerStep = 16_384;

/**
 * Passes the records of a stored batch to `until`, and returns true as soon as that does. It works in short steps,
 * because a small batch can decompress to millions of records. It holds them in between, so the caller must limit the
 * number of batches that it scans at once.
 */
export function* scanRecords(
  batch: Chunks,
  header: BatchHeader,
  { maxBytes, until }: { readonly maxBytes: number; readonly until: (record: RecordCursor) => boolean },
): Steps<boolean> {
  const { codec, recordCount, sizeInBytes } = header;
  const payload =
    codec === 'unknown' || recordCount === 0
      ? recordsPayload(batch, header, maxBytes)
      : yield* decompressInSteps(codec, batch.slice(batchHeaderLength, sizeInBytes), maxBytes);
  const cursor = new RecordCursor(payload, header);
  for (let count = 1; cursor.next(); count++) {
    if (until(cursor)) return true;
    if (count % recordsPerStep === 0) yield;
  }
  return false;
}

/** Returns the decompressed records of a batch. Uncompressed, contiguous records are not copied. */
export function recordsPayload(batch: Chunks, header: BatchHeader, maxBytes: number): Buffer {
  const { codec, sizeInBytes } = header;
  if (codec === 'unknown') {
    throw new ProtocolError(
      ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
      `unknown compression codec ${header.attributes & 7}`,
    );
  }
  const payload = batch.contiguous(batchHeaderLength, sizeInBytes - batchHeaderLength);
  return codec === 'none' || header.recordCount === 0 ? payload : decompress(codec, payload, maxBytes);
}

type RecordLayout = Pick<
  RecordCursor,
  | 'offset'
  | 'timestamp'
  | 'bytes'
  | 'keyAt'
  | 'keyLength'
  | 'valueAt'
  | 'valueLength'
  | 'headersAt'
  | 'headerCount'
  | 'end'
>;

/**
 * A copy of a cursor's current record. To avoid creating Buffers, callers can read the key and value directly from
 * `memory`.
 */
export class BatchRecord implements Record {
  readonly offset: number;
  readonly timestamp: number;
  readonly memory: Buffer;
  readonly keyAt: number;
  /** The key length in bytes, or -1 for a null key. */
  readonly keyLength: number;
  readonly valueAt: number;
  readonly valueLength: number;
  readonly headerCount: number;
  readonly #headersAt: number;
  readonly #end: number;

  constructor(cursor: RecordLayout) {
    this.offset = cursor.offset;
    this.timestamp = cursor.timestamp;
    this.memory = cursor.bytes;
    this.keyAt = cursor.keyAt;
    this.keyLength = cursor.keyLength;
    this.valueAt = cursor.valueAt;
    this.valueLength = cursor.valueLength;
    this.#headersAt = cursor.headersAt;
    this.headerCount = cursor.headerCount;
    this.#end = cursor.end;
  }

  /** The approximate size of the decompressed record in bytes. */
  get size(): number {
    return this.#end - this.keyAt;
  }

  get key(): Buffer | null {
    return this.keyLength < 0 ? null : this.memory.subarray(this.keyAt, this.keyAt + this.keyLength);
  }

  get value(): Buffer | null {
    return this.valueLength < 0 ? null : this.memory.subarray(this.valueAt, this.valueAt + this.valueLength);
  }

  /** The headers. If there are more than 1,024, each one is decoded when it is accessed, and none is retained. */
  get headers(): readonly RecordHeader[] {
    const count = this.headerCount;
    if (count === 0) return noHeaders;
    const reader = new HeaderReader(this.memory, this.#headersAt, count, this.#end);
    if (count > maxEagerHeaders) return lazyArray(count, (index) => reader.read(index));
    const headers: RecordHeader[] = [];
    for (let index = 0; index < count; index++) headers.push(reader.read(index));
    return headers;
  }

  /** Returns the record with memory of its own, so that it no longer retains its whole batch. */
  copy(): BatchRecord {
    const { offset, timestamp, keyAt, keyLength, valueLength, headerCount, size } = this;
    // A slice of Node's buffer pool would keep its whole slab in memory.
    const bytes = Buffer.allocUnsafeSlow(size);
    this.memory.copy(bytes, 0, keyAt, this.#end);
    const valueAt = this.valueAt - keyAt;
    const headersAt = this.#headersAt - keyAt;
    return new BatchRecord({
      offset,
      timestamp,
      bytes,
      keyAt: 0,
      keyLength,
      valueAt,
      valueLength,
      headersAt,
      headerCount,
      end: size,
    });
  }
}

const noHeaders: readonly RecordHeader[] = [];
/**
 * Above this count, headers are decoded on access to limit memory use. An empty header takes two bytes in a record, and
 * almost nothing once compressed, but 250 bytes when decoded into objects.
 */
const maxEagerHeaders = 1024;

/** Reads the headers of one record by index. Reading them in ascending order takes constant time for each. */
class HeaderReader {
  readonly #bytes: Buffer;
  readonly #start: number;
  readonly #count: number;
  readonly #end: number;
  readonly #cursor: VarintCursor;
  #nextIndex = 0;

  constructor(bytes: Buffer, start: number, count: number, end: number) {
    if (2 * count > end - start) throw invalidHeader('a record has fewer headers than it declares');
    this.#bytes = bytes;
    this.#start = start;
    this.#count = count;
    this.#end = end;
    this.#cursor = { at: start };
  }

  read(index: number): RecordHeader {
    if (index < this.#nextIndex) {
      this.#nextIndex = 0;
      this.#cursor.at = this.#start;
    }
    for (; this.#nextIndex < index; this.#nextIndex++) {
      this.#skipField();
      this.#skipField();
    }
    const key = this.#readField();
    if (key === null) throw invalidHeader('a record header has a null key');
    const value = this.#readField();
    if (++this.#nextIndex === this.#count && this.#cursor.at !== this.#end) {
      throw invalidHeader('unexpected bytes after the last record header');
    }
    return { key, value };
  }

  #readField(): Buffer | null {
    const length = this.#skipField();
    return length < 0 ? null : this.#bytes.subarray(this.#cursor.at - length, this.#cursor.at);
  }

  /** Skips a length-prefixed field and returns its length, or -1 if it is null. */
  #skipField(): number {
    const cursor = this.#cursor;
    const length = readVarint(this.#bytes, cursor, this.#end);
    if (length < -1 || cursor.at + length > this.#end) throw invalidHeader('invalid length in a record header');
    cursor.at += Math.max(length, 0);
    return length;
  }
}

function invalidHeader(detail: string): ProtocolError {
  return new ProtocolError(ErrorCode.INVALID_RECORD, detail);
}
