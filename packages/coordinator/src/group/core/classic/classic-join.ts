/**
 * Handles JoinGroup for classic groups. A new dynamic member first receives a member ID (KIP-394). A static member that
 * rejoins with its instance ID replaces the previous member, without a rebalance if nothing changed (KIP-345).
 * Responses are delayed until the join phase ends.
 */
import { unpooledCopy } from '@tidelog/base';
import { checkNameLength, ErrorCode, type JoinGroup, type Rejection, type RequestOf } from '@tidelog/protocol';
import type { Requester } from '../../../runtime/core/step-context.ts';
import { memberEvent } from '../group-events.ts';
import type { GroupHost } from '../group-host.ts';
import type { GroupContext, OnDue } from '../group-timers.ts';
import {
  emptyBytes,
  sameProtocols,
  type ClassicGroup,
  type ClassicMember,
  type ClassicProtocol,
} from './classic-group.ts';
import { memberError } from './classic-membership.ts';
import type { ClassicRebalance } from './classic-rebalance.ts';
import { classicGroupRecord } from './classic-records.ts';
import { currentGeneration, joinError } from './classic-responses.ts';

export type JoinRequest = RequestOf<typeof JoinGroup>;

export interface ClientIdentity {
  readonly clientId: string;
  readonly clientHost: string;
}

export interface JoinInput {
  readonly request: JoinRequest;
  readonly client: ClientIdentity;
  readonly apiVersion: number;
  /** A random UUID, used if the coordinator has to generate a member ID. */
  readonly uuid: string;
  readonly to: Requester;
}

/** The token passed to `ctx.settle()` to be notified when the record that replaces a static member commits or fails. */
export interface StaticReplaced {
  readonly type: 'staticReplaced';
  readonly group: ClassicGroup;
  readonly member: ClassicMember;
  readonly former: ClassicMember;
  readonly to: Requester;
  readonly apiVersion: number;
  readonly formerLeader: string | null;
}

const memberIdRequiredSince = 4;
const skipAssignmentSince = 9;

export class ClassicJoin {
  readonly #host: GroupHost;
  readonly #rebalance: ClassicRebalance;
  /** Static member replacements whose record is not committed yet. */
  readonly #replacing = new Set<StaticReplaced>();

  constructor(host: GroupHost, rebalance: ClassicRebalance) {
    this.#host = host;
    this.#rebalance = rebalance;
  }

  /** Yields the JoinGroup requests that are waiting for a static member replacement to commit. */
  *waiting(): Generator<Requester> {
    for (const { to } of this.#replacing) yield to;
  }

  join(group: ClassicGroup, received: JoinInput, ctx: GroupContext): void {
    const input = {
      ...received,
      request: { ...received.request, protocols: copyProtocols(received.request.protocols) },
    };
    const { request, to } = input;
    const error = this.#check(group, request);
    if (error !== ErrorCode.NONE)
      ctx.replyNow(to, joinError(error, error === ErrorCode.GROUP_MAX_SIZE_REACHED ? '' : request.memberId));
    else if (request.memberId === '') this.#joinNew(group, input, ctx);
    else this.#joinKnown(group, input, ctx);
  }

  #check(group: ClassicGroup, { memberId, protocolType, protocols }: JoinRequest): ErrorCode {
    if (group.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    if (!this.#hasCapacity(group, memberId)) return ErrorCode.GROUP_MAX_SIZE_REACHED;
    if (!group.supportsProtocols(protocolType, protocols)) return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
    return ErrorCode.NONE;
  }

  #hasCapacity(group: ClassicGroup, memberId: string): boolean {
    const maxSize = this.#host.settings.current['group.max.size'];
    const member = group.members.get(memberId);
    if (group.state === 'Empty') return true;
    if (group.state === 'PreparingRebalance') return member?.awaitingJoin !== undefined || group.awaitingJoin < maxSize;
    return member !== undefined || group.members.size < maxSize;
  }

  #joinNew(group: ClassicGroup, input: JoinInput, ctx: GroupContext): void {
    const { request, client, uuid, apiVersion, to } = input;
    const { groupInstanceId, sessionTimeoutMs } = request;
    const memberId = `${groupInstanceId ?? client.clientId}-${uuid}`;
    if (groupInstanceId !== null) {
      const former = group.members.get(group.staticMembers.get(groupInstanceId) ?? '');
      if (former === undefined) this.#add(group, memberId, { input, ctx });
      else this.#replaceStatic(group, { former, memberId, input }, ctx);
    } else if (apiVersion >= memberIdRequiredSince) {
      this.#rebalance.addPending(group, memberId, { timeoutMs: sessionTimeoutMs, ctx });
      ctx.replyNow(to, joinError(ErrorCode.MEMBER_ID_REQUIRED, memberId));
    } else {
      this.#add(group, memberId, { input, ctx });
    }
  }

