import { Chunks } from '@tidelog/base';
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
  ErrorCode,
  GroupMetadataKey,
} from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { ClassicMembers, commitOffset, fetchOffset } from '../../../testing/classic-members.ts';
import { ConsumerMembers } from '../../../testing/consumer-members.ts';
import { GroupHarness, type GroupHarnessOptions } from '../../../testing/group-harness.ts';

function subscription(owned: readonly number[] = []): Buffer {
  const ownedPartitions = owned.length === 0 ? [] : [{ topic: 't', partitions: [...owned] }];
  const body = ConsumerProtocolSubscription.encode({ topics: ['t'], userData: null, ownedPartitions }, 1);
  return Buffer.concat([Buffer.from([0, 1]), body.toBuffer()]);
}

function assignment(...partitions: number[]): Buffer {
  const body = ConsumerProtocolAssignment.encode(
    { assignedPartitions: [{ topic: 't', partitions }], userData: null },
    1,
  );
  return Buffer.concat([Buffer.from([0, 1]), body.toBuffer()]);
}

class Mixed {
  readonly harness: GroupHarness;
  readonly classic: ClassicMembers;
  readonly consumer: ConsumerMembers;

  /** Creates a stable classic group of two members with three partitions each. */
  constructor(options: GroupHarnessOptions = {}) {
    this.harness = new GroupHarness({ settings: { 'group.consumer.assignment.interval.ms': 0, ...options.settings } });
    this.harness.createTopic('t', 6);
    this.classic = new ClassicMembers(this.harness);
    this.consumer = new ConsumerMembers(this.harness);
    for (const name of ['a', 'b']) this.classic.join(name, { metadata: subscription() });
    this.harness.wait(6000);
    for (const name of ['a', 'b']) this.classic.joinResult(name);
    this.classic.sync('a', { a: assignment(0, 1, 2), b: assignment(3, 4, 5) });
    this.classic.sync('b');
  }

  /** Sends SyncGroup for a classic member and returns its partitions, or the error name. */
  partitionsOf(name: string): number[] | string {
    const result = this.classic.sync(name);
    const response = this.classic.syncing.get(name)?.response;
    if (response === undefined || response.errorCode !== 0) return result;
    const decoded = ConsumerProtocolAssignment.decode(Chunks.of(response.assignment), 1, 2);
    return decoded.assignedPartitions.flatMap(({ partitions }) => partitions);
  }

  get kind(): string {
    return this.harness.core.groups.get('g')?.kind ?? 'none';
  }
}

test('a consumer-protocol member upgrades a classic group and takes over partitions incrementally', () => {
  const group = new Mixed();
  group.classic.commit('a', 5);
  expect(group.consumer.join('n')).toBe('epoch 2, has 0');
  expect(group.kind).toBe('consumer');
  for (const [name, owned] of [
    ['a', [0, 1, 2]],
    ['b', [3, 4, 5]],
  ] as const) {
    expect(group.classic.heartbeat(name)).toBe('REBALANCE_IN_PROGRESS');
    group.classic.join(name, { metadata: subscription(owned) });
    const kept = group.partitionsOf(name);
    expect(kept).toHaveLength(2);
    expect(group.classic.heartbeat(name)).toBe('REBALANCE_IN_PROGRESS');
    group.classic.join(name, { metadata: subscription(kept as number[]) });
    expect(group.partitionsOf(name)).toEqual(kept);
    expect(group.classic.heartbeat(name)).toBe('NONE');
  }
  expect(group.consumer.heartbeat('n')).toBe('epoch 2, has 2');
  expect(group.consumer.state).toBe('Stable');
  expect(group.classic.commit('a', 6)).toBe('NONE');
  expect(fetchOffset(group.harness, { groupId: 'g' })).toBe(6);
  group.harness.failOver();
  expect(group.classic.heartbeat('a')).toBe('NONE');
  expect(group.consumer.heartbeat('n')).toBe('epoch 2');
});

test('the group is downgraded to classic when the last consumer-protocol member leaves', () => {
  const group = new Mixed();
  group.consumer.join('n');
  expect(group.consumer.leave('n')).toBe('NONE');
  expect(group.kind).toBe('classic');
  expect(group.classic.state).toBe('PreparingRebalance');
  group.classic.join('a', { metadata: subscription() });
  group.classic.join('b', { metadata: subscription() });
  expect(group.classic.joinResult('a')).toMatch(/^generation 4 of range/);
  group.harness.failOver();
  expect(group.kind).toBe('classic');
});

