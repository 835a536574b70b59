/** Turns the batches of a Fetch response into batches that a broker accepts from a producer. */
import type { Chunks } from '@tidelog/core';
import {
  batchesOf,
  batchHeaderLength,
  codecId,
  compress,
  recordCursor,
  verifyCrc,
  VisibleBatches,
} from '@tidelog/protocol';
import { sizeOfVarint, sizeOfVarlong, writeBatchHeader, writeVarint, writeVarlong } from '@tidelog/protocol';
import type { BatchHeader, BatchSlice, Codec, RecordCursor } from '@tidelog/protocol';
import { remedies } from './problems.ts';

export interface Fetched {
  readonly records: Chunks | null;
  readonly abortedTransactions: ConstructorParameters<typeof VisibleBatches>[0];
}

export interface Encoding {
  /** By default the records keep their codec, because their consumers may support no other. */
  readonly compression?: Codec | undefined;
  /** Added to every record. */
  readonly headers?: readonly { readonly name: string; readonly value: string }[] | undefined;
}

/** A batch whose header has not been written yet. */
export interface Batch extends Pick<BatchHeader, 'recordCount' | 'baseTimestamp' | 'maxTimestamp'> {
  readonly bytes: Buffer;
  readonly codec: Codec;
  /** The size that counted toward the size limit. */
  readonly size: number;
}

export interface Encoded {
  readonly batches: Batch[];
  /** The source offsets of the batches' records. */
  readonly ranges: { readonly offset: number; count: number }[];
  /** The last source batch that was read, which may have had no visible records. */
  last?: Pick<BatchHeader, 'nextOffset' | 'partitionLeaderEpoch'>;
}

/** Each batch costs a round trip, so smaller ones are joined. That is cheap only without compression. */
const passThroughBytes = (codec: BatchHeader['codec']): number => (codec === 'none' ? 500_000 : 65_536);
const minBytesPerCodec = 16_384;
/** The largest encoding of a record's length, attributes, timestamp, offset, key length and header count. */
const maxRecordOverhead = 31;
const magicPosition = 16;

/** Yields the batches of a response, and whether a `read_committed` consumer receives their records. */
export function* checkedBatches({ records, abortedTransactions }: Fetched): Generator<[BatchSlice, boolean]> {
  if (records === null || records.byteLength <= magicPosition) return;
  const advice = remedies.skip;
  if (records.contiguous(magicPosition, 1)[0] !== 2) throw new Error(`a batch predates Kafka 0.11. ${advice}`);
  const visible = new VisibleBatches(abortedTransactions);
  for (const batch of batchesOf(records)) {
    const { header, bytes } = batch;
    if (!verifyCrc(bytes, 0, header)) throw new Error(`the batch at offset ${header.baseOffset} is corrupt. ${advice}`);
    yield [batch, visible.has(header, bytes)];
  }
}

/** Writes a batch's header, and returns the complete batch. */
export function seal(
  batch: Batch,
  producer: Pick<BatchHeader, 'producerId' | 'producerEpoch' | 'baseSequence'>,
): Buffer {
  const offsets = { baseOffset: 0, partitionLeaderEpoch: -1, lastOffsetDelta: batch.recordCount - 1 };
  writeBatchHeader(batch.bytes, { ...batch, ...offsets, ...producer, attributes: codecId(batch.codec) });
  return batch.bytes;
}

export class BatchEncoder {
  readonly #compression: Codec | undefined;
  readonly #headerCount: number;
  readonly #headers: Buffer;
  /** The uncompressed records of the batch that is being joined. */
  #body = Buffer.alloc(0);
  #open = emptyBatch();

  constructor({ compression, headers = [] }: Encoding) {
    this.#compression = compression;
    this.#headerCount = headers.length;
    this.#headers = Buffer.concat(headers.flatMap(({ name, value }) => [name, value].map(encodeString)));
  }

