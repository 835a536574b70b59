/**
 * The state that a partition keeps for one producer: its epoch, its last five batches and its open transaction. Entries
 * are immutable, so a failed write is undone by restoring the previous entry.
 */
import type { BatchHeader } from '@tidelog/protocol';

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
  readonly batches: readonly CachedBatch[];
}

export function lastSequenceOf(entry: ProducerEntry): number {
  return entry.batches.at(-1)?.lastSequence ?? -1;
}

export function lastOffsetOf(entry: ProducerEntry): number {
  return entry.batches.at(-1)?.lastOffset ?? -1;
}

/** Returns the cached batch with the same producer epoch and sequence range, if there is one. */
export function findDuplicate(entry: ProducerEntry, header: BatchHeader): CachedBatch | undefined {
  if (entry.producerEpoch !== header.producerEpoch) return undefined;
  const { lastSequence, lastOffsetDelta } = header;
  return entry.batches.find((batch) => batch.lastSequence === lastSequence && batch.offsetDelta === lastOffsetDelta);
}

/** Returns true if `next` directly follows `last`. Sequence numbers wrap from 2^31-1 to 0. */
export function isNextSequence(last: number, next: number): boolean {
  return next === last + 1 || (next === 0 && last === sequenceMax);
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
  const known = entry?.producerEpoch === header.producerEpoch ? entry.batches : [];
  const open = entry?.currentTxnFirstOffset ?? -1;
  return {
    producerId: header.producerId,
    producerEpoch: header.producerEpoch,
    coordinatorEpoch: entry?.coordinatorEpoch ?? -1,
    lastTimestamp: header.maxTimestamp,
    currentTxnFirstOffset: open < 0 && header.isTransactional ? firstOffset : open,
    batches: known.length < cachedBatches ? [...known, batch] : [...known.slice(1), batch],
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
    batches: entry?.producerEpoch === header.producerEpoch ? entry.batches : [],
  };
}
