/**
 * Handles InitProducerId v0-5. An idempotent producer gets a new producer ID with epoch 0 (KIP-98, KIP-360). A request
 * with a transactional ID is passed to the transaction coordinator.
 */
import type { ProducerIds, TransactionCoordinator } from '@tidelog/coordinator';
import type { Millis } from '@tidelog/base';
import { handler, type RequestContext } from '@tidelog/net';
import { ErrorCode, InitProducerId, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { clusterResource, type Authorizer } from '@tidelog/security';
import { compatibleError } from './add-partitions-to-txn.ts';
import { authorizeTransaction } from './transaction-authorization.ts';

type Request = RequestOf<typeof InitProducerId>;
type Response = ResponseInputOf<typeof InitProducerId>;

export interface InitProducerIdDeps {
  readonly producerIds: ProducerIds;
  readonly authorizer: Authorizer;
  readonly transactions: TransactionCoordinator;
}

export const initProducerId = handler(InitProducerId, [0, 5], handleInitProducerId);

const fencedSince = 4;
/**
 * How long to wait for the controller to allocate a block of producer IDs. This is longer than a controller failover
 * but shorter than request.timeout.ms.
 */
const maxWaitMs: Millis = 5000;

async function handleInitProducerId(
  deps: InitProducerIdDeps,
  request: Request,
  context: RequestContext,
): Promise<Response> {
  const { producerIds, authorizer } = deps;
  if (request.transactionalId !== null) return initTransactional(deps, request, context);
  const isAllowed =
    authorizer.authorize(context, 'IDEMPOTENT_WRITE', clusterResource, 'filter') ||
    authorizer.authorizeAny(context, 'WRITE', 'TOPIC');
  if (!isAllowed) return failed(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
  // An idempotent producer gets a new ID even if it has one.
  if (hasPartialIdentity(request)) return failed(ErrorCode.INVALID_REQUEST);
  const producerId = await producerIds.generate(maxWaitMs);
  if (producerId === undefined) return failed(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  return { errorCode: ErrorCode.NONE, producerId, producerEpoch: 0 };
}

/** Fences the previous producer with this transactional ID and ends its open transaction. */
async function initTransactional(
  { transactions, authorizer }: InitProducerIdDeps,
  request: Request,
  context: RequestContext,
): Promise<Response> {
  const { transactionalId, transactionTimeoutMs: timeoutMs, producerId, producerEpoch } = request;
  if (transactionalId === null || transactionalId === '') return failed(ErrorCode.INVALID_REQUEST);
  if (!authorizeTransaction(authorizer, context, { operation: 'WRITE', transactionalId })) {
    return failed(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
  }
  if (hasPartialIdentity(request)) return failed(ErrorCode.INVALID_REQUEST);
  const client = { principal: context.principal, host: context.remoteAddress, clientId: context.clientId };
  const result = await transactions.init({ transactionalId, timeoutMs, producerId, producerEpoch, client });
  return { ...result, errorCode: compatibleError(result.errorCode, context.apiVersion >= fencedSince) };
}

/** The ID and epoch must both be set or both be -1 (KIP-360). */
function hasPartialIdentity({ producerId, producerEpoch }: Request): boolean {
  return (producerId === -1) !== (producerEpoch === -1);
}

function failed(errorCode: ErrorCode): Response {
  return { errorCode, producerId: -1, producerEpoch: -1 };
}
