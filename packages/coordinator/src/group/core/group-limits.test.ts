import { type TestSettings } from '@tidelog/config/testing';
import { expect, test } from 'vitest';
import { ClassicMembers, commitOffset, type CommitSpec } from '../../testing/classic-members.ts';
import { ConsumerMembers } from '../../testing/consumer-members.ts';
import { GroupHarness } from '../../testing/group-harness.ts';

const full = 'COORDINATOR_NOT_AVAILABLE';

function setUp(settings: TestSettings) {
  const harness = new GroupHarness({ settings: { 'group.initial.rebalance.delay.ms': 0, ...settings } });
  harness.createTopic('t', 3);
  const commit = (spec: Partial<CommitSpec>): string =>
    commitOffset(harness, { groupId: 'g', memberId: '', generationId: -1, offset: 1, ...spec });
  return { harness, commit };
}

test('the groups budget rejects every way to create a group until one is deleted', () => {
  const { harness, commit } = setUp({ 'max.state.bytes': ['groups:2000'] });
  expect(commit({})).toBe('NONE');
  harness.failOver();
  expect(commit({ groupId: 'h' })).toBe(full);
  expect(new ClassicMembers(harness, 'h').join('a')).toBe(full);
  expect(new ConsumerMembers(harness, 'h').join('a')).toContain(full);
  expect([...harness.core.groups.keys()]).toEqual(['g']);
  expect(commit({})).toBe('NONE');
  harness.request((to) => ({ type: 'deleteGroup', groupId: 'g', to }));
  harness.wait(1000);
  expect(commit({ groupId: 'h' })).toBe('NONE');
});

test('the group_members budget rejects new classic members and growth, but not a rejoin', () => {
  const members = new ClassicMembers(setUp({ 'max.state.bytes': ['group_members:3000'] }).harness);
  members.join('a');
  members.harness.wait(1);
  expect(members.joinResult('a')).toContain('generation 1');
  expect(members.join('b')).toBe(full);
  expect(members.join('b', { apiVersion: 5 })).toBe(full);
  expect(members.join('a', { metadata: Buffer.alloc(5000) })).toBe(full);
  expect(members.sync('a', { a: Buffer.alloc(5000) })).toBe(full);
  expect(members.sync('a', { a: 'x' })).toBe('gets x');
  expect(members.join('a', { metadata: 'changed' })).toContain('generation 2');
});

test('the group_members budget rejects new members of a consumer group, whichever protocol they use', () => {
  const { harness } = setUp({ 'max.state.bytes': ['group_members:3000'] });
  const members = new ConsumerMembers(harness);
  expect(members.join('a')).not.toContain(full);
  harness.wait(1000);
  expect(members.join('b')).toContain(full);
  expect(new ClassicMembers(harness).join('c', { memberId: 'chosen' })).toBe(full);
  expect(members.heartbeat('a', { isFull: true })).not.toContain(full);
  expect(members.join('a', { topics: ['t', 'u', 'v', 'w', 'x'].map((letter) => letter.repeat(1000)) })).toContain(full);
});

test('the committed_offsets budget rejects new offsets and longer metadata, but not updates', () => {
  const { harness, commit } = setUp({ 'max.state.bytes': ['committed_offsets:700'] });
  expect([0, 1, 2].map((partition) => commit({ partition }))).toEqual(['NONE', 'NONE', full]);
  harness.failOver();
  expect(commit({ partition: 2 })).toBe(full);
  expect(commit({ metadata: 'm'.repeat(500) })).toBe(full);
  expect(commit({ offset: 2, metadata: 'short' })).toBe('NONE');
  expect(commit({ producer: { producerId: 1, producerEpoch: 0 } })).toBe('NONE');
  expect(commit({ producer: { producerId: 2, producerEpoch: 0 } })).toBe(full);
  harness.request((to) => ({ type: 'deleteGroup', groupId: 'g', to }));
  expect(harness.core.offsets.committedBytes).toBe(0);
});
