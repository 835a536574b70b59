import { expect, test } from 'vitest';
import { totalLag } from './time-lag.ts';

const caughtUp = { lag: 0, lagMs: 0 };
const lagging = { lag: 5, lagMs: 700 };

test('the total lag is the sum of the records and the age of the oldest', () => {
  expect(totalLag([caughtUp, lagging, { lag: 1, lagMs: 20 }])).toEqual({ lag: 6, lagMs: 700 });
});

test('the total lag is unknown if that of any partition is', () => {
  expect(totalLag([caughtUp, {}])).toEqual({ lag: undefined, lagMs: undefined });
  expect(totalLag([lagging, { lag: 1 }])).toEqual({ lag: 6, lagMs: undefined });
});
