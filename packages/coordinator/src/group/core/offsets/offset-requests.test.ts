import { zeroUuid } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { commitOffset, fetchOffset, type CommitSpec } from '../../../testing/classic-members.ts';
import { ConsumerMembers } from '../../../testing/consumer-members.ts';
import { GroupHarness, idOf } from '../../../testing/group-harness.ts';
import type { FetchInput } from '../group-inputs.ts';
import type { FetchResponseGroup } from './offset-requests.ts';

const groupId = 'g';
const producer = { producerId: 7, producerEpoch: 0 };

function setUp(...commits: Partial<CommitSpec>[]) {
  const harness = new GroupHarness();
  for (const topic of ['t', 'u']) harness.createTopic(topic, 2);
  const errors = commits.map((spec) =>
    commitOffset(harness, { groupId, memberId: '', generationId: -1, offset: 5, ...spec }),
  );
  const fetch = (fields: Partial<FetchInput>) => {
    const all = {
      type: 'fetchOffsets',
      groupId,
      memberId: null,
      memberEpoch: -1,
      topics: null,
      requireStable: false,
    } as const;
    return harness.request<FetchResponseGroup>((to) => ({ ...all, ...fields, to })).response?.topics;
  };
  return { harness, errors, fetch };
}

test.each([
  [false, { committedOffset: 5, errorCode: ErrorCode.NONE }],
  [true, { committedOffset: -1, committedLeaderEpoch: -1, errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT }],
])(
  'with requireStable=%s, an offset that an open transaction replaces is returned as %j',
  (requireStable, expected) => {
    const { fetch } = setUp({}, { offset: 9, producer }, { partition: 1, offset: 0, metadata: 'note' });
    expect(fetch({ requireStable })).toMatchObject([
      { partitions: [expected, { committedOffset: 0, metadata: 'note' }] },
    ]);
  },
);

test('a fetch of all offsets omits those of a deleted topic with the same name', () => {
  expect(setUp({ topicId: idOf('deleted') }).fetch({})).toEqual([]);
});

test.each([
  [zeroUuid, idOf('t')],
  [idOf('t'), zeroUuid],
])('an offset with the topic ID %s matches a fetch with %s by name', (committedId, topicId) => {
  const { fetch } = setUp({ topicId: committedId });
  expect(fetch({ topics: [{ name: 't', topicId, partitions: [0] }] })).toMatchObject([
    { partitions: [{ committedOffset: 5 }] },
  ]);
});

test('a fenced member receives no offsets', () => {
  const { harness, fetch } = setUp({});
  new ConsumerMembers(harness).join('a', { topics: ['t'] });
  expect(fetch({ memberId: 'zombie', memberEpoch: 1 })).toEqual([]);
});

test('a member of a deleted group cannot commit in a transaction', () => {
  expect(setUp({ generationId: 0, producer, apiVersion: 4 }).errors).toEqual(['GROUP_ID_NOT_FOUND']);
});

test.each([
  [idOf('t'), 1],
  [zeroUuid, 1],
  [idOf('successor'), 2],
])("a topic's deletion removes only its own offsets (topic ID %s)", (topicId, left) => {
  const { harness } = setUp({ topicId }, { topic: 'u' });
  harness.deleteTopic(idOf('t'));
  expect(harness.replayed().offsets.size).toBe(left);
});

test('OffsetDelete deletes only the named partitions of an existing group', () => {
  const { harness } = setUp({}, { partition: 1 });
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0 }, { partitionIndex: 9 }] }];
  const remove = (id: string) =>
    harness.request((to) => ({ type: 'deleteOffsets', request: { groupId: id, topics }, to })).response;
  expect(remove('unknown')).toMatchObject({ errorCode: ErrorCode.GROUP_ID_NOT_FOUND });
  expect(remove(groupId)).toMatchObject({
    topics: [{ partitions: [{ errorCode: ErrorCode.NONE }, { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }] }],
  });
  harness.failOver();
  expect([0, 1].map((partition) => fetchOffset(harness, { groupId, partition }))).toEqual([-1, 5]);
});
