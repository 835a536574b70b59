/**
 * Records the requests and responses of one group's consumers and passes them to the invariant checks. Each check uses
 * the state at the time when the request was sent.
 */
import type { Millis } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import type { Exempt } from '../../oracle/exemptions.ts';
import { CommittedOffsets, type CommitAttempt } from './committed-offsets.ts';
import { Delivery } from './delivery.ts';
import { FencedMembers } from './fenced-members.ts';
import type { GroupMember } from './group-member.ts';
import { SingleOwner } from './single-owner.ts';

/** Errors that guarantee that an offset commit is not in the log and never will be. */
const rejections: ReadonlySet<number> = new Set([
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.FENCED_INSTANCE_ID,
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.REBALANCE_IN_PROGRESS,
]);

/** When a request was sent, and whether its target was the current coordinator at that time. */
export interface RequestInfo {
  readonly sentAt: Millis;
  readonly wasCurrent: boolean;
}

export interface GroupHistoryOptions {
  readonly now: () => Millis;
  readonly trace: (what: string) => void;
  readonly exempt?: Exempt;
  /** True if the members migrate between the classic and consumer protocols. */
  readonly isMixed?: boolean;
}

export class GroupHistory {
  readonly groupId: string;
  readonly delivery: Delivery;
  readonly #isMixed: boolean;
  /** The sender of each commit, with its member ID and epoch at the time of sending. */
  readonly #senders = new WeakMap<CommitAttempt, GroupMember>();
  readonly #owners: SingleOwner;
  readonly #offsets: CommittedOffsets;
  readonly #fenced: FencedMembers;
  readonly #now: () => Millis;
  readonly #exempt: Exempt;
  readonly #trace: (what: string) => void;

  constructor(groupId: string, { now, trace, exempt = () => undefined, isMixed = false }: GroupHistoryOptions) {
    this.groupId = groupId;
    this.#isMixed = isMixed;
    this.#now = now;
    this.#exempt = exempt;
    this.#fenced = new FencedMembers(now);
    this.#owners = new SingleOwner(now, exempt);
    this.#offsets = new CommittedOffsets(groupId, exempt);
    this.delivery = new Delivery(groupId);
    this.#trace = (what) => trace(`group ${groupId}: ${what}`);
  }

  /**
   * Records that the coordinator accepted a request from the member. `revokingSince` is the earliest time at which the
   * coordinator can have requested a revocation that is still pending.
   */
  onAlive(member: GroupMember, { sentAt, wasCurrent }: RequestInfo, revokingSince = sentAt): void {
    if (wasCurrent) this.#owners.onAlive(member, sentAt, revokingSince);
    else this.#exempt('stale coordinator');
  }

  /** Records a heartbeat that got no response. See `SingleOwner.onUnanswered`. */
  onUnanswered(member: GroupMember, owned: readonly number[], sentAt: Millis): void {
    this.#owners.onUnanswered(member, owned, sentAt);
  }

