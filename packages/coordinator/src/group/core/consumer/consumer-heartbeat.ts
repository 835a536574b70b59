/**
 * Handles ConsumerGroupHeartbeat (KIP-848). A member joins with epoch 0 and leaves with epoch -1, or with -2 if it is a
 * static member that will rejoin. A heartbeat that changes nothing writes no records.
 */
import { checkNameLength, ErrorCode, type Rejection } from '@tidelog/protocol';
import { memberEvent } from '../group-events.ts';
import type { GroupHost } from '../group-host.ts';
import type { ConsumerHeartbeatInput, ConsumerHeartbeatRequest } from '../group-inputs.ts';
import { enabledAssignors } from '../group-settings.ts';
import type { GroupContext } from '../group-timers.ts';
import { isSubset, sameAssignment } from '../modern/assignment.ts';
import { heartbeatError, heartbeatResponse, leaveResponse } from '../modern/heartbeat-responses.ts';
import { joinEpoch, leaveEpoch } from '../modern/modern-member.ts';
import { discardFinishedRanges } from '../offsets/finished-ranges.ts';
import type { ConsumerEpochs } from './consumer-epochs.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { newMember, staticLeaveEpoch, type ConsumerMember } from './consumer-member.ts';
import type { ConsumerMembers } from './consumer-members.ts';

/** The RebalanceTimeoutMs of a heartbeat that does not change it. */
const unchangedTimeout = -1;

export interface HeartbeatError {
  readonly error: ErrorCode;
  readonly message: string;
}

const unsettledHeartbeatMinMs = 100;
const unsettledHeartbeatPerMemberMs = 2;

export class ConsumerHeartbeat {
  readonly #host: GroupHost;
  readonly #members: ConsumerMembers;
  readonly #epochs: ConsumerEpochs;

  constructor(host: GroupHost, members: ConsumerMembers, epochs: ConsumerEpochs) {
    this.#host = host;
    this.#members = members;
    this.#epochs = epochs;
  }

