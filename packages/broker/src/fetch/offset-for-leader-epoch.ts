/**
 * Handles OffsetForLeaderEpoch v2-4. It returns the end offset of a leader epoch, which lets a follower or consumer
 * detect log truncation (KIP-101, KIP-320).
 */
import { handler, type RequestContext } from '@tidelog/net';
import { ErrorCode, lazyList, OffsetForLeaderEpoch, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { clusterResource, type Authorizer } from '@tidelog/security';
import type { Replicas } from '../replication/replicas.ts';

export interface OffsetForLeaderEpochDeps {
  readonly replicas: Replicas;
  readonly authorizer: Authorizer;
}

type Request = RequestOf<typeof OffsetForLeaderEpoch>;
type Response = ResponseInputOf<typeof OffsetForLeaderEpoch>;
type RequestPartition = Request['topics'][number]['partitions'][number];
type PartitionResult = Response['topics'][number]['partitions'][number];

export const offsetForLeaderEpoch = handler(OffsetForLeaderEpoch, [2, 4], handleOffsetForLeaderEpoch, { large: true });

/** The replica ID of a debugging consumer, which may also query followers. A regular consumer uses -1. */
const debugConsumer = -2;
const replicaIdSince = 3;

function handleOffsetForLeaderEpoch(
  { replicas, authorizer }: OffsetForLeaderEpochDeps,
  request: Request,
  context: RequestContext,
): Response {
  const isReplica =
    request.replicaId >= 0 && authorizer.authorize(context, 'CLUSTER_ACTION', clusterResource, 'filter');
  if (isReplica) context.exemptFromQuotas();
  const leaderOnly = request.replicaId !== debugConsumer || context.apiVersion < replicaIdSince;
  const topics = lazyList(request.topics, ({ topic, partitions }) => {
    const isAllowed = isReplica || authorizer.authorize(context, 'DESCRIBE', { type: 'TOPIC', name: topic });
    return {
      topic,
      partitions: lazyList(partitions, (requested) =>
        isAllowed
          ? endOffsetOf(replicas, topic, requested, leaderOnly)
          : failed(requested, ErrorCode.TOPIC_AUTHORIZATION_FAILED),
      ),
    };
  });
  return { topics };
}

function endOffsetOf(
  replicas: Replicas,
  topic: string,
  requested: RequestPartition,
  leaderOnly: boolean,
): PartitionResult {
  const replica = replicas.get(topic, requested.partition);
  if (replica === undefined) return failed(requested, replicas.errorOf(topic, requested.partition));
  const error = replica.checkEpoch(requested.currentLeaderEpoch, { leaderOnly });
  if (error !== ErrorCode.NONE || replica.log === undefined)
    return failed(requested, error || ErrorCode.KAFKA_STORAGE_ERROR);
  const { epoch, endOffset } = replica.log.endOffsetForEpoch(requested.leaderEpoch);
  return { errorCode: ErrorCode.NONE, partition: requested.partition, leaderEpoch: epoch, endOffset };
}

function failed({ partition }: RequestPartition, errorCode: ErrorCode): PartitionResult {
  return { errorCode, partition, leaderEpoch: -1, endOffset: -1 };
}
