/**
 * Handles DescribeShareGroupOffsets v0-1 (KIP-932, KIP-1226). As in OffsetFetch, an unknown group, topic or partition
 * is not an error: its start offset is -1.
 */
import { zeroUuid } from '@tidelog/core';
import { handler, type RequestContext } from '@tidelog/net';
import { DescribeShareGroupOffsets, ErrorCode, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import type { SharePartitionOffset } from '../../lag/share-group-offsets.ts';
import { distinctItems, distinctPartitions } from '../duplicate-items.ts';
import { authorizeTopic } from '../groups/group-authorization.ts';
import type { GroupDeps } from '../groups/group-deps.ts';
import { mapInSteps } from '../map-in-steps.ts';
import { accessError, errorFields } from './share-errors.ts';

type RequestedGroup = RequestOf<typeof DescribeShareGroupOffsets>['groups'][number];
type DescribedGroup = ResponseInputOf<typeof DescribeShareGroupOffsets>['groups'][number];
type DescribedPartition = DescribedGroup['topics'][number]['partitions'][number];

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
