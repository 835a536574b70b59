/** Handles the requests of the consumer group protocol (KIP-848). */
import { heartbeatError, type ConsumerHeartbeatResponse } from '@tidelog/coordinator';
import { handler } from '@tidelog/net';
import { ConsumerGroupDescribe, ConsumerGroupHeartbeat, ErrorCode, type RequestOf } from '@tidelog/protocol';
import { mapInSteps } from '../../requests/map-in-steps.ts';
import { clientOf } from './classic-groups.ts';
import { describeModernGroup } from './describe-modern-group.ts';
import { authorizeTopic } from '../../groups/group-authorization.ts';
import type { GroupDeps } from '../../groups/group-deps.ts';
import { checkHeartbeat } from './heartbeat-check.ts';

const groupVersionFeature = 'group.version';

/**
 * Handles ConsumerGroupHeartbeat v0-1 (KIP-848), with which a member joins, subscribes, gets assignments and leaves.
 */
export const consumerGroupHeartbeat = handler(
  ConsumerGroupHeartbeat,
  [0, 1],
  (
    { coordinator, authorizer }: GroupDeps,
    request: RequestOf<typeof ConsumerGroupHeartbeat>,
    context,
  ): ConsumerHeartbeatResponse | Promise<ConsumerHeartbeatResponse> => {
    const { groupId } = request;
    const failed = (error: ErrorCode): ConsumerHeartbeatResponse => heartbeatError(error, null);
    const isOn =
      coordinator.settings.current['group.coordinator.rebalance.protocols'].includes('consumer') &&
      coordinator.image.features.get(groupVersionFeature) === 1;
    if (!isOn) return failed(ErrorCode.UNSUPPORTED_VERSION);
    const rejection = checkHeartbeat({ authorizer }, request, context);
    if (rejection !== undefined) return rejection;
    const canDescribe = (topic: string): boolean =>
      authorizeTopic(authorizer, context, { operation: 'DESCRIBE', topic, purpose: 'filter' });
    const input = { type: 'consumerHeartbeat', request, apiVersion: context.apiVersion, canDescribe } as const;
    // Generate a member ID only if the request has none, because generating a UUID would double the cost of a
    // steady-state heartbeat.
    const uuid = request.memberId === '' ? coordinator.newUuid() : '';
    return coordinator.call<ConsumerHeartbeatResponse>(groupId, {
      input: (to) => ({ ...input, client: clientOf(context), uuid, to }),
      failed,
    });
  },
);

/** Handles ConsumerGroupDescribe v0-1 (KIP-848): a group's epochs, members, and current and target assignments. */
export const consumerGroupDescribe = handler(
  ConsumerGroupDescribe,
  [0, 1],
  async (deps: GroupDeps, { groupIds, includeAuthorizedOperations }, context) => ({
    groups: await mapInSteps(context, [...new Set(groupIds)], (groupId) =>
      describeModernGroup(deps, { type: 'describeConsumer', groupId, includeAuthorizedOperations }, context),
    ),
  }),
  { large: true },
);
