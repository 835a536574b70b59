/** Handles LeaveGroup v0-5. From v3, a request can remove several members and identify them by group instance ID. */
import type { LeaveResponse } from '@tidelog/coordinator';
import { handler } from '@tidelog/net';
import { ErrorCode, LeaveGroup, type RequestOf } from '@tidelog/protocol';
import { authorizeGroup } from './group-authorization.ts';
import type { GroupDeps } from './group-deps.ts';

const manySince = 3;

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
