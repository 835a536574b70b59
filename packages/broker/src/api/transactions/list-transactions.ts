/** Handles ListTransactions v0-2 for this coordinator, filtered by state, producer ID, duration and ID pattern. */
import { compilePattern, transactionStatuses, type Pattern, type TransactionStatus } from '@tidelog/coordinator';
import type { Clock, Millis } from '@tidelog/core';
import { handler } from '@tidelog/net';
import { ErrorCode, ListTransactions, type ResponseInputOf } from '@tidelog/protocol';
import { logRejectedPattern } from '../rejected-pattern.ts';
import { authorizeTransaction } from './transaction-authorization.ts';
import type { TransactionDeps } from './transaction-deps.ts';

/** The total time that one request may spend on matching its pattern. */
const matchBudgetMs: Millis = 5000;
/**
 * After matching for this long, a request frees the pattern's cache, so that concurrent requests hold little memory.
 */
const trimAfterMs: Millis = 20;

export const listTransactions = handler(
  ListTransactions,
  [0, 2],
  async ({ world, transactions, authorizer, log }: TransactionDeps, request, context) => {
    const { stateFilters, producerIdFilters, durationFilter, transactionalIdPattern } = request;
    const rejectPattern = (): ResponseInputOf<typeof ListTransactions> => {
      logRejectedPattern(log, context, transactionalIdPattern ?? '');
      return rejected(ErrorCode.INVALID_REGULAR_EXPRESSION);
    };
    const isPatternless = transactionalIdPattern === null || transactionalIdPattern === '';
    const pattern = isPatternless ? undefined : compilePattern(transactionalIdPattern);
    if (!isPatternless && pattern === undefined) return rejectPattern();
    const unknownStateFilters = stateFilters.filter(
      (state) => !transactionStatuses.includes(state as TransactionStatus),
    );
    const { transactions: all, error } = await transactions.list();
    if (error !== ErrorCode.NONE) return rejected(error);
    const wall = world.clock.wall();
    const [states, producerIds] = [new Set(stateFilters), new Set(producerIdFilters)];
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
    if (matching === undefined) return rejectPattern();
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
): Generator<void, T[] | undefined> {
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
