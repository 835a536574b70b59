import { expect, test } from 'vitest';
import { sendOnSchedule } from './open-loop.ts';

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
