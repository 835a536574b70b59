/**
 * Handles DescribeTopicPartitions v0 (KIP-966): partitions and their eligible leader replicas, paginated by a cursor.
 */
import { isInternalTopic, zeroUuid, type Steps } from '@tidelog/base';
import type { MetadataImage, TopicImage } from '@tidelog/metadata';
import { handler, type RequestContext } from '@tidelog/net';
import { DescribeTopicPartitions, ErrorCode, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { authorizedOperations, type Authorizer } from '@tidelog/security';
import { leaderError, leaderFor, offlineReplicas } from '../../cluster-view.ts';
import { hasWithdrawn } from './metadata.ts';

export interface DescribeTopicPartitionsDeps {
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  /** See `MetadataDeps`. */
  readonly isImageStale?: () => boolean;
  readonly authorizer: Authorizer;
  /** max.request.partition.size.limit */
  readonly maxPartitions: number;
}

type Response = ResponseInputOf<typeof DescribeTopicPartitions>;
type TopicResult = Response['topics'][number];

export const describeTopicPartitions = handler(
  DescribeTopicPartitions,
  [0, 0],
  (deps: DescribeTopicPartitionsDeps, request, context) => context.inSteps(describePage(deps, request, context)),
);

function* describePage(
  deps: DescribeTopicPartitionsDeps,
  request: RequestOf<typeof DescribeTopicPartitions>,
  context: RequestContext,
): Steps<Response> {
  const image = deps.image();
  const { listenerName } = context;
  const withdrawnId = hasWithdrawn(deps, context) ? deps.nodeId : -1;
  const names = request.topics.length > 0 ? request.topics.map(({ name }) => name) : topicNames(image);
  const from = request.cursor;
  const distinct = [...new Set(names)].filter((name) => from === null || name >= from.topicName);
  yield;
  const ordered = distinct.toSorted();
  let remaining = Math.max(1, Math.min(request.responsePartitionLimit, deps.maxPartitions));
  const topics: TopicResult[] = [];
  for (const name of ordered) {
    yield;
    const purpose = request.topics.length > 0 ? 'access' : 'filter';
    if (!deps.authorizer.authorize(context, 'DESCRIBE', { type: 'TOPIC', name }, purpose)) {
      // A request for all topics silently omits the unauthorized ones.
      if (request.topics.length > 0) topics.push(failed(name, ErrorCode.TOPIC_AUTHORIZATION_FAILED));
      continue;
    }
    const topic = image.topics.get(name);
    if (topic === undefined) {
      const error = deps.isImageStale?.() ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      topics.push(failed(name, error));
      continue;
    }
    if (remaining === 0) return { topics, nextCursor: { topicName: name, partitionIndex: 0 } };
    const first = from !== null && from.topicName === name ? Math.max(0, from.partitionIndex) : 0;
    const partitions = describe(image, topic, { first, limit: remaining, listenerName, withdrawnId });
    remaining -= partitions.length;
    const operations = authorizedOperations(deps.authorizer, context, { type: 'TOPIC', name });
    topics.push({
      errorCode: 0,
      name,
      topicId: topic.id,
      isInternal: isInternalTopic(name),
      topicAuthorizedOperations: operations,
      partitions,
    });
    const next = first + partitions.length;
    if (next < topic.partitions.size) return { topics, nextCursor: { topicName: name, partitionIndex: next } };
  }
  return { topics, nextCursor: null };
}

interface DescribeOptions {
  readonly first: number;
  readonly limit: number;
  readonly listenerName: string;
  /** This broker's ID if it has withdrawn, or -1. As in a Metadata response, no ISR includes that broker. */
  readonly withdrawnId: number;
}

function describe(
  image: MetadataImage,
  topic: TopicImage,
  { first, limit, listenerName, withdrawnId }: DescribeOptions,
): TopicResult['partitions'] {
  const ids = [...topic.partitions.keys()].toSorted((a, b) => a - b).slice(first, first + limit);
  return ids.flatMap((partitionIndex) => {
    const partition = topic.partitions.get(partitionIndex);
    if (partition === undefined) return [];
    const { leaderId, missing } = leaderFor(image, partition, listenerName);
    return [
      {
        errorCode: leaderError(missing, true),
        partitionIndex,
        leaderId,
        leaderEpoch: partition.leaderEpoch,
        replicaNodes: [...partition.replicas],
        isrNodes: partition.isr.filter((id) => id !== withdrawnId),
        eligibleLeaderReplicas: [...partition.elr],
        lastKnownElr: [...partition.lastKnownElr],
        offlineReplicas: offlineReplicas(image, partition, listenerName),
      },
    ];
  });
}

function topicNames(image: MetadataImage): string[] {
  return Array.from(image.topics, (topic) => topic.name);
}

function failed(name: string, errorCode: ErrorCode): TopicResult {
  return { errorCode, name, topicId: zeroUuid, isInternal: isInternalTopic(name), partitions: [] };
}
