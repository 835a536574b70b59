import { describe, expect, test } from 'vitest';
import { defaultLogConfig } from '../log-config.ts';
import {
  findFragmented,
  isDue,
  planCleaning,
  planTombstoneRemoval,
  type CleanableLog,
  type CleaningPlan,
} from './candidates.ts';

describe('the cleanable range', () => {
  const segment = (baseOffset: number, time: number): CleanableLog['segments'][number] => ({
    baseOffset,
    sizeInBytes: 100,
    minAgeMs: () => 5000 - time,
    firstBatchAgeMs: () => 5000 - time,
  });
  const segments = [segment(0, 1000), segment(10, 2000), segment(20, 3000), segment(30, 4000)];
  const facts = { segments, logStartOffset: 0, lastStableOffset: 40, rewritableEndOffset: 40, cleanPoint: undefined };
  const plan = (log: Partial<CleanableLog>, config = {}): CleaningPlan =>
    planCleaning({ ...facts, ...log, config: { ...defaultLogConfig, ...config } });

  test('ends at the active segment', () => {
    expect(plan({})).toMatchObject({ firstDirtyOffset: 0, firstUncleanableOffset: 30, dirtyRatio: 1 });
  });

  test('starts at the cleaner checkpoint', () => {
    expect(plan({ cleanPoint: 20 })).toMatchObject({ firstDirtyOffset: 20, cleanBytes: 200, cleanableBytes: 100 });
  });

  test('starts at the log start offset if that is after the cleaner checkpoint', () => {
    expect(plan({ cleanPoint: 5, logStartOffset: 12 })).toMatchObject({ firstDirtyOffset: 12, cleanableBytes: 200 });
  });

  test('excludes a segment that must not be rewritten', () => {
    expect(plan({ rewritableEndOffset: 29 })).toMatchObject({ firstUncleanableOffset: 20 });
  });

  test('ends at the last stable offset, and is empty once the log is clean up to there', () => {
    expect(plan({ lastStableOffset: 29 })).toMatchObject({ firstUncleanableOffset: 29, cleanableBytes: 300 });
    expect(plan({ lastStableOffset: 20 })).toMatchObject({ firstUncleanableOffset: 20, cleanableBytes: 200 });
    expect(plan({ lastStableOffset: 29, cleanPoint: 29 })).toMatchObject({ cleanableBytes: 0 });
  });

  test('excludes segments newer than min.compaction.lag.ms', () => {
    expect(plan({}, { minCompactionLagMs: 3500 })).toMatchObject({ firstUncleanableOffset: 10 });
  });

  test('is due when it exceeds the dirty ratio or max.compaction.lag.ms', () => {
    expect(isDue(plan({ cleanPoint: 20 }), defaultLogConfig)).toBe(false);
    expect(isDue(plan({ cleanPoint: 10 }), defaultLogConfig)).toBe(true);
    const late = plan({ cleanPoint: 20 }, { maxCompactionLagMs: 1500 });
    expect(late.overdueMs).toBe(500);
    expect(isDue(late, defaultLogConfig)).toBe(true);
  });

  test('includes a segment that just meets the limits', () => {
    expect(plan({ rewritableEndOffset: 30 }, { minCompactionLagMs: 2000 })).toMatchObject({
      firstUncleanableOffset: 30,
      cleanableSegments: 3,
    });
  });

  test('includes future timestamps without min.compaction.lag.ms', () => {
    expect(plan({ segments: [segment(0, 9000), segment(10, 9000)] }).firstUncleanableOffset).toBe(10);
  });

  test('is not due at exactly the dirty ratio, or if it is empty', () => {
    expect(isDue(plan({ cleanPoint: 10, rewritableEndOffset: 20 }), defaultLogConfig)).toBe(false);
    const empty = plan({ lastStableOffset: 0 });
    expect([empty.dirtyRatio, isDue({ ...empty, overdueMs: 1 }, defaultLogConfig)]).toEqual([0, false]);
  });

  test.for([
    ['covers only the clean section', {}, 20],
    ['waits for a follower that needs a tombstone', { retainTombstonesFrom: 19 }, undefined],
    ['waits for an open transaction', { lastStableOffset: 19 }, undefined],
    ['skips a deleted clean section', { logStartOffset: 20 }, undefined],
  ] as const)('for expired tombstones %s', ([, changes, end]) => {
    const log = { cleanPoint: 20, logStartOffset: 0, retainTombstonesFrom: 20, ...changes };
    expect(planTombstoneRemoval(plan(log), log)?.firstUncleanableOffset).toBe(end);
  });

  test.for([
    { counts: [65, 70, 64], merged: 70 },
    { counts: [64, 37], merged: 64 },
    { counts: [64, 36], merged: undefined },
    { counts: [63, 63], merged: undefined },
  ])('is merged early if over 100 of 400 segments are dirty: %o', ({ counts, merged }) => {
    const logs = counts.map((cleanableSegments) => ({ plan: { ...plan({}), cleanableSegments } }));
    expect(findFragmented(logs, 400)?.plan.cleanableSegments).toBe(merged);
  });
});
