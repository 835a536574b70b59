import { must } from '@tidelog/base';
import { describe, expect, test } from 'vitest';
import { ClassicMembers, commitOffset } from '../../../testing/classic-members.ts';
import { ConsumerMembers } from '../../../testing/consumer-members.ts';
import { GroupHarness, idOf } from '../../../testing/group-harness.ts';

const ranges = `finished:1:${idOf('t')}:5:0:g`;
const commit = { groupId: 'g', memberId: '', generationId: -1, offset: 5 };

function joinClassic(harness: GroupHarness, readsFinishedRanges: boolean): void {
  const members = Object.assign(new ClassicMembers(harness), { readsFinishedRanges });
  members.join('a');
  harness.wait(5000);
  members.joinResult('a');
  expect(members.sync('a', { a: 'all' })).toBe('gets all');
}

function joinConsumer(harness: GroupHarness, readsFinishedRanges: boolean): void {
  const members = Object.assign(new ConsumerMembers(harness), { readsFinishedRanges });
  members.join('a');
  members.settle(2);
  expect(members.owners().size).toBe(3);
}

function setUp() {
  const harness = new GroupHarness();
  harness.createTopic('t', 3);
  for (const [partition, metadata] of [ranges, 'finished: yesterday', ranges].entries())
    commitOffset(harness, { ...commit, partition, metadata });
  commitOffset(harness, { ...commit, groupId: 'other', metadata: ranges });
  const stored = (partition: number, groupId = 'g') => harness.core.offsets.get(groupId, 't', partition);
  return { harness, stored };
}

describe.each([
  { protocol: 'classic', join: joinClassic },
  { protocol: 'consumer', join: joinConsumer },
])('with the $protocol protocol', ({ join }) => {
  test("a member that ignores finished ranges removes its group's, and changes nothing else", () => {
    const { harness, stored } = setUp();
    const before = stored(0);
    join(harness, false);
    expect([stored(0), stored(2)]).toEqual([0, 2].map(() => ({ ...before, metadata: '' })));
    expect([stored(1)?.metadata, stored(0, 'other')?.metadata]).toEqual(['finished: yesterday', ranges]);
  });

  test('a member that reads them keeps them', () => {
    const { harness, stored } = setUp();
    join(harness, true);
    expect(stored(0)?.metadata).toBe(ranges);
  });

  test.each([
    { isCommit: true, offset: 9 },
    { isCommit: false, offset: 5 },
  ])('a transaction that is open during the join leaves offset $offset without them', ({ isCommit, offset }) => {
    const { harness, stored } = setUp();
    const pending = { ...commit, offset: 9, producer: { producerId: 7, producerEpoch: 0 } };
    expect(commitOffset(harness, pending)).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    expect(commitOffset(harness, pending)).toBe('NONE');
    expect([stored(0)?.metadata, stored(2)?.metadata]).toEqual(['', ranges]);
    join(harness, false);
    harness.core.offsets.endTransaction(7, isCommit);
    expect(stored(0)).toMatchObject({ offset, metadata: '' });
  });

  test('their removal does not override a pending offset that the log already has beside them', () => {
    const { harness, stored } = setUp();
    const value = { ...must(stored(0)), offset: 9, metadata: '' };
    harness.core.offsets.replay({ type: 'offset', groupId: 'g', topic: 't', partition: 0, value }, 7);
    join(harness, false);
    harness.core.offsets.endTransaction(7, true);
    expect(stored(0)).toMatchObject({ offset: 9, metadata: '' });
  });
});
