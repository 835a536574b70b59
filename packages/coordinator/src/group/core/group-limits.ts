/**
 * Estimates the memory of groups and members, and rejects requests that would exceed the broker's limits. Groups,
 * members and offsets have separate limits, so that too many abandoned groups do not keep consumers out of existing
 * ones.
 */
import { noStateLimit, textBytes, type Millis, type StateLimit } from '@tidelog/core';
import { ErrorCode } from '@tidelog/protocol';
import type { ClassicProtocol } from './classic/classic-group.ts';
import { joinError, syncError } from './classic/classic-responses.ts';
import { joinEpoch, type ConsumerMember } from './consumer/consumer-member.ts';
import { heartbeatError } from './consumer/consumer-responses.ts';
import type { Group } from './group-host.ts';
import type { ConsumerHeartbeatInput, GroupInput } from './group-inputs.ts';
import type { GroupContext } from './group-timers.ts';
import { commitFailure } from './offsets/offset-requests.ts';

/** The limits that all shards of a broker share, in bytes. */
export type GroupLimits = Readonly<Record<'groups' | 'members' | 'offsets', StateLimit>>;

export const noGroupLimits: GroupLimits = { groups: noStateLimit, members: noStateLimit, offsets: noStateLimit };

const groupBaseBytes = 1536;
const memberBaseBytes = 1024;
const protocolBaseBytes = 160;
const assignedPartitionBytes = 128;
/** The minimum size of a subscription or an assignment. Changes below it are never rejected. */
const allowanceBytes = 512;

export function groupBytes(groupId: string): number {
  return groupBaseBytes + textBytes(groupId);
}

/** Returns the size of a group's members, including the member IDs that have not joined yet. */
export function membersBytes(group: Group): number {
  let bytes = 0;
  if (group.kind === 'consumer') {
    for (const member of group.members.values()) bytes += memberBytes(member);
    for (const partitions of group.owners.values()) bytes += partitions.size * assignedPartitionBytes;
    return bytes;
  }
  // The group keeps these strings after its last member has left.
  bytes += Math.max(0, textsBytes([group.protocolType, group.protocolName]) - allowanceBytes);
  for (const memberId of group.pendingJoins.keys()) bytes += allowanceBytes + textBytes(memberId);
  for (const member of group.members.values()) bytes += memberBytes(member) + assignmentBytes(member.assignment);
  return bytes;
}

/** Responds with an error and returns true if the request would exceed the limit for groups or members. */
export function rejectOverLimit(
  { limits, groups }: { readonly limits: GroupLimits; readonly groups: ReadonlyMap<string, Group> },
  input: GroupInput,
  ctx: GroupContext,
): boolean {
  const response = limitResponse(limits, groups, input, ctx.now);
  if (response === undefined || !('to' in input)) return false;
  ctx.replyNow(input.to, response);
  return true;
}

function limitResponse(
  limits: GroupLimits,
  groups: ReadonlyMap<string, Group>,
  input: GroupInput,
  now: Millis,
): object | undefined {
  const hasGroup = (groupId: string): boolean => groups.has(groupId) || limits.groups.admit(groupBytes(groupId), now);
  const full = ErrorCode.GROUP_MAX_SIZE_REACHED;
  switch (input.type) {
    case 'join': {
      const { groupId, memberId } = input.request;
      const growth = joinGrowth(groups.get(groupId), input);
      const fits = (memberId !== '' || hasGroup(groupId)) && limits.members.admit(growth, now);
      return fits ? undefined : joinError(full, '');
    }
    case 'sync':
      return limits.members.admit(syncGrowth(groups.get(input.request.groupId), input), now)
        ? undefined
        : syncError(full);
    case 'consumerHeartbeat': {
      const { groupId, memberEpoch } = input.request;
      if (memberEpoch === joinEpoch && !hasGroup(groupId)) {
        return heartbeatError(full, 'The coordinator has no capacity for more groups (max.groups.bytes).');
      }
      if (limits.members.admit(heartbeatGrowth(groups.get(groupId), input), now)) return undefined;
      return heartbeatError(full, 'The coordinator has no capacity for this member (max.group.members.bytes).');
    }
    case 'commitOffsets':
      if (input.generationIdOrMemberEpoch >= 0 || hasGroup(input.groupId)) return undefined;
      return commitFailure(input.topics, ErrorCode.INVALID_COMMIT_OFFSET_SIZE);
    default:
      return undefined;
  }
}

function joinGrowth(group: Group | undefined, { request, client, uuid }: GroupInput & { type: 'join' }): number {
  const { groupInstanceId, protocols, protocolType } = request;
  const known = group?.members.get(memberIdOf(group, request.memberId, groupInstanceId));
  // Only a consumer group accepts a member ID that it has not stored. Otherwise the request fails and stores nothing.
  const isNew = request.memberId === '' || group?.kind === 'consumer' || group?.pendingJoins.has(request.memberId);
  if (known === undefined && isNew !== true) return 0;
  const memberId = request.memberId || `${groupInstanceId ?? client.clientId}-${uuid}`;
  const typeBytes = Math.max(0, textBytes(protocolType) - allowanceBytes);
  const bytes = memberBytes({ memberId, groupInstanceId, clientId: client.clientId, protocols }) + typeBytes;
  return known === undefined ? bytes + allowanceBytes : bytes - memberBytes(known);
}

function syncGrowth(group: Group | undefined, { request }: GroupInput & { type: 'sync' }): number {
  if (group?.kind !== 'classic' || group.state !== 'CompletingRebalance' || !group.isLeader(request.memberId)) return 0;
  let growth = 0;
  for (const { memberId, assignment } of request.assignments) {
    const member = group.members.get(memberId);
    if (member !== undefined) growth += Math.max(0, assignmentBytes(assignment) - assignmentBytes(member.assignment));
  }
  return growth;
}

function heartbeatGrowth(group: Group | undefined, { request, client }: ConsumerHeartbeatInput): number {
  const { memberId, memberEpoch, instanceId } = request;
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

/** The fields of variable size in a member of either protocol. */
interface SizedMember extends Partial<ConsumerMember> {
  readonly memberId: string;
  readonly clientId: string;
  readonly groupInstanceId?: string | null;
  readonly protocols?: readonly ClassicProtocol[];
}

function memberBytes(member: SizedMember): number {
  const { memberId, clientId, rackId = null, subscribedTopicRegex = null, subscribedTopicNames = [] } = member;
  const instanceId = member.groupInstanceId ?? member.instanceId ?? null;
  let subscription = textBytes(subscribedTopicRegex) + textsBytes(subscribedTopicNames);
  for (const { name, metadata } of member.protocols ?? member.classic?.supportedProtocols ?? []) {
    subscription += protocolBaseBytes + textBytes(name) + metadata.length;
  }
  const identity = textsBytes([memberId, clientId, instanceId, rackId]);
  return Math.max(memberBaseBytes, allowanceBytes + identity) + Math.max(allowanceBytes, subscription);
}

function assignmentBytes(assignment: Buffer): number {
  return Math.max(allowanceBytes, assignment.length);
}

function textsBytes(texts: readonly (string | null)[]): number {
  let bytes = 0;
  for (const text of texts) bytes += textBytes(text);
  return bytes;
}
