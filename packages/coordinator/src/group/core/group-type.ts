/**
 * The interface that each type of group implements, like Kafka's `Group`. Code that handles groups of any type goes
 * through it and does not test `kind`. The APIs that exist for only one type, such as ConsumerGroupHeartbeat, are not
 * part of it.
 */
import type { ErrorCode } from '@tidelog/protocol';
import type { Requester } from '../../runtime/core/step-context.ts';
import type { JoinInput } from './classic/classic-join.ts';
import type { HeartbeatRequest, LeaveRequest, LeaveResponse, SyncRequest } from './classic/classic-membership.ts';
import type { Group } from './group-host.ts';
import type { CommitInput, FetchInput } from './group-inputs.ts';
import type { CommittedOffset } from './group-records.ts';
import type { GroupContext } from './group-timers.ts';
import type { AssignedPartitions, Assignment } from './modern/assignment.ts';

export interface GroupType<G extends Group = Group> {
  readonly classicApis: ClassicApis<G>;
  readonly offsetRules: OffsetRules<G>;
  summarize(group: G): GroupSummary;
  members(group: G): MemberSummary[];
  /** Estimates the memory of the group's members, for `group_members` in `max.state.bytes`. */
  membersBytes(group: G): number;
  /**
   * Estimates the memory of the state that other coordinators keep for the group, for `groups` in `max.state.bytes`.
   * A group with such state does not expire, and the state must be deleted before the group.
   */
  externalStateBytes?(group: G): number;
  /** Deletes an empty group, and writes its tombstones. */
  delete(group: G, ctx: GroupContext): void;
  /** Makes the group consistent if the log had a gap. Called before `loaded`. Returns true if it wrote records. */
  repair?(group: G, ctx: GroupContext): boolean;
  /** Called when the shard has replayed its log. */
  loaded(group: G, ctx: GroupContext): void;
  /** Called after a rollback. */
  reverted?(group: G, ctx: GroupContext): void;
  /** Called when topics were created or deleted, or their partitions changed. */
  topicsChanged?(group: G, ctx: GroupContext): void;
  /** Called when the shard closes. Returns the group's pending requests. */
  unload?(group: G): Iterable<Requester>;
}

/** Returns the implementation for a group's type. */
export type TypeOf = (group: Group) => GroupType;

export interface GroupSummary {
  readonly protocolType: string;
  /** The generation of a classic group, and otherwise the group epoch. */
  readonly epoch: number;
}

export interface MemberSummary {
  readonly memberId: string;
  readonly clientId: string;
  readonly clientHost: string;
  /** Undefined if the member's assignment is not in the consumer protocol's format. */
  readonly assigned: Assignment | AssignedPartitions | undefined;
  /** True if the rebalance in progress cannot complete until this member responds. */
  readonly isAwaited: boolean;
}

/** How a group responds to JoinGroup, SyncGroup, Heartbeat and LeaveGroup. */
export interface ClassicApis<G> {
  join(group: G, input: JoinInput, ctx: GroupContext): void;
  sync(group: G, input: { readonly request: SyncRequest; readonly to: Requester }, ctx: GroupContext): void;
  heartbeat(group: G, request: HeartbeatRequest, ctx: GroupContext): ErrorCode;
  leave(group: G, members: LeaveRequest['members'], ctx: GroupContext): LeaveResponse;
  /** Returns true if a JoinGroup with this member ID, which no member has yet, would add a member. */
  acceptsMemberId(group: G, memberId: string): boolean;
  /** Returns the number of bytes that a SyncGroup request would add to the group. */
  syncGrowth?(group: G, request: SyncRequest): number;
}

/** Returns the start of an offset's retention period, or undefined if it has not started. */
export type ExpiresFrom = (topic: string, offset: CommittedOffset) => number | undefined;

/** Which offset requests a group allows, and when its offsets expire. */
export interface OffsetRules<G> {
  /** Returns the error for a whole commit, or NONE. */
  commitError(group: G, input: CommitInput): ErrorCode;
  /** Returns true if the commit must be rejected for this partition only. */
  isStaleAt?(group: G, input: CommitInput, at: { readonly topicId: string; readonly partition: number }): boolean;
  committed?(group: G, memberId: string, ctx: GroupContext): void;
  fetchError(group: G, input: FetchInput): ErrorCode;
  /** Returns the topics whose offsets are in use, or the error for an OffsetDelete request. */
  protectedTopics(group: G): ReadonlySet<string> | ErrorCode;
  expiresFrom(group: G): ExpiresFrom;
}
