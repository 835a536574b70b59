import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ClassicMembers, commitOffset } from '../../../testing/classic-members.ts';
import { codeOf, GroupHarness, type GroupHarnessOptions } from '../../../testing/group-harness.ts';

function members(options: GroupHarnessOptions = {}): ClassicMembers {
  return new ClassicMembers(new GroupHarness(options));
}

/** Returns a stable group with members a and b, in which a is the leader. */
function stablePair(options: GroupHarnessOptions = {}): ClassicMembers {
  const group = members(options);
  group.join('a');
  group.join('b');
  group.harness.wait(6000);
  group.joinResult('a');
  group.joinResult('b');
  group.sync('a', { a: '0', b: '1' });
  group.sync('b');
  return group;
}

test('a new group waits for the initial rebalance delay and then elects its first member as leader', () => {
  const group = members();
  expect(group.join('a')).toBe('pending');
  group.harness.wait(2999);
  expect(group.join('b')).toBe('pending');
  group.harness.wait(1);
  expect(group.joinResult('a')).toBe('pending');
  group.harness.wait(3000);
  expect(group.joinResult('a')).toBe('generation 1 of range, leads a-1 b-2');
  expect(group.joinResult('b')).toBe('generation 1 of range, follows a-1');
});

test('the initial delay is not extended beyond the rebalance timeout', () => {
  const group = members();
  for (let i = 0; i < 10; i++) {
    group.join(`m${i}`, { rebalanceTimeoutMs: 7000 });
    group.harness.wait(1000);
  }
  expect(group.joinResult('m0')).toContain('generation 1');
});

test("SyncGroup responses are sent only after the leader's assignment is committed", () => {
  const group = members({ settings: { 'group.initial.rebalance.delay.ms': 0 } });
  group.join('a');
  group.harness.wait(0);
  group.joinResult('a');
  group.join('b');
  expect(group.join('a')).toBe('generation 2 of range, leads a-1 b-2');
  expect(group.joinResult('b')).toBe('generation 2 of range, follows a-1');
  group.harness.holds = true;
  expect(group.sync('b')).toBe('pending');
  expect(group.sync('a', { a: 'zero', b: 'one' })).toBe('pending');
  group.harness.commit();
  expect([group.syncResult('a'), group.syncResult('b'), group.state]).toEqual(['gets zero', 'gets one', 'Stable']);
});

test.for([false, true])('a member that the assignment omits keeps nothing (failover: %s)', (failsOver) => {
  const group = stablePair();
  group.join('a', { metadata: 'other' });
  group.join('b');
  group.joinResult('a');
  group.joinResult('b');
  group.sync('a', { a: '0,1' });
  if (failsOver) group.harness.failOver();
  expect([group.sync('a'), group.sync('b').trim()]).toEqual(['gets 0,1', 'gets']);
});

test('a failure to write the assignment fails SyncGroup and starts a new rebalance', () => {
  const group = stablePair();
  group.join('a', { metadata: 'other' });
  group.join('b');
  group.joinResult('a');
  group.joinResult('b');
  group.harness.holds = true;
  group.sync('b');
  group.sync('a', { a: '0' });
  group.harness.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  expect([group.syncResult('a'), group.syncResult('b')]).toEqual([
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_NOT_AVAILABLE',
  ]);
  expect(group.state).toBe('PreparingRebalance');
});

test('Heartbeat returns REBALANCE_IN_PROGRESS in PreparingRebalance but not in CompletingRebalance', () => {
  const group = stablePair();
  expect(group.heartbeat('b')).toBe('NONE');
  group.join('c');
  expect(group.state).toBe('PreparingRebalance');
  expect(group.heartbeat('b')).toBe('REBALANCE_IN_PROGRESS');
  group.join('a');
  group.join('b');
  group.joinResult('b');
  expect(group.state).toBe('CompletingRebalance');
  expect(group.heartbeat('b')).toBe('NONE');
});

