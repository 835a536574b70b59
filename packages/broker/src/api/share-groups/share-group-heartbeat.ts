/** Handles ShareGroupHeartbeat v1 (KIP-932), with which a member joins, subscribes, gets assignments and leaves. */
import { heartbeatError, type ShareHeartbeatResponse } from '@tidelog/coordinator';
import { handler } from '@tidelog/net';
import { ErrorCode, ShareGroupHeartbeat } from '@tidelog/protocol';
import type { GroupDeps } from '../groups/group-deps.ts';
import { checkHeartbeat } from '../groups/heartbeat-check.ts';
import { clientOf } from '../groups/join-group.ts';
import { errorFields, isDisabled } from './share-errors.ts';

export const shareGroupHeartbeat = handler(ShareGroupHeartbeat, [1, 1], async (deps: GroupDeps, request, context) => {
  const failed = (error: ErrorCode): ShareHeartbeatResponse => heartbeatError(error, errorFields(error).errorMessage);
  const rejection = isDisabled(deps, context)
    ? failed(ErrorCode.UNSUPPORTED_VERSION)
    : checkHeartbeat(deps, request, context);
  if (rejection !== undefined) return rejection;
  const response = await deps.coordinator.call(request.groupId, {
    input: (to) => ({ type: 'shareHeartbeat', request, client: clientOf(context), to }),
    failed,
  });
  if (response.needsInitialization === true) deps.shareState.manager.initialize(request.groupId);
  if (response.needsVerification === true) void deps.shareState.manager.repair(request.groupId);
  return response;
});
