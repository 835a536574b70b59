/** Handles the membership requests of share groups (KIP-932). */
import { heartbeatError, undescribedGroup, type ShareHeartbeatResponse } from '@tidelog/coordinator';
import { handler } from '@tidelog/net';
import { ErrorCode, ShareGroupDescribe, ShareGroupHeartbeat } from '@tidelog/protocol';
import { clientOf } from '../groups/classic-groups.ts';
import { describeModernGroup } from '../groups/describe-modern-group.ts';
import type { GroupDeps } from '../../groups/group-deps.ts';
import { checkHeartbeat } from '../groups/heartbeat-check.ts';
import { mapInSteps } from '../../requests/map-in-steps.ts';
import { errorFields, isDisabled } from '../../share/share-errors.ts';

/** Handles ShareGroupHeartbeat v1 (KIP-932), with which a member joins, subscribes, gets assignments and leaves. */
export const shareGroupHeartbeat = handler(ShareGroupHeartbeat, [1, 1], async (deps: GroupDeps, request, context) => {
  const failed = (error: ErrorCode): ShareHeartbeatResponse => heartbeatError(error, errorFields(error).errorMessage);
  const rejection = isDisabled(deps) ? failed(ErrorCode.UNSUPPORTED_VERSION) : checkHeartbeat(deps, request, context);
  if (rejection !== undefined) return rejection;
  const response = await deps.coordinator.call(request.groupId, {
    input: (to) => ({ type: 'shareHeartbeat', request, client: clientOf(context), to }),
    failed,
  });
  if (response.needsInitialization === true) deps.shareState.manager.initialize(request.groupId);
  if (response.needsVerification === true) void deps.shareState.manager.repair(request.groupId);
  return response;
});

/** Handles ShareGroupDescribe v1 (KIP-932): a group's epochs, members and assignments. */
export const shareGroupDescribe = handler(
  ShareGroupDescribe,
  [1, 1],
  async (deps: GroupDeps, { groupIds, includeAuthorizedOperations }, context) => ({
    groups: await mapInSteps(context, [...new Set(groupIds)], async (groupId) => {
      const error = ErrorCode.UNSUPPORTED_VERSION;
      if (isDisabled(deps)) return { ...undescribedGroup(groupId, error), ...errorFields(error) };
      return await describeModernGroup(deps, { type: 'describeShare', groupId, includeAuthorizedOperations }, context);
    }),
  }),
  { large: true },
);
