import { expect, test } from 'vitest';
import { atMost, resultOf } from './result.ts';

const measured = { part: 'p', name: 'n', unit: 'ms' };

test('reports the median value and the median of the per-round ratios', () => {
  const toResult = resultOf({ ...measured, values: [1, 30, 4], against: { name: 'limit', values: [2, 10, 8] } });
  expect(toResult.value).toBe(4);
  expect(toResult.ratio).toBe(0.5);
});

test('reports the maximum as the p99 of a small sample', () => {
  const values = [10, 250, 20];
  const toResult = resultOf({ ...measured, values, goals: atMost(200), quantile: 0.99 });
  expect(toResult.value).toBe(250);
  expect(toResult.reached).toBe(false);
});