  #joinKnown(group: ClassicGroup, input: JoinInput, ctx: GroupContext): void {
    const { request, to } = input;
    const { memberId, groupInstanceId, protocols } = request;
    const pending = group.pendingJoins.get(memberId);
    if (pending !== undefined && groupInstanceId === null) {
      this.#host.timers.cancel(pending);
      return this.#add(group, memberId, { input, ctx });
    }
    const error = memberError(group, memberId, groupInstanceId);
    const member = group.members.get(memberId);
    if (member === undefined || error !== ErrorCode.NONE) return ctx.replyNow(to, joinError(error, memberId));
    const unchanged = sameProtocols(member.protocols, protocols);
    const isSettled =
      unchanged && (group.state === 'CompletingRebalance' || (group.state === 'Stable' && !group.isLeader(memberId)));
    if (!isSettled) return this.#update(group, member, { input, ctx });
    this.#rebalance.armSession(group, member, ctx);
    ctx.reply(to, currentGeneration(group)(member));
  }

  #add(group: ClassicGroup, memberId: string, { input, ctx }: { input: JoinInput; ctx: GroupContext }): void {
    const { request, client, to } = input;
    const { groupInstanceId, rebalanceTimeoutMs, sessionTimeoutMs, protocols, protocolType } = request;
    const onDue: OnDue = (timerCtx) => this.#rebalance.expire(group, memberId, timerCtx);
    const member: ClassicMember = {
      memberId,
      groupInstanceId,
      ...client,
      rebalanceTimeoutMs: rebalanceTimeoutMs < 0 ? sessionTimeoutMs : rebalanceTimeoutMs,
      sessionTimeoutMs,
      protocols,
      assignment: emptyBytes,
      awaitingJoin: to,
      awaitingSync: undefined,
      isNew: true,
      session: this.#host.timers.timer(onDue),
    };
    group.protocolType = protocolType;
    if (group.state === 'PreparingRebalance' && group.previousState === 'Empty') group.newMemberAdded = true;
    ctx.report(memberEvent(group, member, 'joined'));
    group.add(member);
    this.#rebalance.armSession(group, member, ctx);
    this.#rebalance.rebalanceOrCompleteJoin(group, ctx);
  }

  #update(group: ClassicGroup, member: ClassicMember, { input, ctx }: { input: JoinInput; ctx: GroupContext }): void {
    this.#applyRequest(group, member, input);
    if (group.state !== 'PreparingRebalance') ctx.report(memberEvent(group, member, 'rejoined', input.request.reason));
    // The client has retried a JoinGroup that is still pending, so fail the earlier request.
    if (member.awaitingJoin !== undefined) {
      ctx.replyNow(member.awaitingJoin, joinError(ErrorCode.REBALANCE_IN_PROGRESS, member.memberId));
    }
    group.awaitJoin(member, input.to);
    this.#rebalance.armSession(group, member, ctx);
    this.#rebalance.rebalanceOrCompleteJoin(group, ctx);
  }

  #applyRequest(group: ClassicGroup, member: ClassicMember, { request }: JoinInput): void {
    const { rebalanceTimeoutMs, sessionTimeoutMs, protocols } = request;
    member.rebalanceTimeoutMs = rebalanceTimeoutMs < 0 ? sessionTimeoutMs : rebalanceTimeoutMs;
    member.sessionTimeoutMs = sessionTimeoutMs;
    group.setProtocols(member, protocols);
  }

  /** Replaces a static member that rejoined without a member ID. Its previous member ID is fenced from now on. */
  #replaceStatic(
    group: ClassicGroup,
    { former, memberId, input }: { former: ClassicMember; memberId: string; input: JoinInput },
    ctx: GroupContext,
  ): void {
    const { client, to, apiVersion } = input;
    const formerLeader = group.leaderId;
    ctx.report(memberEvent(group, former, 'replaced'));
    const member = this.#swapMember(group, former, { ...client, memberId }, ctx);
    this.#applyRequest(group, member, input);
    this.#rebalance.armSession(group, member, ctx);
    if (group.state === 'Stable' && group.selectProtocol() === group.protocolName) {
      ctx.append(classicGroupRecord(group));
      const token: StaticReplaced = { type: 'staticReplaced', group, member, former, to, apiVersion, formerLeader };
      this.#replacing.add(token);
      return ctx.settle(token);
    }
    group.awaitJoin(member, to);
    this.#rebalance.rebalanceOrCompleteJoin(group, ctx);
  }

  #swapMember(
    group: ClassicGroup,
    former: ClassicMember,
    identity: ClientIdentity & { readonly memberId: string },
    ctx: GroupContext,
  ): ClassicMember {
    const { timers } = this.#host;
    if (former.awaitingJoin !== undefined) {
      ctx.replyNow(former.awaitingJoin, joinError(ErrorCode.FENCED_INSTANCE_ID, former.memberId));
    }
    if (former.awaitingSync !== undefined) {
      ctx.replyNow(former.awaitingSync, {
        errorCode: ErrorCode.FENCED_INSTANCE_ID,
        protocolType: null,
        protocolName: null,
        assignment: emptyBytes,
      });
    }
    timers.cancel(former.session);
    const wasLeader = group.isLeader(former.memberId);
    const wasUnsynced = group.pendingSyncs.has(former.memberId);
    group.remove(former);
    const member: ClassicMember = {
      ...former,
      ...identity,
      awaitingJoin: undefined,
      awaitingSync: undefined,
      session: timers.timer((timerCtx) => this.#rebalance.expire(group, identity.memberId, timerCtx)),
    };
    group.add(member);
    if (wasLeader) group.leaderId = member.memberId;
    if (wasUnsynced) group.pendingSyncs.add(member.memberId);
    return member;
  }

  /** Completes a static member replacement. If the record could not be written, restores the previous member. */
  replaced(token: StaticReplaced, error: ErrorCode, ctx: GroupContext): void {
    const { group, member, former, to, apiVersion, formerLeader } = token;
    this.#replacing.delete(token);
    if (error !== ErrorCode.NONE) {
      if (group.members.get(member.memberId) === member) this.#restore(group, { member, former }, ctx);
      return ctx.replyNow(to, joinError(error, member.memberId));
    }
    const isLeader = group.isLeader(member.memberId);
    const skipAssignment = isLeader && apiVersion >= skipAssignmentSince;
    ctx.replyNow(to, {
      errorCode: ErrorCode.NONE,
      generationId: group.generationId,
      protocolType: group.protocolType,
      protocolName: group.protocolName,
      // If the request version has no SkipAssignment field, name the old member ID as the leader. The client then
      // believes that it is a follower and does not compute an assignment.
      leader: (isLeader && !skipAssignment ? formerLeader : group.leaderId) ?? '',
      skipAssignment,
      memberId: member.memberId,
      members: skipAssignment ? group.membersForLeader() : [],
    });
  }

  #restore(
    group: ClassicGroup,
    { member, former }: { member: ClassicMember; former: ClassicMember },
    ctx: GroupContext,
  ): void {
    const wasLeader = group.isLeader(member.memberId);
    this.#host.timers.cancel(member.session);
    group.remove(member);
    former.awaitingJoin = undefined;
    former.awaitingSync = undefined;
    group.add(former);
    if (wasLeader) group.leaderId = former.memberId;
    this.#rebalance.armSession(group, former, ctx);
  }
}

/** Checks every name that the group stores from this request. */
export function checkJoinNames({ request, client }: JoinInput): Rejection | undefined {
  const protocolNames = request.protocols.map(({ name }) => name);
  return (
    checkNameLength('member ID', request.memberId) ??
    checkNameLength('group instance ID', request.groupInstanceId) ??
    checkNameLength('client ID', client.clientId) ??
    checkNameLength('protocol type', request.protocolType) ??
    checkNameLength('protocol name', protocolNames)
  );
}

/**
 * Copies the protocols so that the group does not retain the request buffer. Drops duplicate protocol names, because
 * they would inflate the group's count of members that support each protocol.
 */
export function copyProtocols(protocols: readonly ClassicProtocol[]): ClassicProtocol[] {
  const copies = new Map<string, ClassicProtocol>();
  for (const { name, metadata } of protocols) {
    if (!copies.has(name)) copies.set(name, { name, metadata: unpooledCopy(metadata) });
  }
  return [...copies.values()];
}
