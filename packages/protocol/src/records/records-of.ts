/**
 * Decodes the records of a batch into objects, for consumers, coordinator replay, dump-log, timestamp lookups and the
 * metadata log. Keys, values and headers are sliced lazily and share the batch's memory. Use `recordCursor` in hot
 * loops to avoid one object per record.
 */
import type { Chunks } from '@tidelog/core';
import { ErrorCode, ProtocolError } from '../errors.ts';
import { batchHeaderLength, readBatchHeader, type BatchHeader } from './batch-header.ts';
import { decompress } from './compression.ts';
import { RecordCursor } from './record-cursor.ts';
import { readVarint } from './varint.ts';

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

/** Returns the decompressed records of a batch. Uncompressed, contiguous records are not copied. */
export function recordsPayload(
  batch: Chunks,
  header: BatchHeader,
  maxBytes: number,
  decompressor = decompress,
): Buffer {
  const { codec, sizeInBytes } = header;
  if (codec === 'unknown') {
    throw new ProtocolError(
      ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
      `unknown compression codec ${header.attributes & 7}`,
    );
  }
  const payload = batch.contiguous(batchHeaderLength, sizeInBytes - batchHeaderLength);
  return codec === 'none' || header.recordCount === 0 ? payload : decompressor(codec, payload, maxBytes);
}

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
  readonly #headersAt: number;
  readonly #headerCount: number;
  readonly #end: number;

  constructor(cursor: RecordCursor) {
    this.offset = cursor.offset;
    this.timestamp = cursor.timestamp;
    this.memory = cursor.bytes;
    this.keyAt = cursor.keyAt;
    this.keyLength = cursor.keyLength;
    this.valueAt = cursor.valueAt;
    this.valueLength = cursor.valueLength;
    this.#headersAt = cursor.headersAt;
    this.#headerCount = cursor.headerCount;
    this.#end = cursor.end;
  }

  get key(): Buffer | null {
    return this.keyLength < 0 ? null : this.memory.subarray(this.keyAt, this.keyAt + this.keyLength);
  }

  get value(): Buffer | null {
    return this.valueLength < 0 ? null : this.memory.subarray(this.valueAt, this.valueAt + this.valueLength);
  }

  get headers(): readonly RecordHeader[] {
    return this.#headerCount === 0
      ? noHeaders
      : readHeaders(this.memory, this.#headersAt, this.#headerCount, this.#end);
  }
}

const noHeaders: readonly RecordHeader[] = [];

function readHeaders(bytes: Buffer, at: number, count: number, end: number): RecordHeader[] {
  const headers: RecordHeader[] = [];
  const cursor = { at };
  const field = (): Buffer | null => {
    const length = readVarint(bytes, cursor, end);
    const from = cursor.at;
    if (length < -1 || from + length > end) {
      throw new ProtocolError(ErrorCode.INVALID_RECORD, 'invalid length in a record header');
    }
    cursor.at = from + Math.max(length, 0);
    return length < 0 ? null : bytes.subarray(from, cursor.at);
  };
  for (let i = 0; i < count; i++) {
    const key = field();
    if (key === null) throw new ProtocolError(ErrorCode.INVALID_RECORD, 'a record header has a null key');
    headers.push({ key, value: field() });
  }
  if (cursor.at !== end)
    throw new ProtocolError(ErrorCode.INVALID_RECORD, 'unexpected bytes after the last record header');
  return headers;
}