test('heartbeats and commits with an unknown member ID or a stale generation are rejected', () => {
  const group = stablePair();
  expect(group.commit('b', 5)).toBe('NONE');
  expect(group.heartbeat('unknown')).toBe('UNKNOWN_MEMBER_ID');
  group.ids.set('late', { memberId: 'b-2', generationId: 0 });
  expect(group.heartbeat('late')).toBe('ILLEGAL_GENERATION');
  expect(group.commit('late', 3)).toBe('ILLEGAL_GENERATION');
  expect(group.commit(undefined, 3)).toBe('UNKNOWN_MEMBER_ID');
  expect(group.commit('unknown', 3)).toBe('UNKNOWN_MEMBER_ID');
});

test('offset commits are accepted in PreparingRebalance and rejected in CompletingRebalance', () => {
  const group = stablePair();
  group.join('c');
  expect(group.commit('a', 1)).toBe('NONE');
  group.join('a');
  group.join('b');
  group.joinResult('a');
  expect(group.commit('a', 1)).toBe('REBALANCE_IN_PROGRESS');
});

test('a member that stops sending heartbeats is removed after its session timeout', () => {
  const group = stablePair();
  group.harness.wait(9999);
  group.heartbeat('a');
  group.harness.wait(1);
  expect(group.state).toBe('PreparingRebalance');
  expect(group.heartbeat('b')).toBe('UNKNOWN_MEMBER_ID');
  expect(group.join('a')).toBe('generation 2 of range, leads a-1');
});

test('a dynamic member that does not rejoin is removed after the rebalance timeout', () => {
  const group = stablePair();
  group.join('a', { metadata: 'new' });
  for (let i = 0; i < 7; i++) {
    expect(group.heartbeat('b')).toBe('REBALANCE_IN_PROGRESS');
    group.harness.wait(9000);
  }
  expect(group.joinResult('a')).toBe('generation 2 of range, leads a-1');
  expect(group.heartbeat('b')).toBe('UNKNOWN_MEMBER_ID');
});

test('a member that does not send SyncGroup is removed after the rebalance timeout', () => {
  const group = members({ settings: { 'group.initial.rebalance.delay.ms': 0 } });
  group.join('a', { rebalanceTimeoutMs: 8000 });
  group.harness.wait(0);
  group.joinResult('a');
  group.harness.wait(8000);
  expect(group.heartbeat('a')).toBe('UNKNOWN_MEMBER_ID');
});

test('JoinGroup v4 and later returns MEMBER_ID_REQUIRED to a new member', () => {
  const group = members();
  expect(group.join('a', { apiVersion: 4 })).toBe('MEMBER_ID_REQUIRED');
  expect(group.join('a', { apiVersion: 4 })).toBe('pending');
  group.harness.wait(3000);
  expect(group.joinResult('a')).toBe('generation 1 of range, leads a-1');
});

test('an unused pending member ID expires and stops blocking the rebalance', () => {
  const group = stablePair();
  group.join('c', { apiVersion: 4 });
  group.join('a', { metadata: 'new' });
  group.join('b');
  expect(group.joinResult('a')).toBe('pending');
  group.harness.wait(10_000);
  expect(group.joinResult('a')).toBe('generation 2 of range, leads a-1 b-2');
});

test('the group selects the protocol with the most votes among those that all members support', () => {
  const group = members();
  group.join('a', { protocols: ['x', 'y', 'z'] });
  group.join('b', { protocols: ['z', 'y'] });
  group.join('c', { protocols: ['y', 'z'] });
  expect(group.join('d', { protocols: ['x'] })).toBe('INCONSISTENT_GROUP_PROTOCOL');
  expect(group.join('e', { protocolType: 'connect' })).toBe('INCONSISTENT_GROUP_PROTOCOL');
  group.harness.wait(10_000);
  expect(group.joinResult('a')).toContain('of y');
});

