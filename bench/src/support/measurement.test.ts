import { expect, test } from 'vitest';
import { summarize } from './measurement.ts';

const latency = { name: 'latency', unit: 'ms' };

test('reports the median value and the median of the per-round ratios', () => {
  const summary = summarize({ ...latency, values: [1, 30, 4], baseline: { name: 'limit', values: [2, 10, 5] } });
  expect(summary).toMatchObject({ value: 4, baselineValue: 5, ratio: 0.8 });
  expect(summarize({ ...latency, values: [1, 9], baseline: { name: 'limit', values: [1, 3] } }).ratio).toBe(2);
});

test('divides the medians if the baseline has a different number of samples', () => {
  expect(summarize({ ...latency, values: [1, 30, 4], baseline: { name: 'limit', values: [8] } }).ratio).toBe(0.5);
});

test('reports the maximum as the p99 of a small sample', () => {
  const summary = summarize({ ...latency, values: [10, 250, 20], quantile: 0.99 });
  expect(summary).toMatchObject({ value: 250 });
});

test('the baseline is better if it has a higher rate or a lower cost', () => {
  const half = { name: 'half', values: [1], baseline: { name: 'other', values: [2] } };
  expect(summarize({ ...half, unit: 'MiB/s' }).isBaselineBetter).toBe(true);
  expect(summarize({ ...half, unit: 's/GiB' }).isBaselineBetter).toBe(false);
});