describe.each([
  { policy: 'disabled', upgrades: false, admits: false, downgrades: false },
  { policy: 'upgrade', upgrades: true, admits: true, downgrades: false },
  { policy: 'downgrade', upgrades: false, admits: true, downgrades: true },
  { policy: 'bidirectional', upgrades: true, admits: true, downgrades: true },
] as const)('group.consumer.migration.policy=$policy', ({ policy, upgrades, admits, downgrades }) => {
  const options = { settings: { 'group.consumer.migration.policy': policy } };

  test('decides whether a consumer-protocol member upgrades a classic group', () => {
    const group = new Mixed(options);
    expect(group.consumer.join('n')).toBe(upgrades ? 'epoch 2, has 0' : 'GROUP_ID_NOT_FOUND');
    expect(group.kind).toBe(upgrades ? 'consumer' : 'classic');
  });

  test('decides whether a classic member joins a consumer group, and then downgrades it', () => {
    const harness = new GroupHarness(options);
    const consumer = new ConsumerMembers(harness);
    const classic = new ClassicMembers(harness);
    consumer.join('n');
    classic.join('a', { metadata: subscription() });
    expect(classic.joinResult('a')).toMatch(admits ? /^generation/ : /^INCONSISTENT_GROUP_PROTOCOL/);
    consumer.leave('n');
    expect(harness.core.groups.get('g')?.kind).toBe(downgrades ? 'classic' : 'consumer');
  });

  test('lets an empty group change its protocol in both directions', () => {
    const harness = new GroupHarness(options);
    const consumer = new ConsumerMembers(harness);
    const classic = new ClassicMembers(harness);
    commitOffset(harness, { groupId: 'g', memberId: '', generationId: -1, offset: 5 });
    expect(consumer.join('n')).toMatch(/^epoch/);
    consumer.leave('n');
    classic.join('a', { metadata: subscription() });
    harness.wait(3000);
    expect(classic.joinResult('a')).toMatch(/^generation/);
  });
});

test('a classic group with a protocol type other than consumer is not upgraded', () => {
  const harness = new GroupHarness();
  harness.createTopic('t', 2);
  const workers = new ClassicMembers(harness);
  workers.join('w', { protocolType: 'connect' });
  harness.wait(3000);
  workers.joinResult('w');
  workers.sync('w');
  expect(new ConsumerMembers(harness).join('n')).toBe('GROUP_ID_NOT_FOUND');
  expect(workers.heartbeat('w')).toBe('NONE');
});

test('a classic member can join a consumer group and receives a server-side assignment', () => {
  const harness = new GroupHarness({ settings: { 'group.consumer.assignment.interval.ms': 0 } });
  harness.createTopic('t', 6);
  const consumer = new ConsumerMembers(harness);
  const classic = new ClassicMembers(harness);
  consumer.join('n');
  expect(classic.join('c', { metadata: 'nonsense' })).toBe('INCONSISTENT_GROUP_PROTOCOL');
  expect(classic.join('c', { metadata: subscription(), apiVersion: 5 })).toBe('MEMBER_ID_REQUIRED');
  expect(classic.join('c', { metadata: subscription(), apiVersion: 5 })).toMatch(/^generation 3/);
  consumer.heartbeat('n');
  consumer.heartbeat('n');
  expect(classic.heartbeat('c')).toBe('REBALANCE_IN_PROGRESS');
  classic.join('c', { metadata: subscription() });
  expect(classic.sync('c')).toContain('gets');
  expect(consumer.state).toBe('Stable');
  expect(classic.leave('c')).toBe('NONE');
  consumer.settle(3);
  expect(consumer.counts()).toEqual({ n: 6 });
});

