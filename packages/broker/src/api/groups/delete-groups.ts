/** Handles DeleteGroups v0-3, which deletes empty groups with their committed offsets or share group state. */
import { handler } from '@tidelog/net';
import { DeleteGroups, ErrorCode, type RequestOf } from '@tidelog/protocol';
import { mapInSteps } from '../map-in-steps.ts';
import { authorizeGroup } from './group-authorization.ts';
import type { GroupDeps } from './group-deps.ts';

export const deleteGroups = handler(
  DeleteGroups,
  [0, 3],
  async (deps: GroupDeps, request: RequestOf<typeof DeleteGroups>, context) => {
    const results = await mapInSteps(context, [...new Set(request.groupsNames)], async (groupId) => {
      const allowed = authorizeGroup(deps.authorizer, context, { operation: 'DELETE', groupId });
      const errorCode = allowed ? await deleteGroup(deps, groupId) : ErrorCode.GROUP_AUTHORIZATION_FAILED;
      return { groupId, errorCode, errorMessage: reasons.get(errorCode) ?? null };
    });
    return { results };
  },
);

async function deleteGroup({ coordinator, shareState }: GroupDeps, groupId: string): Promise<ErrorCode> {
  const attempt = (): Promise<ErrorCode> =>
    coordinator.call<ErrorCode>(groupId, {
      allowsEmptyId: true,
      input: (to) => ({ type: 'deleteGroup', groupId, to }),
      failed: (error) => error,
    });
  const error = await attempt();
  if (error !== ErrorCode.NON_EMPTY_GROUP || groupId === '') return error;
  // A share group also counts as not empty while the share coordinators have state for it.
  const outcome = await shareState.manager.deleteOffsets(groupId, null);
  if (outcome.error === ErrorCode.GROUP_ID_NOT_FOUND) return error;
  return [outcome.error, ...outcome.topics.values()].find((code) => code !== ErrorCode.NONE) ?? (await attempt());
}

const reasons: ReadonlyMap<ErrorCode, string> = new Map([
  [ErrorCode.NON_EMPTY_GROUP, 'The group has active members. Stop them, or wait until their sessions time out.'],
  [ErrorCode.GROUP_ID_NOT_FOUND, 'The group does not exist.'],
  [ErrorCode.GROUP_AUTHORIZATION_FAILED, 'DELETE permission on the group is required.'],
]);
