/** Replays a backup of `__transaction_state`, to find the transactions that a restore must finish or report. */
import type { Millis } from '@tidelog/core';
import type { LoadedRecord } from '../../runtime/core/shard-core.ts';
import { decodeTransaction } from '../../transaction/core/transaction-record-codec.ts';
import { isIdle, type Transaction } from '../../transaction/core/transaction.ts';

export class TransactionScan {
  readonly #transactions = new Map<string, Transaction>();

  load({ key, value }: LoadedRecord): void {
    const record = decodeTransaction(key, value);
    if (record === undefined) return;
    if (record.value === null) this.#transactions.delete(record.transactionalId);
    else this.#transactions.set(record.transactionalId, record.value);
  }

  loadMarker(): void {}

  /** Returns the producers whose transactions are committed, but may still lack markers. */
  committingProducerIds(): number[] {
    return [...this.#transactions.values()].flatMap((one) => (one.status === 'PrepareCommit' ? one.producerId : []));
  }

  /** Returns the transactional IDs that have an unfinished transaction or have been used since a wall-clock time. */
  activeSince(time: Millis): string[] {
    return [...this.#transactions].flatMap(([id, one]) => (!isIdle(one) || one.updatedAt >= time ? id : [])).sort();
  }
}
