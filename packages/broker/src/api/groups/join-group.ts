/**
 * Handles JoinGroup v0-9. The response is delayed until the join phase of the rebalance completes. From v4, a new
 * member first receives its ID with MEMBER_ID_REQUIRED.
 */
import { joinError, type ClientIdentity, type JoinResponse } from '@tidelog/coordinator';
import { handler, type RequestContext } from '@tidelog/net';
import { ErrorCode, JoinGroup, type RequestOf } from '@tidelog/protocol';
import { authorizeGroup } from './group-authorization.ts';
import type { GroupDeps } from './group-deps.ts';

const nullableNameSince = 7;
const instanceIdSince = 5;

export const joinGroup = handler(
  JoinGroup,
  [0, 9],
  async ({ coordinator, authorizer }: GroupDeps, request: RequestOf<typeof JoinGroup>, context) => {
    const { groupId, memberId } = request;
    const { apiVersion } = context;
    const failed = (error: ErrorCode): JoinResponse => joinError(error, memberId);
    if (!authorizeGroup(authorizer, context, { operation: 'READ', groupId })) {
      return forVersion(failed(ErrorCode.GROUP_AUTHORIZATION_FAILED), apiVersion);
    }
    if (request.groupInstanceId !== null && apiVersion < instanceIdSince) {
      return forVersion(failed(ErrorCode.UNSUPPORTED_VERSION), apiVersion);
    }
    const client = clientOf(context);
    const response = await coordinator.call<JoinResponse>(groupId, {
      input: (to) => ({ type: 'join', request, client, apiVersion, uuid: coordinator.newUuid(), to }),
      failed,
    });
    return forVersion(response, apiVersion);
  },
);

/** Returns the client ID and host in the format that Kafka stores in group metadata. */
export function clientOf({ clientId, remoteAddress }: RequestContext): ClientIdentity {
  return { clientId: clientId ?? '', clientHost: `/${remoteAddress}` };
}

/** Replaces a null protocol name with an empty string before v7, where the field is not nullable. */
function forVersion(response: JoinResponse, apiVersion: number): JoinResponse {
  return apiVersion >= nullableNameSince || response.protocolName !== null
    ? response
    : { ...response, protocolName: '' };
}
