/**
 * The state machine of a classic group member. It joins the group, computes the assignment if it is the leader, and
 * sends heartbeats independently of message handlers.
 *
 *             ┌─────────── rebalance, subscription change, fencing ─────────────┐
 *             ▼                                                                 │
 *   unjoined ─(JoinGroup)─▶ joining ─▶ [leader: assigning] ─▶ syncing ─────▶ stable ─(Heartbeat)─▶ stable
 *
 * An eager member revokes all partitions before it rejoins. A cooperative member reports its owned partitions, revokes
 * those that the leader moves, and rejoins so that others can get them (KIP-429). At most one request is in flight.
 */
import type { Backoff, Millis, Random } from '@tidelog/base';
import {
  ErrorCode,
  isRetriable,
  type Heartbeat,
  type JoinGroup,
  type LeaveGroup,
  type RequestInputOf,
  type ResponseOf,
  type SyncGroup,
} from '@tidelog/protocol';
import { RetryBackoff } from '../../cluster/core/backoff.ts';
import { assignmentOf, emptyAssignment, pairsOf, sizeOf, without, type Assignment } from './assignment.ts';
import type {
  Assignor,
  MemberSubscription,
  PartitionCounts,
  RawAssignor,
  RawSubscription,
} from './assignors/assignor.ts';
import { type MemberIdentity, type MembershipEffect, type MembershipInput } from './membership.ts';
import {
  encodeAssignment,
  decodeAssignment,
  noOwnedPartitions,
  encodeSubscription,
  decodeSubscription,
} from './subscription-bytes.ts';

export interface ClassicMemberOptions extends MemberIdentity {
  /** The assignors in order of preference. They must be all eager or all cooperative. */
  readonly assignors: readonly (Assignor | RawAssignor)[];
  readonly sessionTimeoutMs: Millis;
  readonly rebalanceTimeoutMs: Millis;
  readonly heartbeatIntervalMs: Millis;
  readonly random: Random;
  readonly backoff: Backoff;
}

export type ClassicMemberInput =
  | MembershipInput
  | { readonly kind: 'joined'; readonly response: ResponseOf<typeof JoinGroup> }
  /**
   * The response to the `fetchMetadata` effect: the partition count of each topic, or 0 if the topic does not exist.
   */
  | { readonly kind: 'metadataFetched'; readonly partitions: PartitionCounts }
  /** The response to the `runAssignor` effect: the encoded assignments by member ID. */
  | { readonly kind: 'assignorResult'; readonly assignments: ReadonlyMap<string, Buffer> }
  | { readonly kind: 'synced'; readonly response: ResponseOf<typeof SyncGroup> }
  | { readonly kind: 'heartbeatResponse'; readonly response: ResponseOf<typeof Heartbeat> }
  | { readonly kind: 'left'; readonly response: ResponseOf<typeof LeaveGroup> };

export type ClassicMemberEffect =
  | MembershipEffect
  | { readonly kind: 'fail'; readonly error: unknown }
  | { readonly kind: 'join'; readonly request: RequestInputOf<typeof JoinGroup> }
  | { readonly kind: 'fetchMetadata'; readonly topics: readonly string[] }
  | RunAssignorEffect
  | { readonly kind: 'sync'; readonly request: RequestInputOf<typeof SyncGroup> }
  | { readonly kind: 'heartbeat'; readonly request: RequestInputOf<typeof Heartbeat> }
  /** Cancels the in-flight request, which then counts as failed. */
  | { readonly kind: 'abandon' }
  | { readonly kind: 'leave'; readonly request: RequestInputOf<typeof LeaveGroup> };

/** Tells the session to run a RawAssignor. */
interface RunAssignorEffect {
  readonly kind: 'runAssignor';
  readonly assignor: RawAssignor;
  readonly members: readonly RawSubscription[];
  readonly topics: readonly string[];
}

type Joined = ResponseOf<typeof JoinGroup>;
type Out = ClassicMemberEffect[];

const noGeneration = -1;