test('rejoining with unchanged metadata triggers a rebalance only if the member is the leader', () => {
  const group = stablePair();
  expect(group.join('b')).toBe('generation 1 of range, follows a-1');
  expect(group.join('a')).toBe('pending');
  expect(group.state).toBe('PreparingRebalance');
});

test('JoinGroup is rejected when the group has reached group.max.size', () => {
  const group = stablePair({ settings: { 'group.max.size': 2 } });
  expect(group.join('c', { memberId: 'stale' })).toBe('GROUP_MAX_SIZE_REACHED');
  expect([group.joining.get('c')?.response?.memberId, group.state]).toEqual(['', 'Stable']);
});

test('JoinGroup is rejected if the session timeout is outside the configured range', () => {
  const group = members();
  expect(group.join('a', { sessionTimeoutMs: 5999 })).toBe('INVALID_SESSION_TIMEOUT');
  expect(group.join('a', { sessionTimeoutMs: 1_800_001 })).toBe('INVALID_SESSION_TIMEOUT');
});

test('a group becomes Empty when all members leave and keeps its generation after a failover', () => {
  const group = stablePair();
  expect(group.leave('b')).toBe('NONE');
  expect(group.leave('a')).toBe('NONE');
  expect(group.leave('a')).toBe('UNKNOWN_MEMBER_ID');
  expect(group.state).toBe('Empty');
  group.harness.failOver();
  expect(group.state).toBe('Empty');
  group.ids.clear();
  group.join('c');
  group.harness.wait(6000);
  expect(group.joinResult('c')).toContain('generation 3');
});

function staticPair(): ClassicMembers {
  const group = members();
  group.join('a', { instanceId: 'A' });
  group.join('b', { instanceId: 'B' });
  group.harness.wait(6000);
  group.joinResult('a');
  group.joinResult('b');
  group.sync('a', { a: '0', b: '1' });
  group.sync('b');
  return group;
}

test('a static member rejoins without a rebalance and fences its previous member ID', () => {
  const group = staticPair();
  expect(group.join('b', { instanceId: 'B', memberId: '' })).toBe('generation 1 of range, follows A-1');
  expect(group.idOf('b').memberId).toBe('B-3');
  expect(group.sync('b')).toBe('gets 1');
  group.ids.set('zombie', { memberId: 'B-2', generationId: 1 });
  expect(group.heartbeat('zombie', 'B')).toBe('FENCED_INSTANCE_ID');
  expect(group.state).toBe('Stable');
});

test('a static leader that rejoins is told to skip assignment, using the mechanism of its API version', () => {
  const group = staticPair();
  expect(group.join('a', { instanceId: 'A', memberId: '', apiVersion: 9 })).toBe(
    'generation 1 of range, leads B-2 A-3, skips',
  );
  expect(group.join('a', { instanceId: 'A', memberId: '', apiVersion: 5 })).toBe('generation 1 of range, follows A-3');
});

test('the previous static member is restored if its replacement cannot be written', () => {
  const group = staticPair();
  group.harness.holds = true;
  group.join('b', { instanceId: 'B', memberId: '' });
  group.harness.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  expect(group.joinResult('b')).toBe('COORDINATOR_NOT_AVAILABLE');
  group.ids.set('b', { memberId: 'B-2', generationId: 1 });
  expect(group.heartbeat('b', 'B')).toBe('NONE');
});

test('static members that do not rejoin during a rebalance remain in the group', () => {
  const group = staticPair();
  group.join('c');
  for (let i = 0; i < 7; i++) {
    group.heartbeat('a', 'A');
    group.heartbeat('b', 'B');
    group.harness.wait(9000);
  }
  expect(group.joinResult('c')).toBe('generation 2 of range, leads A-1 B-2 c-3');
});

