/**
 * Builds record batches (magic 2) for producers, coordinators, the metadata log and compaction. The builder computes
 * the size first and then writes each byte once.
 *
 * Offsets are consecutive from `baseOffset` by default. Compaction sets explicit record offsets and `lastOffset`, and
 * can build a batch with no records.
 */
import { assert, Chunks, must } from '@tidelog/base';
import { attributeBits, batchHeaderLength, readBatchHeader, type TimestampType } from './batch-header.ts';
import { codecId, type Codec } from './compression/codec.ts';
import { compress, compressAsync } from './compression/compression.ts';
import { writeBatchHeader } from './write-header.ts';
import { sizeOfVarint, sizeOfVarlong, writeVarint, writeVarlong } from './varint.ts';

/** The `lastOffsetDelta` of a batch is an int32. */
export const maxOffsetDelta = 0x7fff_ffff;

export interface HeaderInput {
  readonly key: Uint8Array | string;
  readonly value: Uint8Array | null;
}

export interface RecordInput {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  /** Milliseconds since the Unix epoch. */
  readonly timestamp: number;
  readonly headers?: readonly HeaderInput[] | undefined;
  /** An explicit offset, for a record that keeps its original offset after compaction. */
  readonly offset?: number | undefined;
}

export interface BatchInput {
  readonly baseOffset?: number | undefined;
  readonly partitionLeaderEpoch?: number | undefined;
  readonly records: readonly RecordInput[];
  readonly codec?: Codec | undefined;
  /** The codec-specific compression level. See `compress`. */
  readonly level?: number | undefined;
  readonly timestampType?: TimestampType | undefined;
  /** Defaults to the largest record timestamp. With LogAppendTime it is the timestamp of every record. */
  readonly maxTimestamp?: number | undefined;
  readonly producerId?: number | undefined;
  readonly producerEpoch?: number | undefined;
  readonly baseSequence?: number | undefined;
  readonly isTransactional?: boolean | undefined;
  readonly isControl?: boolean | undefined;
  /** The time after which compaction may remove the batch's tombstones and markers, in Unix milliseconds. */
  readonly deleteHorizon?: number | undefined;
  /** Defaults to the offset of the last record. A compacted batch keeps its original last offset. */
  readonly lastOffset?: number | undefined;
}

export function buildBatch(input: BatchInput): Buffer {
  const { records, codec = 'none', baseOffset = 0 } = input;
  const baseTimestamp = input.deleteHorizon ?? records[0]?.timestamp ?? -1;
  const body = new BodyWriter(records, baseOffset, baseTimestamp);
  const lastOffset = input.lastOffset ?? records.at(-1)?.offset ?? baseOffset + records.length - 1;
  let batch: Buffer;
  if (codec === 'none' || records.length === 0) {
    batch = Buffer.allocUnsafe(batchHeaderLength + body.length);
    body.write(batch, batchHeaderLength);
  } else {
    const plain = Buffer.allocUnsafe(body.length);
    body.write(plain, 0);
    const compressed = compress(codec, plain, input.level);
    batch = Buffer.allocUnsafe(batchHeaderLength + compressed.length);
    batch.set(compressed, batchHeaderLength);
  }
  writeHeader(batch, input, { baseTimestamp, lastOffset, maxTimestamp: input.maxTimestamp ?? maxTimestampOf(records) });
  return batch;
}

/** Like `buildBatch`, but compresses on the thread pool. The batch must have at least one record. */
export async function buildBatchAsync(input: BatchInput): Promise<Buffer> {
  const plain = buildBatch({ ...input, codec: 'none' });
  const payload = await compressAsync(input.codec ?? 'none', plain.subarray(batchHeaderLength), input.level);
  const batch = Buffer.concat([plain.subarray(0, batchHeaderLength), payload]);
  writeHeader(batch, input, must(readBatchHeader(Chunks.of(plain), 0)));
  return batch;
}

/** Returns an upper bound on a record's encoded size, for deciding whether it fits in a batch. */
export function maxSizeOfRecord({ key, value, headers }: Pick<RecordInput, 'key' | 'value' | 'headers'>): number {
  return maxRecordOverhead + (key?.length ?? 0) + (value?.length ?? 0) + sizeOfHeaders(headers);
}

/**
 * The maximum overhead of a record in bytes: the length, attributes, timestamp delta, offset delta, key length and
 * value length.
 */
const maxRecordOverhead = 5 + 1 + 10 + 5 + 5 + 5;
const noHeaders: readonly HeaderInput[] = [];

interface Derived {
  readonly baseTimestamp: number;
  readonly maxTimestamp: number;
  readonly lastOffset: number;
}

