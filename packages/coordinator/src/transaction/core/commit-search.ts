/** Searches the records of __transaction_state for the decisions to commit or abort some earlier transactions. */
import type { LoadedRecord } from '../../runtime/core/shard-core.ts';
import { decodeTransaction } from './transaction-record-codec.ts';
import type { Transaction } from './transaction.ts';

/** Identifies one transaction. The producer epoch would not, because older clients keep it between transactions. */
export type TransactionStart = Pick<Transaction, 'producerId' | 'startedAt'>;

/** A transaction as a partition knows it. `producerEpoch` is that of its records. A field is -1 if it is unknown. */
export type TransactionIdentity = Pick<Transaction, 'producerId' | 'producerEpoch' | 'startedAt'>;

export function transactionKey({ producerId, startedAt }: TransactionStart): string {
  return `${producerId}/${startedAt}`;
}

function epochKey(producerId: number, producerEpoch: number): string {
  return `${producerId} epoch ${producerEpoch}`;
}

export class CommitSearch {
  /** Has a key for each known field of each wanted transaction. */
  readonly #decisions = new Map<string, boolean | undefined>();

  constructor(wanted: readonly TransactionIdentity[]) {
    for (const one of wanted) {
      if (one.startedAt >= 0) this.#decisions.set(transactionKey(one), undefined);
      if (one.producerEpoch >= 0) this.#decisions.set(epochKey(one.producerId, one.producerEpoch), undefined);
    }
  }

  /** Returns undefined if the log has no decision, for example because that record is lost or compacted. */
  hasCommitted(wanted: TransactionIdentity): boolean | undefined {
    const byEpoch = this.#decisions.get(epochKey(wanted.producerId, wanted.producerEpoch));
    return byEpoch ?? this.#decisions.get(transactionKey(wanted));
  }

  load({ key, value }: LoadedRecord): void {
    const state = decodeTransaction(key, value)?.value ?? undefined;
    if (state === undefined) return;
    const { status, partitions, clientVersion, producerId, producerEpoch } = state;
    // The decided transaction was an earlier one that started in the same millisecond.
    if (status === 'Ongoing') return this.#set(transactionKey(state), undefined);
    const isCommit = status === 'PrepareCommit' || status === 'CompleteCommit';
    // An abort without partitions repeats the start time of the previous transaction, which may have committed.
    if (!isCommit && (status !== 'PrepareAbort' || partitions.size === 0)) return;
    this.#set(transactionKey(state), isCommit);
    // With KIP-890, the decision bumps the epoch.
    if (clientVersion >= 2) this.#set(epochKey(producerId, producerEpoch - 1), isCommit);
  }

  /** Discards the decision for a transaction that was ongoing when the search began, because it may be uncommitted. */
  exclude(ongoing: Transaction): void {
    this.#set(transactionKey(ongoing), undefined);
    this.#set(epochKey(ongoing.producerId, ongoing.producerEpoch), undefined);
  }

  /** Does nothing, because writes to __transaction_state are never transactional. */
  loadMarker(): void {}

  #set(key: string, isCommit: boolean | undefined): void {
    if (this.#decisions.has(key)) this.#decisions.set(key, isCommit);
  }
}
