/** Admin API routes that list and abort open transactions. */
import {
  ongoingTransactionOf,
  readOpenTransactions,
  transactionsView,
  type OpenTransactions,
  type TransactionVisibility,
} from '@tidelog/operations';
import { TransactionsView } from '@tidelog/operations/views';
import type { FastifyInstance } from 'fastify';
import { RequestError } from '../api/request-error.ts';
import { HangingTransaction } from '../api/transactions.ts';
import { checkExpected } from './conditions.ts';
import { describe, emptyResponse, type AdminContext } from './route.ts';

export function addTransactionRoutes(app: FastifyInstance, { kafka, viewerOf }: AdminContext): void {
  // Concurrent requests share one read, because it queries every partition.
  let inFlight: Promise<OpenTransactions> | undefined;
  app.get(
    '/transactions',
    describe({ summary: 'List open and hanging transactions', needs: 'nothing', response: TransactionsView }),
    (request) => {
      const viewer = viewerOf(request);
      inFlight ??= readOpenTransactions(kafka).finally(() => (inFlight = undefined));
      const visibility: TransactionVisibility = {
        canDescribeId: (name) => viewer.may('DESCRIBE', { type: 'TRANSACTIONAL_ID', name }),
        canDescribeTopic: (name) => viewer.canDescribe('TOPIC', name),
        canReadTopic: (name) => viewer.may('READ', { type: 'TOPIC', name }),
      };
      return inFlight.then((found) => transactionsView(found, visibility));
    },
  );
  app.post<{ Params: { transactionalId: string } }>(
    '/transactions/:transactionalId/terminate',
    describe({
      summary: 'Abort the open transaction of a transactional ID and fence its producer',
      conditions: 'transaction',
      needs: 'WRITE TRANSACTIONAL_ID',
      response: emptyResponse,
    }),
    async (request) => {
      const { transactionalId } = request.params;
      // This also checks that the ID exists, because fencing would create it.
      const found = (await kafka.admin.describeTransactions([transactionalId]))[transactionalId];
      await checkExpected(request, 'This transaction', async () => ({
        transaction: found && ongoingTransactionOf(found),
      }));
      await kafka.admin.fenceProducers([transactionalId]);
      return {};
    },
  );
  app.post<{ Body: HangingTransaction }>(
    '/hanging-transactions/abort',
    describe({
      summary: 'Abort a hanging transaction in one partition',
      needs: 'ALTER CLUSTER',
      audit: 'body',
      body: HangingTransaction,
      response: emptyResponse,
    }),
    async ({ body: { topic, partition, firstOffset } }) => {
      const { unmatched, areCoordinatorsAvailable } = await readOpenTransactions(kafka);
      if (!areCoordinatorsAvailable) {
        const detail = 'Cannot abort the transaction while a coordinator is unavailable, because it may still commit';
        throw new RequestError(409, 'COORDINATOR_NOT_AVAILABLE', detail);
      }
      const found = unmatched.find(
        (one) => one.topic === topic && one.partition === partition && one.openSinceOffset === firstOffset,
      );
      if (found === undefined) {
        const detail = `No hanging transaction starts at offset ${firstOffset} of ${topic}-${partition}`;
        throw new RequestError(404, 'TRANSACTION_NOT_FOUND', detail);
      }
      await kafka.admin.abortTransaction(found);
      return {};
    },
  );
}
