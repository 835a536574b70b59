import { expect, test } from 'vitest';
import { holdLimitMs } from './round.ts';

test('every sixth failed hold is followed by a long one', () => {
  expect([0, 1, 5, 6, 7, 12].map(holdLimitMs)).toEqual([1000, 1000, 1000, 6000, 1000, 6000]);
});
