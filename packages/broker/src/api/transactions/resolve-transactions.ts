/** Handles ResolveTransactions after a partition or its coordinator has lost records. See docs/design/backup.md. */
import { handler } from '@tidelog/net';
import { ErrorCode, ResolveTransactions } from '@tidelog/protocol';
import { clusterResource } from '@tidelog/security';
import type { TransactionDeps } from './transaction-deps.ts';

export const resolveTransactions = handler(
  ResolveTransactions,
  [0, 0],
  async (deps: TransactionDeps, request, context) => {
    if (!deps.authorizer.authorize(context, 'CLUSTER_ACTION', clusterResource))
      return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, activeProducerIds: [], decisions: [] };
    context.exemptFromQuotas();
    return await deps.transactions.resolve(request, () => context.closed);
  },
);