export class ClassicMember {
  readonly #options: ClassicMemberOptions;
  readonly #backoff: RetryBackoff;
  readonly #isCooperative: boolean;
  #topics: readonly string[] = [];
  /** True once the subscription is known. The member then joins, even if the subscription is empty. */
  #isSubscribed = false;
  /** The topics sent in the last JoinGroup request. */
  #named: readonly string[] = [];
  #memberId = '';
  #generationId = noGeneration;
  #owned: Assignment = emptyAssignment;
  /**
   * The partitions that the member reported as owned in its last JoinGroup request. The leader assigns them to no other
   * member in that generation.
   */
  #claimed: Assignment = emptyAssignment;
  /** The previous assignment, which the sticky assignor sends as user data. */
  #before = noOwnedPartitions;
  /** The partitions being revoked. The member does not rejoin until their handlers finish. */
  #revoking: Assignment | undefined;
  #mustJoin = true;
  /** True once the member has received its assignment for the current generation. */
  #isSynced = false;
  #isClosing = false;
  #isLeaving = false;
  #isEnded = false;
  #isRequestInFlight = false;
  #backoffUntil: Millis = 0;
  #nextHeartbeatAt: Millis = Infinity;
  /** The JoinGroup response, kept until the SyncGroup request is sent. */
  #leading: Joined | undefined;
  /**
   * The partition counts from which this member, as group leader, computed the last assignment. They are used to detect
   * new partitions.
   */
  #assignedCounts: PartitionCounts | undefined;

  constructor(options: ClassicMemberOptions) {
    this.#options = options;
    this.#isCooperative = options.assignors.every(({ protocol }) => protocol === 'cooperative');
    this.#backoff = new RetryBackoff(options.random, options.backoff);
  }

