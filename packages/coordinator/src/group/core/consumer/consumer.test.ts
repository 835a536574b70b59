import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { commitOffset } from '../../../testing/classic-members.ts';
import { ConsumerMembers, type TestConsumer } from '../../../testing/consumer-members.ts';
import { GroupHarness, idOf, type GroupHarnessOptions } from '../../../testing/group-harness.ts';

function members(partitions = 6, options: GroupHarnessOptions = {}): ConsumerMembers {
  const harness = new GroupHarness(options);
  harness.createTopic('t', partitions);
  return new ConsumerMembers(harness);
}

test('the first member is assigned all partitions in its join response', () => {
  const group = members();
  expect(group.join('a')).toBe('epoch 2, has 6');
  expect(group.heartbeat('a')).toBe('epoch 2');
  expect(group.state).toBe('Stable');
});

test('a second member receives half of the partitions after the first member revokes them', () => {
  const group = members();
  group.join('a');
  group.harness.wait(1000);
  expect(group.join('b')).toBe('epoch 3, has 0');
  expect(group.state).toBe('Reconciling');
  expect(group.heartbeat('b')).toBe('epoch 3');
  expect(group.heartbeat('a')).toBe('epoch 2, has 3');
  expect(group.heartbeat('b')).toBe('epoch 3');
  expect(group.heartbeat('a')).toBe('epoch 3');
  expect(group.heartbeat('b')).toBe('epoch 3, has 3');
  expect(group.state).toBe('Stable');
});

test('a member is described with its partitions until it has confirmed their revocation', () => {
  const group = members();
  const described = () => group.harness.request((to) => ({ type: 'describeConsumer', groupId: 'g', to })).response;
  const having = (length: number) => ({ topicPartitions: [{ partitions: expect.objectContaining({ length }) }] });
  group.join('a');
  group.harness.wait(1000);
  group.join('b');
  expect(group.heartbeat('a')).toBe('epoch 2, has 3');
  expect(described()).toMatchObject({ members: [{ assignment: having(6), targetAssignment: having(3) }, {}] });
  group.heartbeat('a');
  expect(described()).toMatchObject({ members: [{ assignment: having(3) }, {}] });
});

test('the target assignment is computed once per assignment interval for all new members', () => {
  const group = members(6, { settings: { 'group.consumer.assignment.interval.ms': 1000 } });
  group.join('a');
  group.join('b');
  group.join('c');
  expect(group.state).toBe('Assigning');
  expect(group.heartbeat('a')).toBe('epoch 2');
  group.harness.wait(1000);
  expect(group.heartbeat('a')).toBe('epoch 2, has 2');
  group.settle(3);
  expect(group.counts()).toEqual({ a: 2, b: 2, c: 2 });
});

test('the remaining members never lose a partition when another member leaves', () => {
  const group = members(9);
  for (const name of ['a', 'b', 'c']) group.join(name);
  group.settle();
  const before = new Map(Array.from(group.consumers.values(), ({ name, owned }) => [name, owned]));
  expect(group.leave('c')).toBe('NONE');
  for (let i = 0; i < 20; i++) {
    group.settle(1);
    for (const name of ['a', 'b']) {
      for (const entry of before.get(name) ?? []) expect(group.consumers.get(name)?.owned).toContain(entry);
    }
  }
  expect(group.owners().size).toBe(9);
});

test('a heartbeat with a future epoch is fenced, and one with the previous epoch is accepted', () => {
  const group = members();
  group.join('a');
  group.harness.wait(1000);
  group.join('b');
  group.settle(3);
  const consumer = group.consumers.get('a');
  if (consumer === undefined) throw new Error('member a does not exist');
  const at = (epoch: number): ErrorCode =>
    (group.send(consumer.at(epoch), { isFull: false }).response?.errorCode ?? -1) as ErrorCode;
  expect(at(consumer.epoch)).toBe(ErrorCode.NONE);
  expect(at(consumer.epoch - 1)).toBe(ErrorCode.NONE);
  expect(at(consumer.epoch + 1)).toBe(ErrorCode.FENCED_MEMBER_EPOCH);
  expect(at(-3)).toBe(ErrorCode.INVALID_REQUEST);
  expect(group.heartbeat('unknown')).toBe('INVALID_REQUEST');
});

