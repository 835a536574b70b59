/**
 * Handles AlterShareGroupOffsets v0 (KIP-932). It sets the start offsets of an empty group and discards the delivery
 * state of those partitions. It creates the group if necessary.
 */
import { zeroUuid } from '@tidelog/core';
import type { TopicImage } from '@tidelog/metadata';
import { handler } from '@tidelog/net';
import { AlterShareGroupOffsets, ErrorCode } from '@tidelog/protocol';
import { distinctPartitions } from '../duplicate-items.ts';
import { authorizeTopic } from '../groups/group-authorization.ts';
import type { GroupDeps } from '../groups/group-deps.ts';
import { accessError, errorFields } from './share-errors.ts';

interface PartitionOffset {
  readonly partitionIndex: number;
  readonly startOffset: number;
}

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
