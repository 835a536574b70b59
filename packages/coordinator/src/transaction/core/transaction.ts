/**
 * One transactional id: its producer, and the transaction that is open or was last. Values are replaced, never changed.
 *
 *                ┌────────────── partitions are added ──────────────┐
 *                ▼                                                  │
 *   Empty ─▶ Ongoing ─(EndTxn, timeout, new producer)─▶ PrepareCommit ─(markers written)─▶ CompleteCommit
 *                                                    └▶ PrepareAbort ──(markers written)─▶ CompleteAbort
 *
 * Epochs: 32766 is the last one that a client may hold. 32767 only fences; the next producer gets a new id.
 */
import type { Millis } from '@tidelog/core';

/** By their codes in the log. */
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

/** By topic name; partitions ascending. */
export type TransactionPartitions = ReadonlyMap<string, readonly number[]>;

export interface Transaction {
  readonly producerId: number;
  readonly producerEpoch: number;
  /**
   * With which id a client may ask again that has not heard of its present id and epoch: the one before a new id, or
   * the same id with the epoch below, when it was raised for that client. -1: it was raised to fence it, or not at
   * all.
   */
  readonly previousProducerId: number;
  /** The id that takes over when the markers are written; -1 for none. */
  readonly nextProducerId: number;
  readonly timeoutMs: Millis;
  readonly status: TransactionStatus;
  readonly partitions: TransactionPartitions;
  /** Milliseconds since 1970; -1 when no transaction has begun. */
  readonly startedAt: number;
  /**
   * When an open transaction has taken too long, on this coordinator's monotonic clock: wall clocks jump, and differ
   * from one coordinator to the next. Infinity when none is open. Not in the log.
   */
  readonly lateAt: Millis;
  readonly updatedAt: number;
  /** 2 when every transaction has an epoch of its own (KIP-890). */
  readonly clientVersion: number;
}

export const noPartitions: TransactionPartitions = new Map();
export const lastClientEpoch = 32_766;

export function isExhausted({ producerEpoch }: Transaction): boolean {
  return producerEpoch >= lastClientEpoch;
}

/** The markers of its end are being written. */
export function isEnding({ status }: Transaction): boolean {
  return status === 'PrepareCommit' || status === 'PrepareAbort';
}

export function isIdle({ status }: Transaction): boolean {
  return status === 'Empty' || status === 'CompleteCommit' || status === 'CompleteAbort';
}

/** One epoch further, so that the producer cannot go on with its own. */
export function fenced(known: Transaction): Transaction {
  return { ...known, producerEpoch: known.producerEpoch + 1, previousProducerId: -1 };
}

/** One epoch further for the producer itself, which may ask again with its own when it does not hear of it. */
export function raised(known: Transaction): Transaction {
  return { ...fenced(known), previousProducerId: known.producerId };
}

/** Undefined when all of them are there already. */
export function withPartitions(
  before: TransactionPartitions,
  added: readonly { readonly name: string; readonly partitions: readonly number[] }[],
): TransactionPartitions | undefined {
  let after: Map<string, readonly number[]> | undefined;
  for (const { name, partitions } of added) {
    const known = (after ?? before).get(name) ?? [];
    const all = new Set([...known, ...partitions]);
    if (all.size === known.length) continue;
    after ??= new Map(before);
    after.set(
      name,
      [...all].sort((a, b) => a - b),
    );
  }
  return after;
}

type AskingProducer = Pick<Transaction, 'producerId' | 'producerEpoch'>;

export function holdsEpoch(known: Transaction, { producerEpoch }: AskingProducer): boolean {
  return producerEpoch === known.producerEpoch && producerEpoch <= lastClientEpoch;
}

/** A producer that names its id and epoch to go on (KIP-360) may be an old one. */
export function isHolder(known: Transaction, { producerId, producerEpoch }: AskingProducer): boolean {
  return producerId === -1 || (producerId === known.producerId && producerEpoch === known.producerEpoch);
}

/** The epoch was raised for this very producer, or it was given a new id, and has not heard of that. */
export function isAskingAgain(known: Transaction, { producerId, producerEpoch }: AskingProducer): boolean {
  if (producerId === -1 || producerId !== known.previousProducerId) return false;
  if (producerId === known.producerId) return producerEpoch === known.producerEpoch - 1;
  return producerEpoch === lastClientEpoch && known.producerEpoch === 0;
}
