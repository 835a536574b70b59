import { zeroUuid } from '@tidelog/base';
import { expect, test } from 'vitest';
import { Timeline } from '../../../runtime/core/timeline.ts';
import { OffsetStore } from './offset-store.ts';

function recordOf(offset: number, { groupId = 'g', topic = 't', partition = 0, metadata = '' } = {}) {
  const value = { offset, leaderEpoch: -1, metadata, commitTimestamp: 0, expireTimestamp: -1, topicId: zeroUuid };
  return { type: 'offset', groupId, topic, partition, value } as const;
}

test.each([
  [true, 4],
  [false, 0],
])('a marker with isCommit=%s applies to all offsets of its producer, and to no others', (isCommit, size) => {
  const store = new OffsetStore(new Timeline());
  for (const key of [{}, { partition: 1 }, { topic: 'u' }, { groupId: 'h' }]) store.replay(recordOf(5, key), 0);
  store.replay(recordOf(9), 8);
  store.endTransaction(99, true);
  expect([store.size, store.hasPending('h')]).toEqual([0, true]);
  store.endTransaction(0, isCommit);
  expect([store.size, store.hasPending('h')]).toEqual([size, false]);
  store.endTransaction(8, true);
  expect(store.get('g', 't', 0)?.offset).toBe(9);
});

test('a rollback restores the pending offset that a commit has superseded', () => {
  const timeline = new Timeline();
  const store = new OffsetStore(timeline);
  store.replay(recordOf(5), 7);
  const { position } = timeline;
  store.replay(recordOf(9));
  timeline.revertTo(position);
  expect([store.hasAny('g'), store.isUnstable('g', 't', 0)]).toEqual([false, true]);
});

test("a commit after the rollback of its group's removal is not lost", () => {
  const timeline = new Timeline();
  const store = new OffsetStore(timeline);
  store.replay(recordOf(5));
  const { position } = timeline;
  store.replay({ ...recordOf(5), value: null });
  store.forget('g');
  store.replay(recordOf(6));
  timeline.revertTo(position);
  store.replay(recordOf(7));
  expect(store.get('g', 't', 0)?.offset).toBe(7);
});

test('a tombstone in a transaction deletes nothing', () => {
  const store = new OffsetStore(new Timeline());
  store.replay(recordOf(5));
  store.replay({ ...recordOf(5), value: null }, 7);
  store.endTransaction(7, true);
  expect(store.get('g', 't', 0)?.offset).toBe(5);
});

test('a commit needs the predicted memory, and a deletion frees it', () => {
  const store = new OffsetStore(new Timeline());
  const long = { metadata: 'x'.repeat(100) };
  for (const record of [recordOf(1), recordOf(1, { partition: 1 }), recordOf(2, long)]) {
    const growth = store.growthOf({ ...record, metadata: record.value.metadata, isPending: false });
    const { bytes } = store;
    store.replay(record);
    expect([growth > 0, store.bytes]).toEqual([true, bytes + growth]);
  }
  for (const partition of [0, 1]) store.replay({ ...recordOf(0, { partition }), value: null });
  expect([store.bytes, [...store.groupIds()]]).toEqual([0, []]);
});

test("only a partition's second pending offset counts as growth", () => {
  const store = new OffsetStore(new Timeline());
  const update = { ...recordOf(0), metadata: '', isPending: true };
  store.replay(recordOf(1));
  const { bytes } = store;
  expect(store.growthOf(update)).toBe(0);
  store.replay(recordOf(2), 7);
  expect([store.growthOf(update), store.bytes]).toEqual([bytes, 2 * bytes]);
});