  /** Encodes the committed records from an offset on. Only a batch with one record can exceed `maxBytes`. */
  encode(fetched: Fetched, from: number, maxBytes: number): Encoded {
    const result: Encoded = { batches: [], ranges: [] };
    this.#open = emptyBatch();
    for (const [{ header, bytes }, isVisible] of checkedBatches(fetched)) {
      if (header.nextOffset > from) result.last = header;
      if (!isVisible || header.recordCount === 0) continue;
      const codec = this.#compression ?? (header.codec as Codec);
      const isUnchanged = codec === header.codec && this.#headerCount === 0 && header.baseOffset >= from;
      if (isUnchanged && canPassThrough(header, maxBytes)) {
        const { recordCount, baseTimestamp, maxTimestamp, sizeInBytes: size } = header;
        this.#flush(result);
        result.batches.push({
          bytes: bytes.contiguous(0, size),
          codec,
          size,
          recordCount,
          baseTimestamp,
          maxTimestamp,
        });
        addRange(result, header.baseOffset, recordCount);
        continue;
      }
      if (codec !== this.#open.codec && this.#open.size >= minBytesPerCodec) this.#flush(result);
      for (const record = recordCursor(bytes, header); record.next();) {
        if (record.offset < from) continue;
        const maxSize = maxRecordOverhead + record.end - record.keyAt + this.#headers.length;
        if (batchHeaderLength + this.#open.size + maxSize > maxBytes) this.#flush(result);
        // A joined batch has the codec of its last record, which each of its consumers would have needed anyway.
        this.#open.codec = codec;
        this.#append(record, maxSize);
        addRange(result, record.offset, 1);
      }
    }
    this.#flush(result);
    return result;
  }

  #append(record: RecordCursor, maxSize: number): void {
    const open = this.#open;
    if (open.size + maxSize > this.#body.length) this.#body = Buffer.concat([this.#body], 2 * open.size + maxSize);
    const { bytes, timestamp, keyAt, keyLength, headersAt, end } = record;
    if (open.recordCount === 0) open.baseTimestamp = timestamp;
    open.maxTimestamp = Math.max(open.maxTimestamp, timestamp);
    const delta = timestamp - open.baseTimestamp;
    const valueEnd = record.valueAt + Math.max(0, record.valueLength);
    const headerCount = record.headerCount + this.#headerCount;
    const varints = sizeOfVarlong(delta) + sizeOfVarint(open.recordCount) + sizeOfVarint(keyLength);
    const headersSize = sizeOfVarint(headerCount) + end - headersAt + this.#headers.length;
    const body = this.#body;
    let at = writeVarint(body, open.size, 1 + varints + valueEnd - keyAt + headersSize);
    body[at++] = 0;
    at = writeVarlong(body, at, delta);
    at = writeVarint(body, at, open.recordCount++);
    at = writeVarint(body, at, keyLength);
    at += bytes.copy(body, at, keyAt, valueEnd);
    at = writeVarint(body, at, headerCount);
    at += bytes.copy(body, at, headersAt, end);
    open.size = at + this.#headers.copy(body, at);
  }

  #flush({ batches }: Encoded): void {
    const open = this.#open;
    if (open.recordCount === 0) return;
    const payload = compress(open.codec, this.#body.subarray(0, open.size));
    batches.push({ ...open, bytes: Buffer.concat([Buffer.alloc(batchHeaderLength), payload]) });
    this.#open = emptyBatch();
  }
}

function emptyBatch(): { -readonly [Key in Exclude<keyof Batch, 'bytes'>]: Batch[Key] } {
  return { codec: 'none', size: 0, recordCount: 0, baseTimestamp: -1, maxTimestamp: -1 };
}

function canPassThrough(header: BatchHeader, maxBytes: number): boolean {
  const isAsProduced = header.recordCount === header.lastOffsetDelta + 1 && !header.hasDeleteHorizon;
  const fits =
    header.sizeInBytes >= passThroughBytes(header.codec) &&
    (header.sizeInBytes <= maxBytes || header.recordCount === 1);
  return isAsProduced && fits && header.timestampType === 'CreateTime';
}

function addRange({ ranges }: Encoded, offset: number, count: number): void {
  const last = ranges.at(-1);
  if (last !== undefined && last.offset + last.count === offset) last.count += count;
  else ranges.push({ offset, count });
}

function encodeString(text: string): Buffer {
  const length = Buffer.byteLength(text);
  const bytes = Buffer.alloc(sizeOfVarint(length) + length);
  bytes.write(text, writeVarint(bytes, 0, length));
  return bytes;
}
