/** DeleteGroups v0-3: groups without members, and their offsets. */
import { handler } from '@tidelog/net';
import { DeleteGroups, ErrorCode, type RequestOf } from '@tidelog/protocol';
import { mayOnGroup } from './group-authorization.ts';
import type { GroupDeps } from './group-deps.ts';

export const deleteGroups = handler(
  DeleteGroups,
  [0, 3],
  async ({ coordinator, authorizer }: GroupDeps, request: RequestOf<typeof DeleteGroups>, context) => {
    const results = await Promise.all(
      [...new Set(request.groupsNames)].map(async (groupId) => {
        const allowed = mayOnGroup(authorizer, context, { operation: 'DELETE', groupId });
        const errorCode = allowed
          ? await coordinator.call<ErrorCode>(groupId, {
              input: (to) => ({ type: 'deleteGroup', groupId, to }),
              failed: (error) => error,
            })
          : ErrorCode.GROUP_AUTHORIZATION_FAILED;
        return { groupId, errorCode, errorMessage: reasons.get(errorCode) ?? null };
      }),
    );
    return { results };
  },
);

const reasons: ReadonlyMap<ErrorCode, string> = new Map([
  [ErrorCode.NON_EMPTY_GROUP, 'The group has members. Stop them, or wait until their session has timed out.'],
  [ErrorCode.GROUP_ID_NOT_FOUND, 'There is no group of this name.'],
  [ErrorCode.GROUP_AUTHORIZATION_FAILED, 'The principal needs DELETE on the group.'],
]);
