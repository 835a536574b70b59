/** Handles ListGroups v0-5 for this coordinator's groups. State (v4) and type (v5) filters are case-insensitive. */
import { handler } from '@tidelog/net';
import { ListGroups, type RequestOf } from '@tidelog/protocol';
import { clusterResource } from '@tidelog/security';
import { authorizeGroup } from './group-authorization.ts';
import type { GroupDeps } from './group-deps.ts';

export const listGroups = handler(
  ListGroups,
  [0, 5],
  async ({ coordinator, authorizer }: GroupDeps, request: RequestOf<typeof ListGroups>, context) => {
    const { groups, error } = await coordinator.list();
    const states = new Set(request.statesFilter.map((state) => state.toLowerCase()));
    const types = new Set(request.typesFilter.map((type) => type.toLowerCase()));
    const purpose = 'filter';
    const seesAll = authorizer.allowsAll || authorizer.authorize(context, 'DESCRIBE', clusterResource, purpose);
    const shown = groups.filter(({ groupId, groupState = '', groupType = '' }) => {
      const isRequested =
        (states.size === 0 || states.has(groupState.toLowerCase())) &&
        (types.size === 0 || types.has(groupType.toLowerCase()));
      return (
        isRequested && (seesAll || authorizeGroup(authorizer, context, { operation: 'DESCRIBE', groupId, purpose }))
      );
    });
    return { errorCode: error, groups: shown };
  },
  { large: true },
);