test('members and assignments survive a coordinator failover', () => {
  const group = stablePair();
  group.harness.failOver();
  expect([group.state, group.heartbeat('a'), group.heartbeat('b')]).toEqual(['Stable', 'NONE', 'NONE']);
  expect(group.sync('b')).toBe('gets 1');
  group.harness.wait(10_000);
  expect(group.state).toBe('Empty');
});

test('a pending JoinGroup fails with NOT_COORDINATOR when the coordinator moves', () => {
  const group = stablePair();
  group.join('c');
  group.harness.failOver();
  expect(group.joinResult('c')).toBe('NOT_COORDINATOR');
});

test('an uncommitted static member replacement fails with NOT_COORDINATOR when the coordinator moves', () => {
  const group = staticPair();
  group.harness.holds = true;
  expect(group.join('b', { instanceId: 'B', memberId: '' })).toBe('pending');
  group.harness.failOver();
  expect(group.joinResult('b')).toBe('NOT_COORDINATOR');
});

test('a protocol that a member lists twice is counted once', () => {
  const group = members();
  group.join('a', { protocols: ['range', 'range'] });
  group.join('b');
  group.harness.wait(6000);
  expect(group.joinResult('a')).toBe('generation 1 of range, leads a-1 b-2');
  group.joinResult('b');
  group.leave('a');
  expect(group.join('b')).toBe('generation 2 of range, leads b-2');
});

test('JoinGroup is rejected if an ID or protocol name is too long', () => {
  const group = members();
  const tooLong = '\u{fffd}'.repeat(400);
  expect(group.join(tooLong)).toBe('INVALID_REQUEST');
  expect(group.join('x'.repeat(1025))).toBe('INVALID_REQUEST');
  expect(group.join('a', { memberId: tooLong })).toBe('INVALID_REQUEST');
  expect(group.join('a', { instanceId: tooLong })).toBe('INVALID_REQUEST');
  expect(group.join('a', { protocols: [tooLong] })).toBe('INVALID_REQUEST');
  expect(group.join('a', { protocolType: tooLong })).toBe('INVALID_REQUEST');
  expect(group.state).toBe('none');
});

test('a pending JoinGroup fails with a retriable error if the creation of its group is rolled back', () => {
  const group = members();
  group.harness.createTopic('t', 1);
  group.harness.holds = true;
  commitOffset(group.harness, { groupId: 'other', memberId: '', generationId: -1, offset: 1 });
  expect(group.join('a')).toBe('pending');
  group.harness.fail(ErrorCode.NOT_ENOUGH_REPLICAS);
  group.harness.holds = false;
  expect(group.joinResult('a')).toBe('COORDINATOR_NOT_AVAILABLE');
  expect(group.state).toBe('none');
  expect(group.join('a')).toBe('pending');
  group.harness.wait(3000);
  expect(group.joinResult('a')).toBe('generation 1 of range, leads a-2');
});

test('a pending SyncGroup fails with a retriable error if the creation of its group is rolled back', () => {
  const group = members();
  group.harness.holds = true;
  commitOffset(group.harness, { groupId: 'other', memberId: '', generationId: -1, offset: 1 });
  for (const name of ['a', 'b']) group.join(name);
  group.harness.wait(6000);
  group.ids.set('b', { memberId: 'b-2', generationId: 1 });
  expect(group.sync('b')).toBe('pending');
  group.harness.fail(ErrorCode.NOT_ENOUGH_REPLICAS);
  expect(group.syncResult('b')).toBe('COORDINATOR_NOT_AVAILABLE');
});

test('a group still exists if the write of its tombstone fails', () => {
  const group = stablePair();
  for (const name of ['a', 'b']) group.leave(name);
  group.harness.holds = true;
  group.harness.request((to) => ({ type: 'deleteGroup', groupId: 'g', to }));
  group.harness.fail(ErrorCode.NOT_ENOUGH_REPLICAS);
  group.harness.holds = false;
  expect(group.state).toBe('Empty');
});

