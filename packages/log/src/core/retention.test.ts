import { expect, test } from 'vitest';
import { expiryClockAt } from './expiry-clock.ts';
import { defaultLogConfig, type LogConfig } from './log-config.ts';
import { planRetention, type RetentionHold, type RetentionState } from './retention.ts';

/** Plans retention for five expired segments of 10 records and 100 bytes each, plus an empty active segment. */
function plan(hold?: RetentionHold, logStartOffset = 0): object {
  const segments = [0, 10, 20, 30, 40, 50].map((baseOffset) => {
    return { baseOffset, sizeInBytes: baseOffset === 50 ? 0 : 100, largestTimestamp: 0, modifiedAt: 0 };
  });
  const state = { segments, logStartOffset, logEndOffset: 50, highWatermark: 50 };
  const { count, waitingBytes, unreadBytes } = planRetention(state, {
    config: { ...defaultLogConfig, retentionMs: 1000 },
    clock: expiryClockAt(5000),
    hold,
  });
  return { count, waitingBytes, unreadBytes };
}

test('all expired segments are deleted if retention waits for no consumer group', () => {
  expect(plan()).toEqual({ count: 5, waitingBytes: 0, unreadBytes: 0 });
});

test('an expired segment is kept until the consumer group has read it completely', () => {
  expect(plan({ readUpTo: 0, maxBytes: Infinity })).toEqual({ count: 0, waitingBytes: 500, unreadBytes: 0 });
  expect(plan({ readUpTo: 19, maxBytes: Infinity })).toEqual({ count: 1, waitingBytes: 400, unreadBytes: 0 });
  expect(plan({ readUpTo: 20, maxBytes: Infinity })).toEqual({ count: 2, waitingBytes: 300, unreadBytes: 0 });
  expect(plan({ readUpTo: 50, maxBytes: 0 })).toEqual({ count: 5, waitingBytes: 0, unreadBytes: 0 });
});

test('the oldest unread segments are deleted when they exceed retention.waits.max.bytes', () => {
  expect(plan({ readUpTo: 10, maxBytes: 250 })).toEqual({ count: 3, waitingBytes: 200, unreadBytes: 200 });
  expect(plan({ readUpTo: 0, maxBytes: 0 })).toEqual({ count: 5, waitingBytes: 0, unreadBytes: 500 });
});

test('retention reports the deletion reason of the last segment that it deleted', () => {
  const segments = [0, 10, 20].map((baseOffset) => {
    return { baseOffset, sizeInBytes: 100, largestTimestamp: 0, modifiedAt: 0 };
  });
  const state = { segments, logStartOffset: 10, logEndOffset: 30, highWatermark: 30 };
  const reasonFor = (retentionBytes: number): unknown => {
    const config = { ...defaultLogConfig, retentionMs: -1, retentionBytes };
    return planRetention(state, { config, clock: expiryClockAt(0) }).reason;
  };
  expect(reasonFor(100)).toBe('retention.bytes');
  expect(reasonFor(200)).toBe('log start');
});

test('waiting for a consumer group does not keep segments below the log start offset', () => {
  expect(plan({ readUpTo: 0, maxBytes: Infinity }, 30)).toEqual({ count: 3, waitingBytes: 200, unreadBytes: 0 });
});

test('the active segment is deleted once all its records are below the log start offset', () => {
  const segments = [{ baseOffset: 0, sizeInBytes: 100, largestTimestamp: 0, modifiedAt: 0 }];
  const rules = { config: defaultLogConfig, clock: expiryClockAt(0) };
  const countAt = (logStartOffset: number): number =>
    planRetention({ segments, logStartOffset, logEndOffset: 10, highWatermark: 10 }, rules).count;
  expect([countAt(9), countAt(10)]).toEqual([0, 1]);
});

