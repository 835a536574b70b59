/**
 * Handles DescribeProducers v0 (KIP-664), which lists the active producers of a partition. Followers respond too, so a
 * tool that searches for hanging transactions can query all replicas on a broker.
 */
import { handler, type RequestContext } from '@tidelog/net';
import {
  DescribeProducers,
  ErrorCode,
  errorName,
  lazyList,
  type RequestOf,
  type ResponseInputOf,
} from '@tidelog/protocol';
import type { Authorizer } from '@tidelog/security';
import type { Replicas } from '../../replication/replicas.ts';
import { distinctPartitions } from '../../requests/duplicate-items.ts';

export interface DescribeProducersDeps {
  readonly replicas: Replicas;
  readonly authorizer: Authorizer;
}

type Request = RequestOf<typeof DescribeProducers>;
type Response = ResponseInputOf<typeof DescribeProducers>;
type PartitionResult = Response['topics'][number]['partitions'][number];

export const describeProducers = handler(DescribeProducers, [0, 0], handleDescribeProducers, { large: true });

function handleDescribeProducers(
  { replicas, authorizer }: DescribeProducersDeps,
  request: Request,
  context: RequestContext,
): Response {
  const requested = request.topics.map(({ name, partitionIndexes: partitions }) => ({ name, partitions }));
  const topics = lazyList(
    distinctPartitions(requested, (index) => index),
    ({ name, partitions }) => {
      const isAllowed = authorizer.authorize(context, 'READ', { type: 'TOPIC', name });
      const resultOf = (index: number): PartitionResult =>
        isAllowed ? describe(replicas, name, index) : failed(index, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      return { name, partitions: lazyList(partitions, resultOf) };
    },
  );
  return { topics };
}

function describe(replicas: Replicas, topic: string, partitionIndex: number): PartitionResult {
  const replica = replicas.get(topic, partitionIndex);
  if (replica === undefined) return failed(partitionIndex, replicas.errorOf(topic, partitionIndex));
  if (replica.log === undefined) return failed(partitionIndex, ErrorCode.KAFKA_STORAGE_ERROR);
  return {
    partitionIndex,
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    activeProducers: replica.log.producers.describe(),
  };
}

function failed(partitionIndex: number, errorCode: ErrorCode): PartitionResult {
  return { partitionIndex, errorCode, errorMessage: errorName(errorCode), activeProducers: [] };
}
