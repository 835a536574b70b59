/** The checks that ConsumerGroupHeartbeat and ShareGroupHeartbeat requests must pass before they reach the group. */
import { heartbeatError, type ConsumerHeartbeatResponse } from '@tidelog/coordinator';
import type { RequestContext } from '@tidelog/net';
import { ErrorCode } from '@tidelog/protocol';
import { authorizeGroup, authorizeTopic } from '../../groups/group-authorization.ts';
import type { GroupDeps } from '../../groups/group-deps.ts';

/** The coordinator sorts and encodes a subscription in one step, so its length determines how long that step takes. */
const maxSubscribedTopics = 10_000;

/** Returns the error response, or undefined if the request may proceed. */
export function checkHeartbeat(
  { authorizer }: Pick<GroupDeps, 'authorizer'>,
  {
    groupId,
    subscribedTopicNames,
  }: { readonly groupId: string; readonly subscribedTopicNames: readonly string[] | null },
  context: RequestContext,
): ConsumerHeartbeatResponse | undefined {
  if (!authorizeGroup(authorizer, context, { operation: 'READ', groupId })) {
    return heartbeatError(ErrorCode.GROUP_AUTHORIZATION_FAILED, null);
  }
  if (subscribedTopicNames === null) return undefined;
  if (subscribedTopicNames.length > maxSubscribedTopics) {
    const reason = `a subscription exceeds the fixed limit of ${maxSubscribedTopics} topic names: use a pattern`;
    return heartbeatError(ErrorCode.INVALID_REQUEST, reason);
  }
  const isHidden = (topic: string): boolean => !authorizeTopic(authorizer, context, { operation: 'DESCRIBE', topic });
  return subscribedTopicNames.some(isHidden) ? heartbeatError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, null) : undefined;
}
