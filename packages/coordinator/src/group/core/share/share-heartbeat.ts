/**
 * Handles ShareGroupHeartbeat (KIP-932) and the members' sessions. A member joins with epoch 0 and leaves with -1.
 * A heartbeat that changes nothing writes no records.
 */
import { must, sameList, type Millis } from '@tidelog/base';
import { checkNameLength, ErrorCode } from '@tidelog/protocol';
import { memberEvent } from '../group-events.ts';
import type { GroupHost } from '../group-host.ts';
import type { GroupContext } from '../group-timers.ts';
import { partitionsOf, sameAssignment } from '../modern/assignment.ts';
import {
  heartbeatError,
  heartbeatResponse,
  leaveResponse,
  type ConsumerHeartbeatResponse,
} from '../modern/heartbeat-responses.ts';
import { MemberSessions } from '../modern/member-sessions.ts';
import { joinEpoch, leaveEpoch, MemberState } from '../modern/modern-member.ts';
import type { ShareGroup } from './share-group.ts';
import type { ShareGroups } from './share-groups.ts';
import type { ShareHeartbeatInput } from './share-inputs.ts';

export interface ShareHeartbeatResponse extends ConsumerHeartbeatResponse {
  /** True if the group subscribes to partitions that the caller must initialize. */
  readonly needsInitialization?: boolean;
  /** True if the caller must check that the share coordinators have the state of the initialized partitions. */
  readonly needsVerification?: boolean;
}

const minHeartbeatIntervalMs: Millis = 20;

export class ShareHeartbeat {
  readonly #host: GroupHost;
  readonly #groups: ShareGroups;
  readonly #sessions: MemberSessions<ShareGroup>;

