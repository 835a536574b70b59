import { stat } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { createLoopWorld, pause } from './loop-time.ts';

const { clock, timers } = createLoopWorld();

test('a pause of the process does not count toward a timeout', async () => {
  let hasExpired = false;
  timers.after(5, () => (hasExpired = true));
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  await pause(4);
  expect(hasExpired).toBe(false);
  await pause(1);
  expect(hasExpired).toBe(true);
});

test('file operations take no time', async () => {
  const paused = pause(1);
  const before = clock.monotonic();
  for (const end = performance.now() + 10; performance.now() < end;) await stat('.');
  expect(clock.monotonic() - before).toBeLessThan(1);
  await paused;
});

test('a timer can cancel another that is due at the same time', async () => {
  let hasFired = false;
  timers.after(1, () => second.cancel());
  const second = timers.after(1, () => (hasFired = true));
  await pause(2);
  expect(hasFired).toBe(false);
});
