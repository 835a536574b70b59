import { expect, test } from 'vitest';
import { RetryClock } from './retry-clock.ts';

test('after progress of other partitions, only its own failure expires a batch', () => {
  const clock = new RetryClock();
  clock.own.onFailure(5, 10);
  clock.leader.onFailure(5, 10);
  clock.leader.onProgress(90);
  clock.leader.onFailure(50, 100);
  expect(clock.deadlineOf(0, 40)).toBe(Infinity);
  clock.own.onFailure(100, 110);
  expect([clock.deadlineOf(0, 40), clock.deadlineOf(80, 40)]).toEqual([45, Infinity]);
});

test('the time without a leader adds to that of earlier failures', () => {
  const clock = new RetryClock();
  clock.leader.onFailure(5, 30);
  clock.onLeaderLookup(30, undefined);
  expect(clock.deadlineOf(0, 40)).toBe(45);
  clock.onLeaderLookup(35, 1);
  expect(clock.deadlineOf(0, 40)).toBe(Infinity);
});

test('a batch expires once the failures since the last reset span its timeout', () => {
  const clock = new RetryClock();
  clock.own.onFailure(0, 40);
  clock.leader.onFailure(0, 40);
  expect(clock.deadlineOf(0, 40)).toBe(40);
  clock.onLeaderLookup(45, undefined);
  clock.reset(50);
  expect(clock.deadlineOf(0, 40)).toBe(Infinity);
  for (const now of [60, 70]) clock.onLeaderLookup(now, undefined);
  expect(clock.deadlineOf(0, 40)).toBe(100);
});
