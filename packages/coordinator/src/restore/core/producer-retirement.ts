/**
 * Deletes the transactional IDs of a partition of __transaction_state that has gone back to its backup. The other
 * partitions may have later epochs and transactions of these producers, so their producer IDs must not be used again.
 */
import type { EncodedRecord, LoadedRecord } from '../../runtime/core/shard-core.ts';
import { decodeTransaction, encodeTransaction } from '../../transaction/core/transaction-record-codec.ts';
import { isIdle, lastClientEpoch, retired, type Transaction } from '../../transaction/core/transaction.ts';
import type { Rewind } from './rewind.ts';

export class ProducerRetirement implements Rewind {
  readonly #transactions = new Map<string, Transaction>();

  load({ key, value }: LoadedRecord): void {
    const record = decodeTransaction(key, value);
    if (record === undefined) return;
    if (record.value === null) this.#transactions.delete(record.transactionalId);
    else this.#transactions.set(record.transactionalId, record.value);
  }

  /** Does nothing, because writes to __transaction_state are never transactional. */
  loadMarker(): void {}

  /** Yields the commits whose markers are not written again. */
  *unfinishedCommits(): Generator<{ transactionalId: string; producerId: number; topics: string[] }> {
    for (const [transactionalId, known] of this.#transactions) {
      if (known.status === 'PrepareCommit' && lastStateOf(known) === null)
        yield { transactionalId, producerId: known.producerId, topics: [...known.partitions.keys()] };
    }
  }

  *records(): Generator<EncodedRecord> {
    for (const [transactionalId, known] of this.#transactions)
      yield encodeTransaction({ transactionalId, value: lastStateOf(known) });
  }
}

/** Returns the state in which the coordinator writes the producer's last markers, or null if it must write none. */
function lastStateOf(known: Transaction): Transaction | null {
  if (isIdle(known)) return null;
  const ending = { ...known, previousProducerId: -1, nextProducerId: retired };
  // The highest epoch aborts whichever transaction the producer has open by now.
  if (known.status !== 'PrepareCommit')
    return { ...ending, status: 'PrepareAbort', producerEpoch: lastClientEpoch + 1 };
  // Without an epoch per transaction (KIP-890), a repeated commit marker could commit a later transaction.
  return known.clientVersion >= 2 ? ending : null;
}
