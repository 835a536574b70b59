import { EndTxn, ErrorCode, ListGroups, OffsetCommit, OffsetFetch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { GroupSync } from './group-sync.ts';
import { scriptedMirror } from './testing/scripted-mirror.ts';

/** The source offsets 10 to 12 are the target offsets 0 to 2. The group `billing` is at source offset 11. */
async function setUp(groupState = 'Empty') {
  const groups = [{ groupId: 'billing', protocolType: 'consumer', groupType: 'classic', groupState }];
  const mirror = await scriptedMirror(
    { sourceStart: 10 },
    { handlers: (broker) => [broker.serve(ListGroups, 5, (_, errorCode) => ({ errorCode, groups }))] },
  );
  const { from, to, options, journal, partition } = mirror;
  partition.plan({ ranges: [{ offset: 10, count: 3 }], last: { nextOffset: 13, partitionLeaderEpoch: 0 } }, 13);
  partition.onTargetBatches(3, []);
  const commitOnSource = (committedOffset: number): unknown => from.commits.set('orders-0', { committedOffset });
  commitOnSource(11);
  const sync = () => new GroupSync(options, journal).sync([partition]);
  const onTarget = (): number | undefined => to.commits.get('orders-0')?.committedOffset;
  return { ...mirror, commitOnSource, sync, onTarget };
}

test.each([
  [11, 1],
  [20, 3],
])('source offset %i becomes target offset %i, which is not beyond the copy', async (offset, expected) => {
  const { commitOnSource, sync, onTarget } = await setUp();
  commitOnSource(offset);
  expect([await sync(), onTarget()]).toEqual([[], expected]);
});

test('a process that was replaced commits no offset', async () => {
  const { to, sync, onTarget } = await setUp();
  to.failNext(EndTxn, ErrorCode.PRODUCER_FENCED);
  await expect(sync()).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
  expect(onTarget()).toBeUndefined();
});

test('an offset that the group has committed on the target stays', async () => {
  const { to, sync, onTarget } = await setUp();
  await sync();
  to.commits.set('orders-0', { committedOffset: 0 });
  await sync();
  expect(onTarget()).toBe(0);
});

test('a failed commit is reported, and is corrected if it arrives after a later one', async () => {
  const { to, commitOnSource, sync, onTarget } = await setUp();
  to.failNext(OffsetCommit, ErrorCode.REQUEST_TIMED_OUT);
  expect(await sync()).toHaveLength(1);
  commitOnSource(12);
  await sync();
  to.commits.set('orders-0', { committedOffset: 1 });
  await sync();
  expect(onTarget()).toBe(2);
});

test.each(['from', 'to'] as const)('no offset is copied once the topic was recreated (%s)', async (side) => {
  const fixture = await setUp();
  fixture[side].recreate('orders');
  fixture.commitOnSource(11);
  await fixture.sync();
  expect(fixture.onTarget()).toBeUndefined();
});

test.each([
  ['Empty', true],
  ['Stable', false],
])('the offsets of a group in the state %s must be stable: %s', async (state, requireStable) => {
  const { from, sync } = await setUp(state);
  await sync();
  expect(from.requestsOf(OffsetFetch)).toMatchObject([{ requireStable }]);
});
