/**
 * The producer state snapshot file `<offset>.snapshot` in Kafka's format. It holds the producer state at that offset.
 *
 *   0 version i16 = 1 | 2 crc32c u32 of all that follows | 6 count i32 | 10 entries of 46 bytes
 *   entry: producerId i64, epoch i16, lastSequence i32, lastOffset i64, offsetDelta i32, timestamp i64,
 *          coordinatorEpoch i32, currentTxnFirstOffset i64 (-1 none)
 *
 * Tidelog writes one entry per cached batch, oldest first, so that duplicate detection survives a restart. Kafka writes
 * one entry per producer and uses the last one it reads, so the files are compatible in both directions. An invalid
 * file decodes as undefined, and the state is rebuilt from the log.
 */
import { crc32c } from '@tidelog/base';
import { readInt64, writeInt64 } from '../index-entries.ts';
import {
  appendBatch,
  batchAt,
  batchCountOf,
  noBatches,
  type CachedBatch,
  type ProducerEntry,
} from './producer-entry.ts';

const version = 1;
const headerBytes = 10;
export const entryBytes = 46;
/** The byte positions of the fields. */
const headerField = { crc: 2, count: 6 } as const;
const entryField = {
  producerEpoch: 8,
  lastSequence: 10,
  lastOffset: 14,
  offsetDelta: 22,
  timestamp: 26,
  coordinatorEpoch: 34,
  currentTxnFirstOffset: 38,
} as const;

/** Encodes a snapshot incrementally, because a partition may have hundreds of thousands of producers. */
export class SnapshotEncoder {
  readonly bytes: Buffer;
  readonly #producers: readonly ProducerEntry[];
  #done = 0;
  #at = headerBytes;

  constructor(producers: readonly ProducerEntry[]) {
    this.#producers = producers;
    let count = 0;
    for (const entry of producers) count += Math.max(1, batchCountOf(entry));
    this.bytes = Buffer.allocUnsafe(headerBytes + count * entryBytes);
    this.bytes.writeInt16BE(version, 0);
    this.bytes.writeInt32BE(count, headerField.count);
  }

  /** Encodes up to `count` more producers. Returns true when the snapshot is complete. */
  advance(count: number): boolean {
    const end = Math.min(this.#done + count, this.#producers.length);
    for (; this.#done < end; this.#done++) this.#encode(this.#producers[this.#done] as ProducerEntry);
    if (end < this.#producers.length) return false;
    this.bytes.writeUInt32BE(crc32c(this.bytes.subarray(headerField.count)), headerField.crc);
    return true;
  }

  /** Writes one entry per cached batch. The last one also carries the last timestamp and the open transaction. */
  #encode(entry: ProducerEntry): void {
    const { lastTimestamp, currentTxnFirstOffset } = entry;
    const last = batchCountOf(entry) - 1;
    for (let index = 0; index < last; index++) {
      const batch = batchAt(entry, index);
      this.#put(entry, batch, batch.timestamp, -1);
    }
    this.#put(entry, last < 0 ? noBatch : batchAt(entry, last), lastTimestamp, currentTxnFirstOffset);
  }

  #put(entry: ProducerEntry, batch: CachedBatch, lastTimestamp: number, currentTxnFirstOffset: number): void {
    const { bytes } = this;
    const at = this.#at;
    this.#at += entryBytes;
    writeInt64(bytes, entry.producerId, at);
    bytes.writeInt16BE(entry.producerEpoch, at + entryField.producerEpoch);
    bytes.writeInt32BE(batch.lastSequence, at + entryField.lastSequence);
    writeInt64(bytes, batch.lastOffset, at + entryField.lastOffset);
    bytes.writeInt32BE(batch.offsetDelta, at + entryField.offsetDelta);
    writeInt64(bytes, lastTimestamp, at + entryField.timestamp);
    bytes.writeInt32BE(entry.coordinatorEpoch, at + entryField.coordinatorEpoch);
    writeInt64(bytes, currentTxnFirstOffset, at + entryField.currentTxnFirstOffset);
  }
}

const noBatch: CachedBatch = { lastSequence: -1, lastOffset: -1, offsetDelta: 0, timestamp: -1 };

export function isValidSnapshot(bytes: Buffer): boolean {
  if (bytes.length < headerBytes || bytes.readInt16BE(0) !== version) return false;
  if (bytes.readUInt32BE(headerField.crc) !== crc32c(bytes.subarray(headerField.count))) return false;
  return bytes.length === headerBytes + bytes.readInt32BE(headerField.count) * entryBytes;
}

export function decodeSnapshot(bytes: Buffer): ProducerEntry[] | undefined {
  return snapshotEntries(bytes)?.toArray();
}

/** Decodes one producer at a time, because a broker with a higher limit may have written more than fit in the heap. */
export function snapshotEntries(bytes: Buffer): Generator<ProducerEntry> | undefined {
  return isValidSnapshot(bytes) ? decodeEntries(bytes) : undefined;
}

function* decodeEntries(bytes: Buffer): Generator<ProducerEntry> {
  let previous: ProducerEntry | undefined;
  for (let at = headerBytes; at < bytes.length; at += entryBytes) {
    const entry = decodeEntry(bytes, at, previous);
    if (previous !== undefined && previous.producerId !== entry.producerId) yield previous;
    previous = entry;
  }
  if (previous !== undefined) yield previous;
}

/** The result includes the batches of the previous entry if that has the same producer. */
function decodeEntry(bytes: Buffer, at: number, previous: ProducerEntry | undefined): ProducerEntry {
  const int64 = (position: number): number => readInt64(bytes, at + position);
  const producerId = int64(0);
  const before = previous?.producerId === producerId ? previous.batches : noBatches;
  const lastOffset = int64(entryField.lastOffset);
  const timestamp = int64(entryField.timestamp);
  const batch = {
    lastSequence: bytes.readInt32BE(at + entryField.lastSequence),
    lastOffset,
    offsetDelta: bytes.readInt32BE(at + entryField.offsetDelta),
    timestamp,
  };
  return {
    producerId,
    producerEpoch: bytes.readInt16BE(at + entryField.producerEpoch),
    coordinatorEpoch: bytes.readInt32BE(at + entryField.coordinatorEpoch),
    lastTimestamp: timestamp,
    currentTxnFirstOffset: int64(entryField.currentTxnFirstOffset),
    batches: lastOffset >= 0 ? appendBatch(before, batch) : before,
  };
}