  step(input: ClassicMemberInput, now: Millis, out: Out): void {
    if (this.#isEnded) return;
    try {
      this.#take(input, now, out);
      this.#advance(now, out);
    } catch (error) {
      // Assignors are application code. Their errors must stop the consumer, not the process.
      this.#isEnded = true;
      out.push({ kind: 'fail', error });
    }
  }

  nextDeadline(): Millis {
    if (this.#isEnded || this.#isRequestInFlight) return Infinity;
    const waitsForHandlers = this.#revoking !== undefined;
    if ((this.#mustJoin || this.#isClosing) && !waitsForHandlers)
      return this.#isSubscribed ? this.#backoffUntil : Infinity;
    return Math.max(this.#backoffUntil, this.#nextHeartbeatAt);
  }

  #take(input: ClassicMemberInput, now: Millis, out: Out): void {
    switch (input.kind) {
      case 'subscribed':
        if (!isSameSet(input.topics, this.#topics)) this.#mustJoin = true;
        this.#topics = input.topics;
        this.#isSubscribed = true;
        return;
      case 'topicsChanged':
        if (this.#assignedCounts !== undefined && hasChanged(this.#assignedCounts, input.partitions))
          this.#mustJoin = true;
        return;
      case 'closed':
        this.#isClosing = true;
        if (this.#isRequestInFlight) out.push({ kind: 'abandon' });
        return;
      case 'revoked':
        this.#owned = without(this.#owned, this.#revoking ?? emptyAssignment);
        this.#revoking = undefined;
        return;
      case 'noResponse':
        this.#isRequestInFlight = false;
        this.#leading = undefined;
        // If the member has not received its assignment yet, it must rejoin. Otherwise it would stay in the group
        // forever without one.
        if (!this.#isSynced) this.#mustJoin = true;
        if (this.#isLeaving) return this.#end(ErrorCode.NONE, out);
        if (this.#isClosing) {
          // Only the heartbeats back off, so that the member leaves as soon as its partitions are revoked.
          this.#nextHeartbeatAt = now + this.#backoff.next();
          return;
        }
        out.push({ kind: 'findCoordinator' });
        return this.#backOff(now);
      case 'joined':
        this.#isRequestInFlight = false;
        return this.#onJoined(input.response, now, out);
      case 'metadataFetched':
        this.#isRequestInFlight = false;
        return this.#assign(input.partitions, out);
      case 'assignorResult':
        this.#isRequestInFlight = false;
        return this.#sync(input.assignments, out);
      case 'synced':
        this.#isRequestInFlight = false;
        return this.#onSynced(input.response, now, out);
      case 'heartbeatResponse':
        this.#isRequestInFlight = false;
        return this.#onHeartbeat(input.response.errorCode, now, out);
      case 'left':
        return this.#end(ErrorCode.NONE, out);
      case 'tick':
        return;
    }
  }

  /** Sends the next request to the coordinator if none is in flight and the backoff has elapsed. */
  #advance(now: Millis, out: Out): void {
    if (this.#isEnded) return;
    if (this.#isClosing || (this.#mustJoin && !this.#isCooperative)) this.#revoke(this.#owned, out);
    if (this.#isRequestInFlight || now < this.#backoffUntil) return;
    const isFree = this.#revoking === undefined;
    if (this.#isClosing && isFree) return this.#leave(out);
    if (this.#mustJoin && isFree && this.#isSubscribed) return this.#join(out);
    if (this.#generationId === noGeneration || now < this.#nextHeartbeatAt) return;
    const { groupId, instanceId: groupInstanceId } = this.#options;
    const request = { groupId, generationId: this.#generationId, memberId: this.#memberId, groupInstanceId };
    this.#send({ kind: 'heartbeat', request }, out);
  }

  #send(effect: ClassicMemberEffect, out: Out): void {
    this.#isRequestInFlight = true;
    out.push(effect);
  }

  #join(out: Out): void {
    const { groupId, instanceId, rackId, sessionTimeoutMs, rebalanceTimeoutMs, assignors } = this.#options;
    const subscription = { topics: this.#topics, owned: this.#owned, generationId: this.#generationId, rackId };
    this.#claimed = this.#owned;
    this.#named = this.#topics;
    const request = {
      groupId,
      memberId: this.#memberId,
      groupInstanceId: instanceId,
      sessionTimeoutMs,
      rebalanceTimeoutMs,
      protocolType: 'consumer',
      protocols: assignors.map((one) => {
        if ('assignRaw' in one) return { name: one.name, metadata: one.encodeSubscription(this.#topics) };
        return {
          name: one.name,
          metadata: encodeSubscription(subscription, one.usesStickyUserData ? this.#before : undefined),
        };
      }),
    };
    this.#send({ kind: 'join', request }, out);
  }

  #onJoined(response: Joined, now: Millis, out: Out): void {
    if (response.errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
      this.#memberId = response.memberId;
      return;
    }
    if (response.errorCode !== ErrorCode.NONE) return this.#onError(response.errorCode, now, out);
    // If the member missed a generation, treat its partitions as lost, because another member may have owned them in
    // between.
    if (response.generationId !== this.#generationId + 1) this.#loseAll(out);
    this.#mustJoin = !isSameSet(this.#named, this.#topics);
    this.#isSynced = false;
    this.#memberId = response.memberId;
    this.#generationId = response.generationId;
    this.#leading = response;
    this.#assignedCounts = undefined;
    if (response.leader !== response.memberId) return this.#sync(new Map(), out);
    const topics = new Set(response.members.flatMap(({ metadata }) => decodeSubscription(metadata).topics));
    this.#send({ kind: 'fetchMetadata', topics: [...topics].sort() }, out);
  }

  /** Computes the group's assignment. Runs only on the group leader. */
  #assign(partitions: PartitionCounts, out: Out): void {
    const joined = this.#leading;
    if (joined === undefined) return;
    this.#assignedCounts = partitions;
    // A returning static leader keeps the existing assignment (KIP-814).
    if (joined.skipAssignment) return this.#sync(new Map(), out);
    const assignor = this.#options.assignors.find(({ name }) => name === joined.protocolName);
    if (assignor !== undefined && 'assignRaw' in assignor) {
      const members = joined.members.map(({ memberId, metadata: subscription }) => ({ memberId, subscription }));
      const topics = [...partitions].flatMap(([name, count]) => (count > 0 ? [name] : []));
      return this.#send({ kind: 'runAssignor', assignor, members, topics }, out);
    }
    const subscribers = joined.members.map(
      ({ memberId, groupInstanceId: instanceId, metadata }): MemberSubscription => {
        return { memberId, instanceId, ...decodeSubscription(metadata, assignor?.usesStickyUserData) };
      },
    );
    const assignments = assignor?.assign(subscribers, partitions) ?? new Map<string, Assignment>();
    this.#sync(new Map(Array.from(assignments, ([memberId, share]) => [memberId, encodeAssignment(share)])), out);
  }

  #sync(encoded: ReadonlyMap<string, Buffer>, out: Out): void {
    const { groupId, instanceId: groupInstanceId } = this.#options;
    const { protocolType = null, protocolName = null } = this.#leading ?? {};
    const assignments = Array.from(encoded, ([memberId, assignment]) => ({ memberId, assignment }));
    const identity = { groupId, generationId: this.#generationId, memberId: this.#memberId, groupInstanceId };
    const request = { ...identity, protocolType, protocolName, assignments, readsFinishedRanges: true };
    this.#leading = undefined;
    this.#send({ kind: 'sync', request }, out);
  }

  #onSynced({ errorCode, assignment }: ResponseOf<typeof SyncGroup>, now: Millis, out: Out): void {
    const assigned = decodeAssignment(assignment);
    if (errorCode !== ErrorCode.NONE || assigned === undefined) {
      this.#mustJoin = true;
      return this.#onError(errorCode || ErrorCode.INCONSISTENT_GROUP_PROTOCOL, now, out);
    }
    this.#isSynced = true;
    this.#before = { owned: assigned, generationId: this.#generationId };
    this.#backoff.reset();
    this.#nextHeartbeatAt = now + this.#options.heartbeatIntervalMs;
    out.push({ kind: 'identify', memberId: this.#memberId, epoch: this.#generationId });
    const moved = without(this.#owned, assigned);
    const given = without(assigned, this.#owned);
    this.#owned = assignmentOf([...pairsOf(this.#owned), ...pairsOf(assigned)]);
    // If the member claimed partitions in JoinGroup that were not assigned to it, rejoin without those claims, so that
    // other members can get the partitions. Do this even if the member has lost the partitions since, because the
    // leader still saw the claims.
    if (sizeOf(without(this.#claimed, assigned)) > 0) this.#mustJoin = true;
    if (sizeOf(moved) > 0) this.#revoke(moved, out);
    if (sizeOf(given) > 0) out.push({ kind: 'own', partitions: given });
  }

  #onHeartbeat(errorCode: number, now: Millis, out: Out): void {
    if (errorCode !== ErrorCode.NONE) return this.#onError(errorCode, now, out);
    this.#backoff.reset();
    this.#nextHeartbeatAt = now + this.#options.heartbeatIntervalMs;
  }

  #onError(errorCode: number, now: Millis, out: Out): void {
    switch (errorCode) {
      case ErrorCode.REBALANCE_IN_PROGRESS:
        this.#nextHeartbeatAt = now + this.#options.heartbeatIntervalMs;
        this.#mustJoin = true;
        return;
      case ErrorCode.UNKNOWN_MEMBER_ID:
        this.#memberId = '';
        return this.#forget(out);
      case ErrorCode.ILLEGAL_GENERATION:
        return this.#forget(out);
      case ErrorCode.NOT_COORDINATOR:
      case ErrorCode.COORDINATOR_NOT_AVAILABLE:
        out.push({ kind: 'findCoordinator' });
        return this.#backOff(now);
      default:
        if (isRetriable(errorCode)) return this.#backOff(now);
        this.#loseAll(out);
        return this.#end(errorCode, out);
    }
  }

  /** Resets the generation after the member was fenced. Its partitions may already belong to other members. */
  #forget(out: Out): void {
    this.#generationId = noGeneration;
    this.#nextHeartbeatAt = Infinity;
    this.#loseAll(out);
    this.#mustJoin = true;
  }

  #revoke(partitions: Assignment, out: Out): void {
    if (this.#revoking !== undefined || sizeOf(partitions) === 0) return;
    this.#revoking = partitions;
    out.push({ kind: 'revoke', partitions });
  }

  #loseAll(out: Out): void {
    if (sizeOf(this.#owned) > 0) out.push({ kind: 'lose', partitions: this.#owned });
    this.#owned = emptyAssignment;
    this.#revoking = undefined;
  }

  #leave(out: Out): void {
    const { groupId, instanceId } = this.#options;
    // A static member does not leave, so that it keeps its assignment until the session times out (KIP-345).
    if (this.#memberId === '' || instanceId !== null) return this.#end(ErrorCode.NONE, out);
    this.#isLeaving = true;
    const members = [{ memberId: this.#memberId, groupInstanceId: null, reason: 'the consumer was closed' }];
    this.#send({ kind: 'leave', request: { groupId, members } }, out);
  }

  #end(errorCode: number, out: Out): void {
    this.#isEnded = true;
    out.push({ kind: 'end', errorCode });
  }

  #backOff(now: Millis): void {
    this.#backoffUntil = now + this.#backoff.next();
  }
}

function isSameSet(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((topic) => b.includes(topic));
}

/** Returns true if the partition count of an assigned topic has changed. Topics missing from `now` are ignored. */
function hasChanged(shared: PartitionCounts, now: PartitionCounts): boolean {
  return [...now].some(([topic, count]) => shared.has(topic) && shared.get(topic) !== count);
}