test('a member whose session expires is removed and its partitions are reassigned', () => {
  const group = members();
  group.join('a');
  group.harness.wait(1000);
  group.join('b');
  group.settle(3);
  for (let i = 0; i < 46; i++) {
    group.harness.wait(1000);
    group.heartbeat('b');
  }
  expect(group.heartbeat('a')).toBe('UNKNOWN_MEMBER_ID');
  expect(group.counts()['b']).toBe(6);
});

test('a member that does not revoke its partitions is removed after its rebalance timeout', () => {
  const group = members();
  group.join('a');
  group.harness.wait(1000);
  group.join('b');
  group.heartbeat('a');
  const consumer = group.consumers.get('a');
  if (consumer === undefined) throw new Error('member a does not exist');
  const all = new Set(Array.from({ length: 6 }, (_, i) => `${idOf('t')}/${i}`));
  const stubborn = consumer.at(consumer.epoch, all);
  for (let i = 0; i < 31; i++) {
    group.harness.wait(1000);
    group.send(stubborn, { isFull: false });
    group.heartbeat('b');
  }
  expect(group.heartbeat('a')).toBe('UNKNOWN_MEMBER_ID');
  group.settle(3);
  expect(group.counts()['b']).toBe(6);
});

test('the rebalance timeout restarts for each new set of partitions to revoke', () => {
  const group = members();
  group.join('a');
  group.harness.wait(1000);
  group.join('b');
  expect(group.heartbeat('a')).toBe('epoch 2, has 3');
  group.harness.wait(20_000);
  group.join('c');
  expect(group.heartbeat('a')).toBe('epoch 2, has 2');
  group.harness.wait(20_000);
  expect(group.heartbeat('a')).toBe('epoch 4');
});

test('a commit with an older member epoch is accepted only for partitions owned since that epoch', () => {
  const group = members();
  group.join('a');
  const commit = (generationId: number, partition = 0): string =>
    commitOffset(group.harness, { groupId: 'g', memberId: 'a', generationId, offset: 1, partition });
  expect(commit(2)).toBe('NONE');
  expect(commit(3)).toBe('STALE_MEMBER_EPOCH');
  group.harness.wait(1000);
  group.join('b');
  group.settle(3);
  const kept = [...(group.consumers.get('a')?.owned ?? [])].map((entry) => Number(entry.split('/')[1]));
  const lost = [0, 1, 2, 3, 4, 5].find((partition) => !kept.includes(partition));
  expect(commit(2, kept[0])).toBe('NONE');
  expect(commit(2, lost)).toBe('STALE_MEMBER_EPOCH');
  const anonymous = { groupId: 'g', memberId: '', generationId: -1, offset: 1 };
  expect(commitOffset(group.harness, anonymous)).toBe('UNKNOWN_MEMBER_ID');
  const old = { groupId: 'g', memberId: 'a', generationId: 2, offset: 1, apiVersion: 8 };
  expect(commitOffset(group.harness, old)).toBe('UNSUPPORTED_VERSION');
});

test('a static member can rejoin with a new member ID only after leaving with epoch -2', () => {
  const group = members();
  group.join('a', { topics: ['t'], instanceId: 'A' });
  group.join('b2', { topics: ['t'], instanceId: 'B' });
  group.settle(4);
  expect(group.join('c', { topics: ['t'], instanceId: 'B' })).toBe('UNRELEASED_INSTANCE_ID');
  group.consumers.delete('c');
  const epochBefore = group.harness.core.groups.get('g');
  if (epochBefore?.kind !== 'consumer') throw new Error('the consumer group does not exist');
  const { groupEpoch } = epochBefore;
  expect(group.leave('b2', -2)).toBe('NONE');
  expect(group.state).toBe('Reconciling');
  group.consumers.delete('b2');
  expect(group.join('b3', { topics: ['t'], instanceId: 'B' })).toMatch(/has 3$/);
  expect(epochBefore.groupEpoch).toBe(groupEpoch);
  group.settle(2);
  expect(group.owners().size).toBe(6);
});

test('a regex subscription picks up created topics and drops deleted ones', () => {
  const group = members(2);
  group.join('a', { regex: 't.*' });
  expect(group.counts()).toEqual({ a: 2 });
  group.harness.createTopic('t2', 3);
  group.settle(2);
  expect(group.counts()).toEqual({ a: 5 });
  group.harness.deleteTopic(idOf('t'));
  group.settle(3);
  expect(group.counts()).toEqual({ a: 3 });
  expect(group.join('b', { regex: 't[' })).toBe('INVALID_REGULAR_EXPRESSION');
});

