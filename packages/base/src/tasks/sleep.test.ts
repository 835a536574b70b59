import { getEventListeners } from 'node:events';
import { expect, test } from 'vitest';
import { sleep } from './sleep.ts';
import { VirtualTime } from '../testing/virtual-time.ts';

test('a sleep resolves after its delay and removes its abort listener', async () => {
  const time = new VirtualTime();
  const { signal } = new AbortController();
  const wokeAt = sleep(time, 30, signal).then(() => time.clock.monotonic());
  await time.advance(100);
  expect(await wokeAt).toBe(30);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

test('an aborted sleep rejects with the reason and leaves no timer', async () => {
  const time = new VirtualTime();
  const controller = new AbortController();
  const sleeping = sleep(time, 30, controller.signal);
  controller.abort(new Error('closed'));
  await expect(sleeping).rejects.toThrow('closed');
  await expect(sleep(time, 30, controller.signal)).rejects.toThrow('closed');
  expect(time.pendingTimers).toBe(0);
});
