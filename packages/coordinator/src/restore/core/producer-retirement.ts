/**
 * Deletes the transactional IDs of a partition of __transaction_state that has gone back to its backup. The other
 * partitions may have later epochs and transactions of these producers, so the coordinator must neither use their
 * producer IDs again nor write markers for them. Each partition leader ends its own open transactions instead.
 */
import type { EncodedRecord, LoadedRecord } from '../../runtime/core/shard-core.ts';
import { decodeTransaction, encodeTransaction } from '../../transaction/core/transaction-record-codec.ts';
import type { Transaction } from '../../transaction/core/transaction.ts';
import type { Rewind } from './rewind.ts';

export class ProducerRetirement implements Rewind {
  readonly #transactions = new Map<string, Transaction>();
  readonly #onPendingCommit: (transactionalId: string, transaction: Transaction) => void;

  /** `onPendingCommit` receives each transaction in PrepareCommit before its ID is deleted. */
  constructor(onPendingCommit: (transactionalId: string, transaction: Transaction) => void) {
    this.#onPendingCommit = onPendingCommit;
  }

  load({ key, value }: LoadedRecord): void {
    const record = decodeTransaction(key, value);
    if (record === undefined) return;
    if (record.value === null) this.#transactions.delete(record.transactionalId);
    else this.#transactions.set(record.transactionalId, record.value);
  }

  /** Does nothing, because writes to __transaction_state are never transactional. */
  loadMarker(): void {}

  *records(): Generator<EncodedRecord> {
    for (const [transactionalId, known] of this.#transactions) {
      if (known.status === 'PrepareCommit') this.#onPendingCommit(transactionalId, known);
      yield encodeTransaction({ transactionalId, value: null });
    }
  }
}
