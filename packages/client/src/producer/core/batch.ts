/**
 * A record batch being produced to one partition. Records are encoded as they are appended, so no per-record object is
 * retained. The header is written at send time, so a retry rewrites only the header.
 *
 *   open ─close─▶ closed ─seal─▶ sealed (compressed or not) ─▶ sent, possibly retried ─▶ settled
 */
import type { Millis } from '@tidelog/base';
import {
  attributeBits,
  batchHeaderLength,
  codecId,
  sizeOfVarint,
  sizeOfVarlong,
  writeBatchHeader,
  writeVarint,
  writeVarlong,
  type Codec,
} from '@tidelog/protocol';

export type Bytes = Uint8Array | string | null;

export interface RecordParts {
  readonly key: Bytes;
  readonly value: Bytes;
  readonly headers: readonly (readonly [name: string | Uint8Array, value: Bytes])[];
  /** Milliseconds since the Unix epoch. */
  readonly timestamp: number;
  readonly atomic?: AtomicPart | undefined;
}

/**
 * A record's position in an atomic group: consecutive records of one partition that stay in one batch whatever their
 * size, so that the broker writes all of them or none.
 */
export type AtomicPart = 'first' | 'next';

/** Receives the outcome of one record. */
export interface Receipt {
  /** Called when the record is acknowledged. `offset` is -1 if the broker did not report one. */
  onDelivered(offset: number, info: AppendInfo): void;
  onFailed(error: Error): void;
}

/** The fields of a Produce response that apply to a whole batch. */
export interface AppendInfo {
  /** The broker's append time, or -1 if the topic uses CreateTime. */
  readonly logAppendTimeMs: number;
  readonly logStartOffset: number;
}

export interface ProducerIdAndEpoch {
  readonly producerId: number;
  readonly epoch: number;
}

const noIdentity: ProducerIdAndEpoch = { producerId: -1, epoch: -1 };

export const noSequence = -1;
/** The factor by which a batch may be larger than its estimate. */
export const sizeMargin = 1.1;

const firstCapacity = 1024;
/** The largest encoding of a record's length, attributes, timestamp, offset, key length and value length. */
const maxRecordOverhead = 31;
/** A loop copies a shorter ASCII string faster than `Buffer.write` does. */
const minNativeWriteLength = 24;

/** Keep the private fields first, or V8 may switch instances to dictionary mode (docs/design/process.md). */
export class Batch {
  #bytes: Buffer;
  #end = batchHeaderLength;
  #count = 0;
  #baseTimestamp = 0;
  #maxTimestamp = -1;
  /** The header and compressed records, if compression made the batch smaller. */
  #compressed: Buffer | undefined;
  #state: 'open' | 'closed' | 'compressing' | 'sealed' = 'open';
  #groupStarts: number[] | undefined;
  readonly #listeners: (() => void)[] = [];
  readonly #receipts: { readonly index: number; readonly receipt: Receipt }[] = [];
  /** The creation time on the monotonic clock. */
  readonly createdAt: Millis;
  /** The compression codec. The batch is sent uncompressed if compression does not shrink it. */
  readonly codec: Codec;
  /** The position of the batch's last attempt among those of its partition. Its parts inherit the position. */
  ordinal = 0;
  /** The base sequence number, assigned on the first send. A non-idempotent producer assigns none. */
  sequence: number = noSequence;
  identity: ProducerIdAndEpoch = noIdentity;
  attempts = 0;
  /** The error from the last failed attempt. */
  failure: Error | undefined;

