import { expect, test } from 'vitest';
import { WindowedRate } from './windowed-rate.ts';

test('a burst affects the rate until its window expires', () => {
  const rate = new WindowedRate({ windows: 11, windowMs: 1000 });
  rate.record(20_000, 5000);
  expect(rate.perSecond(5000)).toBe(20_000);
  expect(rate.perSecond(15_000)).toBe(2000);
  expect(rate.perSecond(15_500)).toBeCloseTo(1904.8, 1);
  expect(rate.perSecond(16_000)).toBe(0);
});

test('the rate sums all current windows and resets after a long idle period', () => {
  const rate = new WindowedRate({ windows: 2, windowMs: 100 });
  rate.record(10, 1000);
  rate.record(10, 1100);
  expect(rate.perSecond(1100)).toBe(200);
  expect(rate.perSecond(1200)).toBe(100);
  rate.record(10, 1_000_000);
  expect(rate.perSecond(1_000_000)).toBe(100);
});
