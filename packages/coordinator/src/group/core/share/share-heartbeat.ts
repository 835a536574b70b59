/**
 * Handles ShareGroupHeartbeat (KIP-932) and the members' sessions. A member joins with epoch 0 and leaves with -1.
 * A heartbeat that changes nothing writes no records.
 */
import { must, type Millis } from '@tidelog/core';
import { ErrorCode } from '@tidelog/protocol';
import { noAssignment, partitionsOf, sameAssignment } from '../consumer/assignment.ts';
import { joinEpoch, leaveEpoch, MemberState, sameNames } from '../consumer/consumer-member.ts';
import {
  heartbeatError,
  heartbeatResponse,
  leaveResponse,
  type ConsumerHeartbeatResponse,
} from '../consumer/consumer-responses.ts';
import { hashOfTopics } from '../consumer/subscribed-topics.ts';
import type { GroupHost } from '../group-host.ts';
import type { GroupContext } from '../group-timers.ts';
import { fitsWire } from '../text-limit.ts';
import type { ShareGroup } from './share-group.ts';
import type { ShareGroups } from './share-groups.ts';
import type { ShareHeartbeatInput } from './share-inputs.ts';
import { assignSimple, type AssignableTopic } from './simple-assignor.ts';

export interface ShareHeartbeatResponse extends ConsumerHeartbeatResponse {
  /** True if the group subscribes to partitions that the caller must initialize. */
  readonly needsInitialization?: boolean;
  /** True if the caller must check that the share coordinators have the state of the initialized partitions. */
  readonly needsVerification?: boolean;
}

const minHeartbeatIntervalMs: Millis = 20;
const verifyIntervalMs: Millis = 30_000;

export class ShareHeartbeat {
  readonly #host: GroupHost;
  readonly #groups: ShareGroups;

  constructor(host: GroupHost, groups: ShareGroups) {
    this.#host = host;
    this.#groups = groups;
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
    this.#remove(group, memberId, ctx);
    ctx.reply(to, leaveResponse(memberId, memberEpoch));
  }

  /** Starts the missing session timers after the coordinator loads or rolls back its state. */
  restoreSessions(group: ShareGroup, ctx: GroupContext): void {
    for (const memberId of group.members.keys())
      if (!group.sessions.has(memberId)) this.#armSession(group, memberId, ctx);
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
    if (group.groupEpoch > group.assignmentEpoch && (isUrgent || this.#mayAssign(group, ctx))) this.#assign(group, ctx);
    if (before.memberEpoch !== group.assignmentEpoch) {
      const value = {
        memberEpoch: group.assignmentEpoch,
        previousMemberEpoch: before.memberEpoch,
        state: MemberState.STABLE,
        assignedPartitions: partitionsOf(group.targets.get(memberId) ?? noAssignment),
      };
      this.#host.write({ type: 'shareCurrent', groupId, memberId, value }, ctx);
    }
    this.#armSession(group, memberId, ctx);
    const after = must(group.members.get(memberId));
    // A member with a stale epoch has missed a response, so resend its assignment.
    const includeAssignment =
      subscribedTopicNames !== null ||
      memberEpoch !== before.memberEpoch ||
      !sameAssignment(before.assigned, after.assigned);
    const response = heartbeatResponse(after, { heartbeatIntervalMs: this.#intervalOf(group, ctx), includeAssignment });
    const needsVerification = ctx.now >= group.verifyAt;
    if (needsVerification) group.verifyAt = ctx.now + verifyIntervalMs;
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
    const changed = before === undefined || !sameNames(names, before.subscribedTopicNames);
    if (
      changed ||
      rackId !== before.rackId ||
      client.clientId !== before.clientId ||
      client.clientHost !== before.clientHost
    ) {
      const value = { ...client, rackId, subscribedTopicNames: [...names] };
      this.#host.write({ type: 'shareMember', groupId, memberId, value }, ctx);
    }
    return changed;
  }

  #checkTopics(group: ShareGroup, ctx: GroupContext): void {
    const image = this.#host.image();
    const names = group.subscribedTopics();
    if (hashOfTopics(image, names) !== group.metadataHash) this.#groups.bumpEpoch(group, ctx);
    const topics = [...names].flatMap((name) => image.topics.get(name) ?? []);
    const { initialized } = group.partitions;
    if (topics.some(({ id, partitions }) => partitions.size > (initialized.get(id)?.size ?? 0)))
      group.readiness = 'uninitialized';
    else group.readiness = topics.length < names.size ? 'missingTopics' : 'ready';
    group.metadataIsStale = false;
  }

  #mayAssign(group: ShareGroup, ctx: GroupContext): boolean {
    const age = ctx.wall - group.assignmentTimestamp;
    return age < 0 || age >= this.#host.timingsOf(group).assignmentIntervalMs;
  }

  #assign(group: ShareGroup, ctx: GroupContext): void {
    const { groupId, groupEpoch: assignmentEpoch } = group;
    const targets = assignSimple(this.#assignableTopics(group), group.targets);
    for (const memberId of group.members.keys()) {
      const target = targets.get(memberId) ?? noAssignment;
      const before = group.targets.get(memberId);
      if (before !== undefined && sameAssignment(before, target)) continue;
      this.#host.write(
        { type: 'shareTarget', groupId, memberId, value: { topicPartitions: partitionsOf(target) } },
        ctx,
      );
    }
    this.#host.write(
      { type: 'shareTargetEpoch', groupId, value: { assignmentEpoch, assignmentTimestamp: ctx.wall } },
      ctx,
    );
  }

