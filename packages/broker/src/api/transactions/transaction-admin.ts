/** Handles the requests that list and describe transactions and producers (KIP-664). */
import { compilePattern, transactionStatuses, type Pattern, type TransactionStatus } from '@tidelog/coordinator';
import type { Clock, Millis, Steps } from '@tidelog/base';
import { handler } from '@tidelog/net';
import { DescribeTransactions, ErrorCode, ListTransactions, type ResponseInputOf } from '@tidelog/protocol';
import { hasActiveBroker } from '../../cluster-view.ts';
import { authorizeTopic } from '../../groups/group-authorization.ts';
import { mapInSteps } from '../../requests/map-in-steps.ts';
import { authorizeTransaction } from './transaction-authorization.ts';
import type { TransactionDeps } from './transaction-deps.ts';

/** The total time that one request may spend on matching its pattern. */
const matchBudgetMs: Millis = 5000;
/**
 * After matching for this long, a request frees the pattern's cache, so that concurrent requests hold little memory.
 */
const trimAfterMs: Millis = 20;

/** Handles ListTransactions v0-2 for this coordinator, filtered by state, producer ID, duration and ID pattern. */
export const listTransactions = handler(
  ListTransactions,
  [0, 2],
  async ({ world, transactions, replicas, authorizer }: TransactionDeps, request, context) => {
    const { stateFilters, producerIdFilters, durationFilter, transactionalIdPattern } = request;
    const isPatternless = transactionalIdPattern === null || transactionalIdPattern === '';
    const pattern = isPatternless ? undefined : compilePattern(transactionalIdPattern);
    if (!isPatternless && pattern === undefined) return rejected(ErrorCode.INVALID_REGULAR_EXPRESSION);
    const unknownStateFilters = stateFilters.filter(
      (state) => !transactionStatuses.includes(state as TransactionStatus),
    );
    if (!hasActiveBroker(replicas.image)) return rejected(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    const { transactions: all, error } = await transactions.list();
    if (error !== ErrorCode.NONE) return rejected(error);
    const wall = world.clock.wall();
    const states = new Set(stateFilters);
    const producerIds = new Set(producerIdFilters);
    const candidates = all.filter(({ transactionalId, transaction }) => {
      const { status, producerId, startedAt } = transaction;
      return (
        (states.size === 0 || states.has(status)) &&
        (producerIds.size === 0 || producerIds.has(producerId)) &&
        (durationFilter < 0 || (status === 'Ongoing' && wall - startedAt > durationFilter)) &&
        authorizeTransaction(authorizer, context, { operation: 'DESCRIBE', transactionalId, purpose: 'filter' })
      );
    });
    const matching =
      pattern === undefined ? candidates : await context.inSteps(matchAll(pattern, candidates, world.clock));
    if (matching === undefined) return rejected(ErrorCode.INVALID_REGULAR_EXPRESSION);
    const transactionStates = matching.map(({ transactionalId, transaction: { producerId, status } }) => {
      return { transactionalId, producerId, transactionState: status };
    });
    return { errorCode: ErrorCode.NONE, unknownStateFilters, transactionStates };
  },
  { large: true },
);

/**
 * Matches the pattern against each transactional ID, yielding between IDs so that the event loop is not blocked.
 * Returns undefined if an ID is too long for the pattern or matching exceeds the time budget.
 */
function* matchAll<T extends { readonly transactionalId: string }>(
  pattern: Pattern,
  candidates: readonly T[],
  clock: Clock,
): Steps<T[] | undefined> {
  const matching: T[] = [];
  let spentMs = 0;
  let trimAtMs = trimAfterMs;
  for (const candidate of candidates) {
    if (candidate.transactionalId.length > pattern.maxTextLength || spentMs > matchBudgetMs) return undefined;
    const startedAt = clock.monotonic();
    if (pattern.matches(candidate.transactionalId)) matching.push(candidate);
    spentMs += clock.monotonic() - startedAt;
    if (spentMs > trimAtMs) {
      pattern.trim();
      trimAtMs = spentMs + trimAfterMs;
    }
    yield;
  }
  return matching;
}

function rejected(errorCode: ErrorCode): ResponseInputOf<typeof ListTransactions> {
  return { errorCode, unknownStateFilters: [], transactionStates: [] };
}

type Described = ResponseInputOf<typeof DescribeTransactions>['transactionStates'][number];

/** Handles DescribeTransactions v0 (KIP-664): the state of transactional IDs that this broker coordinates. */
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