test('an expensive regex is resolved over several heartbeats, and keeps its previous topics meanwhile', () => {
  const group = members(2);
  group.join('a', { regex: '.?'.repeat(900) });
  group.harness.matchCostMs = 100;
  for (let i = 0; i < 3; i++) group.harness.createTopic(`${i}`.padEnd(30, 'x'), 1);
  group.heartbeat('a');
  expect(group.counts()).toEqual({ a: 2 });
  group.settle(5);
  expect(group.counts()).toEqual({ a: 5 });
});

test('a regex subscription excludes topics that the member is not authorized to describe', () => {
  const group = members(2);
  group.harness.createTopic('top-secret', 3);
  group.canDescribe = (topic) => topic === 't';
  group.join('a', { regex: 't.*' });
  group.harness.createTopic('top-hidden', 3);
  group.settle(2);
  expect(group.counts()).toEqual({ a: 2 });
});

test('members can select the range assignor, which keeps co-partitioned topics on one member', () => {
  const group = members(4);
  group.harness.createTopic('u', 4);
  expect(group.join('a', { topics: ['t', 'u'], assignor: 'other' })).toBe('UNSUPPORTED_ASSIGNOR');
  group.join('a', { topics: ['t', 'u'], assignor: 'range' });
  group.join('b', { topics: ['t', 'u'], assignor: 'range' });
  group.settle(4);
  const ofA = [...(group.consumers.get('a')?.owned ?? [])];
  expect(ofA.filter((entry) => entry.startsWith(idOf('t'))).map((entry) => entry.slice(-1))).toEqual(
    ofA.filter((entry) => entry.startsWith(idOf('u'))).map((entry) => entry.slice(-1)),
  );
  expect(group.counts()).toEqual({ a: 4, b: 4 });
});

test('a join is rolled back if its records cannot be written', () => {
  const group = members();
  group.join('a');
  group.harness.wait(1000);
  group.harness.holds = true;
  expect(group.join('b')).toBe('pending');
  group.harness.fail(ErrorCode.NOT_ENOUGH_REPLICAS);
  group.harness.holds = false;
  expect(group.heartbeat('a')).toBe('epoch 2');
  expect(group.state).toBe('Stable');
  expect(group.join('b')).toBe('epoch 3, has 0');
});

test('an empty consumer group accepts a commit without a member ID and survives a failover', () => {
  const group = members();
  group.join('a');
  group.leave('a');
  expect(commitOffset(group.harness, { groupId: 'g', memberId: '', generationId: -1, offset: 7 })).toBe('NONE');
  group.harness.failOver();
  expect(group.state).toBe('Empty');
  expect(group.harness.core.groups.get('g')?.kind).toBe('consumer');
});

test('members, target assignments and epochs are unchanged after a coordinator failover', () => {
  const group = members(7);
  for (const name of ['a', 'b', 'c']) group.join(name);
  group.settle(5);
  const before = group.harness.core.groups.get('g');
  group.harness.failOver();
  const after = group.harness.core.groups.get('g');
  if (before?.kind !== 'consumer' || after?.kind !== 'consumer') throw new Error('the consumer group does not exist');
  expect(after.members).toEqual(before.members);
  expect(after.targets).toEqual(before.targets);
  expect([after.groupEpoch, after.assignmentEpoch]).toEqual([before.groupEpoch, before.assignmentEpoch]);
  for (const name of ['a', 'b', 'c']) expect(group.heartbeat(name)).toBe(`epoch ${after.groupEpoch}`);
});

test('a heartbeat is rejected if an ID or topic name is too long', () => {
  const group = members();
  const tooLong = '\u{fffd}'.repeat(400);
  expect(group.join(tooLong)).toBe('INVALID_REQUEST');
  expect(group.join('a', { topics: ['t', tooLong] })).toBe('INVALID_REQUEST');
  expect(group.join('a', { topics: ['t'], instanceId: tooLong })).toBe('INVALID_REQUEST');
  expect(group.join('a', { topics: ['t'], rackId: tooLong })).toBe('INVALID_REQUEST');
  expect(group.state).toBe('none');
});

