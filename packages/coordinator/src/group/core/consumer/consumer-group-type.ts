/** Consumer groups (KIP-848) as a `GroupType`. */
import type { JoinInput } from '../classic/classic-join.ts';
import type { GroupContext } from '../group-timers.ts';
import type { GroupType } from '../group-type.ts';
import { assignedPartitionBytes, memberBytes } from '../member-bytes.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import type { ConsumerGroups } from './consumer-groups.ts';
import { consumerOffsetRules } from './consumer-offset-rules.ts';

/** `joinNewGroup` handles a JoinGroup request as if the group did not exist. */
export function consumerGroupType(
  groups: ConsumerGroups,
  joinNewGroup: (input: JoinInput, ctx: GroupContext) => void,
): GroupType<ConsumerGroup> {
  const { bridge } = groups;
  return {
    classicApis: {
      join: (group, input, ctx) => {
        if (!group.isEmpty) return bridge.join(group, input, ctx);
        // Replace the empty group only for a new member. A request with a member ID is rejected.
        if (input.request.memberId === '') groups.delete(group, ctx);
        joinNewGroup(input, ctx);
      },
      sync: (group, input, ctx) => bridge.sync(group, input, ctx),
      heartbeat: (group, request, ctx) => bridge.heartbeat(group, request, ctx),
      leave: (group, members, ctx) => bridge.leave(group, members, ctx),
      acceptsMemberId: () => true,
    },
    offsetRules: consumerOffsetRules,
    summarize: (group) => ({
      protocolType: 'consumer',
      epoch: group.groupEpoch,
    }),
    members: (group) =>
      Array.from(group.members.values(), ({ memberId, clientId, clientHost, assigned, ...member }) => {
        const isAwaited = member.memberEpoch !== group.assignmentEpoch || member.pendingRevocation.size > 0;
        return { memberId, clientId, clientHost, assigned, isAwaited };
      }),
    membersBytes,
    delete: (group, ctx) => groups.delete(group, ctx),
    repair: (group, ctx) => groups.repair(group, ctx),
    loaded: (group, ctx) => groups.members.restoreTimers(group, ctx),
    reverted: (group, ctx) => groups.reverted(group, ctx),
    // The group rechecks its subscribed topics on its next heartbeat.
    topicsChanged: (group) => group.markMetadataStale(),
  };
}

function membersBytes(group: ConsumerGroup): number {
  let bytes = 0;
  for (const member of group.members.values()) bytes += memberBytes(member);
  for (const partitions of group.owners.values()) bytes += partitions.size * assignedPartitionBytes;
  return bytes;
}