test('a downgrade that is rolled back leaves no timers that later modify the group', () => {
  const group = new Mixed();
  group.consumer.join('n');
  const stays = new Map(group.consumer.consumers);
  group.harness.holds = true;
  expect(group.consumer.leave('n')).toBe('pending');
  group.harness.fail(ErrorCode.NOT_ENOUGH_REPLICAS);
  group.harness.holds = false;
  expect(group.kind).toBe('consumer');
  for (const [name, consumer] of stays) group.consumer.consumers.set(name, consumer);
  const { length } = group.harness.log;
  for (let i = 0; i < 8; i++) {
    for (const name of ['a', 'b']) group.classic.heartbeat(name);
    group.consumer.heartbeat('n');
    group.harness.wait(9000);
  }
  expect(group.kind).toBe('consumer');
  expect(group.harness.log.slice(length).map(({ key }) => key.readInt16BE(0))).not.toContain(
    GroupMetadataKey.recordType,
  );
});

test('an upgrade that is rolled back leaves the classic group unchanged', () => {
  const group = new Mixed();
  group.harness.holds = true;
  expect(group.consumer.join('n')).toBe('pending');
  group.harness.fail(ErrorCode.NOT_ENOUGH_REPLICAS);
  group.harness.holds = false;
  expect([group.kind, group.classic.state, group.classic.heartbeat('a')]).toEqual(['classic', 'Stable', 'NONE']);
  group.harness.wait(9999);
  group.classic.heartbeat('a');
  group.harness.wait(1);
  expect([group.classic.state, group.classic.heartbeat('b')]).toEqual(['PreparingRebalance', 'UNKNOWN_MEMBER_ID']);
});

test('a classic member that heartbeats but never rejoins is removed after its rebalance timeout', () => {
  const group = new Mixed();
  group.consumer.join('n');
  for (let i = 0; i < 7; i++) {
    expect(group.classic.heartbeat('a')).toBe('REBALANCE_IN_PROGRESS');
    group.classic.heartbeat('b');
    group.consumer.heartbeat('n');
    group.harness.wait(9000);
  }
  expect(group.classic.heartbeat('a')).toBe('UNKNOWN_MEMBER_ID');
  group.consumer.settle(2);
  expect(group.consumer.counts()).toEqual({ n: 6 });
});

test('a classic member is removed if it does not send SyncGroup within its rebalance timeout', () => {
  const group = new Mixed();
  group.consumer.join('n');
  for (const name of ['a', 'b']) {
    group.classic.join(name, { metadata: subscription() });
    group.classic.join(name, { metadata: subscription() });
  }
  group.partitionsOf('a');
  for (let i = 0; i < 7; i++) {
    expect(group.classic.heartbeat('a')).toBe('NONE');
    expect(group.classic.heartbeat('b')).toBe('NONE');
    group.consumer.heartbeat('n');
    group.harness.wait(9000);
  }
  expect(group.classic.heartbeat('b')).toBe('UNKNOWN_MEMBER_ID');
  expect(group.classic.heartbeat('a')).toBe('REBALANCE_IN_PROGRESS');
});

test('a consumer-protocol member immediately replaces a classic member with the same instance ID', () => {
  const group = new Mixed();
  group.consumer.join('n');
  group.classic.join('s', { metadata: subscription(), instanceId: 'i' });
  expect(group.consumer.join('successor', { topics: ['t'], instanceId: 'i' })).toMatch(/^epoch/);
  expect(group.classic.heartbeat('s')).toBe('UNKNOWN_MEMBER_ID');
  expect(group.consumer.join('another', { topics: ['t'], instanceId: 'i' })).toBe('UNRELEASED_INSTANCE_ID');
});

test('the group is downgraded when a classic member replaces the last consumer-protocol member', () => {
  const group = new Mixed();
  group.consumer.join('n', { topics: ['t'], instanceId: 'i' });
  expect(group.classic.join('s', { metadata: subscription(), instanceId: 'i' })).toBe('REBALANCE_IN_PROGRESS');
  expect(group.kind).toBe('classic');
  for (const name of ['a', 'b']) group.classic.join(name, { metadata: subscription() });
  expect(group.classic.join('s', { metadata: subscription(), instanceId: 'i' })).toMatch(/^generation/);
  expect(group.classic.joinResult('a')).toMatch(/^generation/);
});

