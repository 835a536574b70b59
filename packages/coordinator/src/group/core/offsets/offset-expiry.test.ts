import { zeroUuid } from '@tidelog/base';
import { RemoteOwnerState } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { commitOffset, fetchOffset } from '../../../testing/classic-members.ts';
import { ConsumerMembers } from '../../../testing/consumer-members.ts';
import { GroupHarness } from '../../../testing/group-harness.ts';

const checkIntervalMs = 600_000;

/** The offset has no topic ID, and the default retention is one minute. */
function withOffset(retentionTimeMs = -1): GroupHarness {
  const harness = new GroupHarness({ settings: { 'offsets.retention.minutes': 1 } });
  harness.createTopic('t', 1);
  const partitions = [{ partitionIndex: 0, committedOffset: 5, committedLeaderEpoch: -1, committedMetadata: null }];
  const topics = [{ name: 't', topicId: zeroUuid, partitions }];
  const member = { groupId: 'g', memberId: '', groupInstanceId: null, generationIdOrMemberEpoch: -1 };
  harness.request((to) => ({ type: 'commitOffsets', to, apiVersion: 2, ...member, retentionTimeMs, topics }));
  harness.failOver();
  return harness;
}

test.each([
  [-1, 59_999, 1],
  [-1, 60_000, 0],
  [90_000, 89_999, 1],
  [90_000, 90_000, 0],
  [0, 0, 0],
])('with RetentionTimeMs %i, a pass after %i ms leaves %i offsets', (retentionTimeMs, ageMs, left) => {
  const harness = withOffset(retentionTimeMs);
  harness.now += ageMs;
  harness.request((to) => ({ type: 'expire', to }));
  expect(harness.replayed().offsets.size).toBe(left);
  expect(harness.events.some(({ event }) => event === 'group-expired')).toBe(left === 0);
});

test('an offset outlasts its RetentionTimeMs while a member subscribes to its topic', () => {
  const harness = withOffset(0);
  new ConsumerMembers(harness).join('a', { topics: ['t'] });
  harness.request((to) => ({ type: 'expire', to }));
  expect(harness.core.offsets.size).toBe(1);
});

test('each offset of a topic expires on its own', () => {
  const harness = withOffset();
  harness.now += 60_000;
  commitOffset(harness, { groupId: 'g', memberId: '', generationId: -1, partition: 1, offset: 9 });
  harness.request((to) => ({ type: 'expire', to }));
  expect([0, 1].map((partition) => fetchOffset(harness, { groupId: 'g', partition }))).toEqual([-1, 9]);
  expect(harness.events).toMatchObject([{ event: 'group-expired', topic: 't' }]);
});

test('no offset expires while the group has an open transaction', () => {
  const harness = withOffset();
  commitOffset(harness, {
    groupId: 'g',
    memberId: '',
    generationId: -1,
    offset: 9,
    producer: { producerId: 7, producerEpoch: 0 },
  });
  harness.wait(checkIntervalMs);
  expect(harness.core.offsets.size).toBe(1);
});

test('in a restored cluster, no offset expires until a whole interval after the promotion', () => {
  const harness = withOffset();
  const promoted = harness.image;
  harness.image = { ...promoted, remoteOwner: { generation: 1, ownerId: zeroUuid, state: RemoteOwnerState.READ_ONLY } };
  harness.failOver();
  harness.wait(3 * checkIntervalMs);
  harness.submit({ type: 'metadataChanged', image: promoted, deletedTopics: new Map(), changedTopics: new Set() });
  harness.wait(checkIntervalMs);
  expect(harness.core.offsets.size).toBe(1);
  harness.wait(checkIntervalMs);
  expect(harness.core.offsets.size).toBe(0);
});