  constructor(createdAt: Millis, codec: Codec = 'none', expectedBytes = firstCapacity) {
    this.createdAt = createdAt;
    this.codec = codec;
    this.#bytes = Buffer.allocUnsafe(Math.max(firstCapacity, expectedBytes));
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  get isSealed(): boolean {
    return this.#state === 'sealed';
  }

  get isCompressing(): boolean {
    return this.#state === 'compressing';
  }

  /** True if the batch can be split before it is sent. After that, a broker detects a duplicate only as a whole. */
  get isDivisible(): boolean {
    return !this.isSealed && !this.isCompressing && (this.#groupStarts?.length ?? this.#count) > 1;
  }

  get count(): number {
    return this.#count;
  }

  /** The index of the first record of each atomic group. Undefined if the batch has none. */
  get groupStarts(): readonly number[] | undefined {
    return this.#groupStarts;
  }

  /** The uncompressed size in bytes, including the header. */
  get byteLength(): number {
    return this.#end;
  }

  /** The size in bytes as sent, after compression. */
  get wireLength(): number {
    return this.#compressed?.length ?? this.#end;
  }

  /** The uncompressed records, without the header. */
  get records(): Buffer {
    return this.#bytes.subarray(batchHeaderLength, this.#end);
  }

  get receipts(): readonly { readonly index: number; readonly receipt: Receipt }[] {
    return this.#receipts;
  }

  /** Appends a record. Returns false if the batch is closed, or is non-empty and would exceed `maxBytes`. */
  append(record: RecordParts, maxBytes: number, receipt?: Receipt): boolean {
    if (this.#state !== 'open') return false;
    const { key, value, headers, timestamp, atomic } = record;
    const limit = atomic === 'next' ? Infinity : maxBytes;
    const count = this.#count;
    const delta = count === 0 ? 0 : timestamp - this.#baseTimestamp;
    const keyLength = lengthOf(key);
    const valueLength = lengthOf(value);
    let size = 1 + sizeOfVarlong(delta) + sizeOfVarint(count) + sizeOfVarint(keyLength) + sizeOfVarint(valueLength);
    size += Math.max(keyLength, 0) + Math.max(valueLength, 0);
    size += headers.length === 0 ? 1 : sizeOfHeaders(headers);
    const end = this.#end + sizeOfVarint(size) + size;
    if (end > limit && count > 0) return false;
    if (end > this.#bytes.length) this.#grow(end, limit);
    if (atomic === 'first') (this.#groupStarts ??= []).push(count);
    if (count === 0) this.#baseTimestamp = timestamp;
    if (timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp;
    const bytes = this.#bytes;
    let at = writeVarint(bytes, this.#end, size);
    bytes[at++] = 0;
    at = writeVarlong(bytes, at, delta);
    at = writeVarint(bytes, at, count);
    at = writeBytes(bytes, at, key, keyLength);
    at = writeBytes(bytes, at, value, valueLength);
    at = writeVarint(bytes, at, headers.length);
    for (const [name, content] of headers) {
      at = writeBytes(bytes, at, name, lengthOf(name));
      at = writeBytes(bytes, at, content, lengthOf(content));
    }
    this.#end = at;
    this.#count = count + 1;
    if (receipt !== undefined) this.#receipts.push({ index: count, receipt });
    return true;
  }

  /** Registers a callback for when the batch is delivered or fails. */
  onSettled(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /**
   * Links this batch to the smaller batches that it was split into. It counts as settled once all of them are delivered
   * or have failed.
   */
  delegateTo(parts: readonly Batch[]): void {
    let left = parts.length;
    const onSettled = (): void => {
      left--;
      if (left === 0) for (const listener of this.#listeners) listener();
    };
    for (const part of parts) part.onSettled(onSettled);
  }

  close(): void {
    if (this.#state === 'open') this.#state = 'closed';
  }

  /** Marks the batch as being compressed. It must not be sent until `seal` is called. */
  beginCompression(): void {
    this.#state = 'compressing';
  }

  /** Makes the batch ready to send. Uses `compressed` only if it is smaller than the original records. */
  seal(compressed?: Buffer): void {
    this.#state = 'sealed';
    if (compressed === undefined || compressed.length >= this.#end - batchHeaderLength) return;
    this.#compressed = Buffer.allocUnsafeSlow(batchHeaderLength + compressed.length);
    this.#compressed.set(compressed, batchHeaderLength);
  }

  /** Returns the encoded batch with a header for its current producer ID, epoch and sequence number. */
  toBytes(isTransactional: boolean): Buffer {
    const bytes = this.#compressed ?? this.#bytes.subarray(0, this.#end);
    const codec = this.#compressed === undefined ? 'none' : this.codec;
    writeBatchHeader(bytes, {
      baseOffset: 0,
      partitionLeaderEpoch: -1,
      attributes: codecId(codec) | (isTransactional ? attributeBits.transactional : 0),
      lastOffsetDelta: this.#count - 1,
      baseTimestamp: this.#baseTimestamp,
      maxTimestamp: this.#maxTimestamp,
      producerId: this.identity.producerId,
      producerEpoch: this.identity.epoch,
      baseSequence: this.sequence,
      recordCount: this.#count,
    });
    return bytes;
  }

  deliver(baseOffset: number, info: AppendInfo): void {
    for (const { index, receipt } of this.#receipts) {
      receipt.onDelivered(baseOffset < 0 ? -1 : baseOffset + index, info);
    }
    for (const listener of this.#listeners) listener();
  }

  fail(error: Error): void {
    for (const { receipt } of this.#receipts) receipt.onFailed(error);
    for (const listener of this.#listeners) listener();
  }

  #grow(needed: number, maxBytes: number): void {
    const capacity = Math.max(needed, Math.min(maxBytes, this.#bytes.length * 2));
    const bytes = Buffer.allocUnsafe(capacity);
    this.#bytes.copy(bytes, 0, 0, this.#end);
    this.#bytes = bytes;
  }
}

/** Returns an upper bound for the encoded size of a record, in bytes. */
export function maxSizeOf({ key, value, headers }: Omit<RecordParts, 'timestamp'>): number {
  return maxRecordOverhead + Math.max(lengthOf(key), 0) + Math.max(lengthOf(value), 0) + sizeOfHeaders(headers);
}

/** Returns the length in bytes, or -1 for null. */
function lengthOf(bytes: Bytes): number {
  if (bytes === null) return -1;
  return typeof bytes === 'string' ? Buffer.byteLength(bytes) : bytes.length;
}

function sizeOfHeaders(headers: RecordParts['headers']): number {
  let size = sizeOfVarint(headers.length);
  for (const [name, value] of headers) {
    const nameLength = lengthOf(name);
    const valueLength = lengthOf(value);
    size += sizeOfVarint(nameLength) + nameLength + sizeOfVarint(valueLength) + Math.max(valueLength, 0);
  }
  return size;
}

function writeBytes(out: Buffer, start: number, bytes: Bytes, length: number): number {
  const at = writeVarint(out, start, length);
  if (bytes === null) return at;
  if (typeof bytes !== 'string') out.set(bytes, at);
  else if (length === bytes.length && length < minNativeWriteLength)
    for (let i = 0; i < length; i++) out[at + i] = bytes.charCodeAt(i);
  else out.write(bytes, at, length);
  return at + length;
}
