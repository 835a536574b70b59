/**
 * Checks that each partition has at most one owner. A member holds a lease on its partitions until it revokes them or a
 * session timeout has passed since its last accepted request. A member that must revoke partitions loses its lease
 * after the rebalance timeout, even if its session is alive.
 *
 * A heartbeat that got no response may reach the coordinator late. If it is a join (KAFKA-19233) or has the current
 * member epoch, the coordinator treats it as new. The check therefore counts any partition missing from such a
 * heartbeat as revoked.
 */
import type { Millis } from '@tidelog/base';
import type { Exempt } from '../../oracle/exemptions.ts';
import { Violation } from '../../violation.ts';
import { rebalanceTimeoutMs, sessionTimeoutMs } from '../group-settings.ts';
import { nameOfMember, type GroupMember } from './group-member.ts';

/**
 * How long a member counts as the owner of its partitions after an accepted request. It is slightly shorter than the
 * session timeout, to allow for clock drift.
 */
const leaseMs: Millis = sessionTimeoutMs * 0.95;
const revocationMs: Millis = rebalanceTimeoutMs * 0.95;

/**
 * The longest time that a request can be in flight. In the worst case, it is held up by a delayed connection, then by a
 * network partition, and then by a paused broker.
 */
const maxInFlightMs: Millis = 60_000;

/** A heartbeat that got no response. */
interface Unanswered {
  readonly owned: readonly number[];
  readonly until: Millis;
}

interface Lease {
  until: Millis;
  readonly partitions: Set<number>;
  readonly unanswered: Unanswered[];
}

export class SingleOwner {
  readonly #now: () => Millis;
  readonly #exempt: Exempt;
  readonly #leases = new Map<GroupMember, Lease>();

  constructor(now: () => Millis, exempt: Exempt = () => undefined) {
    this.#exempt = exempt;
    this.#now = now;
  }

  /**
   * Renews the member's lease after the coordinator accepted a request sent at `sentAt`. `revokingSince` is the
   * earliest time at which the coordinator can have requested a revocation that is still pending.
   */
  onAlive(member: GroupMember, sentAt: Millis, revokingSince = sentAt): void {
    const lease = this.#leaseOf(member);
    lease.until = Math.max(lease.until, Math.min(sentAt + leaseMs, revokingSince + revocationMs));
    this.#check(
      member,
      [...lease.partitions].filter((partition) => this.#isLeased(lease, partition)),
    );
  }

  /** Records a heartbeat that listed the `owned` partitions and got no response. It may still reach the coordinator. */
  onUnanswered(member: GroupMember, owned: readonly number[], sentAt: Millis): void {
    this.#leaseOf(member).unanswered.push({ owned, until: sentAt + maxInFlightMs });
  }

  /** Suspends the member's lease until it receives its next assignment. */
  onJoining(member: GroupMember): void {
    this.#leaseOf(member).until = -Infinity;
  }

  onAssigned(member: GroupMember, partitions: readonly number[]): void {
    const lease = this.#leaseOf(member);
    for (const partition of partitions) lease.partitions.add(partition);
    this.#check(member, partitions);
  }

  onRevoked(member: GroupMember, partitions: Iterable<number>): void {
    const lease = this.#leaseOf(member);
    for (const partition of partitions) lease.partitions.delete(partition);
  }

  /** Removes the lease of a process that has ended or was replaced. */
  onGone(member: GroupMember): void {
    this.#leases.delete(member);
  }

  /**
   * Removes the leases of earlier members with the same instance ID, because they are fenced as soon as the coordinator
   * admits this member.
   */
  onSucceeded({ instanceId, memberId }: GroupMember): void {
    for (const other of this.#leases.keys()) {
      if (other.instanceId === instanceId && other.memberId !== memberId) this.#leases.delete(other);
    }
  }

  #check(member: GroupMember, partitions: readonly number[]): void {
    const now = this.#now();
    if (this.#leaseOf(member).until <= now) return;
    for (const [other, theirs] of this.#leases) {
      if (other === member || theirs.until <= now) continue;
      for (const partition of partitions) {
        if (!this.#isLeased(theirs, partition)) {
          if (theirs.partitions.has(partition)) this.#exempt('delayed heartbeat');
          continue;
        }
        throw new Violation(
          'partition has two owners',
          `group ${member.groupId}: partition ${partition} is assigned to ${nameOfMember(member)} while ` +
            `${nameOfMember(other)} owns it for another ${Math.round(theirs.until - now)} ms`,
        );
      }
    }
  }

  #isLeased({ partitions, unanswered }: Lease, partition: number): boolean {
    const now = this.#now();
    return (
      partitions.has(partition) && unanswered.every(({ owned, until }) => until <= now || owned.includes(partition))
    );
  }

  #leaseOf(member: GroupMember): Lease {
    let lease = this.#leases.get(member);
    if (lease === undefined) {
      this.#leases.set(member, (lease = { until: -Infinity, partitions: new Set(), unanswered: [] }));
    }
    return lease;
  }
}
