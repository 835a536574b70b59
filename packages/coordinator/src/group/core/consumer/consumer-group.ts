/**
 * The state of a consumer group (KIP-848), built from its log records. A member's epoch advances only after it has
 * revoked the partitions that are not in its target assignment.
 *
 * Invariant: `owners` maps every partition that is assigned or pending revocation to its member, so a partition never
 * has two owners. All persistent fields change only by replaying records through the timeline.
 */
import type { Uuid } from '@tidelog/base';
import type { SoftTimer } from '../../../runtime/core/soft-deadlines.ts';
import type { Timeline } from '../../../runtime/core/timeline.ts';
import type { CurrentAssignment, ResolvedRegex } from '../group-records.ts';
import type { OnDue } from '../group-timers.ts';
import type { AssignedPartitions } from '../modern/assignment.ts';
import { ModernGroup } from '../modern/modern-group.ts';
import { joinEpoch, MemberState } from '../modern/modern-member.ts';
import { newMember, type ConsumerMember, type MemberSubscription } from './consumer-member.ts';

export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable';

/** A member's rebalance timers. They are restarted after the coordinator loads or rolls back its state. */
export interface MemberTimers {
  readonly rebalance: SoftTimer<OnDue>;
  /** The partitions that the member must revoke before the `rebalance` timer fires. */
  revoking: AssignedPartitions;
  /** The deadline for a classic-protocol member to send its next JoinGroup or SyncGroup. */
  readonly rejoin: SoftTimer<OnDue>;
}

export class ConsumerGroup extends ModernGroup<ConsumerMember> {
  readonly kind = 'consumer';
  /** Maps each `group.instance.id` to its current member ID. */
  readonly staticMembers = new Map<string, string>();
  readonly regexes = new Map<string, ResolvedRegex>();
  readonly owners = new Map<Uuid, Map<number, string>>();
  /** The rebalance timers of each member, by member ID. Not persisted. */
  readonly timers = new Map<string, MemberTimers>();

  constructor(groupId: string, timeline: Timeline) {
    // As in Kafka, epoch 1 is the new group without members, so the first member gets epoch 2.
    super(groupId, timeline, 1);
  }

  get state(): ConsumerGroupState {
    if (this.members.size === 0) return 'Empty';
    if (this.groupEpoch > this.assignmentEpoch) return 'Assigning';
    for (const member of this.members.values()) if (!this.isReconciled(member)) return 'Reconciling';
    return 'Stable';
  }

  isReconciled(member: ConsumerMember): boolean {
    return member.state === MemberState.STABLE && member.memberEpoch === this.assignmentEpoch;
  }

  ownerOf(topicId: Uuid, partition: number): string | undefined {
    return this.owners.get(topicId)?.get(partition);
  }

  /** Returns true if the member is the owner of every partition that it is assigned or must revoke. */
  isSoleOwner({ memberId, assigned, pendingRevocation }: ConsumerMember): boolean {
    return [...assigned, ...pendingRevocation].every(([topicId, partitions]) =>
      Array.from(partitions.keys()).every((partition) => this.ownerOf(topicId, partition) === memberId),
    );
  }

  /** Returns all topics that a member subscribes to, by name or by regex. */
  topicsOf(member: MemberSubscription): ReadonlySet<string> {
    const topics = new Set(member.subscribedTopicNames);
    const regex = member.subscribedTopicRegex;
    for (const topic of (regex === null ? undefined : this.regexes.get(regex)?.topics) ?? []) topics.add(topic);
    return topics;
  }

  replayMember(memberId: string, subscription: MemberSubscription | null): void {
    const before = this.members.get(memberId);
    if (subscription === null) {
      if (before === undefined) return;
      this.#own(before, undefined);
      this.timeline.delete(this.members, memberId);
      const { instanceId } = before;
      if (instanceId !== null && this.staticMembers.get(instanceId) === memberId) {
        this.timeline.delete(this.staticMembers, instanceId);
      }
      return;
    }
    this.timeline.set(this.members, memberId, { ...(before ?? newMember(memberId)), ...subscription });
    const { instanceId } = subscription;
    const formerly = before?.instanceId ?? null;
    if (formerly !== null && formerly !== instanceId && this.staticMembers.get(formerly) === memberId) {
      this.timeline.delete(this.staticMembers, formerly);
    }
    if (instanceId !== null) this.timeline.set(this.staticMembers, instanceId, memberId);
  }

  replayCurrent(memberId: string, current: CurrentAssignment | null): void {
    const before = this.members.get(memberId);
    if (before === undefined && current === null) return;
    const member = before ?? newMember(memberId);
    const after: ConsumerMember =
      current === null ? { ...newMember(memberId, member), memberEpoch: joinEpoch } : { ...member, ...current };
    this.#own(before, after);
    this.timeline.set(this.members, memberId, after);
  }

  replayRegex(regex: string, resolved: ResolvedRegex | null): void {
    if (resolved === null) this.timeline.delete(this.regexes, regex);
    else this.timeline.set(this.regexes, regex, resolved);
  }

  #own(before: ConsumerMember | undefined, after: ConsumerMember | undefined): void {
    if (before !== undefined) {
      this.#release(before.assigned, before.memberId);
      this.#release(before.pendingRevocation, before.memberId);
    }
    if (after !== undefined) {
      this.#claim(after.assigned, after.memberId);
      this.#claim(after.pendingRevocation, after.memberId);
    }
  }

  #claim(partitions: AssignedPartitions, memberId: string): void {
    for (const [topicId, topic] of partitions) {
      let owners = this.owners.get(topicId);
      if (owners === undefined) {
        owners = new Map();
        this.timeline.set(this.owners, topicId, owners);
      }
      for (const partition of topic.keys()) this.timeline.set(owners, partition, memberId);
    }
  }

  #release(partitions: AssignedPartitions, memberId: string): void {
    for (const [topicId, topic] of partitions) {
      const owners = this.owners.get(topicId);
      if (owners === undefined) continue;
      for (const partition of topic.keys()) {
        if (owners.get(partition) === memberId) this.timeline.delete(owners, partition);
      }
    }
  }
}
