import { expect, test } from 'vitest';
import { expiryClockAt } from './expiry-clock.ts';

const hourMs = 3_600_000;
/** The wall clock jumped from hour 100 to hour 148, two hours ago. */
const clock = expiryClockAt(150 * hourMs, [{ at: 148 * hourMs, leadMs: 48 * hourMs }]);

function ageInHours(hour: number, writtenAtHour?: number): number {
  return clock.ageOf(hour * hourMs, writtenAtHour === undefined ? undefined : writtenAtHour * hourMs) / hourMs;
}

test('a clock jump counts toward no age, and newer data ages by the wall clock', () => {
  expect([ageInHours(90), ageInHours(90, 95), ageInHours(149), ageInHours(149, 149)]).toEqual([12, 12, 1, 1]);
});

test('a record with a timestamp from before the jump is never newer than the last write to its segment', () => {
  expect(ageInHours(120, 149)).toBe(1);
});

test('a segment that was written before the jump is never newer than the jump', () => {
  expect(ageInHours(120, 99)).toBe(2);
});