test('when two members join with the same instance ID, the second one fences the first', () => {
  const group = members();
  group.join('a', { instanceId: 'A' });
  expect(group.join('b', { instanceId: 'A' })).toBe('pending');
  expect(group.joinResult('a')).toBe('FENCED_INSTANCE_ID');
  group.harness.wait(6000);
  expect(group.joinResult('b')).toBe('generation 1 of range, leads A-2');
});

test('10,000 concurrent joins produce one generation and do not affect another group', () => {
  const harness = new GroupHarness();
  harness.createTopic('t', 1);
  const beside = new ClassicMembers(harness, 'beside');
  beside.join('a');
  harness.wait(3000);
  beside.joinResult('a');
  beside.sync('a', { a: '0' });
  const crowd = new ClassicMembers(harness);
  const before = process.memoryUsage().heapUsed;
  for (let i = 0; i < 10_000; i++) {
    expect(crowd.join(`m${i}`, { apiVersion: 9 })).toBe('MEMBER_ID_REQUIRED');
    expect(crowd.join(`m${i}`, { apiVersion: 9 })).toBe('pending');
    if (i % 1000 === 0) expect([beside.heartbeat('a'), beside.commit('a', i)]).toEqual(['NONE', 'NONE']);
  }
  expect(process.memoryUsage().heapUsed - before).toBeLessThan(200e6);
  harness.wait(6000);
  expect(crowd.joinResult('m0')).toMatch(/^generation 1 of range, leads/);
  expect(crowd.joinResult('m9999')).toBe('generation 1 of range, follows m0-1');
  expect([beside.heartbeat('a'), beside.state]).toEqual(['NONE', 'Stable']);
});

test('a rebalance timeout of 0 does not cause a busy loop while static members are absent', () => {
  const group = members();
  for (const [name, instanceId] of Object.entries({ a: 'A', b: 'B' })) {
    group.join(name, { instanceId, rebalanceTimeoutMs: 0 });
  }
  group.harness.wait(0);
  for (const name of ['a', 'b']) group.joinResult(name);
  group.sync('a', { a: '0', b: '1' });
  group.sync('b');
  expect([group.leave('b'), group.state]).toEqual(['NONE', 'PreparingRebalance']);
  expect(group.harness.core.nextDeadline()).toBeGreaterThan(group.harness.now);
  group.harness.wait(5000);
  expect(group.join('a', { instanceId: 'A' })).toBe('generation 2 of range, leads A-1');
});

/** Returns a group whose static members a and b have joined generation 1. The leader a has not sent SyncGroup. */
function joinedPair(): ClassicMembers {
  const group = members();
  for (const name of ['a', 'b']) group.join(name, { instanceId: name });
  group.harness.wait(6000);
  for (const name of ['a', 'b']) group.joinResult(name);
  return group;
}

test.each([
  [{ protocolType: 'consumer', protocolName: 'range' }, 'NONE'],
  [{ generationId: 0 }, 'ILLEGAL_GENERATION'],
  [{ memberId: 'zombie' }, 'UNKNOWN_MEMBER_ID'],
  [{ groupInstanceId: 'unknown' }, 'UNKNOWN_MEMBER_ID'],
  [{ groupInstanceId: 'b' }, 'FENCED_INSTANCE_ID'],
  [{ protocolType: 'connect' }, 'INCONSISTENT_GROUP_PROTOCOL'],
  [{ protocolName: 'sticky' }, 'INCONSISTENT_GROUP_PROTOCOL'],
])("the leader's SyncGroup with %j returns %s", (fields, expected) => {
  const group = joinedPair();
  const unset = { groupInstanceId: null, protocolType: null, protocolName: null, readsFinishedRanges: false };
  const request = { groupId: 'g', ...group.idOf('a'), ...unset, assignments: [], ...fields };
  expect(codeOf(group.harness.request<{ errorCode: number }>((to) => ({ type: 'sync', request, to })).response)).toBe(
    expected,
  );
});

