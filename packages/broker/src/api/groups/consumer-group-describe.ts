/** Handles ConsumerGroupDescribe v0-1 (KIP-848): a group's epochs, members, and current and target assignments. */
import { handler } from '@tidelog/net';
import { ConsumerGroupDescribe } from '@tidelog/protocol';
import { mapInSteps } from '../map-in-steps.ts';
import { describeModernGroup } from './describe-modern-group.ts';
import type { GroupDeps } from './group-deps.ts';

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
