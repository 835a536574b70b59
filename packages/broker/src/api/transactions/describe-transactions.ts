/** Handles DescribeTransactions v0 (KIP-664): the state of transactional IDs that this broker coordinates. */
import { handler } from '@tidelog/net';
import { DescribeTransactions, ErrorCode, type ResponseInputOf } from '@tidelog/protocol';
import { authorizeTopic } from '../groups/group-authorization.ts';
import { mapInSteps } from '../map-in-steps.ts';
import { authorizeTransaction } from './transaction-authorization.ts';
import type { TransactionDeps } from './transaction-deps.ts';

type Described = ResponseInputOf<typeof DescribeTransactions>['transactionStates'][number];

export const describeTransactions = handler(
  DescribeTransactions,
  [0, 0],
  async ({ transactions, authorizer }: TransactionDeps, request, context) => {
    const transactionStates = await mapInSteps(
      context,
      [...new Set(request.transactionalIds)],
      async (transactionalId): Promise<Described> => {
        if (!authorizeTransaction(authorizer, context, { operation: 'DESCRIBE', transactionalId })) {
          return failed(transactionalId, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        }
        const found = await transactions.describe(transactionalId);
        if (typeof found === 'number') return failed(transactionalId, found);
        if (found === null) return failed(transactionalId, ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
        // DESCRIBE on the transactional ID does not imply DESCRIBE on the transaction's topics, so omit the topics that
        // the principal may not describe.
        const isSeen = (topic: string): boolean =>
          authorizeTopic(authorizer, context, { operation: 'DESCRIBE', topic, purpose: 'filter' });
        const seen = [...found.partitions].filter(([topic]) => isSeen(topic));
        return {
          errorCode: ErrorCode.NONE,
          transactionalId,
          transactionState: found.status,
          transactionTimeoutMs: found.timeoutMs,
          transactionStartTimeMs: found.startedAt,
          producerId: found.producerId,
          producerEpoch: found.producerEpoch,
          topics: seen.map(([topic, partitions]) => ({ topic, partitions: [...partitions] })),
        };
      },
    );
    return { transactionStates };
  },
);

function failed(transactionalId: string, errorCode: ErrorCode): Described {
  const nothing = { transactionState: '', transactionTimeoutMs: 0, transactionStartTimeMs: -1, topics: [] };
  return { errorCode, transactionalId, ...nothing, producerId: -1, producerEpoch: -1 };
}