test.each<[string, Partial<LogConfig>, Partial<RetentionState>, number]>([
  ['nothing without a limit', {}, {}, 0],
  ['no segment that is exactly retention.ms old', { retentionMs: 1000 }, {}, 0],
  ['by record timestamp, not by modification time', { retentionMs: 999 }, {}, 1],
  ['no expired segment after one that it keeps', { retentionMs: 500 }, {}, 1],
  ['by modification time if the records have no timestamp', { retentionMs: 499 }, {}, 3],
  ['everything at retention.ms=0', { retentionMs: 0 }, {}, 4],
  ['everything at retention.bytes=0', { retentionBytes: 0 }, {}, 4],
  ['down to retention.bytes', { retentionBytes: 250 }, {}, 2],
  ['nothing that retention.bytes covers', { retentionBytes: 251 }, {}, 1],
  ['no segment with an uncommitted record', { retentionMs: 0 }, { highWatermark: 19 }, 1],
  ['no active segment with an uncommitted record', { retentionBytes: 0 }, { highWatermark: 39 }, 3],
  [
    'from a compacted topic only below the log start offset',
    { retentionMs: 0, retentionBytes: 0, cleanupPolicy: ['compact'] },
    { logStartOffset: 19 },
    1,
  ],
  ['from a topic with both policies', { retentionMs: 0, cleanupPolicy: ['compact', 'delete'] }, {}, 4],
])('retention deletes %s', (_, limits, offsets, count) => {
  const segments = [0, -1, 100, 900].map((largestTimestamp, i) => ({
    baseOffset: 10 * i,
    sizeInBytes: 100 + 10 * i,
    largestTimestamp,
    modifiedAt: 500,
  }));
  const state = { segments, logStartOffset: 0, logEndOffset: 40, highWatermark: 40, ...offsets };
  const config = { ...defaultLogConfig, retentionMs: -1, retentionBytes: -1, ...limits };
  expect(planRetention(state, { config, clock: expiryClockAt(1000) }).count).toBe(count);
});

test('an age excludes only the skipped time that follows the timestamp', () => {
  const clock = expiryClockAt(1000, { from: 200, to: 700 });
  expect([100, 500, 800].map((timestamp) => clock.ageOf(timestamp))).toEqual([400, 300, 200]);
});

// The time is 5000, and retention.ms is 1000.
test.each([
  { name: 'its own records are overdue', first: [9000, 3000], second: [4500, 4500], isBlocked: true },
  { name: 'a later segment has expired', first: [9000, 4500], second: [3000, 4500], isBlocked: true },
  { name: 'no record is overdue yet', first: [9000, 4000], second: [4500, 4500], isBlocked: false },
  { name: 'it has passed', first: [5000, 3000], second: [3000, 3000], isBlocked: false },
  { name: "the broker's clock is behind", first: [9000, 9000], second: [9500, 9500], isBlocked: false },
] as const)('a future timestamp blocks retention when $name: $isBlocked', ({ first, second, isBlocked }) => {
  const segments = ([[0, 0], first, second] as const).map(([largestTimestamp, modifiedAt], index) => {
    return { baseOffset: 10 * index, sizeInBytes: 100, largestTimestamp, modifiedAt };
  });
  const state = { segments, logStartOffset: 0, logEndOffset: 30, highWatermark: 30 };
  const planWith = (config: Partial<LogConfig>) =>
    planRetention(state, { config: { ...defaultLogConfig, retentionMs: 1000, ...config }, clock: expiryClockAt(5000) });
  const blockedBy = isBlocked ? { baseOffset: 10, nextOffset: 20, largestTimestamp: 9000 } : undefined;
  expect(planWith({})).toMatchObject({ count: 1, blockedBy });
  expect(planWith({ retentionMs: -1 }).blockedBy).toBeUndefined();
  expect(planWith({ cleanupPolicy: ['compact'] }).blockedBy).toBeUndefined();
});

test.for([
  { agesFromArrival: false, largestTimestamp: 0, modifiedAt: 5000, count: 1 },
  { agesFromArrival: true, largestTimestamp: 0, modifiedAt: 4000, count: 0 },
  { agesFromArrival: true, largestTimestamp: 0, modifiedAt: 3999, count: 1 },
  { agesFromArrival: true, largestTimestamp: 4000, modifiedAt: 0, count: 0 },
  { agesFromArrival: true, largestTimestamp: 0, modifiedAt: 6000, count: 0 },
  { agesFromArrival: true, largestTimestamp: 0, modifiedAt: 6001, count: 1 },
  { agesFromArrival: true, largestTimestamp: 0, modifiedAt: Infinity, count: 0 },
])(
  'the default retention counts from the later of timestamp and arrival: %o',
  ({ agesFromArrival, count, ...times }) => {
    const segments = [{ baseOffset: 0, sizeInBytes: 100, ...times }];
    const state = { segments, logStartOffset: 0, logEndOffset: 10, highWatermark: 10 };
    const config = { ...defaultLogConfig, retentionMs: 1000, agesFromArrival };
    expect(planRetention(state, { config, clock: expiryClockAt(5000) }).count).toBe(count);
  },
);
