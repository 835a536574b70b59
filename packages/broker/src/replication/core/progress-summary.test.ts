import type { ProgressReport } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { emptyProgressReport, ProgressSummary } from './progress-summary.ts';

/** Runs one check on broker 1, with a timeout of 4 seconds. */
function reportOf(
  add: (summary: ProgressSummary) => void,
  { summary = new ProgressSummary(1), now = 0, eventLoopDelayMs = 0, passedProbes = [] as number[] } = {},
): ProgressReport {
  summary.begin({ now, timeoutMs: 4000 }, { eventLoopDelayMs });
  add(summary);
  return summary.end({ passedProbes });
}

test('a delay of half the timeout makes a broker slow, and the whole timeout is a fault', () => {
  const after = (delayMs: number): ProgressReport =>
    reportOf((summary) => {
      summary.addDiskDelay(delayMs);
      summary.addLeader(2, delayMs);
    });
  expect(after(1999)).toEqual(emptyProgressReport);
  expect(after(2000)).toEqual({ ...emptyProgressReport, slowBrokers: [1, 2] });
  expect(after(4000)).toMatchObject({ diskStalled: true, unresponsiveLeaders: [2] });
});

test('a broker whose event loop was delayed reports itself as slow for one timeout', () => {
  const summary = new ProgressSummary(1);
  const slowAt = (now: number, eventLoopDelayMs: number): readonly number[] =>
    reportOf(() => undefined, { summary, now, eventLoopDelayMs }).slowBrokers;
  expect([slowAt(0, 1000), slowAt(3500, 0), slowAt(4000, 0)]).toEqual([[1], [1], []]);
});

test('a delay of a quarter of the timeout is remembered for eight timeouts, if the disk caused it', () => {
  const summary = new ProgressSummary(1);
  const isSlowAt = (now: number, waitedMs: number, maxStallMs?: number): boolean => {
    reportOf(() => summary.addDiskDelay(waitedMs, maxStallMs), { summary, now });
    return summary.hasSlowDisk;
  };
  expect([isSlowAt(0, 999), isSlowAt(500, 3000, 999)]).toEqual([false, false]);
  expect([isSlowAt(1000, 1000), isSlowAt(32_500, 0), isSlowAt(33_000, 0)]).toEqual([true, true, false]);
});

test('a follower is accused only if it is on probation, and lag outside the ISR does not make it slow', () => {
  const report = reportOf((summary) => {
    summary.addFollower(2, { lagMs: 60_000, isInSync: false, isOnProbation: false });
    summary.addFollower(3, { lagMs: 60_000, isInSync: true, isOnProbation: false });
    summary.addFollower(4, { lagMs: 60_000, isInSync: false, isOnProbation: true });
  });
  expect(report).toMatchObject({ laggingFollowers: [4], slowBrokers: [3] });
});

test('a broker that passes its probe has not recovered while it lags', () => {
  const lagging = { lagMs: 2000, isInSync: false, isOnProbation: false };
  expect(reportOf((summary) => summary.addFollower(2, lagging), { passedProbes: [2, 3] }).recoveredBrokers).toEqual([
    3,
  ]);
});

test('an event loop is stalled after three long delays, but not after one pause or occasional delays', () => {
  const stalledAfter = (delaysMs: readonly number[], intervalMs: number): boolean | undefined => {
    const summary = new ProgressSummary(1);
    const reports = delaysMs.map((eventLoopDelayMs, check) => {
      return reportOf(() => undefined, { summary, now: check * intervalMs, eventLoopDelayMs });
    });
    return reports.at(-1)?.eventLoopStalled;
  };
  expect(stalledAfter([1000, 1000, 1000, 0], 4000)).toBe(true);
  expect(stalledAfter([1000, 1000, 1000, 0, 0], 4000)).toBe(false);
  expect(stalledAfter([600_000], 500)).toBe(false);
  expect(stalledAfter([1000, 1000, 1000, 1000], 8000)).toBe(false);
});

test('a write delay just below the timeout is a fault if it recurs', () => {
  const summary = new ProgressSummary(1);
  const isStalled = (now: number, delayMs: number): boolean =>
    reportOf(() => summary.addDiskDelay(delayMs), { summary, now }).diskStalled;
  expect([isStalled(3000, 3000), isStalled(3500, 3500), isStalled(7000, 2500)]).toEqual([false, false, false]);
  expect([isStalled(7500, 3000), isStalled(60_000, 3000)]).toEqual([true, false]);
});

test('an event loop delay of 100 ms predicts slow segment rolls for two timeouts', () => {
  const summary = new ProgressSummary(1);
  const after = (now: number, eventLoopDelayMs: number): boolean => {
    summary.begin({ now, timeoutMs: 4000 }, { eventLoopDelayMs });
    return summary.mayRollSlowly;
  };
  expect([after(0, 99), after(500, 100), after(8000, 0), after(8500, 0)]).toEqual([false, true, true, false]);
});
