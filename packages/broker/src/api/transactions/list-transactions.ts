/** Handles ListTransactions v0-2 for this coordinator, filtered by state, producer ID, duration and ID pattern. */
import { compilePattern, transactionStatuses, type TransactionStatus } from '@tidelog/coordinator';
import { handler } from '@tidelog/net';
import { ErrorCode, ListTransactions, type ResponseInputOf } from '@tidelog/protocol';
import { authorizeTransaction } from './transaction-authorization.ts';
import type { TransactionDeps } from './transaction-deps.ts';

export const listTransactions = handler(
  ListTransactions,
  [0, 2],
  async ({ world, transactions, authorizer }: TransactionDeps, request, context) => {
    const { stateFilters, producerIdFilters, durationFilter, transactionalIdPattern } = request;
    const isPatternless = transactionalIdPattern === null || transactionalIdPattern === '';
    const pattern = isPatternless ? undefined : compilePattern(transactionalIdPattern);
    if (!isPatternless && pattern === undefined) return rejected(ErrorCode.INVALID_REGULAR_EXPRESSION);
    const unknownStateFilters = stateFilters.filter(
      (state) => !transactionStatuses.includes(state as TransactionStatus),
    );
    const { transactions: all, error } = await transactions.list();
    if (error !== ErrorCode.NONE) return rejected(error);
    const wall = world.clock.wall();
    const matching = all.filter(({ transactionalId, transaction }) => {
      const { status, producerId, startedAt } = transaction;
      return (
        (stateFilters.length === 0 || stateFilters.includes(status)) &&
        (producerIdFilters.length === 0 || producerIdFilters.includes(producerId)) &&
        (durationFilter < 0 || (status === 'Ongoing' && wall - startedAt > durationFilter)) &&
        pattern?.matches(transactionalId) !== false &&
        authorizeTransaction(authorizer, context, { operation: 'DESCRIBE', transactionalId, purpose: 'filter' })
      );
    });
    const transactionStates = matching.map(({ transactionalId, transaction: { producerId, status } }) => {
      return { transactionalId, producerId, transactionState: status };
    });
    return { errorCode: ErrorCode.NONE, unknownStateFilters, transactionStates };
  },
  { large: true },
);

function rejected(errorCode: ErrorCode): ResponseInputOf<typeof ListTransactions> {
  return { errorCode, unknownStateFilters: [], transactionStates: [] };
}