test('SyncGroup returns no outdated assignment during a rebalance', () => {
  const group = stablePair();
  group.join('c');
  expect(group.sync('b')).toBe('REBALANCE_IN_PROGRESS');
});

test.each([
  [[], 'PreparingRebalance'],
  [['a', 'b'], 'CompletingRebalance'],
])('an assignment that commits during the next rebalance is ignored (rejoined: %j)', (rejoined, state) => {
  const group = joinedPair();
  group.harness.holds = true;
  group.sync('a', { a: '0', b: '1' });
  for (const name of ['c', ...rejoined]) group.join(name);
  group.harness.commit();
  expect([group.syncResult('a'), group.state]).toEqual(['REBALANCE_IN_PROGRESS', state]);
});

test.each<[string, string, (group: ClassicMembers, retry: () => unknown) => unknown]>([
  ['it is retried', 'REBALANCE_IN_PROGRESS', (_, retry) => retry()],
  ['its member leaves', 'UNKNOWN_MEMBER_ID', (group) => group.leave('b')],
  ['its member is replaced', 'FENCED_INSTANCE_ID', (group) => group.join('next', { instanceId: 'b' })],
  ['the coordinator moves', 'NOT_COORDINATOR', (group) => group.harness.failOver()],
])('if %s, a pending JoinGroup or SyncGroup fails with %s', (_, expected, change) => {
  for (const phase of ['joining', 'syncing'] as const) {
    const group = joinedPair();
    const send = () => (phase === 'joining' ? group.join('b', { metadata: 'changed' }) : group.sync('b'));
    send();
    const pending = group[phase].get('b');
    change(group, send);
    expect(codeOf(pending?.response)).toBe(expected);
  }
});

test('a member that waits for its assignment outlasts its session timeout, and then needs heartbeats again', () => {
  const group = joinedPair();
  group.sync('b');
  for (let round = 0; round < 2; round++) {
    group.harness.wait(9000);
    expect(group.join('a')).toContain('generation 1');
  }
  group.sync('a', { b: '1' });
  expect(group.syncResult('b')).toBe('gets 1');
  group.harness.wait(9999);
  expect(group.heartbeat('a')).toBe('NONE');
  group.harness.wait(1);
  expect(group.heartbeat('b')).toBe('UNKNOWN_MEMBER_ID');
});

test.each([
  [true, 'NONE'],
  [false, 'UNKNOWN_MEMBER_ID'],
])('a replacement stays beyond the rebalance timeout only if it fetches its assignment: %s', (syncs, expected) => {
  const group = joinedPair();
  group.sync('a', { a: '0', b: '1' });
  group.join('next', { instanceId: 'b', sessionTimeoutMs: 100_000 });
  if (syncs) group.sync('next');
  for (let round = 0; round < 7; round++) {
    group.harness.wait(9000);
    group.heartbeat('a');
  }
  expect(group.heartbeat('next')).toBe(expected);
});

test('a replacement keeps its assignment and fences its predecessor after a failover', () => {
  const group = joinedPair();
  group.sync('a', { a: '0', b: '1' });
  expect(group.join('next', { instanceId: 'b', apiVersion: 9 })).toBe('generation 1 of range, follows a-1');
  group.harness.failOver();
  expect([group.sync('next'), group.join('b', { instanceId: 'b' })]).toEqual(['gets 1', 'FENCED_INSTANCE_ID']);
  expect(group.join('next')).toBe('generation 1 of range, follows a-1');
});

test("a member cannot rejoin with another member's instance ID", () => {
  expect(joinedPair().join('a', { instanceId: 'b' })).toBe('FENCED_INSTANCE_ID');
});