test('a new topic is assigned even if the first write of the new assignment fails', () => {
  const group = members(2);
  group.join('a', { regex: 't.*' });
  group.harness.wait(1000);
  group.harness.createTopic('t2', 3);
  group.harness.holds = true;
  expect(group.heartbeat('a')).toBe('pending');
  group.harness.fail(ErrorCode.NOT_ENOUGH_REPLICAS);
  group.harness.holds = false;
  group.settle(2);
  expect(group.counts()).toEqual({ a: 5 });
});

test('a member that rejoins with epoch 0 receives its current assignment', () => {
  const group = members();
  group.join('a');
  group.harness.wait(1000);
  group.join('b');
  group.settle(3);
  expect(group.join('a')).toBe('epoch 3, has 3');
  group.join('s', { topics: ['t'], instanceId: 'S' });
  group.settle(4);
  expect(group.join('s', { topics: ['t'], instanceId: 'S' })).toBe('epoch 4, has 2');
  expect(group.state).toBe('Stable');
});

test('a member receives its assignment after a delayed join request has advanced its epoch', () => {
  const group = members();
  group.join('a');
  group.harness.wait(1000);
  group.join('b');
  const a = group.consumers.get('a') as TestConsumer;
  group.send(a.at(0, new Set()), { isFull: true });
  const { response } = group.send(a.at(2, null), { isFull: false });
  expect(response?.memberEpoch).toBe(3);
  expect(response?.assignment?.topicPartitions.flatMap(({ partitions }) => partitions)).toHaveLength(3);
  expect(group.send(a.at(3, null), { isFull: false }).response?.assignment).toBeNull();
});

test("changing a member's instance ID removes the mapping for the old instance ID", () => {
  const group = members();
  group.join('a', { topics: ['t'], instanceId: 'A' });
  group.join('a', { topics: ['t'], instanceId: 'B' });
  const { core } = group.harness;
  const found = core.groups.get('g');
  expect(found?.kind === 'consumer' && [...found.staticMembers]).toEqual([['B', 'a']]);
  expect(group.counts()).toEqual({ a: 6 });
});

test('an invalid or oversized regex is rejected without affecting other groups', () => {
  const group = members();
  group.join('a');
  const hostile = new ConsumerMembers(group.harness, 'hostile');
  for (const regex of ['(?:.{0,1000})'.repeat(100), 'x{1000}{1000}', '(', 'x'.repeat(5000)]) {
    expect(hostile.join('h', { regex })).toBe('INVALID_REGULAR_EXPRESSION');
  }
  expect(hostile.state).toBe('none');
  expect(group.heartbeat('a')).toBe('epoch 2');
});

/** Runs all members for `ms` at their heartbeat intervals. A member acknowledges a new assignment immediately. */
function runFor(group: ConsumerMembers, ms: number, due: Map<string, number>): void {
  for (const end = group.harness.now + ms; group.harness.now < end; group.harness.wait(10)) {
    for (const { name } of group.consumers.values()) {
      if ((due.get(name) ?? 0) > group.harness.now) continue;
      const changed = group.heartbeat(name).includes('has');
      due.set(name, group.harness.now + (changed ? 10 : (group.consumers.get(name)?.heartbeatIntervalMs ?? 0)));
    }
  }
}

test('a group of 100 consumers and 300 partitions is stable 1.5 s after the last join', () => {
  const group = members(300);
  const due = new Map<string, number>();
  for (let i = 0; i < 100; i++) {
    group.join(`m${i}`);
    due.set(`m${i}`, group.harness.now + (group.consumers.get(`m${i}`)?.heartbeatIntervalMs ?? 0));
    runFor(group, 30, due);
  }
  runFor(group, 1500, due);
  expect(group.state).toBe('Stable');
  expect(new Set(Object.values(group.counts()))).toEqual(new Set([3]));
  runFor(group, 20_000, due);
  expect(group.consumers.get('m0')?.heartbeatIntervalMs).toBe(5000);
});

test("a rollback caused by another group does not extend a member's session", () => {
  const group = members();
  const { harness } = group;
  group.join('a');
  harness.wait(40_000);
  harness.holds = true;
  const producer = { producerId: 7, producerEpoch: 0 };
  commitOffset(harness, { groupId: 'other', memberId: '', generationId: -1, offset: 1, producer });
  harness.fail(ErrorCode.INVALID_PRODUCER_EPOCH);
  harness.holds = false;
  harness.wait(5000);
  expect(group.state).toBe('Empty');
});
