import { expect, test } from 'vitest';
import { backoffMs } from './backoff.ts';

const backoff = { baseMs: 100, maxMs: 1000 };

test('the delay doubles up to the maximum', () => {
  const delays = [0, 1, 2, 3, 4, 5, 5000].map((failures) => backoffMs(failures, backoff));
  expect(delays).toEqual([100, 100, 200, 400, 800, 1000, 1000]);
  expect(backoffMs(5000, { baseMs: 0, maxMs: 1000 })).toBe(0);
});

test('jitter changes the delay by up to 20%', () => {
  expect(backoffMs(1, backoff, { next: () => 0 })).toBeCloseTo(80);
  expect(backoffMs(9, backoff, { next: () => 1 })).toBeCloseTo(1200);
});