  /** Handles a join or a regular heartbeat. The caller has already looked up or created the group. */
  heartbeat(group: ConsumerGroup, input: ConsumerHeartbeatInput, ctx: GroupContext): void {
    const { request, to, canDescribe } = input;
    const found = this.#member(group, input, ctx);
    if ('error' in found) return ctx.replyNow(to, heartbeatError(found.error, found.message));
    const before = found;
    const { memberId } = before;
    const updated = withRequest(before, input);
    const isNew = !group.members.has(memberId);
    let needsEpochBump = this.#epochs.updateMember(group, updated, ctx);
    const regex = updated.subscribedTopicRegex;
    if (regex !== null && this.#epochs.resolveRegex(group, { regex, canDescribe }, ctx) === true) needsEpochBump = true;
    if (regex !== before.subscribedTopicRegex) this.#epochs.dropRegexes(group, ctx);
    this.#epochs.advanceGroup(group, needsEpochBump, ctx, canDescribe);
    this.#epochs.advanceTarget(group, ctx);
    const owned = request.topicPartitions;
    const subscriptionChanged = needsEpochBump && !isNew;
    const after = this.#epochs.advanceMember(group, memberId, { owned, subscriptionChanged }, ctx) ?? updated;
    this.#members.armTimers(group, after, ctx);
    const isFull =
      request.rebalanceTimeoutMs !== unchangedTimeout &&
      (request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null) &&
      owned !== null;
    // A member with a stale epoch has missed a response, so resend its assignment.
    const hasStaleEpoch = request.memberEpoch !== before.memberEpoch;
    const includeAssignment = isFull || isNew || hasStaleEpoch || !sameAssignment(before.assigned, after.assigned);
    if (includeAssignment && !request.readsFinishedRanges) discardFinishedRanges(this.#host, group.groupId, ctx);
    const heartbeatIntervalMs = this.#intervalOf(group, after, ctx);
    const response = heartbeatResponse(after, { heartbeatIntervalMs, includeAssignment });
    ctx.reply(to, request.readsFinishedRanges ? { ...response, guardsFinishedRanges: true } : response);
  }

  leave(group: ConsumerGroup, input: ConsumerHeartbeatInput, ctx: GroupContext): void {
    const { request, to } = input;
    const { memberId, memberEpoch, instanceId } = request;
    const member = group.members.get(memberId);
    const fenced =
      instanceId !== null && group.staticMembers.has(instanceId) && group.staticMembers.get(instanceId) !== memberId;
    if (fenced)
      return ctx.replyNow(
        to,
        heartbeatError(
          ErrorCode.FENCED_INSTANCE_ID,
          `Static member ${memberId} was fenced: another member uses instance ID ${instanceId}.`,
        ),
      );
    if (member === undefined) {
      return ctx.replyNow(
        to,
        heartbeatError(ErrorCode.UNKNOWN_MEMBER_ID, `Member ${memberId} is not a member of group ${group.groupId}.`),
      );
    }
    if (memberEpoch === staticLeaveEpoch && member.instanceId !== null) {
      const { assigned, previousMemberEpoch, state } = member;
      const value = {
        memberEpoch: staticLeaveEpoch,
        previousMemberEpoch,
        state,
        assigned,
        pendingRevocation: new Map(),
      };
      this.#host.write({ type: 'current', groupId: group.groupId, memberId, value }, ctx);
    } else {
      ctx.report(memberEvent(group, member, 'left'));
      this.#members.remove(group, memberId, ctx);
    }
    ctx.reply(to, leaveResponse(memberId, memberEpoch));
  }

  /** Validates the request and returns the member's state before this heartbeat, or a new member if it is joining. */
  #member(group: ConsumerGroup, input: ConsumerHeartbeatInput, ctx: GroupContext): ConsumerMember | HeartbeatError {
    const { request, uuid } = input;
    const { memberEpoch, instanceId } = request;
    const memberId = request.memberId === '' ? uuid : request.memberId;
    if (instanceId !== null) return this.#staticMember(group, { request, memberId, instanceId }, ctx);
    const member = group.members.get(memberId);
    if (member === undefined) {
      if (memberEpoch !== joinEpoch)
        return rejection(ErrorCode.UNKNOWN_MEMBER_ID, `Member ${memberId} is not a member of group ${group.groupId}.`);
      return newMember(memberId);
    }
    return epochRejection(member, request) ?? member;
  }

  #staticMember(
    group: ConsumerGroup,
    { request, memberId, instanceId }: { request: ConsumerHeartbeatRequest; memberId: string; instanceId: string },
    ctx: GroupContext,
  ): ConsumerMember | HeartbeatError {
    const former = group.members.get(group.staticMembers.get(instanceId) ?? '');
    if (request.memberEpoch !== joinEpoch) {
      if (former === undefined)
        return rejection(ErrorCode.UNKNOWN_MEMBER_ID, `No member of the group has instance ID ${instanceId}.`);
      if (former.memberId !== memberId) {
        return rejection(
          ErrorCode.FENCED_INSTANCE_ID,
          `Static member ${memberId} was fenced: member ${former.memberId} now uses instance ID ${instanceId}.`,
        );
      }
      return epochRejection(former, request) ?? former;
    }
    if (former === undefined) return group.members.get(memberId) ?? newMember(memberId);
    if (former.memberId === memberId && former.memberEpoch !== staticLeaveEpoch) {
      return epochRejection(former, request) ?? former;
    }
    // A classic static member does not leave the group when it shuts down, so it can always be replaced.
    if (former.memberEpoch !== staticLeaveEpoch && former.classic === null) {
      return rejection(
        ErrorCode.UNRELEASED_INSTANCE_ID,
        `Instance ID ${instanceId} is still in use by member ${former.memberId}. Each consumer needs a unique ` +
          'group.instance.id.',
      );
    }
    return this.#members.replaceStaticMember(group, former, memberId, ctx);
  }

  /** Returns the configured heartbeat interval, or a shorter one during a rebalance so that members converge faster. */
  #intervalOf(group: ConsumerGroup, member: ConsumerMember, ctx: GroupContext): number {
    const { heartbeatIntervalMs } = this.#host.timingsOf(group);
    const age = ctx.wall - group.assignmentTimestamp;
    const isSettled =
      group.groupEpoch === group.assignmentEpoch && group.isReconciled(member) && age >= 2 * heartbeatIntervalMs;
    if (isSettled) return heartbeatIntervalMs;
    const soon = Math.max(unsettledHeartbeatMinMs, unsettledHeartbeatPerMemberMs * group.members.size);
    return Math.min(heartbeatIntervalMs, soon);
  }
}

function rejection(error: ErrorCode, message: string): HeartbeatError {
  return { error, message };
}

/** Fences a member whose epoch does not match, unless it is rejoining or retrying after a lost response. */
function epochRejection(
  member: ConsumerMember,
  { memberEpoch, topicPartitions }: ConsumerHeartbeatRequest,
): HeartbeatError | undefined {
  if (memberEpoch === member.memberEpoch || memberEpoch === joinEpoch) return undefined;
  const isRetry =
    memberEpoch < member.memberEpoch &&
    memberEpoch === member.previousMemberEpoch &&
    isSubset(topicPartitions ?? [], member.assigned);
  if (isRetry) return undefined;
  return rejection(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `Member epoch ${memberEpoch} does not match the current epoch ${member.memberEpoch}. The member must abandon ` +
      'its partitions and rejoin.',
  );
}

