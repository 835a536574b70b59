import { expect, test } from 'vitest';
import { highestRate, sendOnSchedule } from './open-loop.ts';

test('a stall delays the records that were due during it, and neither skips them nor shifts the schedule', async () => {
  let now = 0;
  const clock = { now: () => now, sleep: (ms: number) => Promise.resolve(void (now += ms)) };
  const delays: number[] = [];
  const send = (index: number, dueAt: number): Promise<void> | undefined => {
    delays.push(now - dueAt);
    return index === 1 ? clock.sleep(35) : undefined;
  };
  expect(await sendOnSchedule(100, () => 70, send, clock)).toBe(7);
  expect(delays).toEqual([0, 0, 25, 15, 5, 0, 0]);
});

test.each([130, 1999, 2000, 5000, 70_000])('finds a limit of %i records/s to within a tenth', async (limit) => {
  const found = await highestRate(2000, (rate) => Promise.resolve(rate <= limit));
  expect(found).toBeLessThanOrEqual(limit);
  expect(found).toBeGreaterThan(0.9 * limit);
});

test('the highest rate is 0 if no rate passes', async () => {
  expect(await highestRate(2000, () => Promise.resolve(false))).toBe(0);
});
