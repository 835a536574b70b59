/**
 * The state machine of a group member with the consumer protocol (KIP-848). The coordinator computes the assignment,
 * and all communication uses ConsumerGroupHeartbeat.
 *
 *   unjoined ─(epoch 0)─▶ stable ─(assignment)─▶ [revoking] ─▶ acknowledging ─▶ stable
 *      ▲                    │
 *      └────── fenced ──────┘
 *
 * Newly assigned partitions can be read immediately, because the coordinator waits for their old owners to revoke them.
 * After a heartbeat gets no response, the member sends its full state, because the lost response may have contained a
 * new assignment.
 */
import type { Backoff, Millis, Random, Uuid } from '@tidelog/base';
import {
  ErrorCode,
  isRetriable,
  type ConsumerGroupHeartbeat,
  type RequestInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import { RetryBackoff } from '../../cluster/core/backoff.ts';
import { assignmentOf, emptyAssignment, pairsOf, sizeOf, without, type Assignment } from './assignment.ts';
import { type MemberIdentity, type MembershipEffect, type MembershipInput } from './membership.ts';

export interface ConsumerMemberOptions extends MemberIdentity {
  /**
   * The member ID. The client generates it (KIP-1082), so that retrying the first heartbeat does not create a second
   * member.
   */
  readonly memberId: Uuid;
  readonly serverAssignor: string | null;
  readonly rebalanceTimeoutMs: Millis;
  readonly random: Random;
  readonly backoff: Backoff;
}

export type ConsumerMemberInput =
  | MembershipInput
  /** The known topic names by ID. Sent after `resolveTopicIds` and after every metadata update. */
  | { readonly kind: 'topicNames'; readonly topics: ReadonlyMap<Uuid, string> }
  | { readonly kind: 'heartbeatResponse'; readonly response: HeartbeatResponse };

export type ConsumerMemberEffect =
  | MembershipEffect
  /**
   * Requests the names of the unknown topic IDs in an assignment. The state machine repeats this effect until they are
   * resolved.
   */
  | { readonly kind: 'resolveTopicIds'; readonly topicIds: readonly Uuid[] }
  | { readonly kind: 'heartbeat'; readonly request: RequestInputOf<typeof ConsumerGroupHeartbeat> };

type HeartbeatResponse = Omit<ResponseOf<typeof ConsumerGroupHeartbeat>, 'guardsFinishedRanges'>;
type Out = ConsumerMemberEffect[];

const joinEpoch = 0;
const leaveEpoch = -1;
/** The epoch with which a static member leaves. The coordinator keeps its assignment for the session timeout. */
const staticLeaveEpoch = -2;

export class ConsumerMember {
  readonly #options: ConsumerMemberOptions;
  readonly #backoff: RetryBackoff;
  #topics: readonly string[] = [];
  #epoch = joinEpoch;
  #owned: Assignment = emptyAssignment;
  #revoking: Assignment | undefined;
  /** The coordinator's target assignment by topic ID. Undefined once it is fully reconciled. */
  #target: ReadonlyMap<Uuid, readonly number[]> | undefined;
  /**
   * True if the last response raised the member epoch. Owned partitions that are missing from the target assignment may
   * then have new owners already, so they are treated as lost instead of being revoked.
   */
  #epochAdvanced = false;
  #names: ReadonlyMap<Uuid, string> = new Map();
  /** True if the next heartbeat must include all fields. */
  #sendsFullState = true;
  /** True if the next heartbeat must report the owned partitions, which acknowledges the assignment. */
  #acknowledges = false;
  #isClosing = false;
  #isLeaving = false;
  #isEnded = false;
  #isRequestInFlight = false;
  #nextHeartbeatAt: Millis = 0;

  constructor(options: ConsumerMemberOptions) {
    this.#options = options;
    this.#backoff = new RetryBackoff(options.random, options.backoff);
  }

  step(input: ConsumerMemberInput, now: Millis, out: Out): void {
    if (this.#isEnded) return;
    this.#take(input, now, out);
    this.#reconcile(now, out);
    if (this.#isClosing && this.#isIdle && !this.#isEnded) return this.#end(ErrorCode.NONE, out);
    if (this.#isEnded || this.#isRequestInFlight || now < this.#nextHeartbeatAt || this.#isIdle) return;
    if (this.#isClosing && this.#revoking === undefined) this.#leave(out);
    else this.#heartbeat(this.#epoch, out);
  }

  nextDeadline(): Millis {
    return this.#isEnded || this.#isRequestInFlight || this.#isIdle ? Infinity : this.#nextHeartbeatAt;
  }

  /** A member joins only once it has a topic. After that, it stays in the group even with an empty subscription. */
  get #isIdle(): boolean {
    return this.#topics.length === 0 && this.#epoch === joinEpoch;
  }

  #take(input: ConsumerMemberInput, now: Millis, out: Out): void {
    switch (input.kind) {
      case 'subscribed':
        this.#topics = [...input.topics].sort();
        this.#sendsFullState = true;
        this.#nextHeartbeatAt = Math.min(this.#nextHeartbeatAt, now);
        return;
      case 'topicNames':
        this.#names = input.topics;
        return;
      case 'closed':
        this.#isClosing = true;
        if (sizeOf(this.#owned) === 0) this.#nextHeartbeatAt = Math.min(this.#nextHeartbeatAt, now);
        return;
      case 'revoked':
        this.#owned = without(this.#owned, this.#revoking ?? emptyAssignment);
        this.#revoking = undefined;
        return this.#acknowledge(now);
      case 'noResponse':
        this.#isRequestInFlight = false;
        this.#sendsFullState = true;
        if (this.#isLeaving) return this.#end(ErrorCode.NONE, out);
        out.push({ kind: 'findCoordinator' });
        return this.#backOff(now);
      case 'heartbeatResponse':
        this.#isRequestInFlight = false;
        return this.#onHeartbeat(input.response, now, out);
      case 'topicsChanged':
      case 'tick':
        return;
    }
  }

  #heartbeat(memberEpoch: number, out: Out): void {
    const { groupId, memberId, instanceId, rackId, rebalanceTimeoutMs, serverAssignor } = this.#options;
    const reportsOwned = this.#sendsFullState || this.#acknowledges;
    const all = { rackId, rebalanceTimeoutMs, serverAssignor, subscribedTopicNames: [...this.#topics] };
    const always = { groupId, memberId, memberEpoch, instanceId, readsFinishedRanges: true };
    const request = { ...always, ...(this.#sendsFullState ? all : {}) };
    this.#sendsFullState = false;
    this.#acknowledges = false;
    this.#isRequestInFlight = true;
    out.push({ kind: 'heartbeat', request: { ...request, topicPartitions: reportsOwned ? this.#ownedById() : null } });
  }

  #ownedById(): { topicId: Uuid; partitions: number[] }[] {
    return Array.from(this.#names, ([topicId, name]) => {
      return { topicId, partitions: [...(this.#owned.get(name) ?? [])] };
    }).filter(({ partitions }) => partitions.length > 0);
  }

  #onHeartbeat(response: HeartbeatResponse, now: Millis, out: Out): void {
    if (this.#isLeaving) return this.#end(ErrorCode.NONE, out);
    if (response.errorCode !== ErrorCode.NONE) return this.#onError(response.errorCode, now, out);
    this.#backoff.reset();
    // A member that became ready to leave while this heartbeat was in flight must not wait for the next one.
    const canLeave = this.#isClosing && this.#revoking === undefined;
    this.#nextHeartbeatAt = canLeave ? now : now + response.heartbeatIntervalMs;
    const { assignment, memberEpoch } = response;
    this.#epochAdvanced = memberEpoch > this.#epoch;
    if (memberEpoch !== this.#epoch) {
      this.#epoch = memberEpoch;
      out.push({ kind: 'identify', memberId: this.#options.memberId, epoch: memberEpoch });
    }
    if (assignment === null) return;
    this.#target = new Map(assignment.topicPartitions.map(({ topicId, partitions }) => [topicId, partitions]));
  }

  /**
   * Moves toward the target assignment. It revokes removed partitions, assigns new ones, and acknowledges the
   * assignment once all its topic IDs are resolved.
   */
  #reconcile(now: Millis, out: Out): void {
    if (this.#isEnded || this.#revoking !== undefined) return;
    if (this.#isClosing) return this.#revoke(this.#owned, out);
    const target = this.#target;
    if (target === undefined) return;
    const known = [...target].flatMap(([topicId, partitions]) => {
      const name = this.#names.get(topicId);
      return name === undefined ? [] : partitions.map((partition) => [name, partition] as const);
    });
    const assigned = assignmentOf(known);
    const moved = without(this.#owned, assigned);
    if (sizeOf(moved) > 0) {
      if (!this.#epochAdvanced) return this.#revoke(moved, out);
      this.#owned = without(this.#owned, moved);
      out.push({ kind: 'lose', partitions: moved });
    }
    const given = without(assigned, this.#owned);
    if (sizeOf(given) > 0) {
      this.#owned = assignmentOf([...pairsOf(this.#owned), ...pairsOf(given)]);
      out.push({ kind: 'own', partitions: given });
    }
    const unknown = [...target.keys()].filter((topicId) => !this.#names.has(topicId));
    if (unknown.length > 0) return void out.push({ kind: 'resolveTopicIds', topicIds: unknown });
    this.#target = undefined;
    this.#acknowledge(now);
  }

  #acknowledge(now: Millis): void {
    this.#acknowledges = true;
    this.#nextHeartbeatAt = Math.min(this.#nextHeartbeatAt, now);
  }

  #onError(errorCode: number, now: Millis, out: Out): void {
    this.#sendsFullState = true;
    // A member whose group was deleted creates it again by rejoining. For a joining member, the same error code means
    // that the group has another type.
    const isGroupDeleted = errorCode === ErrorCode.GROUP_ID_NOT_FOUND && this.#epoch !== joinEpoch;
    switch (isGroupDeleted ? ErrorCode.UNKNOWN_MEMBER_ID : errorCode) {
      case ErrorCode.UNKNOWN_MEMBER_ID:
      case ErrorCode.FENCED_MEMBER_EPOCH:
        this.#epoch = joinEpoch;
        this.#target = undefined;
        this.#loseAll(out);
        return this.#backOff(now);
      case ErrorCode.NOT_COORDINATOR:
      case ErrorCode.COORDINATOR_NOT_AVAILABLE:
        out.push({ kind: 'findCoordinator' });
        return this.#backOff(now);
      // The previous incarnation of this static member has not left the group yet.
      case ErrorCode.UNRELEASED_INSTANCE_ID:
        return this.#backOff(now);
      default:
        if (isRetriable(errorCode)) return this.#backOff(now);
        this.#loseAll(out);
        return this.#end(errorCode, out);
    }
  }

  #revoke(partitions: Assignment, out: Out): void {
    if (sizeOf(partitions) === 0) return;
    this.#revoking = partitions;
    out.push({ kind: 'revoke', partitions });
  }

  #loseAll(out: Out): void {
    if (sizeOf(this.#owned) > 0) out.push({ kind: 'lose', partitions: this.#owned });
    this.#owned = emptyAssignment;
    this.#revoking = undefined;
  }

  #leave(out: Out): void {
    if (this.#epoch === joinEpoch) return this.#end(ErrorCode.NONE, out);
    this.#isLeaving = true;
    this.#sendsFullState = false;
    this.#acknowledges = false;
    this.#heartbeat(this.#options.instanceId === null ? leaveEpoch : staticLeaveEpoch, out);
  }

  #end(errorCode: number, out: Out): void {
    this.#isEnded = true;
    out.push({ kind: 'end', errorCode });
  }

  #backOff(now: Millis): void {
    this.#nextHeartbeatAt = now + this.#backoff.next();
  }
}
