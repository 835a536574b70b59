import { ConsumerProtocolSubscription, GroupMetadataKey, GroupMetadataValue } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { keyOf, valueOf } from '../../../runtime/core/record-format.ts';
import { ClassicMembers, commitOffset, type CommitSpec } from '../../../testing/classic-members.ts';
import { codeOf, GroupHarness } from '../../../testing/group-harness.ts';

const retentionMs = 7 * 86_400_000;
const producer = { producerId: 7, producerEpoch: 0 };
const anonymous = { memberId: '', generationId: -1 };
const metadata = valueOf(ConsumerProtocolSubscription, { topics: ['t'] });

/** The static member `a` subscribes to `t` in generation 1. */
function setUp(protocolType = 'consumer') {
  const harness = new GroupHarness({ settings: { 'offsets.retention.minutes': 10_080 } });
  for (const topic of ['t', 'former']) harness.createTopic(topic, 1);
  const group = new ClassicMembers(harness);
  group.join('a', { metadata, protocolType, instanceId: 'pod' });
  harness.wait(3000);
  group.joinResult('a');
  group.sync('a');
  const commit = (spec: Partial<CommitSpec> = {}) =>
    commitOffset(harness, { groupId: 'g', ...group.idOf('a'), offset: 1, ...spec });
  return { harness, group, commit };
}

/** Skips `ms` without firing a timer, deletes the expired offsets, and counts the rest. */
function offsetsAfter(harness: GroupHarness, ms: number): number {
  harness.now += ms;
  harness.request((to) => ({ type: 'expire', to }));
  return harness.core.offsets.size;
}

test.each<[Partial<CommitSpec>, string]>([
  [{}, 'NONE'],
  [{ generationId: 0 }, 'ILLEGAL_GENERATION'],
  [{ generationId: -1, producer }, 'ILLEGAL_GENERATION'],
  [{ memberId: 'zombie' }, 'UNKNOWN_MEMBER_ID'],
  [anonymous, 'UNKNOWN_MEMBER_ID'],
  [{ ...anonymous, producer }, 'NONE'],
  [{ ...anonymous, producer, generationId: 0 }, 'UNKNOWN_MEMBER_ID'],
  [{ ...anonymous, producer, instanceId: 'pod' }, 'FENCED_INSTANCE_ID'],
])('a commit with %j returns %s', (spec, expected) => {
  expect(setUp().commit(spec)).toBe(expected);
});

test('an empty group accepts a commit only without a generation', () => {
  const { group, commit } = setUp();
  group.leave('a');
  expect([commit(anonymous), commit({ generationId: 0 })]).toEqual(['NONE', 'UNKNOWN_MEMBER_ID']);
});

test('a commit renews the session', () => {
  const { harness, commit } = setUp();
  for (let round = 0; round < 2; round++) {
    harness.wait(9000);
    expect(commit()).toBe('NONE');
  }
});

test('no offset can be deleted while the subscriptions are unknown', () => {
  const { harness } = setUp('connect');
  const request = { groupId: 'g', topics: [] };
  expect(
    codeOf(harness.request<{ errorCode: number }>((to) => ({ type: 'deleteOffsets', request, to })).response),
  ).toBe('NON_EMPTY_GROUP');
});

test.each([
  ['stable', ['t']],
  ['rebalancing', ['t', 'former']],
])('a %s group keeps its old offsets for %j', (state, expected) => {
  const { harness, group, commit } = setUp();
  for (const topic of ['t', 'former']) commit({ topic });
  if (state === 'rebalancing') group.join('b', { metadata });
  harness.now += 8 * 86_400_000;
  harness.request((to) => ({ type: 'expire', to }));
  expect(['t', 'former'].filter((topic) => harness.core.offsets.get('g', topic, 0))).toEqual(expected);
});

test('the offsets of an empty group whose record has no timestamp, as before v2, age from their commit', () => {
  const { harness, commit } = setUp();
  commit();
  const empty = { protocolType: 'consumer', generation: 2, protocol: null, leader: null, members: [] };
  harness.log.push({ key: keyOf(GroupMetadataKey, { group: 'g' }), value: valueOf(GroupMetadataValue, empty, 1) });
  harness.failOver();
  expect([offsetsAfter(harness, retentionMs - 1), offsetsAfter(harness, 1)]).toEqual([1, 0]);
});

test('the retention period starts when the group becomes empty, even across a failover', () => {
  const { harness, group, commit } = setUp();
  commit();
  harness.now += retentionMs;
  group.leave('a');
  harness.failOver();
  expect([offsetsAfter(harness, retentionMs - 1), offsetsAfter(harness, 1)]).toEqual([1, 0]);
});

test('a stable group of another protocol keeps all offsets, even if its metadata looks like a subscription', () => {
  const { harness, commit } = setUp('connect');
  commit({ topic: 'former' });
  expect(offsetsAfter(harness, retentionMs)).toBe(1);
});
