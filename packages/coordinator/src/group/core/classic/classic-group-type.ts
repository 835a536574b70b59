/** Classic groups as a `GroupType`. */
import { textBytes } from '@tidelog/base';
import { assignmentIn } from '../consumer/embedded-protocol.ts';
import type { GroupHost } from '../group-host.ts';
import type { GroupType } from '../group-type.ts';
import { allowanceBytes, assignmentBytes, memberBytes, textsBytes } from '../member-bytes.ts';
import type { ClassicGroup, ClassicMember } from './classic-group.ts';
import type { ClassicGroups } from './classic-groups.ts';
import type { ClassicJoin } from './classic-join.ts';
import type { ClassicMembership, SyncRequest } from './classic-membership.ts';
import { classicOffsetRules } from './classic-offset-rules.ts';
import type { ClassicRebalance } from './classic-rebalance.ts';

export interface ClassicParts {
  readonly groups: ClassicGroups;
  readonly rebalance: ClassicRebalance;
  readonly joins: ClassicJoin;
  readonly membership: ClassicMembership;
}

export function classicGroupType(
  host: GroupHost,
  { groups, rebalance, joins, membership }: ClassicParts,
): GroupType<ClassicGroup> {
  return {
    classicApis: {
      join: (group, input, ctx) => joins.join(group, input, ctx),
      sync: (group, input, ctx) => membership.sync(group, input, ctx),
      heartbeat: (group, request, ctx) => membership.heartbeat(group, request, ctx),
      leave: (group, members, ctx) => membership.leave(group, members, ctx),
      acceptsMemberId: (group, memberId) => group.pendingJoins.has(memberId),
      syncGrowth,
    },
    offsetRules: classicOffsetRules(rebalance),
    summarize: (group) => ({
      protocolType: group.protocolType ?? '',
      epoch: group.generationId,
    }),
    members: (group) =>
      Array.from(group.members.values(), (member) => {
        const { memberId, clientId, clientHost } = member;
        const assigned = assignmentIn(member.assignment, host.image())?.assignment;
        return { memberId, clientId, clientHost, assigned, isAwaited: isAwaited(group, member) };
      }),
    membersBytes,
    delete: (group, ctx) => {
      if (group.isPersisted) ctx.append({ type: 'classicGroup', groupId: group.groupId, value: null });
      groups.markDead(group);
    },
    loaded: (group, ctx) => groups.loaded(group, ctx),
    unload: (group) => {
      group.state = 'Dead';
      return groups.waiting(group);
    },
  };
}

function isAwaited(group: ClassicGroup, { memberId, awaitingJoin }: ClassicMember): boolean {
  if (group.state === 'CompletingRebalance') return group.isLeader(memberId);
  return group.state === 'PreparingRebalance' && awaitingJoin === undefined;
}

/** Includes the member IDs that have not joined yet. */
function membersBytes(group: ClassicGroup): number {
  // The group keeps these strings after its last member has left.
  let bytes = Math.max(0, textsBytes([group.protocolType, group.protocolName]) - allowanceBytes);
  for (const memberId of group.pendingJoins.keys()) bytes += allowanceBytes + textBytes(memberId);
  for (const member of group.members.values()) bytes += memberBytes(member) + assignmentBytes(member.assignment);
  return bytes;
}

function syncGrowth(group: ClassicGroup, request: SyncRequest): number {
  if (group.state !== 'CompletingRebalance' || !group.isLeader(request.memberId)) return 0;
  let growth = 0;
  for (const { memberId, assignment } of request.assignments) {
    const member = group.members.get(memberId);
    if (member !== undefined) growth += Math.max(0, assignmentBytes(assignment) - assignmentBytes(member.assignment));
  }
  return growth;
}
