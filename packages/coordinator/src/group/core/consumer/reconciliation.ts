/**
 * Reconciles one member with its target assignment (KIP-848). The member first revokes the partitions that are not in
 * its target, while staying at its old epoch. It then advances to the assignment epoch and receives each new partition
 * once the previous owner has released it.
 *
 *               partitions must be revoked                  revocation acknowledged
 *    STABLE ────────────────────────────────▶ UNREVOKED ───────────────────────────▶ STABLE or UNRELEASED
 *       └───── another member still owns a target partition ──▶ UNRELEASED ──released──▶ STABLE
 */
import {
  owns,
  PartitionsBuilder,
  sameAssignment,
  type Assignment,
  type TopicPartitions,
} from '../modern/assignment.ts';
import { MemberState } from '../modern/modern-member.ts';
import type { ConsumerMember } from './consumer-member.ts';

export interface ReconcileInput {
  readonly member: ConsumerMember;
  readonly targetEpoch: number;
  readonly target: Assignment;
  /** The partitions that the member reports as owned, or null if the request omits them. */
  readonly owned: readonly TopicPartitions[] | null;
  /** Returns true if the partition is assigned to another member or is pending revocation by one. */
  readonly isOwnedByOther: (topicId: string, partition: number) => boolean;
  /** True if this request changed the member's subscription. */
  readonly subscriptionChanged: boolean;
}

export function reconcile(input: ReconcileInput): ConsumerMember {
  const { member, targetEpoch, owned, subscriptionChanged } = input;
  switch (member.state) {
    case MemberState.STABLE:
      return member.memberEpoch === targetEpoch && !subscriptionChanged ? member : next(input);
    case MemberState.UNREVOKED_PARTITIONS:
      // The member owns the partitions until a heartbeat reports that it has revoked them.
      return owned === null || owns(owned, member.pendingRevocation) ? member : next(input);
    default:
      return next(input);
  }
}

function next(input: ReconcileInput): ConsumerMember {
  const { member, targetEpoch, target, owned, isOwnedByOther } = input;
  const assigned = new PartitionsBuilder();
  const revoked = new PartitionsBuilder();
  for (const [topicId, partitions] of member.assigned) {
    const wanted = target.get(topicId);
    for (const [partition, epoch] of partitions) {
      (wanted?.has(partition) === true ? assigned : revoked).add(topicId, partition, epoch);
    }
  }
  const pendingRevocation = revoked.build();
  if (!revoked.isEmpty && (owned === null || owns(owned, pendingRevocation))) {
    const isSame =
      member.state === MemberState.UNREVOKED_PARTITIONS && sameAssignment(pendingRevocation, member.pendingRevocation);
    if (isSame) return member;
    return { ...member, state: MemberState.UNREVOKED_PARTITIONS, assigned: assigned.build(), pendingRevocation };
  }
  let isComplete = true;
  for (const [topicId, partitions] of target) {
    const kept = member.assigned.get(topicId);
    for (const partition of partitions) {
      if (kept?.has(partition) === true) continue;
      if (isOwnedByOther(topicId, partition)) isComplete = false;
      else assigned.add(topicId, partition, targetEpoch);
    }
  }
  const now = assigned.build();
  const state = isComplete ? MemberState.STABLE : MemberState.UNRELEASED_PARTITIONS;
  const isSame = state === member.state && member.memberEpoch === targetEpoch && sameAssignment(now, member.assigned);
  if (isSame) return member;
  return {
    ...member,
    state,
    memberEpoch: targetEpoch,
    previousMemberEpoch: member.memberEpoch,
    assigned: now,
    pendingRevocation: new Map(),
  };
}