test.each(['a', 'b'])('a failed replacement of %s leaves the members and the leader unchanged', (instanceId) => {
  const group = joinedPair();
  group.sync('a');
  group.harness.holds = true;
  group.join('next', { instanceId });
  group.harness.fail(ErrorCode.NOT_ENOUGH_REPLICAS);
  expect(group.join('b')).toBe('generation 1 of range, follows a-1');
  expect(group.harness.core.groups.get('g')?.members.size).toBe(2);
});

test.each([
  ['', 'b', 'NONE', 'PreparingRebalance'],
  ['a-1', 'b', 'FENCED_INSTANCE_ID', 'CompletingRebalance'],
  ['zombie', null, 'UNKNOWN_MEMBER_ID', 'CompletingRebalance'],
])('LeaveGroup for member "%s" with instance ID %s returns %s', (memberId, groupInstanceId, error, state) => {
  const group = joinedPair();
  const leaving = [{ memberId, groupInstanceId, reason: null }];
  const { response } = group.harness.request<{ members: { errorCode: number }[] }>((to) => ({
    type: 'leave',
    groupId: 'g',
    members: leaving,
    to,
  }));
  expect([codeOf(response?.members[0]), group.state]).toEqual([error, state]);
});

test('a pending member that leaves no longer blocks the rebalance', () => {
  const group = stablePair();
  group.join('c', { apiVersion: 4 });
  expect([group.join('a'), group.join('b'), group.leave('c'), group.state]).toEqual([
    'pending',
    'pending',
    'NONE',
    'CompletingRebalance',
  ]);
});

test('the members of a full group can rejoin', () => {
  const group = stablePair({ settings: { 'group.max.size': 2 } });
  expect(['c', 'a', 'd', 'a', 'e'].map((name) => group.join(name))).toEqual([
    'GROUP_MAX_SIZE_REACHED',
    'pending',
    'pending',
    'pending',
    'GROUP_MAX_SIZE_REACHED',
  ]);
});

/** Sends a's heartbeats for `ms`, and returns whether the member is still in the group. */
function remainsAfter(group: ClassicMembers, ms: number, memberId: string): boolean | undefined {
  for (let left = ms; left > 0; left -= 1000) {
    group.heartbeat('a');
    group.harness.wait(Math.min(left, 1000));
  }
  return group.harness.core.groups.get('g')?.members.has(memberId);
}

test.each<[string, string, (group: ClassicMembers) => unknown]>([
  ['its JoinGroup response', 'b-2', () => undefined],
  [
    'a failed SyncGroup',
    'b-2',
    (group) => {
      group.sync('b');
      remainsAfter(group, 5000, 'b-2');
      group.join('c');
    },
  ],
  [
    'a failover',
    'b-2',
    (group) => {
      group.sync('a');
      group.harness.failOver();
    },
  ],
  [
    'it has replaced another',
    'b-3',
    (group) => {
      group.sync('a');
      group.join('next', { instanceId: 'b' });
    },
  ],
  [
    'a failed replacement',
    'b-2',
    (group) => {
      group.sync('a');
      group.harness.holds = true;
      group.join('next', { instanceId: 'b' });
      group.harness.fail(ErrorCode.NOT_ENOUGH_REPLICAS);
    },
  ],
])('a member that is silent after %s is removed at its session timeout', (_, memberId, prepare) => {
  const group = joinedPair();
  prepare(group);
  expect([remainsAfter(group, 9999, memberId), remainsAfter(group, 1, memberId)]).toEqual([true, false]);
});

test('a new member waits at most five minutes for its JoinGroup response', () => {
  const group = stablePair();
  group.join('c', { rebalanceTimeoutMs: 600_000 });
  expect([remainsAfter(group, 299_999, 'c-3'), remainsAfter(group, 1, 'c-3')]).toEqual([true, false]);
});

