/**
 * Handles SyncGroup v0-5. The group leader submits the assignment, and each member receives its own partitions once the
 * assignment is committed to the log.
 */
import { syncError, type SyncResponse } from '@tidelog/coordinator';
import { handler } from '@tidelog/net';
import { ErrorCode, SyncGroup, type RequestOf } from '@tidelog/protocol';
import { authorizeGroup } from './group-authorization.ts';
import type { GroupDeps } from './group-deps.ts';

export const syncGroup = handler(
  SyncGroup,
  [0, 5],
  async ({ coordinator, authorizer }: GroupDeps, request: RequestOf<typeof SyncGroup>, context) => {
    const { groupId } = request;
    if (!authorizeGroup(authorizer, context, { operation: 'READ', groupId })) {
      return syncError(ErrorCode.GROUP_AUTHORIZATION_FAILED);
    }
    return coordinator.call<SyncResponse>(groupId, {
      input: (to) => ({ type: 'sync', request, to }),
      failed: syncError,
    });
  },
);
