/** Writes record batches for the target. It copies each record's bytes without decoding its key, value or headers. */
import type { Millis } from '@tidelog/base';
import {
  batchHeaderLength,
  buildGapBatch,
  codecId,
  compress,
  sizeOfVarint,
  sizeOfVarlong,
  writeBatchHeader,
  writeVarint,
  writeVarlong,
  type BatchHeader,
  type Codec,
  type RecordCursor,
} from '@tidelog/protocol';

/** A batch whose header has not been written yet. */
export interface Batch extends Pick<BatchHeader, 'recordCount' | 'baseTimestamp' | 'maxTimestamp'> {
  readonly bytes: Buffer;
  readonly codec: Codec;
  /** The size that counted toward the size limit. */
  readonly size: number;
  /** It exceeds `recordCount` if the batch skips offsets. */
  readonly offsetCount: number;
}

export interface AddedHeader {
  readonly name: string;
  readonly value: string;
}

type ProducerFields = Pick<BatchHeader, 'producerId' | 'producerEpoch' | 'baseSequence'>;

/** The largest encoding of a record's length, attributes, timestamp, offset, key length and header count. */
const maxRecordOverhead = 31;
const attributesSize = 1;

/** Returns a batch that only skips offsets. */
export function gapBatch(offsetCount: number): Batch {
  return {
    bytes: Buffer.alloc(0),
    codec: 'none',
    size: 0,
    offsetCount,
    recordCount: 0,
    baseTimestamp: -1,
    maxTimestamp: -1,
  };
}

/** Writes a batch's header, and returns the complete batch. */
export function seal(batch: Batch, producer: ProducerFields, wallTime: Millis): Buffer {
  if (batch.recordCount === 0)
    return buildGapBatch({ ...producer, offsetCount: batch.offsetCount, timestamp: wallTime });
  writeBatchHeader(batch.bytes, {
    ...batch,
    ...producer,
    baseOffset: 0,
    partitionLeaderEpoch: -1,
    lastOffsetDelta: batch.offsetCount - 1,
    attributes: codecId(batch.codec),
  });
  return batch.bytes;
}

/** Joins records into one batch at a time, and reuses its buffer for the next. */
export class BatchBuilder {
  readonly #addedHeaderCount: number;
  readonly #addedHeaders: Buffer;
  #body = Buffer.alloc(0);
  #size = 0;
  #codec: Codec = 'none';
  #recordCount = 0;
  #offsetCount = 0;
  #baseTimestamp = -1;
  #maxTimestamp = -1;

  constructor(addedHeaders: readonly AddedHeader[]) {
    const strings = addedHeaders.flatMap(({ name, value }) => [name, value]);
    this.#addedHeaderCount = addedHeaders.length;
    this.#addedHeaders = Buffer.concat(strings.map(encodeString));
  }

  /** The uncompressed size of the records so far. */
  get size(): number {
    return this.#size;
  }

  get offsetCount(): number {
    return this.#offsetCount;
  }

  /** A batch gets the codec of its last record, which each of its consumers would have needed anyway. */
  get codec(): Codec {
    return this.#codec;
  }

  /** True if the batch with one more record stays within a size limit even without compression. */
  fits(record: RecordCursor, maxBytes: number): boolean {
    return batchHeaderLength + this.#size + this.#maxSizeOf(record) <= maxBytes;
  }

  /** Appends a record after skipping `gap` offsets. */
  append(record: RecordCursor, codec: Codec, gap: number): void {
    if (this.#recordCount === 0) this.#baseTimestamp = record.timestamp;
    this.#maxTimestamp = Math.max(this.#maxTimestamp, record.timestamp);
    this.#codec = codec;
    this.#reserve(this.#maxSizeOf(record));
    this.#write(record, this.#offsetCount + gap);
    this.#offsetCount += gap + 1;
    this.#recordCount++;
  }

  /** Returns the compressed batch, and begins the next one. */
  finish(): Batch {
    const payload = compress(this.#codec, this.#body.subarray(0, this.#size));
    const batch = {
      bytes: Buffer.concat([Buffer.alloc(batchHeaderLength), payload]),
      codec: this.#codec,
      size: this.#size,
      recordCount: this.#recordCount,
      offsetCount: this.#offsetCount,
      baseTimestamp: this.#baseTimestamp,
      maxTimestamp: this.#maxTimestamp,
    };
    this.clear();
    return batch;
  }

  clear(): void {
    this.#size = 0;
    this.#recordCount = 0;
    this.#offsetCount = 0;
    this.#maxTimestamp = -1;
  }

  #maxSizeOf(record: RecordCursor): number {
    return maxRecordOverhead + (record.end - record.keyAt) + this.#addedHeaders.length;
  }

  #reserve(bytes: number): void {
    if (this.#size + bytes <= this.#body.length) return;
    this.#body = Buffer.concat([this.#body], 2 * this.#size + bytes);
  }

  #write(record: RecordCursor, offsetDelta: number): void {
    const { bytes, keyAt, keyLength, headersAt, end } = record;
    const timestampDelta = record.timestamp - this.#baseTimestamp;
    const valueEnd = record.valueAt + Math.max(0, record.valueLength);
    const headerCount = record.headerCount + this.#addedHeaderCount;

    const deltasSize = sizeOfVarlong(timestampDelta) + sizeOfVarint(offsetDelta);
    const keyAndValueSize = sizeOfVarint(keyLength) + (valueEnd - keyAt);
    const headersSize = sizeOfVarint(headerCount) + (end - headersAt) + this.#addedHeaders.length;

    const body = this.#body;
    let at = writeVarint(body, this.#size, attributesSize + deltasSize + keyAndValueSize + headersSize);
    body[at] = 0;
    at += attributesSize;
    at = writeVarlong(body, at, timestampDelta);
    at = writeVarint(body, at, offsetDelta);
    at = writeVarint(body, at, keyLength);
    at += bytes.copy(body, at, keyAt, valueEnd);
    at = writeVarint(body, at, headerCount);
    at += bytes.copy(body, at, headersAt, end);
    at += this.#addedHeaders.copy(body, at);
    this.#size = at;
  }
}

function encodeString(text: string): Buffer {
  const length = Buffer.byteLength(text);
  const bytes = Buffer.alloc(sizeOfVarint(length) + length);
  const textAt = writeVarint(bytes, 0, length);
  bytes.write(text, textAt);
  return bytes;
}
