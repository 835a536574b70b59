import { expect, test } from 'vitest';
import { frameOf, type Snapshot } from './frame.ts';

const snapshot = (at: number, ends: Record<string, number>, lags: Record<string, number>): Snapshot => ({
  at,
  topics: Object.entries(ends).map(([name, end]) => ({ name, partitions: 1, unavailable: 0, end, bytes: end * 10 })),
  groups: Object.entries(lags).map(([groupId, lag]) => ({ groupId, state: 'Stable', lag })),
});

test('topics are sorted by throughput, and groups by lag with their lag trend', () => {
  const before = snapshot(0, { idle: 900, busy: 100 }, { billing: 50, audit: 10 });
  const { topics, groups } = frameOf(
    before,
    snapshot(2000, { idle: 900, busy: 300, fresh: 7 }, { billing: 10, audit: 30 }),
  );
  expect(topics.map(({ name, recordsPerSecond, bytesPerSecond }) => [name, recordsPerSecond, bytesPerSecond])).toEqual([
    ['busy', 100, 1000],
    ['idle', 0, 0],
    ['fresh', 0, 0],
  ]);
  expect(groups.map(({ groupId, lagPerSecond }) => [groupId, lagPerSecond])).toEqual([
    ['audit', 10],
    ['billing', -20],
  ]);
});

test('a recreated topic does not show negative throughput', () => {
  const { topics } = frameOf(snapshot(0, { again: 500 }, {}), snapshot(1000, { again: 2 }, {}));
  expect(topics[0]?.recordsPerSecond).toBe(0);
});

test('a partition that becomes available again does not cause a throughput spike', () => {
  const topics = [{ name: 'orders', partitions: 1, unavailable: 1, end: 0, bytes: 0 }];
  const frame = frameOf({ at: 0, topics, groups: [] }, snapshot(1000, { orders: 500 }, {}));
  expect(frame.topics).toMatchObject([{ recordsPerSecond: 0, bytesPerSecond: 0 }]);
});

test('a group with unknown lag is listed first and has no lag trend', () => {
  const at = (time: number, lag: number | undefined) => ({
    at: time,
    topics: [],
    groups: [
      { groupId: 'known', state: 'Stable', lag: 5 },
      { groupId: 'offline', state: 'Stable', lag },
    ],
  });
  expect(frameOf(at(0, 9), at(1000, undefined)).groups[0]).toMatchObject({ lag: undefined, lagPerSecond: undefined });
  expect(frameOf(at(0, undefined), at(1000, 9)).groups[0]).toMatchObject({ lag: 9, lagPerSecond: undefined });
});