function writeHeader(batch: Buffer, input: BatchInput, { baseTimestamp, maxTimestamp, lastOffset }: Derived): void {
  const { baseOffset = 0 } = input;
  assert(
    lastOffset >= baseOffset && lastOffset - baseOffset <= maxOffsetDelta,
    () => `invalid batch offset range ${baseOffset}..${lastOffset}`,
  );
  writeBatchHeader(batch, {
    baseOffset,
    partitionLeaderEpoch: input.partitionLeaderEpoch ?? -1,
    attributes: attributesOf(input),
    lastOffsetDelta: lastOffset - baseOffset,
    baseTimestamp,
    maxTimestamp,
    producerId: input.producerId ?? -1,
    producerEpoch: input.producerEpoch ?? -1,
    baseSequence: input.baseSequence ?? -1,
    recordCount: input.records.length,
  });
}

function attributesOf(input: BatchInput): number {
  let attributes = input.records.length === 0 ? 0 : codecId(input.codec ?? 'none');
  if (input.timestampType === 'LogAppendTime') attributes |= attributeBits.logAppendTime;
  if (input.isTransactional === true) attributes |= attributeBits.transactional;
  if (input.isControl === true) attributes |= attributeBits.control;
  if (input.deleteHorizon !== undefined) attributes |= attributeBits.deleteHorizon;
  return attributes;
}

function maxTimestampOf(records: readonly RecordInput[]): number {
  let max = -1;
  for (const { timestamp } of records) if (timestamp > max) max = timestamp;
  return max;
}

/** Encodes the records of a batch. The constructor computes their sizes, and `write` writes them. */
class BodyWriter {
  readonly length: number;
  readonly #records: readonly RecordInput[];
  readonly #baseOffset: number;
  readonly #baseTimestamp: number;
  readonly #sizes: Uint32Array;

  constructor(records: readonly RecordInput[], baseOffset: number, baseTimestamp: number) {
    this.#records = records;
    this.#baseOffset = baseOffset;
    this.#baseTimestamp = baseTimestamp;
    this.#sizes = new Uint32Array(records.length);
    let length = 0;
    for (let i = 0; i < records.length; i++) {
      const size = this.#sizeOf(records[i] as RecordInput, i);
      this.#sizes[i] = size;
      length += size + sizeOfVarint(size);
    }
    this.length = length;
  }

  write(out: Buffer, start: number): void {
    let at = start;
    for (let i = 0; i < this.#records.length; i++) {
      const record = this.#records[i] as RecordInput;
      at = writeVarint(out, at, this.#sizes[i] as number);
      out[at++] = 0;
      at = writeVarlong(out, at, record.timestamp - this.#baseTimestamp);
      at = writeVarint(out, at, this.#offsetDelta(record, i));
      at = writeNullable(out, at, record.key);
      at = writeNullable(out, at, record.value);
      at = writeHeaders(out, at, record.headers ?? noHeaders);
    }
    assert(at === start + this.length, 'the encoded records differ from their computed size');
  }

  #sizeOf(record: RecordInput, index: number): number {
    const times =
      sizeOfVarlong(record.timestamp - this.#baseTimestamp) + sizeOfVarint(this.#offsetDelta(record, index));
    return 1 + times + sizeOfNullable(record.key) + sizeOfNullable(record.value) + sizeOfHeaders(record.headers);
  }

  #offsetDelta(record: RecordInput, index: number): number {
    return record.offset === undefined ? index : record.offset - this.#baseOffset;
  }
}

function sizeOfNullable(bytes: Uint8Array | null): number {
  return bytes === null ? 1 : sizeOfVarint(bytes.length) + bytes.length;
}

function sizeOfHeaders(headers: readonly HeaderInput[] = noHeaders): number {
  let size = sizeOfVarint(headers.length);
  for (const { key, value } of headers) {
    const keyLength = typeof key === 'string' ? Buffer.byteLength(key) : key.length;
    size += sizeOfVarint(keyLength) + keyLength + sizeOfNullable(value);
  }
  return size;
}

function writeNullable(out: Buffer, start: number, bytes: Uint8Array | null): number {
  if (bytes === null) {
    out[start] = 1;
    return start + 1;
  }
  const at = writeVarint(out, start, bytes.length);
  out.set(bytes, at);
  return at + bytes.length;
}

function writeHeaders(out: Buffer, start: number, headers: readonly HeaderInput[]): number {
  let at = writeVarint(out, start, headers.length);
  for (const { key, value } of headers) {
    at = writeNullable(out, at, typeof key === 'string' ? Buffer.from(key) : key);
    at = writeNullable(out, at, value);
  }
  return at;
}
