import { expect, test } from 'vitest';
import { FastForwardTime } from './fast-forward-time.ts';

test('timers fire in order and not before their deadlines, unless an earlier one cancels them', async () => {
  const clock = new FastForwardTime();
  const timers = clock.createTimers();
  const startedAt = clock.monotonic();
  const fired: string[] = [];
  timers.after(100, () => (fired.push('first'), canceled.cancel()));
  const canceled = timers.after(101, () => fired.push('canceled'));
  timers.after(102, () => fired.push('second'));
  await new Promise<void>((resolve) => timers.after(1000, resolve));
  expect(fired).toEqual(['first', 'second']);
  expect(clock.monotonic() - startedAt).toBeGreaterThanOrEqual(1000);
});

test('a pause of the process counts for at most 100 ms', () => {
  const clock = new FastForwardTime();
  const before = clock.monotonic();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150);
  expect(clock.monotonic() - before).toBeCloseTo(100);
});
