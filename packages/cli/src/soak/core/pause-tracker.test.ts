import { expect, test } from 'vitest';
import { PauseTracker } from './pause-tracker.ts';

test('a pause lasts from the last progress of the first stalled stream until all streams progress again', () => {
  const pauses = new PauseTracker(2, 0);
  expect([pauses.onProgress(0, 500), pauses.onProgress(1, 900), pauses.pausedMs(1400)]).toEqual([0, 0, 0]);
  expect([pauses.onProgress(1, 2000), pauses.pausedMs(3000)]).toEqual([0, 2500]);
  expect([pauses.onProgress(0, 4000), pauses.onProgress(1, 4100), pauses.onProgress(0, 4200)]).toEqual([0, 3600, 0]);
  expect(pauses.totals).toEqual({ count: 1, longestMs: 3600, totalMs: 3600 });
});

test('a pause that outlasts the other streams ends with them', () => {
  const pauses = new PauseTracker(2, 0);
  expect([pauses.onProgress(0, 500), pauses.onProgress(1, 60_000)]).toEqual([0, 0]);
  expect([pauses.onEnd(60_100), pauses.onEnd(60_200)]).toEqual([60_100, 0]);
  expect(pauses.totals).toEqual({ count: 1, longestMs: 60_100, totalMs: 60_100 });
});

test('the time after the last progress of a finished stream is no pause', () => {
  const pauses = new PauseTracker(2, 0);
  pauses.onFinished(0);
  expect([pauses.onProgress(0, 100), pauses.onProgress(1, 900), pauses.onProgress(1, 1800)]).toEqual([0, 0, 0]);
  expect(pauses.onProgress(1, 4800)).toBe(3000);
  pauses.onFinished(1);
  expect([pauses.pausedMs(60_000), pauses.onEnd(60_000), pauses.totals.count]).toEqual([0, 0, 1]);
});
