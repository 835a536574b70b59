import { expect, test } from 'vitest';
import { lateGrowthOf } from './statistics.ts';

const samplesOf = (valueAt: (i: number) => number): number[] => Array.from({ length: 40 }, (_, i) => valueAt(i));

test('a steady leak has the same growth in the second half as over the whole duration', () => {
  expect(lateGrowthOf(samplesOf((i) => 30 + i / 2))).toBe(20);
});

test('early growth and a late spike do not count as a leak', () => {
  expect(lateGrowthOf(samplesOf((i) => (i === 38 ? 90 : 30 + Math.min(i, 15))))).toBe(0);
});
