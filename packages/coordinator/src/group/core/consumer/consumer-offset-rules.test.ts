import { must } from '@tidelog/base';
import { ConsumerProtocolSubscription } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { valueOf } from '../../../runtime/core/record-format.ts';
import { ClassicMembers, commitOffset, type CommitSpec } from '../../../testing/classic-members.ts';
import { ConsumerMembers } from '../../../testing/consumer-members.ts';
import { codeOf, GroupHarness } from '../../../testing/group-harness.ts';

const producer = { producerId: 7, producerEpoch: 0 };
const anonymous = { memberId: '', generationId: -1 };

/** The static member `a` is in epoch 3. It has had partition 0 since epoch 2, and partition 1 since epoch 3. */
function setUp() {
  const harness = new GroupHarness();
  harness.createTopic('t', 1);
  harness.createTopic('other', 1);
  const group = new ConsumerMembers(harness);
  group.join('a', { topics: ['t'], instanceId: 'pod' });
  harness.growTopic('t', 2);
  group.settle(2);
  const commit = (spec: Partial<CommitSpec>) =>
    commitOffset(harness, { groupId: 'g', memberId: 'a', generationId: 3, offset: 1, ...spec });
  const fetch = (memberId: string | null, memberEpoch: number) => {
    const input = {
      type: 'fetchOffsets',
      groupId: 'g',
      memberId,
      memberEpoch,
      topics: null,
      requireStable: false,
    } as const;
    return codeOf(harness.request<{ errorCode: number }>((to) => ({ ...input, to })).response);
  };
  return { harness, group, commit, fetch };
}

test.each<[Partial<CommitSpec>, string]>([
  [{ topic: 'other' }, 'NONE'],
  [{ generationId: 2 }, 'NONE'],
  [{ generationId: 2, partition: 1 }, 'STALE_MEMBER_EPOCH'],
  [{ generationId: 2, topic: 'other' }, 'STALE_MEMBER_EPOCH'],
  [{ generationId: 4 }, 'STALE_MEMBER_EPOCH'],
  [{ generationId: 0 }, 'STALE_MEMBER_EPOCH'],
  [{ generationId: -1, producer }, 'STALE_MEMBER_EPOCH'],
  [{ apiVersion: 8 }, 'UNSUPPORTED_VERSION'],
  [{ apiVersion: 4, producer }, 'NONE'],
  [anonymous, 'UNKNOWN_MEMBER_ID'],
  [{ ...anonymous, producer }, 'NONE'],
  [{ ...anonymous, producer, generationId: 0 }, 'UNKNOWN_MEMBER_ID'],
  [{ ...anonymous, producer, instanceId: 'pod' }, 'FENCED_INSTANCE_ID'],
])('a commit with %j returns %s', (spec, expected) => {
  const { harness, commit } = setUp();
  const { length } = harness.log;
  expect([commit(spec), harness.log.length > length]).toEqual([expected, expected === 'NONE']);
});

test('an empty group accepts a commit only without an epoch', () => {
  const { group, commit } = setUp();
  group.leave('a');
  expect([commit(anonymous), commit({ generationId: 0 })]).toEqual(['NONE', 'UNKNOWN_MEMBER_ID']);
});

test.each([
  [null, -1, 'NONE'],
  [null, 0, 'UNKNOWN_MEMBER_ID'],
  ['a', 3, 'NONE'],
  ['a', -1, 'STALE_MEMBER_EPOCH'],
])('a fetch by %s in epoch %i returns %s', (memberId, epoch, expected) => {
  expect(setUp().fetch(memberId, epoch)).toBe(expected);
});

test('a classic member needs its exact generation', () => {
  const { harness, commit, fetch } = setUp();
  const classic = new ClassicMembers(harness);
  classic.join('c', { metadata: valueOf(ConsumerProtocolSubscription, { topics: ['t'] }) });
  const { memberId, generationId } = must(classic.ids.get('c'));
  expect(classic.commit('c', 1)).toBe('NONE');
  expect(commit({ memberId, generationId: generationId - 1 })).toBe('ILLEGAL_GENERATION');
  expect(fetch(memberId, generationId - 1)).toBe('ILLEGAL_GENERATION');
});
