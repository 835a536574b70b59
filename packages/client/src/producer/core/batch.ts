/**
 * Records of one partition on their way: written as bytes when they are accepted, so that a record costs no object of
 * its own, and given a header when the batch is sent. A batch that has to be sent again gets another header, not other
 * bytes.
 *
 *   open ─close─▶ closed ─pack─▶ packed (as it is, or compressed) ─▶ sent, perhaps again and again ─▶ settled
 */
import type { Millis } from '@tidelog/core';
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
  /** Milliseconds since 1970. */
  readonly timestamp: number;
}

/** Whoever wants to know what became of a record. */
export interface Receipt {
  /** `offset` is -1 where no broker said it. */
  onDelivered(offset: number, place: BatchPlace): void;
  onFailed(error: Error): void;
}

/** What the broker says of the batch besides its offset. */
export interface BatchPlace {
  /** -1 where the topic keeps the producer's timestamps. */
  readonly logAppendTimeMs: number;
  readonly logStartOffset: number;
}

export interface Identity {
  readonly producerId: number;
  readonly epoch: number;
}

export const noIdentity: Identity = { producerId: -1, epoch: -1 };

const firstCapacity = 1024;

/** Its private fields stand first (ARCHITECTURE.md, "The process"). */
export class Batch {
  #bytes: Buffer;
  #end = batchHeaderLength;
  #count = 0;
  #baseTimestamp = 0;
  #maxTimestamp = -1;
  /** Header and compressed records. */
  #packed: Buffer | undefined;
  #state: 'open' | 'closed' | 'packing' | 'packed' = 'open';
  readonly #watchers: (() => void)[] = [];
  readonly #receipts: { readonly index: number; readonly receipt: Receipt }[] = [];
  /** On the monotonic clock. */
  readonly createdAt: Millis;
  /** What it is compressed with, where that makes it smaller. */
  readonly codec: Codec;
  /** Its place among the batches of the partition; the parts of one that was split share it. */
  ordinal = 0;
  /** Given when it is first sent; -1 without a producer id. */
  sequence = -1;
  identity: Identity = noIdentity;
  attempts = 0;
  /** The error of the last attempt that failed. */
  failure: Error | undefined;

  constructor(createdAt: Millis, codec: Codec = 'none', expectedBytes = firstCapacity) {
    this.createdAt = createdAt;
    this.codec = codec;
    this.#bytes = Buffer.allocUnsafe(Math.max(firstCapacity, expectedBytes));
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  get isPacked(): boolean {
    return this.#state === 'packed';
  }

  get isPacking(): boolean {
    return this.#state === 'packing';
  }

  get count(): number {
    return this.#count;
  }

  /** Of the records before compression, with the header. */
  get byteLength(): number {
    return this.#end;
  }

  /** What goes over the wire. */
  get wireLength(): number {
    return this.#packed?.length ?? this.#end;
  }

  /** The records as they are, for packing and splitting. */
  get records(): Buffer {
    return this.#bytes.subarray(batchHeaderLength, this.#end);
  }

  get receipts(): readonly { readonly index: number; readonly receipt: Receipt }[] {
    return this.#receipts;
  }

  /** False when the batch is closed, or would grow beyond `maxBytes` and has records already. */
  append(record: RecordParts, maxBytes: number, receipt?: Receipt): boolean {
    if (this.#state !== 'open') return false;
    const { key, value, headers, timestamp } = record;
    const count = this.#count;
    const delta = count === 0 ? 0 : timestamp - this.#baseTimestamp;
    const keyLength = lengthOf(key);
    const valueLength = lengthOf(value);
    let size = 1 + sizeOfVarlong(delta) + sizeOfVarint(count) + sizeOfVarint(keyLength) + sizeOfVarint(valueLength);
    size += Math.max(keyLength, 0) + Math.max(valueLength, 0);
    size += headers.length === 0 ? 1 : sizeOfHeaders(headers);
    const end = this.#end + sizeOfVarint(size) + size;
    if (end > maxBytes && count > 0) return false;
    if (end > this.#bytes.length) this.#grow(end, maxBytes);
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

  /** Called when the batch is settled, however. */
  onSettled(watcher: () => void): void {
    this.#watchers.push(watcher);
  }

  /** These answer for the records now: the batch is settled when all of them are. */
  handOver(parts: readonly Batch[]): void {
    let left = parts.length;
    const onSettled = (): void => {
      if (--left === 0) for (const watcher of this.#watchers) watcher();
    };
    for (const part of parts) part.onSettled(onSettled);
  }

  close(): void {
    if (this.#state === 'open') this.#state = 'closed';
  }

  /** Compression has begun; nothing may be sent before `pack`. */
  packing(): void {
    this.#state = 'packing';
  }

  /** Without compressed records the batch stays as it is. */
  pack(compressed?: Buffer): void {
    this.#state = 'packed';
    if (compressed === undefined || compressed.length >= this.#end - batchHeaderLength) return;
    this.#packed = Buffer.allocUnsafeSlow(batchHeaderLength + compressed.length);
    this.#packed.set(compressed, batchHeaderLength);
  }

  /** The batch as a broker takes it, under the identity and sequence it has now. */
  toBytes(isTransactional: boolean): Buffer {
    const bytes = this.#packed ?? this.#bytes.subarray(0, this.#end);
    const codec = this.#packed === undefined ? 'none' : this.codec;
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

  deliver(baseOffset: number, place: BatchPlace): void {
    for (const { index, receipt } of this.#receipts) {
      receipt.onDelivered(baseOffset < 0 ? -1 : baseOffset + index, place);
    }
    for (const watcher of this.#watchers) watcher();
  }

  fail(error: Error): void {
    for (const { receipt } of this.#receipts) receipt.onFailed(error);
    for (const watcher of this.#watchers) watcher();
  }

  #grow(needed: number, maxBytes: number): void {
    const capacity = Math.max(needed, Math.min(maxBytes, this.#bytes.length * 2));
    const bytes = Buffer.allocUnsafe(capacity);
    this.#bytes.copy(bytes, 0, 0, this.#end);
    this.#bytes = bytes;
  }
}

/** The most that a record can take in a batch. */
export function maxSizeOf({ key, value, headers }: Omit<RecordParts, 'timestamp'>): number {
  return 31 + Math.max(lengthOf(key), 0) + Math.max(lengthOf(value), 0) + sizeOfHeaders(headers);
}

/** -1 for null. */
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
  else if (length === bytes.length && length < 24) for (let i = 0; i < length; i++) out[at + i] = bytes.charCodeAt(i);
  else out.write(bytes, at, length);
  return at + length;
}
