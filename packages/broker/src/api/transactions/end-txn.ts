/**
 * Handles EndTxn v0-5, which commits or aborts a transaction. The response is sent once the decision is committed to
 * the transaction log; the markers are written asynchronously. From v5, the response carries the producer ID and epoch
 * to use for the next transaction (KIP-890).
 */
import { handler } from '@tidelog/net';
import { EndTxn, ErrorCode } from '@tidelog/protocol';
import { compatibleError } from './add-partitions-to-txn.ts';
import { authorizeTransaction } from './transaction-authorization.ts';
import type { TransactionDeps } from './transaction-deps.ts';

const fencedSince = 2;
const epochBumpSince = 5;

export const endTxn = handler(EndTxn, [0, 5], async (deps: TransactionDeps, request, context) => {
  const { transactionalId, producerId, producerEpoch, committed: isCommit } = request;
  if (!authorizeTransaction(deps.authorizer, context, { operation: 'WRITE', transactionalId })) {
    return { errorCode: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED };
  }
  const bumpsEpoch = context.apiVersion >= epochBumpSince;
  const result = await deps.transactions.end({ transactionalId, producerId, producerEpoch, isCommit, bumpsEpoch });
  const errorCode = compatibleError(result.errorCode, context.apiVersion >= fencedSince);
  return bumpsEpoch ? { ...result, errorCode } : { errorCode };
});
