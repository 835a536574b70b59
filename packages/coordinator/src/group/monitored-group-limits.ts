/** Creates the limits that the group coordinator's shards share, with their metrics and log messages. */
import type { Settings, StateKind } from '@tidelog/config';
import { monitoredLimit, sumOf, type StateLimit } from '@tidelog/base';
import type { GroupCore } from './core/group-core.ts';
import { groupBytes, type GroupLimits } from './core/group-limits.ts';
import type { Group } from './core/group-host.ts';
import type { GroupType } from './core/group-type.ts';

export function monitoredGroupLimits(
  deps: Parameters<typeof monitoredLimit>[0],
  settings: Settings,
  cores: () => Iterable<GroupCore>,
): GroupLimits {
  const limit = (kind: StateKind, bytesOf: (core: GroupCore) => number): StateLimit =>
    monitoredLimit(deps, { ...settings.stateLimit(kind), measure: () => sumOf(cores(), bytesOf) });
  const perGroup = (bytesOf: (group: Group, type: GroupType) => number) => (core: GroupCore) =>
    sumOf(core.groups.values(), (group) => bytesOf(group, core.typeOf(group)));
  return {
    groups: limit(
      'groups',
      perGroup((group, type) => groupBytes(group.groupId) + (type.externalStateBytes?.(group) ?? 0)),
    ),
    members: limit(
      'group_members',
      perGroup((group, type) => type.membersBytes(group)),
    ),
    offsets: limit('committed_offsets', ({ offsets }) => offsets.bytes),
  };
}