  /**
   * Records that a classic member sends JoinGroup.
   *
   * In a mixed group, the member counts as owning no partitions until it receives its assignment. The reason is that
   * partitions taken from it by a classic rebalance become free as soon as a consumer protocol member joins.
   *
   * If the member is static and has no member ID yet, the previous member with its instance ID stops counting as an
   * owner now, because the coordinator may reassign that member's partitions before the JoinGroup response arrives.
   */
  onJoining(member: GroupMember): void {
    if (member.instanceId !== null && member.memberId === '') this.#owners.onSucceeded(member);
    if (this.#isMixed) this.#owners.onJoining(member);
  }

  /** Records a successful join. A static member replaces the previous member with its instance ID. */
  onJoined(member: GroupMember, { wasCurrent }: RequestInfo): void {
    // As in Kafka, the coordinator deletes an empty group without offsets, and its epochs restart.
    if (this.#offsets.isEmpty()) this.#fenced.forgetEpochs();
    if (this.#isMixed) this.#fenced.onJoined(member, this.#now());
    if (member.instanceId !== null && wasCurrent) this.#owners.onSucceeded(member);
  }

  /** Records a successful SyncGroup, which proves that a static member has replaced its predecessor. */
  onSynced(member: GroupMember, { wasCurrent }: RequestInfo): void {
    if (member.instanceId !== null && wasCurrent) this.#owners.onSucceeded(member);
  }

  /**
   * Records that the coordinator has written the member's join to its log. Before that, a failover can lose the join,
   * because a classic group does not persist an unfinished rebalance (as in Kafka). The new coordinator would then know
   * only the member's predecessor.
   */
  onWritten(member: GroupMember, { sentAt, wasCurrent }: RequestInfo): void {
    if (member.instanceId !== null && wasCurrent) this.#fenced.onStatic(member, { sentAt, acceptedAt: this.#now() });
  }

  /** Records the partitions that were newly assigned to a member in its current generation or member epoch. */
  onAssigned(member: GroupMember, partitions: readonly number[], { sentAt, wasCurrent }: RequestInfo): void {
    this.#trace(`${member.name} is assigned ${partitions.join(', ')} in epoch ${member.epoch}`);
    this.#owners.onAssigned(member, partitions);
    if (member.isClassic && !this.#isMixed) return this.#fenced.onGeneration(member.epoch);
    if (this.#isMixed && !wasCurrent) return;
    for (const partition of partitions)
      this.#fenced.onAssigned(partition, { epoch: member.epoch, requestedAt: sentAt });
  }

  /** Records that a member revokes partitions. Must be called before the member informs the coordinator. */
  onRevoked(member: GroupMember, partitions: readonly number[]): void {
    if (partitions.length > 0) this.#trace(`${member.name} revokes ${partitions.join(', ')}`);
    this.#owners.onRevoked(member, partitions);
  }

  onGone(member: GroupMember): void {
    this.#owners.onGone(member);
  }

  onLeft(member: GroupMember): void {
    this.#owners.onGone(member);
    // A classic member that leaves is not necessarily fenced until the next generation starts, so mark only KIP-848
    // members as fenced here.
    if (!member.isClassic) this.#fenced.onLeft(member);
  }

  /** Records that an offset commit is sent. Call the returned function with the response's error code. */
  onCommit(member: GroupMember, attempt: CommitAttempt): (error: number | undefined) => void {
    const { partition, offset } = attempt;
    const fencedBy = this.#fenced.reasonFor(member, partition);
    const sender = { ...member };
    this.#senders.set(attempt, sender);
    this.#offsets.onSent(attempt);
    return (error) => {
      if (error === undefined) return;
      if (rejections.has(error)) return this.#offsets.onRejected(attempt);
      if (error !== ErrorCode.NONE) return;
      this.#trace(`${sender.name} commits offset ${offset} of partition ${partition}`);
      if (fencedBy !== undefined)
        this.#fenced.fail(sender, `committed offset ${offset} of partition ${partition}`, fencedBy);
      // Do not track a classic member's commit if the partition already has a new owner in a mixed group. As in Kafka,
      // a cooperative member's last commit may overwrite a commit of that owner.
      const isLate = this.#isMixed && sender.isClassic && this.#fenced.isAssignedAfter(partition, attempt.since);
      if (isLate) this.#exempt('late offset commit');
      else this.#offsets.onAcknowledged(attempt);
    };
  }

  /** Counts an OffsetFetch response that is not checked because it came from a former coordinator. */
  onStaleOffsets(): void {
    this.#exempt('stale coordinator');
  }

  /** Returns the reason why the coordinator must reject the member, or undefined if the member is not fenced. */
  fencedBy(member: GroupMember): string | undefined {
    return this.#fenced.reasonFor(member);
  }

  failFenced(member: GroupMember, what: string, reason: string): never {
    return this.#fenced.fail(member, what, reason);
  }

  /** Records that an OffsetFetch is sent. Call the returned function with the fetched offset. */
  onOffsetFetch(partition: number, since: number): (offset: number) => void {
    const floor = this.#offsets.floorOf(partition);
    const isOver = this.#isMixed ? this.#overIn(partition) : (attempt: CommitAttempt) => attempt.since < since;
    return (offset) => this.#offsets.onRead(partition, { offset, floor, isOver });
  }

  /**
   * Returns a predicate that tests whether an unresolved commit was sent by a member that is now fenced. The predicate
   * cannot simply compare epochs, because a mixed group restarts its epochs.
   */
  #overIn(partition: number): (attempt: CommitAttempt) => boolean {
    const over = this.#offsets.unknownOf(partition).filter((attempt) => {
      const sender = this.#senders.get(attempt);
      return sender !== undefined && this.#fenced.reasonFor(sender, partition) !== undefined;
    });
    return (attempt) => over.includes(attempt);
  }
}
