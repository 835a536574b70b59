/**
 * Creates the limits that the group coordinator's shards share, with their metrics and log messages. Abandoned groups
 * and offsets do not count, because `GroupEviction` deletes them when a limit needs their memory.
 */
import type { Settings } from '@tidelog/config';
import { monitoredLimit, sumOf, type StateLimit } from '@tidelog/base';
import type { GroupCore } from './core/group-core.ts';
import { groupBytes, type GroupLimits } from './core/group-limits.ts';

/** The limits under which idle state is evicted, with the memory that a shard uses of each. */
export const evictingLimits = {
  groups: {
    kind: 'groups',
    bytesOf: (core: GroupCore): number =>
      sumOf(core.groups.values(), (one) => groupBytes(one.groupId) + (core.typeOf(one).externalStateBytes?.(one) ?? 0)),
  },
  offsets: { kind: 'committed_offsets', bytesOf: ({ offsets }: GroupCore): number => offsets.bytes },
} as const;

export function monitoredGroupLimits(
  deps: Parameters<typeof monitoredLimit>[0],
  settings: Settings,
  { cores, onGrowth }: { readonly cores: () => Iterable<GroupCore>; readonly onGrowth?: () => void },
): GroupLimits {
  const evicting = (name: keyof typeof evictingLimits): StateLimit => {
    const { kind, bytesOf } = evictingLimits[name];
    const inUse = (core: GroupCore): number =>
      Math.max(0, bytesOf(core) - sumOf(core.abandoned.values(), ({ bytes }) => bytes[name]));
    return monitoredLimit(deps, { ...settings.stateLimit(kind), measure: () => sumOf(cores(), inUse), onGrowth });
  };
  const membersBytes = (core: GroupCore): number =>
    sumOf(core.groups.values(), (group) => core.typeOf(group).membersBytes(group));
  return {
    groups: evicting('groups'),
    members: monitoredLimit(deps, {
      ...settings.stateLimit('group_members'),
      measure: () => sumOf(cores(), membersBytes),
    }),
    offsets: evicting('offsets'),
  };
}