test.each([
  { rebalanceTimeoutMs: 70_000, waitMs: 70_000 },
  { rebalanceTimeoutMs: -1, waitMs: 80_000 },
])('after a rejoin with the rebalance timeout $rebalanceTimeoutMs, the others have $waitMs ms', (timeouts) => {
  const group = stablePair();
  group.join('b', { ...timeouts, sessionTimeoutMs: 80_000, metadata: 'changed' });
  expect([remainsAfter(group, timeouts.waitMs - 1, 'a-1'), remainsAfter(group, 1, 'a-1')]).toEqual([true, false]);
});

test("a new member's rebalance timeout defaults to its session timeout, as in JoinGroup v0", () => {
  const group = stablePair();
  group.join('c', { rebalanceTimeoutMs: -1, sessionTimeoutMs: 80_000 });
  expect([remainsAfter(group, 79_999, 'a-1'), remainsAfter(group, 1, 'a-1')]).toEqual([true, false]);
});

test('the members keep their rebalance timeout after a failover', () => {
  const group = stablePair();
  group.harness.failOver();
  group.leave('b');
  expect([remainsAfter(group, 59_999, 'a-1'), remainsAfter(group, 1, 'a-1')]).toEqual([true, false]);
});

test('a leader that sends no assignment is removed, and the waiting members rejoin', () => {
  const group = joinedPair();
  group.sync('b');
  expect(remainsAfter(group, 60_000, 'a-1')).toBe(false);
  expect([group.syncResult('b'), group.join('b')]).toEqual([
    'REBALANCE_IN_PROGRESS',
    'generation 2 of range, leads b-2',
  ]);
});

test('a pending member ID delays the rebalance until its session timeout', () => {
  const group = stablePair();
  group.join('c', { apiVersion: 4 });
  for (const name of ['a', 'b']) group.join(name);
  group.harness.wait(9999);
  expect(group.join('c', { apiVersion: 4 })).toBe('generation 2 of range, follows a-1');
});

test("the leader receives a member's new subscription, and the rebalance ends as soon as all have rejoined", () => {
  const group = stablePair();
  group.leave('b');
  group.join('a');
  expect(group.join('a', { metadata: 'changed' })).toBe('generation 3 of range, leads a-1');
  expect(group.joining.get('a')?.response?.members).toMatchObject([{ metadata: Buffer.from('changed') }]);
});

test('a replacement starts a rebalance if the leader may be assigning partitions to its predecessor', () => {
  const group = joinedPair();
  expect([group.join('next', { instanceId: 'b' }), group.state]).toEqual(['pending', 'PreparingRebalance']);
});

test("a replacement starts a rebalance if it changes the group's protocol", () => {
  const group = members();
  group.join('a', { instanceId: 'A' });
  group.harness.wait(3000);
  group.joinResult('a');
  group.sync('a');
  expect(group.join('next', { instanceId: 'A', protocols: ['sticky', 'range'] })).toBe(
    'generation 2 of sticky, leads A-2',
  );
});

test('a failed replacement does not restore a member that has since been removed', () => {
  const group = staticPair();
  group.harness.holds = true;
  group.join('next', { instanceId: 'B' });
  group.ids.set('next', { memberId: 'B-3', generationId: 1 });
  group.leave('next');
  group.harness.fail(ErrorCode.NOT_ENOUGH_REPLICAS);
  expect(group.heartbeat('b', 'B')).toBe('UNKNOWN_MEMBER_ID');
});

test.each([false, true])('a deleted group stays deleted (loaded from the log: %s)', (isLoaded) => {
  const group = stablePair();
  for (const name of ['a', 'b']) group.leave(name);
  if (isLoaded) group.harness.failOver();
  group.harness.request((to) => ({ type: 'deleteGroup', groupId: 'g', to }));
  expect(group.state).toBe('none');
  group.harness.failOver();
  expect(group.state).toBe('none');
});

test('a JoinGroup that has its response does not get another when the coordinator moves', () => {
  const group = staticPair();
  const result = group.join('next', { instanceId: 'B' });
  group.harness.failOver();
  expect(group.joinResult('next')).toBe(result);
});