/** Returns the member updated with the request's fields. Fields that the request omits keep their previous values. */
function withRequest(member: ConsumerMember, { request, client }: ConsumerHeartbeatInput): ConsumerMember {
  const { instanceId, rackId, rebalanceTimeoutMs, subscribedTopicNames, subscribedTopicRegex, serverAssignor } =
    request;
  const isSteady =
    instanceId === null &&
    rackId === null &&
    rebalanceTimeoutMs === unchangedTimeout &&
    subscribedTopicNames === null &&
    subscribedTopicRegex === null &&
    serverAssignor === null &&
    client.clientId === member.clientId &&
    client.clientHost === member.clientHost &&
    member.classic === null;
  if (isSteady) return member;
  return {
    ...member,
    ...client,
    classic: null,
    instanceId: instanceId ?? member.instanceId,
    rackId: rackId ?? member.rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs === unchangedTimeout ? member.rebalanceTimeoutMs : rebalanceTimeoutMs,
    subscribedTopicNames:
      subscribedTopicNames === null ? member.subscribedTopicNames : [...new Set(subscribedTopicNames)].sort(),
    subscribedTopicRegex: updatedText(member.subscribedTopicRegex, subscribedTopicRegex),
    serverAssignor: updatedText(member.serverAssignor, serverAssignor),
  };
}

/** In a heartbeat, null keeps a field's current value, and an empty string clears it. */
function updatedText(current: string | null, requested: string | null): string | null {
  if (requested === null) return current;
  return requested === '' ? null : requested;
}

/** Validates the request's fields without checking any group state. Returns undefined if the request is valid. */
export function requestRejection(input: ConsumerHeartbeatInput, host: GroupHost): HeartbeatError | undefined {
  const { request, apiVersion } = input;
  const { memberEpoch, memberId, instanceId, rebalanceTimeoutMs, topicPartitions } = request;
  const invalid = (message: string): HeartbeatError => rejection(ErrorCode.INVALID_REQUEST, message);
  const tooLong = checkNames(input);
  if (tooLong !== undefined) return rejection(tooLong.errorCode, tooLong.errorMessage);
  if (instanceId === '') return invalid('InstanceId must not be empty.');
  if (memberEpoch < staticLeaveEpoch) return invalid(`MemberEpoch is ${memberEpoch} but must be at least -2.`);
  if (apiVersion >= 1 && memberId === '') return invalid('MemberId must not be empty.');
  if (memberEpoch > joinEpoch && memberId === '') return invalid('MemberId must not be empty.');
  if (memberEpoch === staticLeaveEpoch && instanceId === null)
    return invalid('InstanceId is required when MemberEpoch is -2.');
  if (memberEpoch === joinEpoch) {
    if (rebalanceTimeoutMs === unchangedTimeout) return invalid('RebalanceTimeoutMs is required when joining a group.');
    if (topicPartitions === null || topicPartitions.length > 0)
      return invalid('TopicPartitions must be an empty list when joining a group.');
    if (request.subscribedTopicNames === null && request.subscribedTopicRegex === null) {
      return invalid('SubscribedTopicNames or SubscribedTopicRegex is required when joining a group.');
    }
  }
  const { serverAssignor, subscribedTopicRegex } = request;
  if (serverAssignor !== null && serverAssignor !== '' && !enabledAssignors(host.settings).includes(serverAssignor)) {
    const known = enabledAssignors(host.settings).join(', ');
    return rejection(
      ErrorCode.UNSUPPORTED_ASSIGNOR,
      `Assignor ${serverAssignor} is not supported. Supported assignors (group.consumer.assignors): ${known}.`,
    );
  }
  if (subscribedTopicRegex === null || subscribedTopicRegex === '') return undefined;
  if (host.patterns.isValid(subscribedTopicRegex)) return undefined;
  const message = 'SubscribedTopicRegex is not a valid RE2 regular expression, or it is too long or complex.';
  return rejection(ErrorCode.INVALID_REGULAR_EXPRESSION, message);
}

/** Checks every name that the group stores from this request. */
function checkNames({ request, client }: ConsumerHeartbeatInput): Rejection | undefined {
  return (
    checkNameLength('member ID', request.memberId) ??
    checkNameLength('group instance ID', request.instanceId) ??
    checkNameLength('rack ID', request.rackId) ??
    checkNameLength('client ID', client.clientId) ??
    checkNameLength('subscribed topic name', request.subscribedTopicNames)
  );
}

/** Returns true if the member is leaving the group (member epoch -1 or -2). */
export function isLeaving({ memberEpoch }: ConsumerHeartbeatRequest): boolean {
  return memberEpoch === leaveEpoch || memberEpoch === staticLeaveEpoch;
}
