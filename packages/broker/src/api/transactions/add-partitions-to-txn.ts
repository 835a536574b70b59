/**
 * Handles AddPartitionsToTxn v0-5. Up to v3, clients use it to add the partitions that they are about to write to. From
 * v4, only brokers send it, and one request can cover several transactions. A broker uses it either to add partitions
 * or to verify that the client has added them (KIP-890).
 */
import { isInternalTopic } from '@tidelog/base';
import { handler, type RequestContext } from '@tidelog/net';
import { AddPartitionsToTxn, ErrorCode, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { clusterResource } from '@tidelog/security';
import { mapInSteps } from '../../requests/map-in-steps.ts';
import { authorizeTransaction } from './transaction-authorization.ts';
import type { TransactionDeps } from './transaction-deps.ts';

type Request = RequestOf<typeof AddPartitionsToTxn>;
type Response = ResponseInputOf<typeof AddPartitionsToTxn>;
type Topics = Request['v3AndBelowTopics'];
type TopicResults = Response['resultsByTopicV3AndBelow'];

const brokersSince = 4;
const fencedSince = 2;

export const addPartitionsToTxn = handler(
  AddPartitionsToTxn,
  [0, 5],
  async (deps: TransactionDeps, request: Request, context): Promise<Response> => {
    if (context.apiVersion < brokersSince)
      return { resultsByTopicV3AndBelow: await addForClient(deps, request, context) };
    if (!deps.authorizer.authorize(context, 'CLUSTER_ACTION', clusterResource)) {
      return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, resultsByTransaction: [] };
    }
    context.exemptFromQuotas();
    const resultsByTransaction = await mapInSteps(context, request.transactions, async (admission) => {
      const error = await deps.transactions.admit(admission);
      return {
        transactionalId: admission.transactionalId,
        topicResults: resultsOf(admission.topics, () => error),
      };
    });
    return { errorCode: ErrorCode.NONE, resultsByTransaction };
  },
  // A broker verifies the transactions of all its producers on one connection.
  { pipelined: 'sameApi' },
);

/** Adds a client's partitions atomically. If one is invalid, the others fail with OPERATION_NOT_ATTEMPTED. */
async function addForClient(deps: TransactionDeps, request: Request, context: RequestContext): Promise<TopicResults> {
  const { authorizer, replicas, transactions } = deps;
  const { v3AndBelowTransactionalId: transactionalId, v3AndBelowTopics: topics } = request;
  if (!authorizeTransaction(authorizer, context, { operation: 'WRITE', transactionalId })) {
    return resultsOf(topics, () => ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
  }
  const errorOf = (topic: string, partition: number): ErrorCode => {
    const resource = { type: 'TOPIC', name: topic } as const;
    const isAllowed = authorizer.allowsAll || authorizer.authorize(context, 'WRITE', resource);
    if (!isAllowed || isInternalTopic(topic)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    const isKnown = replicas.image.topics.get(topic)?.partitions.has(partition) === true;
    return isKnown ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  };
  const isRejected = topics.some(({ name, partitions }) =>
    partitions.some((one) => errorOf(name, one) !== ErrorCode.NONE),
  );
  if (isRejected) {
    return resultsOf(topics, (topic, partition) => {
      const error = errorOf(topic, partition);
      return error === ErrorCode.NONE ? ErrorCode.OPERATION_NOT_ATTEMPTED : error;
    });
  }
  const error = await transactions.addPartitions({
    transactionalId,
    producerId: request.v3AndBelowProducerId,
    producerEpoch: request.v3AndBelowProducerEpoch,
    topics,
    verifyOnly: false,
    clientVersion: 0,
  });
  return resultsOf(topics, () => compatibleError(error, context.apiVersion >= fencedSince));
}

/** Maps PRODUCER_FENCED to INVALID_PRODUCER_EPOCH for request versions that predate it (KIP-588). */
export function compatibleError(error: ErrorCode, knowsFenced: boolean): ErrorCode {
  return error === ErrorCode.PRODUCER_FENCED && !knowsFenced ? ErrorCode.INVALID_PRODUCER_EPOCH : error;
}

function resultsOf(
  topics: Topics,
  errorOf: (topic: string, partition: number) => ErrorCode,
): NonNullable<TopicResults> {
  return topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((partitionIndex) => {
      return { partitionIndex, partitionErrorCode: errorOf(name, partitionIndex) };
    }),
  }));
}
