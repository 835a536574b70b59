/**
 * Estimates the memory of groups and members, and rejects requests that would exceed the broker's limits. Groups,
 * members and offsets have separate limits, so that too many abandoned groups do not keep consumers out of existing
 * ones.
 */
import { noStateLimit, textBytes, type Millis, type StateLimit } from '@tidelog/base';
import { noCapacity } from '../../runtime/core/no-capacity.ts';
import { joinError, syncError } from './classic/classic-responses.ts';
import type { Group } from './group-host.ts';
import type { ConsumerHeartbeatRequest, GroupInput } from './group-inputs.ts';
import type { GroupContext } from './group-timers.ts';
import type { TypeOf } from './group-type.ts';
import { allowanceBytes, memberBytes, type SizedMember } from './member-bytes.ts';
import { heartbeatError } from './modern/heartbeat-responses.ts';
import { joinEpoch } from './modern/modern-member.ts';
import { commitFailure } from './offsets/offset-requests.ts';
import type { ShareHeartbeatInput } from './share/share-inputs.ts';

/** The limits that all shards of a broker share, in bytes. */
export type GroupLimits = Readonly<Record<'groups' | 'members' | 'offsets', StateLimit>>;

export const noGroupLimits: GroupLimits = { groups: noStateLimit, members: noStateLimit, offsets: noStateLimit };

const groupBaseBytes = 1536;

export function groupBytes(groupId: string): number {
  return groupBaseBytes + textBytes(groupId);
}

/** The parts of `GroupCore` that the checks read. */
interface LimitedGroups {
  readonly limits: GroupLimits;
  readonly groups: ReadonlyMap<string, Group>;
  readonly typeOf: TypeOf;
}

/** Responds with an error and returns true if the request would exceed the limit for groups or members. */
export function rejectOverLimit(core: LimitedGroups, input: GroupInput, ctx: GroupContext): boolean {
  const response = limitResponse(core, input, ctx.now);
  if (response === undefined || !('to' in input)) return false;
  ctx.replyNow(input.to, response);
  return true;
}

function limitResponse({ limits, groups, typeOf }: LimitedGroups, input: GroupInput, now: Millis): object | undefined {
  const hasGroup = (groupId: string): boolean => groups.has(groupId) || limits.groups.admit(groupBytes(groupId), now);
  switch (input.type) {
    case 'join': {
      const { groupId, memberId } = input.request;
      const growth = joinGrowth(groups.get(groupId), input, typeOf);
      const fits = (memberId !== '' || hasGroup(groupId)) && limits.members.admit(growth, now);
      return fits ? undefined : joinError(noCapacity, '');
    }
    case 'sync': {
      const group = groups.get(input.request.groupId);
      const growth = group && typeOf(group).classicApis.syncGrowth?.(group, input.request);
      return limits.members.admit(growth ?? 0, now) ? undefined : syncError(noCapacity);
    }
    case 'consumerHeartbeat':
    case 'shareHeartbeat': {
      const { groupId, memberEpoch } = input.request;
      if (memberEpoch === joinEpoch && !hasGroup(groupId)) {
        return heartbeatError(
          noCapacity,
          'The coordinator has no capacity for more groups (groups in max.state.bytes).',
        );
      }
      if (limits.members.admit(heartbeatGrowth(groups.get(groupId), input), now)) return undefined;
      return heartbeatError(
        noCapacity,
        'The coordinator has no capacity for this member (group_members in max.state.bytes).',
      );
    }
    case 'commitOffsets':
      if (input.generationIdOrMemberEpoch >= 0 || hasGroup(input.groupId)) return undefined;
      return commitFailure(input.topics, noCapacity);
    default:
      return undefined;
  }
}

function joinGrowth(
  group: Group | undefined,
  { request, client, uuid }: GroupInput & { type: 'join' },
  typeOf: TypeOf,
): number {
  const { groupInstanceId, protocols, protocolType } = request;
  const known = group?.members.get(memberIdOf(group, request.memberId, groupInstanceId));
  const isNew =
    request.memberId === '' || (group && typeOf(group).classicApis.acceptsMemberId(group, request.memberId));
  // A request with an unknown member ID fails, so it uses no memory.
  if (known === undefined && isNew !== true) return 0;
  const memberId = request.memberId || `${groupInstanceId ?? client.clientId}-${uuid}`;
  const typeBytes = Math.max(0, textBytes(protocolType) - allowanceBytes);
  const bytes = memberBytes({ memberId, groupInstanceId, clientId: client.clientId, protocols }) + typeBytes;
  return known === undefined ? bytes + allowanceBytes : bytes - memberBytes(known);
}

/** A ConsumerGroupHeartbeat, or a ShareGroupHeartbeat, which has fewer fields. */
interface HeartbeatInput {
  readonly request: ShareHeartbeatInput['request'] & Partial<ConsumerHeartbeatRequest>;
  readonly client: ShareHeartbeatInput['client'];
}

function heartbeatGrowth(group: Group | undefined, { request, client }: HeartbeatInput): number {
  const { memberId, memberEpoch, instanceId = null } = request;
  const member = group?.members.get(memberIdOf(group, memberId, instanceId));
  if (memberEpoch < joinEpoch || (member === undefined && memberEpoch > joinEpoch)) return 0;
  const known: SizedMember | undefined = member;
  const bytes = memberBytes({
    memberId,
    clientId: client.clientId,
    instanceId: instanceId ?? known?.instanceId ?? null,
    rackId: request.rackId ?? known?.rackId ?? null,
    subscribedTopicNames: request.subscribedTopicNames ?? known?.subscribedTopicNames ?? [],
    subscribedTopicRegex: request.subscribedTopicRegex ?? known?.subscribedTopicRegex ?? null,
  });
  return bytes - (known === undefined ? 0 : memberBytes(known));
}

/** Returns the ID of the member that a request updates or, for a static member, replaces. */
function memberIdOf(group: Group, memberId: string, instanceId: string | null): string {
  return (instanceId === null ? undefined : group.staticMembers.get(instanceId)) ?? memberId;
}
