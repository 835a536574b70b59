import { expect, test } from 'vitest';
import { checkDelay, wireDelayOf, type Delay } from './due-time.ts';

test.each<[Delay, number, number]>([
  [{}, 0, 0],
  [{ delayMs: 0 }, 0, 0],
  [{ delayMs: 1.2 }, 2, 0],
  [{ at: 7.2 }, 0, 8],
  [{ at: new Date(9) }, 0, 9],
  [{ at: new Date(-9) }, 0, 0],
])('the delay %j is sent in whole milliseconds, and never ends early', (delay, delayMs, at) => {
  checkDelay(delay);
  expect(wireDelayOf(delay)).toEqual({ delayMs, at });
});

test.each<object>([
  { delayMs: 1, at: 1 },
  { delayMs: -1 },
  { delayMs: Infinity },
  { delayMs: '5' },
  { at: -1 },
  { at: null },
  { at: new Date(NaN) },
])('the delay %o is invalid', (delay) => {
  expect(() => checkDelay(delay)).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }));
});
