/** The transactions of a seed, and what the brokers are told about them. */
import type { Millis, SeededRandom } from '@tidelog/core';

/**
 * How transactional producers speak: every transaction in an epoch of its own (transaction.version 2, KIP-890), as
 * clients did before, or in both ways, where an application changes with a new process. `none`: there are none.
 */
export type TransactionKind = 'none' | 'old' | 'new' | 'mixed';

/** What writers write to. */
export const ledgerTopic = 'ledger';
/** What copiers make of it, exactly once. */
export const copiesTopic = 'copies';
export const ledgerPartitions = 3;

export const copierGroup = 'copiers';
export const auditGroup = 'auditors';

/** transaction.timeout.ms of every producer. */
export const transactionTimeoutMs: Millis = 8000;
const abortIntervalMs: Millis = 1000;
/** After so long nothing of a producer that is gone holds back readers any more, once everything has healed. */
export const mostUnstableMs: Millis = transactionTimeoutMs + abortIntervalMs + 15_000;

const kinds: readonly TransactionKind[] = ['new', 'new', 'mixed', 'old'];

/** For every second seed. */
export function pickTransactions(random: SeededRandom): TransactionKind {
  const kind = kinds[random.below(kinds.length)] ?? 'new';
  return random.next() < 0.5 ? kind : 'none';
}

export function transactionProperties(): Readonly<Record<string, string>> {
  return {
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': String(abortIntervalMs),
  };
}
