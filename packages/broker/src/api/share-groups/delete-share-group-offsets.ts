/** Handles DeleteShareGroupOffsets v0 (KIP-932), which deletes an empty group's state for whole topics. */
import { zeroUuid } from '@tidelog/core';
import { handler } from '@tidelog/net';
import { DeleteShareGroupOffsets, ErrorCode } from '@tidelog/protocol';
import { authorizeTopic } from '../groups/group-authorization.ts';
import type { GroupDeps } from '../groups/group-deps.ts';
import { accessError, errorFields } from './share-errors.ts';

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
