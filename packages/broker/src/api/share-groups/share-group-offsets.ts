/** Handles the requests that describe, alter and delete the offsets of share groups (KIP-932). */
import { zeroUuid } from '@tidelog/base';
import type { TopicImage } from '@tidelog/metadata';
import { handler, type RequestContext } from '@tidelog/net';
import {
  AlterShareGroupOffsets,
  DeleteShareGroupOffsets,
  DescribeShareGroupOffsets,
  ErrorCode,
  type RequestOf,
  type ResponseInputOf,
} from '@tidelog/protocol';
import type { SharePartitionOffset } from '../../lag/share-group-offsets.ts';
import { distinctItems, distinctPartitions } from '../../requests/duplicate-items.ts';
import { authorizeTopic } from '../../groups/group-authorization.ts';
import type { GroupDeps } from '../../groups/group-deps.ts';
import { mapInSteps } from '../../requests/map-in-steps.ts';
import { accessError, errorFields } from '../../share/share-errors.ts';

type RequestedGroup = RequestOf<typeof DescribeShareGroupOffsets>['groups'][number];
type DescribedGroup = ResponseInputOf<typeof DescribeShareGroupOffsets>['groups'][number];
type DescribedPartition = DescribedGroup['topics'][number]['partitions'][number];

/**
 * Handles DescribeShareGroupOffsets v0-1 (KIP-932, KIP-1226). As in OffsetFetch, an unknown group, topic or partition
 * is not an error: its start offset is -1.
 */
export const describeShareGroupOffsets = handler(
  DescribeShareGroupOffsets,
  [0, 1],
  async (deps: GroupDeps, request, context) => {
    const groups = distinctItems(request.groups, ({ groupId }) => groupId);
    return { groups: await mapInSteps(context, groups, (group) => describeGroup(deps, group, context)) };
  },
  { large: true },
);

async function describeGroup(
  deps: GroupDeps,
  { groupId, topics }: RequestedGroup,
  context: RequestContext,
): Promise<DescribedGroup> {
  const denied = accessError(deps, context, { operation: 'DESCRIBE', groupId });
  if (denied !== ErrorCode.NONE) return { groupId, topics: [], ...errorFields(denied) };
  const purpose = topics === null ? { purpose: 'filter' as const } : {};
  const canDescribe = (topic: string): boolean =>
    authorizeTopic(deps.authorizer, context, { operation: 'DESCRIBE', topic, ...purpose });
  const visible = topics && new Set(topics.map(({ topicName }) => topicName).filter(canDescribe));
  const { error, partitions } = await deps.shareState.offsets.describe(
    groupId,
    (topic) => visible?.has(topic) ?? canDescribe(topic),
  );
  if (error !== ErrorCode.NONE) return { groupId, topics: [], ...errorFields(error) };
  const known = Map.groupBy(partitions, ({ topic }) => topic);
  const requested =
    topics?.map(({ topicName, partitions: indexes }) => ({ name: topicName, partitions: indexes })) ??
    Array.from(known, ([name, offsets]) => ({ name, partitions: offsets.map(({ partition }) => partition) }));
  const described = distinctPartitions(requested, (index) => index).map(({ name, partitions: indexes }) => {
    const isVisible = visible?.has(name) ?? true;
    const offsets = new Map(known.get(name)?.map((offset) => [offset.partition, offset]));
    const missing = { ...noOffset, error: isVisible ? ErrorCode.NONE : ErrorCode.TOPIC_AUTHORIZATION_FAILED };
    return {
      topicName: name,
      topicId: (isVisible ? deps.coordinator.image.topics.get(name)?.id : undefined) ?? zeroUuid,
      partitions: indexes.map((index) => describedPartition(index, offsets.get(index) ?? missing)),
    };
  });
  return { groupId, topics: described, errorCode: ErrorCode.NONE };
}

const noOffset = { startOffset: -1, leaderEpoch: 0, lag: -1 };

function describedPartition(
  partitionIndex: number,
  { startOffset, leaderEpoch, lag, error }: Pick<SharePartitionOffset, keyof typeof noOffset | 'error'>,
): DescribedPartition {
  return { partitionIndex, startOffset, leaderEpoch, lag, errorCode: error };
}

