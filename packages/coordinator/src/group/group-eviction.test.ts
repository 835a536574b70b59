import { testSettings } from '@tidelog/config/testing';
import { expect, test } from 'vitest';
import { commitOffset, fetchOffset } from '../testing/classic-members.ts';
import { ConsumerMembers } from '../testing/consumer-members.ts';
import { GroupHarness } from '../testing/group-harness.ts';
import { planEviction } from './group-eviction.ts';

const dayMs = 86_400_000;

/** Each budget has room for three groups with one offset. */
const budgets = ['groups:5000', 'committed_offsets:1500'];

function shardOf(budget: string) {
  const settings = { 'max.state.bytes': [budget] };
  const harness = new GroupHarness({ settings });
  harness.createTopic('t', 1);
  const commit = (groupId: string): string =>
    commitOffset(harness, { groupId, memberId: '', generationId: -1, offset: 7 });
  const plan = (...others: GroupHarness[]): string[] =>
    planEviction(
      [harness, ...others].map(({ core }) => core),
      testSettings(settings),
    );
  return { harness, commit, plan };
}

test('an idle group keeps its offsets for a year, also across a failover, but they are not in use', () => {
  const { harness, commit, plan } = shardOf('groups:5000');
  commit('g');
  harness.wait(6 * dayMs);
  expect(harness.core.offsetsInUse('g').size).toBe(1);
  harness.failOver();
  harness.wait(359 * dayMs);
  expect(fetchOffset(harness, { groupId: 'g' })).toBe(7);
  expect(harness.core.offsetsInUse('g').size).toBe(0);
  expect(plan()).toEqual([]);
});

test.for(budgets)('at the limit %s, a new group replaces the one that has been idle longest', (budget) => {
  const { harness, commit, plan } = shardOf(budget);
  for (const groupId of ['middle', 'oldest', 'newest']) commit(groupId);
  for (const groupId of ['middle', 'newest']) {
    harness.wait(dayMs);
    commit(groupId);
  }
  expect(commit('early')).toBe('COORDINATOR_NOT_AVAILABLE');
  harness.wait(8 * dayMs);
  expect(commit('new')).toBe('NONE');
  expect(plan()).toEqual(['oldest']);
  harness.submit({ type: 'evict', groupId: 'oldest' });
  expect(plan()).toEqual([]);
  expect(harness.events).toContainEqual(expect.objectContaining({ event: 'group-evicted', group: 'oldest' }));
  expect([...harness.replayed().offsets.groupIds()]).toEqual(['middle', 'newest', 'new']);
});

test('the groups of all shards compete for eviction', () => {
  const first = shardOf('groups:2000');
  const second = shardOf('groups:2000');
  first.harness.wait(dayMs);
  first.commit('newer');
  second.commit('older');
  for (const { harness } of [first, second]) harness.wait(9 * dayMs);
  expect(first.plan(second.harness)).toEqual(['older']);
});

test('a group that has returned since the last check is not evicted', () => {
  const { harness, commit } = shardOf('groups:5000');
  commit('g');
  harness.wait(8 * dayMs);
  new ConsumerMembers(harness).join('a', { topics: ['t'] });
  harness.submit({ type: 'evict', groupId: 'g' });
  expect(harness.core.offsets.size).toBe(1);
  expect(harness.core.abandoned.size).toBe(0);
});
