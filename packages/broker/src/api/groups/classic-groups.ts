/** Handles the membership requests of the classic group protocol. */
import {
  joinError,
  syncError,
  type ClientIdentity,
  type JoinResponse,
  type LeaveResponse,
  type SyncResponse,
} from '@tidelog/coordinator';
import { handler, type RequestContext } from '@tidelog/net';
import { ErrorCode, Heartbeat, JoinGroup, LeaveGroup, SyncGroup, type RequestOf } from '@tidelog/protocol';
import { authorizeGroup } from '../../groups/group-authorization.ts';
import type { GroupDeps } from '../../groups/group-deps.ts';

const nullableNameSince = 7;
const instanceIdSince = 5;

/**
 * Handles JoinGroup v0-9. The response is delayed until the join phase of the rebalance completes. From v4, a new
 * member first receives its ID with MEMBER_ID_REQUIRED.
 */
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
      onCancel: (cancel) => context.onClose(cancel),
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

/**
 * Handles SyncGroup v0-5. The group leader submits the assignment, and each member receives its own partitions once the
 * assignment is committed to the log.
 */
export const syncGroup = handler(
  SyncGroup,
  [0, 5],
  async ({ coordinator, authorizer }: GroupDeps, request: RequestOf<typeof SyncGroup>, context) => {
    const { groupId } = request;
    if (!authorizeGroup(authorizer, context, { operation: 'READ', groupId })) {
      return syncError(ErrorCode.GROUP_AUTHORIZATION_FAILED);
    }
    const response = await coordinator.call<SyncResponse>(groupId, {
      input: (to) => ({ type: 'sync', request, to }),
      failed: syncError,
      onCancel: (cancel) => context.onClose(cancel),
    });
    return { ...response, guardsFinishedRanges: request.readsFinishedRanges };
  },
);

/** Handles Heartbeat v0-4, which keeps a classic member's session alive and notifies it of a rebalance. */
export const heartbeat = handler(
  Heartbeat,
  [0, 4],
  ({ coordinator, authorizer }: GroupDeps, request: RequestOf<typeof Heartbeat>, context) => {
    const { groupId } = request;
    if (!authorizeGroup(authorizer, context, { operation: 'READ', groupId })) {
      return { errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED };
    }
    return coordinator.call<{ errorCode: ErrorCode }>(groupId, {
      input: (to) => ({ type: 'heartbeat', request, to }),
      // Return NONE while the coordinator is loading, so that the member keeps heartbeating instead of rejoining.
      failed: (errorCode) => ({
        errorCode: errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ? ErrorCode.NONE : errorCode,
      }),
    });
  },
);

const manySince = 3;

/** Handles LeaveGroup v0-5. From v3, a request can remove several members and identify them by group instance ID. */
export const leaveGroup = handler(
  LeaveGroup,
  [0, 5],
  async ({ coordinator, authorizer }: GroupDeps, request: RequestOf<typeof LeaveGroup>, context) => {
    const { groupId, memberId } = request;
    const failed = (errorCode: ErrorCode): LeaveResponse => ({ errorCode, members: [] });
    if (!authorizeGroup(authorizer, context, { operation: 'READ', groupId })) {
      return failed(ErrorCode.GROUP_AUTHORIZATION_FAILED);
    }
    const isOne = context.apiVersion < manySince;
    const members = isOne ? [{ memberId, groupInstanceId: null, reason: null }] : request.members;
    const response = await coordinator.call<LeaveResponse>(groupId, {
      input: (to) => ({ type: 'leave', groupId, members, to }),
      failed,
    });
    if (!isOne || response.errorCode !== ErrorCode.NONE) return response;
    return failed((response.members?.[0]?.errorCode ?? ErrorCode.NONE) as ErrorCode);
  },
);