interface PartitionOffset {
  readonly partitionIndex: number;
  readonly startOffset: number;
}

/**
 * Handles AlterShareGroupOffsets v0 (KIP-932). It sets the start offsets of an empty group and discards the delivery
 * state of those partitions. It creates the group if necessary.
 */
export const alterShareGroupOffsets = handler(
  AlterShareGroupOffsets,
  [0, 0],
  async (deps: GroupDeps, request, context) => {
    const { groupId } = request;
    const denied = accessError(deps, context, { operation: 'READ', groupId });
    if (denied !== ErrorCode.NONE) return { ...errorFields(denied), responses: [] };
    const named = request.topics.map(({ topicName, partitions }) => ({ name: topicName, partitions }));
    const topics = distinctPartitions(named, ({ partitionIndex }) => partitionIndex).map(({ name, partitions }) => {
      const isAllowed = authorizeTopic(deps.authorizer, context, { operation: 'READ', topic: name });
      const topic = isAllowed ? deps.coordinator.image.topics.get(name) : undefined;
      const checked = partitions.map((partition) => ({
        ...partition,
        error: isAllowed ? partitionError(topic, partition) : ErrorCode.TOPIC_AUTHORIZATION_FAILED,
      }));
      return { topicName: name, topicId: topic?.id ?? zeroUuid, partitions: checked };
    });
    const offsets = new Map<string, Map<number, number>>();
    for (const { topicId, partitions } of topics) {
      const valid = partitions.filter(({ error }) => error === ErrorCode.NONE);
      if (valid.length > 0) offsets.set(topicId, new Map(valid.map((one) => [one.partitionIndex, one.startOffset])));
    }
    const outcome = await deps.shareState.manager.alterOffsets(groupId, offsets);
    if (outcome.error !== ErrorCode.NONE) return { ...errorFields(outcome.error), responses: [] };
    const responses = topics.map(({ topicName, topicId, partitions }) => ({
      topicName,
      topicId,
      partitions: partitions.map(({ partitionIndex, error }) => ({
        partitionIndex,
        // `outcome` has no entry for a topic that was deleted during the request.
        errorCode: error || (outcome.topics.get(topicId) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION),
      })),
    }));
    return { errorCode: ErrorCode.NONE, responses };
  },
);

/** A start offset of -1 lets `share.auto.offset.reset` decide. */
function partitionError(topic: TopicImage | undefined, { partitionIndex, startOffset }: PartitionOffset): ErrorCode {
  if (topic?.partitions.has(partitionIndex) !== true) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  return startOffset >= -1 && startOffset < Number.MAX_SAFE_INTEGER ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST;
}

/** Handles DeleteShareGroupOffsets v0 (KIP-932), which deletes an empty group's state for whole topics. */
export const deleteShareGroupOffsets = handler(
  DeleteShareGroupOffsets,
  [0, 0],
  async (deps: GroupDeps, request, context) => {
    const { groupId } = request;
    const denied = accessError(deps, context, { operation: 'DELETE', groupId });
    if (denied !== ErrorCode.NONE) return { ...errorFields(denied), responses: [] };
    const topics = Array.from(new Set(request.topics.map(({ topicName }) => topicName)), (topicName) => {
      const isAllowed = authorizeTopic(deps.authorizer, context, { operation: 'READ', topic: topicName });
      const topicId = (isAllowed ? deps.coordinator.image.topics.get(topicName)?.id : undefined) ?? zeroUuid;
      return { topicName, topicId, isAllowed };
    });
    const outcome = await deps.shareState.manager.deleteOffsets(
      groupId,
      topics.map(({ topicId }) => topicId),
    );
    if (outcome.error !== ErrorCode.NONE) return { ...errorFields(outcome.error), responses: [] };
    const responses = topics.map(({ isAllowed, ...topic }) => {
      const errorCode = isAllowed ? outcome.topics.get(topic.topicId) : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      if (errorCode !== undefined) return { ...topic, errorCode };
      const errorMessage =
        topic.topicId === zeroUuid ? 'The topic does not exist.' : 'The group has no offsets for the topic.';
      return { ...topic, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage };
    });
    return { errorCode: ErrorCode.NONE, responses };
  },
);
