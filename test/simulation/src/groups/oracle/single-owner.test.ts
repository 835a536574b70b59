/**
 * Tests how long a member counts as the owner of its partitions. group-mutations.ts exercises the same check against a
 * running cluster.
 */
import { expect, test } from 'vitest';
import { rebalanceTimeoutMs, sessionTimeoutMs } from '../group-settings.ts';
import type { GroupMember } from './group-member.ts';
import { SingleOwner } from './single-owner.ts';

function newMember(memberId: string): GroupMember {
  return { groupId: 'g', name: memberId, isClassic: false, instanceId: null, memberId, epoch: 1 };
}

/**
 * Assigns the first member's partition to a second member at `now`. The first member's last heartbeat was at `sentAt`.
 */
function given({ now, sentAt, revokingSince }: { now: number; sentAt: number; revokingSince?: number }): void {
  const owners = new SingleOwner(() => now);
  const first = newMember('first');
  const second = newMember('second');
  owners.onAlive(first, 0);
  owners.onAssigned(first, [0]);
  owners.onAlive(first, sentAt, revokingSince);
  owners.onAlive(second, now);
  owners.onAssigned(second, [0]);
}

const requested = 1000;
const overdue = requested + rebalanceTimeoutMs;
/** The time of a late heartbeat. The responses to the heartbeats before it were lost. */
const late = overdue - sessionTimeoutMs / 2;

test('a member keeps its partitions while its session is alive', () => {
  expect(() => given({ now: overdue, sentAt: late })).toThrow('owns it for another');
});

test('a member that must revoke partitions stops owning them after the rebalance timeout', () => {
  expect(() => given({ now: overdue, sentAt: late, revokingSince: requested })).not.toThrow();
});

test('a member that must revoke partitions keeps the others until the rebalance timeout', () => {
  const now = requested + rebalanceTimeoutMs * 0.9;
  expect(() => given({ now, sentAt: late, revokingSince: requested })).toThrow('owns it for another');
});

/**
 * Assigns one of the first member's partitions to a second member, after an unanswered heartbeat that listed `owned`.
 */
function assignAfterUnanswered(owned: readonly number[], partition: number): void {
  const owners = new SingleOwner(() => requested);
  const first = newMember('first');
  const second = newMember('second');
  owners.onUnanswered(first, owned, 0);
  owners.onAlive(first, requested);
  owners.onAssigned(first, [0, 1]);
  owners.onAlive(second, requested);
  owners.onAssigned(second, [partition]);
}

test('a partition may be reassigned if its owner omitted it from a heartbeat that got no response', () => {
  expect(() => assignAfterUnanswered([0], 1)).not.toThrow();
});

test('a partition may not be reassigned if its owner listed it in a heartbeat that got no response', () => {
  expect(() => assignAfterUnanswered([0], 0)).toThrow('owns it for another');
});

test("a member with an unanswered heartbeat may not be assigned another member's partition", () => {
  const owners = new SingleOwner(() => requested);
  const first = newMember('first');
  const second = newMember('second');
  owners.onAlive(first, requested);
  owners.onAssigned(first, [0]);
  owners.onUnanswered(second, [], 0);
  owners.onAlive(second, requested);
  expect(() => owners.onAssigned(second, [0])).toThrow('owns it for another');
});