  #assignableTopics(group: ShareGroup): AssignableTopic[] {
    const subscribers = new Map<string, string[]>();
    for (const { memberId, subscribedTopicNames } of group.members.values()) {
      for (const name of subscribedTopicNames) {
        const members = subscribers.get(name) ?? [];
        subscribers.set(name, members);
        members.push(memberId);
      }
    }
    return [...group.partitions.initialized].flatMap(([topicId, partitions]) => {
      const topic = this.#host.image().topics.getById(topicId);
      const members = topic && subscribers.get(topic.name);
      return members === undefined ? [] : [{ topicId, partitions, subscribers: members }];
    });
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

  #armSession(group: ShareGroup, memberId: string, ctx: GroupContext): void {
    const { timers } = this.#host;
    const session = group.sessions.get(memberId) ?? timers.timer((late) => this.#remove(group, memberId, late));
    group.sessions.set(memberId, session);
    timers.arm(session, ctx.now + this.#host.timingsOf(group).sessionTimeoutMs);
  }

  #remove(group: ShareGroup, memberId: string, ctx: GroupContext): void {
    const session = group.sessions.get(memberId);
    if (session !== undefined) this.#host.timers.cancel(session);
    group.sessions.delete(memberId);
    // The member's session can outlive a rollback of its join.
    if (!group.members.has(memberId)) return;
    for (const type of ['shareCurrent', 'shareTarget', 'shareMember'] as const) {
      this.#host.write({ type, groupId: group.groupId, memberId, value: null }, ctx);
    }
    this.#groups.bumpEpoch(group, ctx);
  }
}

function requestProblem({ request, client }: ShareHeartbeatInput): string | undefined {
  const { memberId, memberEpoch, rackId, subscribedTopicNames } = request;
  const texts = [memberId, rackId, client.clientId, ...(subscribedTopicNames ?? [])];
  if (!texts.every((text) => fitsWire(text))) return 'An ID or topic name is longer than 32767 bytes in UTF-8.';
  if (memberId === '') return 'MemberId must not be empty.';
  if (memberEpoch < leaveEpoch) return `MemberEpoch is ${memberEpoch} but must be at least -1.`;
  const lacksTopics = memberEpoch === joinEpoch && (subscribedTopicNames?.length ?? 0) === 0;
  return lacksTopics ? 'SubscribedTopicNames is required when joining a group.' : undefined;
}
