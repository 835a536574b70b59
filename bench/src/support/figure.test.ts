import { expect, test } from 'vitest';
import { atMost, figureOf } from './figure.ts';

const measured = { part: 'p', name: 'n', unit: 'ms' };

test('reports the median value and the median of the per-round ratios', () => {
  const figure = figureOf({ ...measured, values: [1, 30, 4], against: { name: 'limit', values: [2, 10, 8] } });
  expect(figure.value).toBe(4);
  expect(figure.ratio).toBe(0.5);
});

test('reports the maximum as the p99 of a small sample', () => {
  const values = [10, 250, 20];
  const figure = figureOf({ ...measured, values, goals: atMost(200), quantile: 0.99 });
  expect(figure.value).toBe(250);
  expect(figure.reached).toBe(false);
});
