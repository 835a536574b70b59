/** Chooses a seed's transactional workload and the brokers' transaction settings. */
import type { Millis, SeededRandom } from '@tidelog/base';

/**
 * The protocol that transactional producers use. `new` bumps the epoch with every transaction (transaction.version 2,
 * KIP-890), `old` does not, `mixed` chooses per process, and `none` disables the transactional workload.
 */
export type TransactionKind = 'none' | 'old' | 'new' | 'mixed';

/** The topic that the transactional writers produce to. */
export const ledgerTopic = 'ledger';
/** The topic to which the copiers copy the ledger, exactly once. */
export const copiesTopic = 'copies';
/** The changelog of the copiers' state. */
export const countsTopic = 'counts';
/** A compacted topic with one partition, to which the writers send values and tombstones. */
export const tableTopic = 'table';
/** The delete.retention.ms of the table topic. */
export const deleteRetentionMs: Millis = 3000;
/** A topic with one partition whose retention often deletes records of open transactions. */
export const windowTopic = 'window';
/** The retention.bytes of the window topic. */
export const windowBytes = 2000;
export const ledgerPartitions = 3;

export const copierGroup = 'copiers';
export const auditGroup = 'auditors';

/** The transaction.timeout.ms of every producer. */
export const transactionTimeoutMs: Millis = 8000;
const abortIntervalMs: Millis = 1000;
/**
 * The longest time that a dead producer's transaction may block the last stable offset after all faults have healed.
 */
export const maxBlockedMs: Millis = transactionTimeoutMs + abortIntervalMs + 15_000;

const kinds: readonly TransactionKind[] = ['new', 'new', 'mixed', 'old'];

/** Enables transactions for half of the seeds. */
export function pickTransactions(random: SeededRandom): TransactionKind {
  const kind = kinds[random.below(kinds.length)] ?? 'new';
  return random.next() < 0.5 ? kind : 'none';
}

export function transactionProperties(): Readonly<Record<string, string>> {
  return {
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': String(abortIntervalMs),
  };
}
