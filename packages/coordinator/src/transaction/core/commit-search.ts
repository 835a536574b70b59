/** Finds out from the records of __transaction_state which of some earlier transactions have committed. */
import type { LoadedRecord } from '../../runtime/core/shard-core.ts';
import { decodeTransaction } from './transaction-record-codec.ts';
import type { Transaction } from './transaction.ts';

/** Identifies one transaction. The producer epoch would not, because older clients keep it between transactions. */
export type TransactionStart = Pick<Transaction, 'producerId' | 'startedAt'>;

export function transactionKey({ producerId, startedAt }: TransactionStart): string {
  return `${producerId}/${startedAt}`;
}

export class CommitSearch {
  readonly #wanted: ReadonlyMap<string, TransactionStart>;
  readonly #committed = new Set<TransactionStart>();

  constructor(wanted: readonly TransactionStart[]) {
    this.#wanted = new Map(wanted.map((one) => [transactionKey(one), one]));
  }

  /** It lacks a transaction whose records the log cleaner has removed. */
  get committed(): TransactionStart[] {
    return [...this.#committed];
  }

  load({ key, value }: LoadedRecord): void {
    const state = decodeTransaction(key, value)?.value ?? undefined;
    const wanted = state && this.#wanted.get(transactionKey(state));
    if (state === undefined || wanted === undefined) return;
    if (state.status === 'PrepareCommit' || state.status === 'CompleteCommit') this.#committed.add(wanted);
    // The committed transaction was an earlier one that started in the same millisecond.
    else if (state.status === 'Ongoing') this.#committed.delete(wanted);
  }

  /** Does nothing, because writes to __transaction_state are never transactional. */
  loadMarker(): void {}
}
