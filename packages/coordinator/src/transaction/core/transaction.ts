/**
 * The immutable state of one transactional ID: its producer and its current or most recent transaction.
 *
 *                 ┌────────────── partitions are added ──────────────┐
 *                 ▼                                                  │
 *    Empty ─▶ Ongoing ─(EndTxn, timeout, new producer)─▶ PrepareCommit ─(markers written)─▶ CompleteCommit
 *                                                     └▶ PrepareAbort ──(markers written)─▶ CompleteAbort
 *
 * The highest producer epoch that a client can hold is 32766. Epoch 32767 is used only for fencing, and the next
 * producer gets a new producer ID.
 */
import type { Millis } from '@tidelog/base';

/** The transaction states. The index of each state is its code in the log. */
export const transactionStatuses = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'Dead',
  'PrepareEpochFence',
] as const;
export type TransactionStatus = (typeof transactionStatuses)[number];

/** The partition indexes of a transaction by topic name, in ascending order. */
export type TransactionPartitions = ReadonlyMap<string, readonly number[]>;

export interface Transaction {
  readonly producerId: number;
  readonly producerEpoch: number;
  /**
   * The producer ID that a client may use in a retry if it missed the response with its current ID and epoch. This is
   * the old ID if the client was assigned a new ID, and the current ID if only its epoch was bumped. It is -1 if the
   * epoch was not bumped, or was bumped to fence the client.
   */
  readonly previousProducerId: number;
  /** The producer ID to switch to once the markers are written, or -1 if the ID does not change. */
  readonly nextProducerId: number;
  readonly timeoutMs: Millis;
  readonly status: TransactionStatus;
  readonly partitions: TransactionPartitions;
  /** The start time of the transaction in milliseconds since the Unix epoch, or -1 if none has started. */
  readonly startedAt: number;
  /**
   * The monotonic time at which the open transaction times out, or Infinity if none is open. It is not persisted. The
   * wall clock is not used because it can jump and differs between coordinators.
   */
  readonly timeoutAt: Millis;
  readonly updatedAt: number;
  /** The transaction version: 2 if the producer epoch is bumped for every transaction (KIP-890). */
  readonly clientVersion: number;
}

export const noPartitions: TransactionPartitions = new Map();
export const lastClientEpoch = 32_766;
export const noProducerId = -1;
/** The first transaction version that bumps the producer epoch for every transaction (KIP-890). */
export const epochBumpVersion = 2;

export function isExhausted({ producerEpoch }: Transaction): boolean {
  return producerEpoch >= lastClientEpoch;
}

/** Returns the first epoch of a new producer ID. It continues the old ID's epochs, so that a retry is recognized. */
export function wrapped(producerEpoch: number): number {
  return producerEpoch > lastClientEpoch ? 0 : producerEpoch;
}

/** Returns true if the transaction is in PrepareCommit or PrepareAbort, waiting for its markers to be written. */
export function isPrepared({ status }: Transaction): boolean {
  return status === 'PrepareCommit' || status === 'PrepareAbort';
}

export function isIdle({ status }: Transaction): boolean {
  return status === 'Empty' || status === 'CompleteCommit' || status === 'CompleteAbort';
}

/** Returns the epoch of an unfinished transaction's records, or -1 if its decision may or may not have bumped it. */
export function recordEpochOf({ status, clientVersion, producerEpoch }: Transaction): number {
  if (status === 'Ongoing') return producerEpoch;
  return clientVersion >= epochBumpVersion ? producerEpoch - 1 : -1;
}

/** Bumps the producer epoch to fence the current producer. */
export function fenced(known: Transaction): Transaction {
  return { ...known, producerEpoch: known.producerEpoch + 1, previousProducerId: noProducerId };
}

/** Bumps the epoch for the current producer, which may retry with its old epoch if it misses the response. */
export function bumped(known: Transaction): Transaction {
  return { ...fenced(known), previousProducerId: known.producerId };
}

/** Returns the partitions with `added` merged in, or undefined if they already include all of `added`. */
export function withPartitions(
  before: TransactionPartitions,
  added: readonly { readonly name: string; readonly partitions: readonly number[] }[],
): TransactionPartitions | undefined {
  // Merge by topic first. A request can repeat a topic, and copying its partitions each time would be quadratic.
  const merged = new Map<string, Set<number>>();
  for (const { name, partitions } of added) {
    const all = merged.get(name) ?? new Set(before.get(name));
    merged.set(name, all);
    for (const partition of partitions) all.add(partition);
  }
  let after: Map<string, readonly number[]> | undefined;
  for (const [name, all] of merged) {
    if (all.size === (before.get(name)?.length ?? 0)) continue;
    after ??= new Map(before);
    after.set(
      name,
      [...all].sort((a, b) => a - b),
    );
  }
  return after;
}

type ProducerIdAndEpoch = Pick<Transaction, 'producerId' | 'producerEpoch'>;

export function holdsEpoch(known: Transaction, { producerEpoch }: ProducerIdAndEpoch): boolean {
  return producerEpoch === known.producerEpoch && producerEpoch <= lastClientEpoch;
}

/** Returns true if InitProducerId comes from a new producer or has the current producer ID and epoch (KIP-360). */
export function isHolder(known: Transaction, { producerId, producerEpoch }: ProducerIdAndEpoch): boolean {
  return producerId === noProducerId || (producerId === known.producerId && producerEpoch === known.producerEpoch);
}

/** Returns true if the request is a retry from a producer that missed the response with its new epoch or ID. */
export function isRetry(known: Transaction, { producerId, producerEpoch }: ProducerIdAndEpoch): boolean {
  if (producerId === noProducerId || producerId !== known.previousProducerId) return false;
  if (producerId === known.producerId || known.producerEpoch > 0) return producerEpoch === known.producerEpoch - 1;
  return producerEpoch === lastClientEpoch;
}

/** The memory of each item without its name, which takes two bytes per character. */
const estimatedBytes = { transactionalId: 256, topic: 128, partition: 8 } as const;

/** Estimates the memory of a transactional ID that has no open transaction. */
export function transactionalIdBytes(transactionalId: string): number {
  return estimatedBytes.transactionalId + 2 * transactionalId.length;
}

/** Estimates the memory of the partitions of a transaction. */
export function partitionsBytes(partitions: TransactionPartitions): number {
  let bytes = 0;
  for (const [topic, indexes] of partitions) {
    bytes += estimatedBytes.topic + 2 * topic.length + estimatedBytes.partition * indexes.length;
  }
  return bytes;
}
