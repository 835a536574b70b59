/** Handles Heartbeat v0-4, which keeps a classic member's session alive and notifies it of a rebalance. */
import { handler } from '@tidelog/net';
import { ErrorCode, Heartbeat, type RequestOf } from '@tidelog/protocol';
import { authorizeGroup } from './group-authorization.ts';
import type { GroupDeps } from './group-deps.ts';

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
