/** Returns the handlers of the transaction APIs, bound to their dependencies. */
import { bind, type BoundHandler } from '@tidelog/net';
import { addOffsetsToTxn } from './add-offsets-to-txn.ts';
import { addPartitionsToTxn } from './add-partitions-to-txn.ts';
import { endTxn } from './end-txn.ts';
import { resolveTransactions } from './resolve-transactions.ts';
import { describeTransactions, listTransactions } from './transaction-admin.ts';
import type { TransactionDeps } from './transaction-deps.ts';
import { txnOffsetCommit } from './txn-offset-commit.ts';
import { writeTxnMarkers } from './write-txn-markers.ts';

export function transactionHandlers(deps: TransactionDeps): BoundHandler[] {
  return [
    bind(addPartitionsToTxn, deps),
    bind(addOffsetsToTxn, deps),
    bind(endTxn, deps),
    bind(writeTxnMarkers, deps),
    bind(resolveTransactions, deps),
    bind(txnOffsetCommit, deps),
    bind(describeTransactions, deps),
    bind(listTransactions, deps),
  ];
}