test('a group is not migrated if it exceeds the maximum size for the other protocol', () => {
  const small = new Mixed({ settings: { 'group.consumer.max.size': 1 } });
  expect(small.consumer.join('n')).toBe('GROUP_ID_NOT_FOUND');
  const large = new Mixed({ settings: { 'group.max.size': 2 } });
  large.consumer.join('n');
  large.classic.join('c', { metadata: subscription() });
  large.consumer.leave('n');
  expect(large.kind).toBe('consumer');
});

test('a pending classic member ID does not prevent a consumer-protocol member from joining', () => {
  const bench = new GroupHarness();
  bench.createTopic('t', 6);
  const classic = new ClassicMembers(bench);
  expect(classic.join('a', { metadata: subscription(), apiVersion: 9 })).toBe('MEMBER_ID_REQUIRED');
  expect(new ConsumerMembers(bench).join('n')).toBe('epoch 2, has 6');
  expect(classic.join('a', { metadata: subscription(), apiVersion: 9 })).toBe('generation 2 of range, follows ');
});

/** Creates a stable classic group of two static members with three partitions each. */
function staticGroup(): { harness: GroupHarness; classic: ClassicMembers; consumer: ConsumerMembers } {
  const harness = new GroupHarness({ settings: { 'group.consumer.assignment.interval.ms': 0 } });
  harness.createTopic('t', 6);
  const classic = new ClassicMembers(harness);
  for (const name of ['a', 'b']) classic.join(name, { metadata: subscription(), instanceId: name });
  harness.wait(6000);
  for (const name of ['a', 'b']) classic.joinResult(name);
  classic.sync('a', { a: assignment(0, 1, 2), b: assignment(3, 4, 5) });
  classic.sync('b');
  return { harness, classic, consumer: new ConsumerMembers(harness) };
}

test('a static member that upgrades a stable group does not trigger a rebalance', () => {
  const { classic, consumer } = staticGroup();
  expect(consumer.join('successor', { topics: ['t'], instanceId: 'a' })).toBe('epoch 1, has 3');
  expect(classic.heartbeat('b')).toBe('NONE');
});

test('partitions added since the last classic rebalance are assigned when a static member upgrades', () => {
  const { harness, consumer } = staticGroup();
  harness.growTopic('t', 8);
  expect(consumer.join('successor', { topics: ['t'], instanceId: 'a' })).toBe('epoch 2, has 4');
});

test('a member with a pending JoinGroup is included in the assignment when a static member upgrades', () => {
  const { classic, consumer } = staticGroup();
  expect(classic.join('c', { metadata: subscription(), instanceId: 'c' })).toBe('pending');
  consumer.join('successor', { topics: ['t'], instanceId: 'a' });
  consumer.settle(2);
  expect(consumer.counts()).toEqual({ successor: 2 });
});

test.each(['topic', 'rack'])('a subscription whose %s is too long in UTF-8 is never written to the log', (where) => {
  const text = 'x'.repeat(20_000);
  const embedded = where === 'topic' ? { topics: [text] } : { topics: ['t'], rackId: text };
  const body = ConsumerProtocolSubscription.encode(embedded, 3).toBuffer();
  const metadata = Buffer.concat([Buffer.from([0, 3]), body]);
  metadata.fill(0xff, metadata.indexOf(text), metadata.indexOf(text) + text.length);
  const bridged = new Mixed();
  bridged.consumer.join('n');
  expect(bridged.classic.join('c', { metadata })).toBe('INCONSISTENT_GROUP_PROTOCOL');
  const classic = new Mixed();
  classic.classic.join('c', { metadata });
  expect(classic.consumer.join('n')).toBe('GROUP_ID_NOT_FOUND');
});

test('LeaveGroup removes the last consumer-protocol member and a classic member listed after it', () => {
  const group = new Mixed();
  group.consumer.join('n');
  const { memberId: classicId } = group.classic.idOf('a');
  const members = ['n', classicId].map((memberId) => ({ memberId, groupInstanceId: null, reason: null }));
  const { response } = group.harness.request((to) => ({ type: 'leave', groupId: 'g', members, to }));
  expect(response).toMatchObject({ members: [{ errorCode: ErrorCode.NONE }, { errorCode: ErrorCode.NONE }] });
  expect([group.kind, group.classic.heartbeat('a')]).toEqual(['classic', 'UNKNOWN_MEMBER_ID']);
});
