/** Handles ShareGroupDescribe v1 (KIP-932): a group's epochs, members and assignments. */
import { undescribedGroup } from '@tidelog/coordinator';
import { handler } from '@tidelog/net';
import { ErrorCode, ShareGroupDescribe } from '@tidelog/protocol';
import { describeModernGroup } from '../groups/describe-modern-group.ts';
import type { GroupDeps } from '../groups/group-deps.ts';
import { mapInSteps } from '../map-in-steps.ts';
import { errorFields, isDisabled } from './share-errors.ts';

export const shareGroupDescribe = handler(
  ShareGroupDescribe,
  [1, 1],
  async (deps: GroupDeps, { groupIds, includeAuthorizedOperations }, context) => ({
    groups: await mapInSteps(context, [...new Set(groupIds)], async (groupId) => {
      const error = ErrorCode.UNSUPPORTED_VERSION;
      if (isDisabled(deps, context)) return { ...undescribedGroup(groupId, error), ...errorFields(error) };
      return await describeModernGroup(deps, { type: 'describeShare', groupId, includeAuthorizedOperations }, context);
    }),
  }),
  { large: true },
);
