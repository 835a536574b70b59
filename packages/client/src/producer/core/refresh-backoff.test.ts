import { SeededRandom, type Millis } from '@tidelog/core';
import { expect, test } from 'vitest';
import { RefreshBackoff } from './refresh-backoff.ts';

const withoutJitter = Object.assign(new SeededRandom(1), { next: () => 0.5 });

/** Returns the delays of `count` consecutive refreshes, the first of which completes at `from`. */
function delays(backoff: RefreshBackoff, count: number, from: Millis = 0): Millis[] {
  let now = from;
  return Array.from({ length: count }, () => {
    const delayMs = backoff.next(now);
    now += delayMs;
    return delayMs;
  });
}

test('the delay grows from 10 to 100 ms and stays there while a partition has no leader', () => {
  const all = delays(new RefreshBackoff(withoutJitter, undefined), 1000);
  expect(all.slice(0, 4)).toEqual([10, 20, 40, 80]);
  expect(new Set(all.slice(4))).toEqual(new Set([100]));
});

test('the delay starts over after a second without a refresh, but not after a shorter pause', () => {
  const backoff = new RefreshBackoff(withoutJitter, undefined);
  delays(backoff, 5);
  expect(delays(backoff, 1, 1000)).toEqual([100]);
  expect(delays(backoff, 2, 3000)).toEqual([10, 20]);
});

test('a configured retry.backoff.ms is used for every delay', () => {
  expect(delays(new RefreshBackoff(withoutJitter, 2000), 3)).toEqual([2000, 2000, 2000]);
});
