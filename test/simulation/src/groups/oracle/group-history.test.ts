/**
 * Tests when the invariant checks consider a member fenced. group-mutations.ts exercises the same checks against a
 * running cluster.
 */
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { GroupHistory, type RequestInfo } from './group-history.ts';
import type { GroupMember } from './group-member.ts';

const since = 16;

function newMember(memberId: string): GroupMember {
  return { groupId: 'g', name: memberId, isClassic: true, instanceId: 'i', memberId, epoch: since };
}

/**
 * Creates a static member whose generation is in the log, and a successor that has joined with the same instance ID.
 */
function predecessorAndSuccessor(): {
  history: GroupHistory;
  former: GroupMember;
  successor: GroupMember;
  requested: RequestInfo;
} {
  let now = 0;
  const history = new GroupHistory('g', { now: () => now, trace: () => undefined });
  const former = newMember('former');
  history.onJoined(former, { sentAt: now, wasCurrent: true });
  history.onWritten(former, { sentAt: now, wasCurrent: true });
  history.onAssigned(former, [0], { sentAt: now, wasCurrent: true });
  now = 10;
  const successor = newMember('successor');
  const requested = { sentAt: now, wasCurrent: true };
  history.onJoined(successor, requested);
  return { history, former, successor, requested };
}

test('a static member may commit until the coordinator has written the member that replaces it', () => {
  const { history, former } = predecessorAndSuccessor();
  const notify = history.onCommit(former, { partition: 0, offset: 5, since });
  expect(() => notify(ErrorCode.NONE)).not.toThrow();
});

test('a static member may not commit once the coordinator has written the member that replaces it', () => {
  const { history, former, successor, requested } = predecessorAndSuccessor();
  history.onWritten(successor, requested);
  const notify = history.onCommit(former, { partition: 0, offset: 5, since });
  expect(() => notify(ErrorCode.NONE)).toThrow('was replaced');
});

test.for([true, false])('epochs may restart only in a group without offsets (classic: %s)', (isClassic) => {
  const commitAfterRestart = (hasOffsets: boolean): void => {
    const history = new GroupHistory('g', { now: () => 1e6, trace: () => undefined });
    const requested = { sentAt: 0, wasCurrent: true };
    const former = { ...newMember('former'), instanceId: null, isClassic };
    history.onAssigned(former, [0], requested);
    if (hasOffsets) history.onCommit(former, { partition: 0, offset: 5, since })(ErrorCode.NONE);
    history.onLeft(former);
    const next = { ...former, name: 'next', memberId: 'next', epoch: 1 };
    history.onJoined(next, requested);
    history.onAssigned(next, [0], requested);
    history.onCommit(next, { partition: 0, offset: 6, since: 1 })(ErrorCode.NONE);
  };
  expect(() => commitAfterRestart(false)).not.toThrow();
  expect(() => commitAfterRestart(true)).toThrow('although');
});

test("a static member's partitions may be reassigned once its replacement has sent JoinGroup", () => {
  const history = new GroupHistory('g', { now: () => 0, trace: () => undefined });
  const requested = { sentAt: 0, wasCurrent: true };
  const former = newMember('former');
  const other = { ...newMember('other'), instanceId: 'o' };
  for (const member of [former, other]) history.onAlive(member, requested);
  history.onAssigned(former, [0], requested);
  expect(() => history.onAssigned(other, [0], requested)).toThrow('partition 0 is assigned to other');
  history.onRevoked(other, [0]);
  history.onJoining(newMember(''));
  expect(() => history.onAssigned(other, [0], requested)).not.toThrow();
});

/**
 * Sets up a classic member that joins at `joinedAt` and commits at `commitsAt`. At time 20, the member's partition is
 * assigned in a later epoch to a member that uses the consumer protocol. Call the returned function to acknowledge the
 * commit.
 */
function commitsInMixedGroup({ joinedAt, commitsAt = 60_000 }: { joinedAt: number; commitsAt?: number }): () => void {
  let now = joinedAt;
  const history = new GroupHistory('g', { now: () => now, trace: () => undefined, isMixed: true });
  const former = newMember('former');
  history.onJoined(former, { sentAt: now, wasCurrent: true });
  now = 20;
  const other = { ...newMember('other'), isClassic: false, epoch: since + 1 };
  history.onAssigned(other, [0], { sentAt: now, wasCurrent: true });
  now = commitsAt;
  const notify = history.onCommit(former, { partition: 0, offset: 5, since });
  return () => notify(ErrorCode.NONE);
}

test('a member of a mixed group may not commit a partition that was reassigned in a later epoch', () => {
  expect(commitsInMixedGroup({ joinedAt: 10 })).toThrow('reassigned in epoch 17');
});

test('a cooperative member of a mixed group may commit a partition that it is revoking', () => {
  expect(commitsInMixedGroup({ joinedAt: 10, commitsAt: 30 })).not.toThrow();
});

test('an assignment from before a member joined a mixed group does not fence that member', () => {
  expect(commitsInMixedGroup({ joinedAt: 30 })).not.toThrow();
});

test("a cooperative member's last commit may overwrite the next owner's commit in a mixed group", () => {
  const history = new GroupHistory('g', { now: () => 0, trace: () => undefined, isMixed: true });
  const other = { ...newMember('other'), isClassic: false, epoch: since + 1 };
  history.onAssigned(other, [0], { sentAt: 0, wasCurrent: true });
  history.onCommit(other, { partition: 0, offset: 9, since: other.epoch })(ErrorCode.NONE);
  expect(() => history.onOffsetFetch(0, other.epoch)(5)).toThrow('fetched offset 5 after 9');
  history.onCommit({ ...newMember('former'), epoch: other.epoch }, { partition: 0, offset: 5, since })(ErrorCode.NONE);
  expect(() => history.onOffsetFetch(0, other.epoch)(4)).toThrow('fetched offset 4 after 9');
  expect(() => history.onOffsetFetch(0, other.epoch)(5)).not.toThrow();
});

test('a fetched offset must not come from a rejected commit, whichever response arrives first', () => {
  const commit = () => {
    const history = new GroupHistory('g', { now: () => 0, trace: () => undefined });
    const respond = history.onCommit(newMember('former'), { partition: 0, offset: 5, since });
    return { reject: () => respond(ErrorCode.ILLEGAL_GENERATION), fetch: () => history.onOffsetFetch(0, since)(5) };
  };
  const first = commit();
  const second = commit();
  first.reject();
  expect(first.fetch).toThrow('fetched the rejected offset 5');
  second.fetch();
  expect(second.reject).toThrow('fetched the rejected offset 5');
});
