/** Handles OffsetDelete v0, which deletes committed offsets of topics that the group is not subscribed to. */
import type { OffsetDeleteResponse } from '@tidelog/coordinator';
import { handler } from '@tidelog/net';
import { ErrorCode, OffsetDelete, type RequestOf } from '@tidelog/protocol';
import { authorizeGroup, authorizeTopic } from './group-authorization.ts';
import type { GroupDeps } from './group-deps.ts';

export const offsetDelete = handler(
  OffsetDelete,
  [0, 0],
  async ({ coordinator, authorizer }: GroupDeps, request: RequestOf<typeof OffsetDelete>, context) => {
    const { groupId } = request;
    const failed = (errorCode: ErrorCode): OffsetDeleteResponse => ({ errorCode, topics: [] });
    if (!authorizeGroup(authorizer, context, { operation: 'DELETE', groupId })) {
      return failed(ErrorCode.GROUP_AUTHORIZATION_FAILED);
    }
    const may = (topic: string): boolean => authorizeTopic(authorizer, context, { operation: 'READ', topic });
    const allowed = { groupId, topics: request.topics.filter(({ name }) => may(name)) };
    const response = await coordinator.call<OffsetDeleteResponse>(groupId, {
      input: (to) => ({ type: 'deleteOffsets', request: allowed, to }),
      failed,
    });
    if (response.errorCode !== ErrorCode.NONE) return response;
    const rejected = request.topics.filter(({ name }) => !may(name));
    const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    const denied = rejected.map(({ name, partitions }) => {
      return { name, partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })) };
    });
    return { ...response, topics: [...response.topics, ...denied] };
  },
);
