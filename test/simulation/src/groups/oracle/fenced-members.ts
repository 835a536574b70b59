/**
 * Checks that the coordinator rejects offset commits from fenced members.
 *
 *  - With the classic protocol, a member is fenced for a partition once a later generation has received its assignment.
 *  - In KIP-848 and mixed groups, a member is fenced for a partition once that partition is assigned in a later epoch.
 *  - A member is fenced permanently once the coordinator's log records that it left or was replaced by a static member.
 *
 * A cooperative member learns which partitions to revoke when it receives its new generation, and commits their offsets
 * once more in that generation. In a mixed group, another member may already own those partitions in a later epoch. The
 * commit is still allowed, because the generation stays valid until the member rejoins or its rebalance timeout
 * expires.
 */
import type { Millis } from '@tidelog/base';
import { Violation } from '../../violation.ts';
import { rebalanceTimeoutMs } from '../group-settings.ts';
import { nameOfMember, type GroupMember } from './group-member.ts';

export interface Given {
  readonly epoch: number;
  /** The send time of the request whose response contained the assignment. */
  readonly requestedAt: Millis;
}

export class FencedMembers {
  readonly #now: () => Millis;
  #generation = -1;
  readonly #given = new Map<number, Given[]>();
  /** The time at which each member of a mixed group received its join response, by member ID. */
  readonly #joinedAt = new Map<string, Millis>();
  readonly #gone = new Set<string>();
  readonly #instances = new Map<string, { readonly memberId: string; readonly acceptedAt: Millis }>();

  constructor(now: () => Millis) {
    this.#now = now;
  }

  /** Records that a generation is stable: its assignment is in the log and is being sent to the members. */
  onGeneration(generation: number): void {
    this.#generation = Math.max(this.#generation, generation);
  }

  /** Records that the partition was newly assigned to a member. */
  onAssigned(partition: number, given: Given): void {
    const all = this.#given.get(partition);
    if (all === undefined) this.#given.set(partition, [given]);
    else all.push(given);
  }

  /**
   * Records when a member joined a mixed group. Assignments from before that time cannot fence the member, because
   * their epochs may not be comparable. An empty group restarts its epochs when the next member uses the other
   * protocol.
   */
  onJoined({ memberId }: GroupMember, now: Millis): void {
    this.#joinedAt.set(memberId, now);
  }

  /** Forgets the earlier generations and assignments, because the group's epochs may have restarted. */
  forgetEpochs(): void {
    this.#generation = -1;
    this.#given.clear();
  }

  onLeft({ memberId }: GroupMember): void {
    this.#gone.add(memberId);
  }

  /**
   * Records that a static member's new member ID is in the coordinator's log. The old member with the same instance ID
   * counts as fenced only if its join completed before the new member sent its request. If the two joins overlapped,
   * the coordinator may have kept either member.
   */
  onStatic(
    { instanceId, memberId }: GroupMember,
    { sentAt, acceptedAt }: { sentAt: Millis; acceptedAt: Millis },
  ): void {
    if (instanceId === null) return;
    const former = this.#instances.get(instanceId);
    if (former?.memberId === memberId) return;
    this.#gone.delete(memberId);
    this.#instances.set(instanceId, { memberId, acceptedAt });
    if (former === undefined) return;
    if (former.acceptedAt < sentAt) this.#gone.add(former.memberId);
    else this.#instances.delete(instanceId);
  }

  /** Returns true if the partition was assigned to a member in a later epoch than `epoch`. */
  isAssignedAfter(partition: number, epoch: number): boolean {
    return this.#given.get(partition)?.some((given) => given.epoch > epoch) === true;
  }

  /**
   * Returns the reason why the coordinator must reject the member's requests, or undefined if the member is not fenced.
   */
  reasonFor({ memberId, epoch, isClassic }: GroupMember, partition?: number): string | undefined {
    if (this.#gone.has(memberId)) return 'it has left or was replaced';
    if (isClassic && epoch < this.#generation) return `generation ${this.#generation} is stable`;
    if (partition === undefined) return undefined;
    const joinedAt = this.#joinedAt.get(memberId) ?? -Infinity;
    const timeoutMs = isClassic ? rebalanceTimeoutMs : 0;
    const until = this.#now() - timeoutMs;
    const later = this.#given.get(partition)?.find((given) => {
      return epoch < given.epoch && joinedAt < given.requestedAt && given.requestedAt <= until;
    });
    return later === undefined ? undefined : `the partition was reassigned in epoch ${later.epoch}`;
  }

  fail(member: GroupMember, what: string, reason: string): never {
    throw new Violation(
      'fenced member accepted',
      `group ${member.groupId}: ${nameOfMember(member)} ${what}, although ${reason}`,
    );
  }
}
