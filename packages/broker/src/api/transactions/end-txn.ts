/**
 * EndTxn v0-5: decides a transaction. The answer comes when the decision is committed; the markers follow by
 * themselves. From v5 on the producer goes on with the epoch, or the new id, that it is told (KIP-890).
 */
import { handler } from '@tidelog/net';
import { EndTxn, ErrorCode } from '@tidelog/protocol';
import { knownError } from './add-partitions-to-txn.ts';
import { mayOnTransaction } from './transaction-authorization.ts';
import type { TransactionDeps } from './transaction-deps.ts';

const fencedSince = 2;
const epochBumpSince = 5;

export const endTxn = handler(EndTxn, [0, 5], async (deps: TransactionDeps, request, context) => {
  const { transactionalId, producerId, producerEpoch, committed: isCommit } = request;
  if (!mayOnTransaction(deps.authorizer, context, { operation: 'WRITE', transactionalId })) {
    return { errorCode: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED };
  }
  const bumpsEpoch = context.apiVersion >= epochBumpSince;
  const answer = await deps.transactions.end({ transactionalId, producerId, producerEpoch, isCommit, bumpsEpoch });
  const errorCode = knownError(answer.errorCode, context.apiVersion >= fencedSince);
  return bumpsEpoch ? { ...answer, errorCode } : { errorCode };
});
