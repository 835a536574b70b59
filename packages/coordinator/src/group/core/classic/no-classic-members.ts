/** The responses to the classic protocol's requests if the group does not exist or cannot have classic members. */
import { ErrorCode } from '@tidelog/protocol';
import type { ClassicApis } from '../group-type.ts';
import { joinError, syncError } from './classic-responses.ts';

const errorCode = ErrorCode.UNKNOWN_MEMBER_ID;

export const noClassicMembers: ClassicApis<unknown> = {
  join: (_, { request, to }, ctx) =>
    ctx.replyNow(to, joinError(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, request.memberId)),
  sync: (_, { to }, ctx) => ctx.replyNow(to, syncError(errorCode)),
  heartbeat: () => errorCode,
  leave: (_, members) => ({
    errorCode: ErrorCode.NONE,
    members: members.map(({ memberId, groupInstanceId }) => ({ memberId, groupInstanceId, errorCode })),
  }),
  acceptsMemberId: () => false,
};
