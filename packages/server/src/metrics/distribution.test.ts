import { expect, test } from 'vitest';
import { Distribution, quantiles } from './distribution.ts';

test('quantiles cover only the recent window, not the lifetime of the process', () => {
  const distribution = new Distribution();
  const median = (now: number): number | undefined => distribution.recent(now)[quantiles.indexOf('0.5')];
  for (let i = 0; i < 1000; i++) distribution.observe(100);
  expect(Math.abs((median(0) ?? 0) - 100)).toBeLessThan(20);
  for (let i = 0; i < 10; i++) distribution.observe(1);
  expect(median(60_000)).toBeCloseTo(1, 0);
  expect(distribution.recent(120_000)).toEqual([]);
});
