/**
 * The state that a partition keeps for one producer: its epoch, its last five batches and its open transaction. Entries
 * are immutable, so a failed write is undone by restoring the previous entry.
 */
import { isGapBatch, type BatchHeader } from '@tidelog/protocol';

/** The number of batches kept for duplicate detection. Producers have at most five requests in flight. */
const cachedBatches = 5;
const sequenceMax = 0x7fff_ffff;

export interface CachedBatch {
  readonly lastSequence: number;
  readonly lastOffset: number;
  /** lastOffset - firstOffset, which also equals the difference between the last and first sequence numbers. */
  readonly offsetDelta: number;
  readonly timestamp: number;
}

export interface ProducerEntry {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The coordinator epoch of the last transaction marker, or -1 if there was none. */
  readonly coordinatorEpoch: number;
  readonly lastTimestamp: number;
  /** The first offset of the producer's open transaction, or -1 if it has none. */
  readonly currentTxnFirstOffset: number;
  /** The last five batches of the current producer epoch, oldest first. */
  readonly batches: PackedBatches;
}

/**
 * The fields of consecutive `CachedBatch` values in one array of exactly their size. A broker keeps an entry for every
 * pair of producer and partition, and an object per batch would double the size of an entry.
 */
type PackedBatches = readonly number[];
const field = { lastSequence: 0, lastOffset: 1, offsetDelta: 2, timestamp: 3 } as const;
const fieldCount = 4;

export const noBatches: PackedBatches = [];

export function batchCountOf({ batches }: ProducerEntry): number {
  return batches.length / fieldCount;
}

/** `index` counts from the oldest batch and must be below `batchCountOf(entry)`. */
export function batchAt({ batches }: ProducerEntry, index: number): CachedBatch {
  const at = index * fieldCount;
  return {
    lastSequence: batches[at + field.lastSequence] as number,
    lastOffset: batches[at + field.lastOffset] as number,
    offsetDelta: batches[at + field.offsetDelta] as number,
    timestamp: batches[at + field.timestamp] as number,
  };
}

/** Returns a copy that ends with `batch`, without the oldest batch if there would be more than five. */
export function appendBatch(batches: PackedBatches, batch: CachedBatch): PackedBatches {
  const dropped = batches.length < cachedBatches * fieldCount ? 0 : fieldCount;
  const at = batches.length - dropped;
  // oxlint-disable-next-line unicorn/no-new-array -- An array that grows reserves spare capacity.
  const packed = new Array<number>(at + fieldCount);
  for (let i = 0; i < at; i++) packed[i] = batches[dropped + i] as number;
  packed[at + field.lastSequence] = batch.lastSequence;
  packed[at + field.lastOffset] = batch.lastOffset;
  packed[at + field.offsetDelta] = batch.offsetDelta;
  packed[at + field.timestamp] = batch.timestamp;
  return packed;
}

export function lastSequenceOf(entry: ProducerEntry): number {
  return entry.batches.at(field.lastSequence - fieldCount) ?? -1;
}

export function lastOffsetOf(entry: ProducerEntry): number {
  return entry.batches.at(field.lastOffset - fieldCount) ?? -1;
}

/** Returns the cached batch with the same producer epoch and sequence range, if there is one from `from` on. */
export function findDuplicate(entry: ProducerEntry, header: BatchHeader, from: number): CachedBatch | undefined {
  if (entry.producerEpoch !== header.producerEpoch) return undefined;
  const { lastSequence, lastOffsetDelta } = header;
  const { batches } = entry;
  for (let at = 0; at < batches.length; at += fieldCount) {
    if ((batches[at + field.lastOffset] as number) < from) continue;
    if (batches[at + field.lastSequence] === lastSequence && batches[at + field.offsetDelta] === lastOffsetDelta) {
      return batchAt(entry, at / fieldCount);
    }
  }
  return undefined;
}

/** Returns true if `next` directly follows `last`. Sequence numbers wrap from 2^31-1 to 0. */
export function isNextSequence(last: number, next: number): boolean {
  return next === last + 1 || (next === 0 && last === sequenceMax);
}

/** Returns the signed 31-bit difference of two sequence numbers, which is positive if `to` is the later one. */
export function sequenceDistance(from: number, to: number): number {
  return ((to - from) << 1) >> 1;
}

/** Returns the entry after a data batch is appended. A new producer epoch clears the cached batches. */
export function withBatch(entry: ProducerEntry | undefined, header: BatchHeader, firstOffset: number): ProducerEntry {
  const lastOffset = firstOffset + header.lastOffsetDelta;
  const batch: CachedBatch = {
    lastSequence: header.lastSequence,
    lastOffset,
    offsetDelta: header.lastOffsetDelta,
    timestamp: header.maxTimestamp,
  };
  const known = entry?.producerEpoch === header.producerEpoch ? entry.batches : noBatches;
  const open = entry?.currentTxnFirstOffset ?? -1;
  return {
    producerId: header.producerId,
    producerEpoch: header.producerEpoch,
    coordinatorEpoch: entry?.coordinatorEpoch ?? -1,
    lastTimestamp: isGapBatch(header) ? header.baseTimestamp : header.maxTimestamp,
    currentTxnFirstOffset: open < 0 && header.isTransactional ? firstOffset : open,
    batches: appendBatch(known, batch),
  };
}

export interface TransactionMarker {
  readonly type: 'commit' | 'abort';
  readonly coordinatorEpoch: number;
}

/** Returns the entry after a transaction marker is appended. */
export function withMarker(
  entry: ProducerEntry | undefined,
  header: BatchHeader,
  marker: TransactionMarker,
): ProducerEntry {
  return {
    producerId: header.producerId,
    producerEpoch: header.producerEpoch,
    coordinatorEpoch: marker.coordinatorEpoch,
    lastTimestamp: header.maxTimestamp,
    currentTxnFirstOffset: -1,
    batches: entry?.producerEpoch === header.producerEpoch ? entry.batches : noBatches,
  };
}
