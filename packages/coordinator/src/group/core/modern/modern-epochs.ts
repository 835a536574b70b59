/**
 * Writes the records that advance the epochs of a consumer group or share group, and asserts the invariants that
 * `ModernGroup` states. The two types differ only in their record formats and assignors.
 */
import { assert } from '@tidelog/base';
import { rebalancedEvent, rebalanceEvent } from '../group-events.ts';
import type { GroupHost, ModernGroups } from '../group-host.ts';
import type { GroupRecord } from '../group-records.ts';
import type { GroupContext } from '../group-timers.ts';
import { sameAssignment, type Assignment } from './assignment.ts';
import type { ModernGroup } from './modern-group.ts';
import { hashOfTopics } from './topic-hash.ts';

/** What one type of group supplies: its assignor, and its log records. */
export interface ModernProtocol<G> {
  /** Computes the target assignment, by member ID. */
  assign(group: G): ReadonlyMap<string, Assignment>;
  epochRecord(groupId: string, value: { readonly epoch: number; readonly metadataHash: number }): GroupRecord;
  targetEpochRecord(groupId: string, value: { readonly epoch: number; readonly timestamp: number }): GroupRecord;
  targetRecord(groupId: string, memberId: string, target: Assignment | null): GroupRecord;
  /** Returns the tombstones of all of a member's records. */
  memberTombstones(groupId: string, memberId: string): readonly GroupRecord[];
}

export class ModernEpochs<G extends ModernGroups> {
  readonly #host: GroupHost;
  readonly #protocol: ModernProtocol<G>;

  constructor(host: GroupHost, protocol: ModernProtocol<G>) {
    this.#host = host;
    this.#protocol = protocol;
  }

  /**
   * Restores the order of the epochs after a load. A log with a gap, as a restore with `--skip-corrupt` leaves it, can
   * have a member epoch or an assignment epoch without the record that led to it. The group then starts a higher epoch.
   * Returns true if it did.
   */
  repairEpochs(group: G, ctx: GroupContext): boolean {
    const { groupId, groupEpoch, assignmentEpoch, metadataHash } = group;
    let highest = assignmentEpoch;
    for (const { memberEpoch } of group.members.values()) highest = Math.max(highest, memberEpoch);
    if (highest === assignmentEpoch && assignmentEpoch <= groupEpoch) return false;
    const epoch = Math.max(highest, groupEpoch) + 1;
    this.#host.write(this.#protocol.epochRecord(groupId, { epoch, metadataHash }), ctx);
    this.advanceTarget(group, { isUrgent: true }, ctx);
    return true;
  }

  /** Bumps the group epoch if `force` is set or the subscribed topics' metadata has changed. Returns true if it did. */
  advanceGroup(group: G, { force }: { readonly force: boolean }, ctx: GroupContext): boolean {
    const metadataHash = hashOfTopics(this.#host.image(), group.subscribedTopics());
    if (!force && metadataHash === group.metadataHash) return false;
    if (!force) ctx.report(rebalanceEvent(group, 'its topics or their partitions changed'));
    assertEpochOrder(group);
    this.#host.write(this.#protocol.epochRecord(group.groupId, { epoch: group.groupEpoch + 1, metadataHash }), ctx);
    return true;
  }

  /** Computes the target assignment for the group epoch: at most once per assignment interval, unless it is urgent. */
  advanceTarget(group: G, { isUrgent }: { readonly isUrgent: boolean }, ctx: GroupContext): void {
    assertEpochOrder(group);
    const { groupId, groupEpoch: epoch } = group;
    if (epoch === group.assignmentEpoch) return;
    const age = ctx.wall - group.assignmentTimestamp;
    if (!isUrgent && age >= 0 && age < this.#host.timingsOf(group).assignmentIntervalMs) return;
    const targets = this.#protocol.assign(group);
    for (const [memberId, target] of targets) {
      assert(group.members.has(memberId), () => `group ${groupId} has a target for the unknown member ${memberId}`);
      const before = group.targets.get(memberId);
      if (before !== undefined && sameAssignment(before, target)) continue;
      this.#host.write(this.#protocol.targetRecord(groupId, memberId, target), ctx);
    }
    for (const memberId of Array.from(group.targets.keys())) {
      if (!targets.has(memberId)) this.#host.write(this.#protocol.targetRecord(groupId, memberId, null), ctx);
    }
    this.#host.write(this.#protocol.targetEpochRecord(groupId, { epoch, timestamp: ctx.wall }), ctx);
    ctx.report(rebalancedEvent(group, epoch));
  }

  /** Writes the record with a member's new epoch and current assignment. */
  advanceMember(group: G, record: Extract<GroupRecord, { type: 'current' | 'shareCurrent' }>, ctx: GroupContext): void {
    const { groupId, memberId, value } = record;
    assert(group.members.has(memberId), () => `group ${groupId} advances the unknown member ${memberId}`);
    assert(
      value !== null && value.memberEpoch <= group.assignmentEpoch,
      () => `member ${memberId} of group ${groupId} is ahead of assignment epoch ${group.assignmentEpoch}`,
    );
    this.#host.write(record, ctx);
  }

  /** Deletes a member's records. The caller must bump the group epoch, unless another member inherits its target. */
  eraseMember({ groupId, members, targets }: G, memberId: string, ctx: GroupContext): void {
    for (const tombstone of this.#protocol.memberTombstones(groupId, memberId)) this.#host.write(tombstone, ctx);
    assert(!members.has(memberId) && !targets.has(memberId), () => `member ${memberId} of ${groupId} was not erased`);
  }
}

function assertEpochOrder(group: Pick<ModernGroup, 'groupId' | 'groupEpoch' | 'assignmentEpoch'>): void {
  assert(
    group.assignmentEpoch <= group.groupEpoch,
    () => `group ${group.groupId} has assignment epoch ${group.assignmentEpoch} but group epoch ${group.groupEpoch}`,
  );
}