  constructor(host: GroupHost, groups: ShareGroups) {
    this.#host = host;
    this.#groups = groups;
    this.#sessions = new MemberSessions(host, {
      onExpired: (group, memberId, ctx) => this.#remove(group, memberId, ctx),
    });
  }

  handle(input: ShareHeartbeatInput, ctx: GroupContext): void {
    const { request, to } = input;
    const { groupId, memberId, memberEpoch } = request;
    const problem = requestProblem(input);
    if (problem !== undefined) return ctx.replyNow(to, heartbeatError(ErrorCode.INVALID_REQUEST, problem));
    const group = memberEpoch === joinEpoch ? this.#groups.getOrCreate(groupId, ctx) : this.#groups.get(groupId);
    if (group === undefined)
      return ctx.replyNow(to, heartbeatError(ErrorCode.GROUP_ID_NOT_FOUND, this.#groups.notFound(groupId)));
    const rejection = this.#checkMember(group, request);
    if (rejection !== undefined) return ctx.replyNow(to, rejection);
    if (memberEpoch !== leaveEpoch) return ctx.reply(to, this.#heartbeat(group, input, ctx));
    ctx.report(memberEvent(group, must(group.members.get(memberId)), 'left'));
    this.#remove(group, memberId, ctx);
    ctx.reply(to, leaveResponse(memberId, memberEpoch));
  }

  /** Starts the missing session timers after the coordinator loads or rolls back its state. */
  restoreSessions(group: ShareGroup, ctx: GroupContext): void {
    this.#sessions.restore(group, ctx);
  }

  #checkMember(
    group: ShareGroup,
    { memberId, memberEpoch }: ShareHeartbeatInput['request'],
  ): ShareHeartbeatResponse | undefined {
    const member = group.members.get(memberId);
    if (memberEpoch === joinEpoch) {
      // A fenced member rejoins with epoch 0 and its previous member ID (KAFKA-19233).
      const { size } = group.members;
      if (member !== undefined || size < this.#host.settings.current['group.share.max.size']) return undefined;
      const message = `The share group has reached its maximum capacity of ${size} members (group.share.max.size).`;
      return heartbeatError(ErrorCode.GROUP_MAX_SIZE_REACHED, message);
    }
    if (member === undefined) {
      return heartbeatError(
        ErrorCode.UNKNOWN_MEMBER_ID,
        `Member ${memberId} is not a member of group ${group.groupId}.`,
      );
    }
    // The previous epoch is valid because the response with the current one may have been lost.
    if ([leaveEpoch, member.memberEpoch, member.previousMemberEpoch].includes(memberEpoch)) return undefined;
    const message = `Member epoch ${memberEpoch} does not match the current epoch ${member.memberEpoch}.`;
    return heartbeatError(ErrorCode.FENCED_MEMBER_EPOCH, `${message} The member must rejoin.`);
  }

  #heartbeat(group: ShareGroup, input: ShareHeartbeatInput, ctx: GroupContext): ShareHeartbeatResponse {
    const { groupId, memberId, memberEpoch, subscribedTopicNames } = input.request;
    const subscriptionChanged = this.#updateMember(group, input, ctx);
    if (subscriptionChanged) this.#groups.bumpEpoch(group, ctx);
    if (group.metadataIsStale) this.#checkTopics(group, ctx);
    const before = must(group.members.get(memberId));
    // The assignment interval does not delay a member that has no work or has changed its subscription.
    const isUrgent = subscriptionChanged || before.assigned.size === 0;
    this.#groups.epochs.advanceTarget(group, { isUrgent }, ctx);
    if (before.memberEpoch !== group.assignmentEpoch) {
      const value = {
        memberEpoch: group.assignmentEpoch,
        previousMemberEpoch: before.memberEpoch,
        state: MemberState.STABLE,
        assignedPartitions: partitionsOf(group.targetOf(memberId)),
      };
      this.#groups.epochs.advanceMember(group, { type: 'shareCurrent', groupId, memberId, value }, ctx);
    }
    this.#sessions.renew(group, memberId, ctx);
    const after = must(group.members.get(memberId));
    // A member with a stale epoch has missed a response, so resend its assignment.
    const includeAssignment =
      subscribedTopicNames !== null ||
      memberEpoch !== before.memberEpoch ||
      !sameAssignment(before.assigned, after.assigned);
    const response = heartbeatResponse(after, { heartbeatIntervalMs: this.#intervalOf(group, ctx), includeAssignment });
    const needsVerification = group.claimVerification(ctx.now);
    return { ...response, needsInitialization: group.readiness === 'uninitialized', needsVerification };
  }

  /** Writes the member's metadata if it changed. Returns true if the member is new or its subscription changed. */
  #updateMember(group: ShareGroup, { request, client }: ShareHeartbeatInput, ctx: GroupContext): boolean {
    const { groupId, memberId } = request;
    const before = group.members.get(memberId);
    const rackId = request.rackId ?? before?.rackId ?? null;
    const names =
      request.subscribedTopicNames === null
        ? must(before).subscribedTopicNames
        : [...new Set(request.subscribedTopicNames)].sort();
    const changed = before === undefined || !sameList(names, before.subscribedTopicNames);
    if (
      changed ||
      rackId !== before.rackId ||
      client.clientId !== before.clientId ||
      client.clientHost !== before.clientHost
    ) {
      const value = { ...client, rackId, subscribedTopicNames: [...names] };
      this.#host.write({ type: 'shareMember', groupId, memberId, value }, ctx);
    }
    if (changed) ctx.report(memberEvent(group, { ...client, memberId }, before ? 'resubscribed' : 'joined'));
    return changed;
  }

  #checkTopics(group: ShareGroup, ctx: GroupContext): void {
    if (this.#groups.epochs.advanceGroup(group, { force: false }, ctx)) group.onChanged(ctx.now);
    const names = group.subscribedTopics();
    const topics = [...names].flatMap((name) => this.#host.image().topics.get(name) ?? []);
    const { initialized } = group.partitions;
    if (topics.some(({ id, partitions }) => partitions.size > (initialized.get(id)?.size ?? 0))) {
      group.onTopicsChecked('uninitialized');
    } else group.onTopicsChecked(topics.length < names.size ? 'missingTopics' : 'ready');
  }

  /**
   * While the members are waiting for partitions, the interval is a quarter of the time since the group last changed.
   * They therefore start soon after a topic is created and initialized, and back off if that does not happen.
   */
  #intervalOf(group: ShareGroup, ctx: GroupContext): Millis {
    const { heartbeatIntervalMs } = this.#host.timingsOf(group);
    if (group.readiness === 'ready' && group.groupEpoch === group.assignmentEpoch) return heartbeatIntervalMs;
    const soon = Math.max(minHeartbeatIntervalMs, group.members.size, Math.round((ctx.now - group.changedAt) / 4));
    return Math.min(heartbeatIntervalMs, soon);
  }

  #remove(group: ShareGroup, memberId: string, ctx: GroupContext): void {
    this.#sessions.end(group, memberId);
    this.#groups.epochs.eraseMember(group, memberId, ctx);
    this.#groups.bumpEpoch(group, ctx);
  }
}

function requestProblem({ request, client }: ShareHeartbeatInput): string | undefined {
  const { memberId, memberEpoch, rackId, subscribedTopicNames } = request;
  const tooLong =
    checkNameLength('member ID', memberId) ??
    checkNameLength('rack ID', rackId) ??
    checkNameLength('client ID', client.clientId) ??
    checkNameLength('subscribed topic name', subscribedTopicNames);
  if (tooLong !== undefined) return tooLong.errorMessage;
  if (memberId === '') return 'MemberId must not be empty.';
  if (memberEpoch < leaveEpoch) return `MemberEpoch is ${memberEpoch} but must be at least -1.`;
  const lacksTopics = memberEpoch === joinEpoch && (subscribedTopicNames?.length ?? 0) === 0;
  return lacksTopics ? 'SubscribedTopicNames is required when joining a group.' : undefined;
}
