/** Handles SyncGroup, Heartbeat and LeaveGroup for classic groups. */
import { unpooledCopy } from '@tidelog/base';
import {
  ErrorCode,
  type Heartbeat,
  type LeaveGroup,
  type RequestOf,
  type ResponseInputOf,
  type SyncGroup,
} from '@tidelog/protocol';
import type { Requester } from '../../../runtime/core/step-context.ts';
import { memberEvent, rebalanceEvent } from '../group-events.ts';
import type { GroupContext } from '../group-timers.ts';
import type { ClassicGroup } from './classic-group.ts';
import type { ClassicRebalance } from './classic-rebalance.ts';
import { classicGroupRecord } from './classic-records.ts';
import { syncError, syncResponse } from './classic-responses.ts';

export type SyncRequest = RequestOf<typeof SyncGroup>;
export type HeartbeatRequest = RequestOf<typeof Heartbeat>;
export type LeaveRequest = RequestOf<typeof LeaveGroup>;
export type LeaveResponse = ResponseInputOf<typeof LeaveGroup>;
type Leaving = LeaveRequest['members'][number];

/** The token passed to `ctx.settle()` to be notified when the record with the leader's assignment commits or fails. */
export interface AssignmentWritten {
  readonly type: 'assignmentWritten';
  readonly group: ClassicGroup;
  readonly generationId: number;
  readonly assignments: ReadonlyMap<string, Buffer>;
}

/** Validates a member ID and instance ID. Returns NONE, UNKNOWN_MEMBER_ID or FENCED_INSTANCE_ID. */
export function memberError(group: ClassicGroup, memberId: string, groupInstanceId: string | null): ErrorCode {
  if (groupInstanceId !== null) {
    const current = group.staticMembers.get(groupInstanceId);
    if (current === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    if (current !== memberId) return ErrorCode.FENCED_INSTANCE_ID;
  }
  return group.members.has(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
}

interface MemberClaim {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly generationId: number;
}

function claimError(group: ClassicGroup, { memberId, groupInstanceId, generationId }: MemberClaim): ErrorCode {
  if (group.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  const error = memberError(group, memberId, groupInstanceId);
  if (error !== ErrorCode.NONE) return error;
  return generationId === group.generationId ? ErrorCode.NONE : ErrorCode.ILLEGAL_GENERATION;
}

export class ClassicMembership {
  readonly #rebalance: ClassicRebalance;

  constructor(rebalance: ClassicRebalance) {
    this.#rebalance = rebalance;
  }

  sync(group: ClassicGroup, { request, to }: { request: SyncRequest; to: Requester }, ctx: GroupContext): void {
    const error = syncRejection(group, request);
    const member = group.members.get(request.memberId);
    if (error !== ErrorCode.NONE || member === undefined) return ctx.replyNow(to, syncError(error));
    if (group.state === 'Stable') {
      this.#rebalance.synced(group, member, ctx);
      return ctx.reply(to, syncResponse(group, member.assignment));
    }
    if (member.awaitingSync !== undefined)
      ctx.replyNow(member.awaitingSync, syncError(ErrorCode.REBALANCE_IN_PROGRESS));
    member.awaitingSync = to;
    this.#rebalance.synced(group, member, ctx);
    if (!group.isLeader(member.memberId)) return;
    const assignments = new Map(
      request.assignments.map(({ memberId, assignment }) => [memberId, unpooledCopy(assignment)]),
    );
    ctx.append(classicGroupRecord(group, assignments));
    const { generationId } = group;
    const token: AssignmentWritten = { type: 'assignmentWritten', group, generationId, assignments };
    ctx.settle(token);
  }

  /**
   * Called when the assignment record commits or fails. A failure starts a new rebalance. Does nothing if another
   * rebalance has started in the meantime.
   */
  assignmentWritten(written: AssignmentWritten, error: ErrorCode, ctx: GroupContext): void {
    const { group, generationId, assignments } = written;
    if (group.state !== 'CompletingRebalance' || group.generationId !== generationId) return;
    if (error === ErrorCode.NONE) return this.#rebalance.propagateAssignment(group, assignments, ctx);
    this.#rebalance.failSyncs(group, error, ctx);
    ctx.report(rebalanceEvent(group, 'the coordinator could not store the assignment'));
    this.#rebalance.prepareRebalance(group, ctx);
  }

  heartbeat(group: ClassicGroup, request: HeartbeatRequest, ctx: GroupContext): ErrorCode {
    const error = claimError(group, request);
    const member = group.members.get(request.memberId);
    if (error !== ErrorCode.NONE || member === undefined) return error;
    if (group.state === 'Empty') return ErrorCode.UNKNOWN_MEMBER_ID;
    this.#rebalance.armSession(group, member, ctx);
    return group.state === 'PreparingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
  }

  leave(group: ClassicGroup, members: readonly Leaving[], ctx: GroupContext): LeaveResponse {
    const results = members.map(({ memberId, groupInstanceId, reason }) => {
      const isKnown = group.state !== 'Dead';
      const errorCode = isKnown
        ? this.#leaveOne(group, { memberId, groupInstanceId, reason }, ctx)
        : ErrorCode.UNKNOWN_MEMBER_ID;
      return { memberId, groupInstanceId, errorCode };
    });
    return { errorCode: ErrorCode.NONE, members: results };
  }

  #leaveOne(group: ClassicGroup, { memberId, groupInstanceId, reason }: Leaving, ctx: GroupContext): ErrorCode {
    if (groupInstanceId === null && group.pendingJoins.has(memberId)) {
      this.#rebalance.removePending(group, memberId, ctx);
      return ErrorCode.NONE;
    }
    // An admin client identifies a static member by its instance ID only.
    const id = memberId === '' ? (group.staticMembers.get(groupInstanceId ?? '') ?? '') : memberId;
    const error = memberError(group, id, groupInstanceId);
    const member = group.members.get(id);
    if (error !== ErrorCode.NONE || member === undefined) return error;
    ctx.report(memberEvent(group, member, 'left', reason));
    this.#rebalance.removeMember(group, member, ctx);
    return ErrorCode.NONE;
  }
}

function syncRejection(group: ClassicGroup, request: SyncRequest): ErrorCode {
  const error = claimError(group, request);
  if (error !== ErrorCode.NONE) return error;
  const { protocolType, protocolName } = request;
  const differs =
    (protocolType !== null && protocolType !== group.protocolType) ||
    (protocolName !== null && protocolName !== group.protocolName);
  if (differs) return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
  if (group.state === 'Empty') return ErrorCode.UNKNOWN_MEMBER_ID;
  return group.state === 'PreparingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
}
