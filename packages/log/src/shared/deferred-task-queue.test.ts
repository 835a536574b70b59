import { setImmediate } from 'node:timers/promises';
import { createNodeWorld } from '@tidelog/base';
import { expect, test } from 'vitest';
import { DeferredTaskQueue, type DeferredTask } from './deferred-task-queue.ts';

test('a few deferred tasks run immediately, and a large backlog runs over several event loop iterations', async () => {
  const world = createNodeWorld();
  const queue = new DeferredTaskQueue(world);
  const done: number[] = [];
  const task = (n: number): DeferredTask => ({
    runDeferred: () => {
      const end = world.clock.monotonic() + 1;
      while (world.clock.monotonic() < end) {
        // Block the event loop.
      }
      done.push(n);
    },
  });
  for (let n = 0; n < 20; n++) queue.add(task(n));
  await setImmediate();
  expect(done).toHaveLength(20);
  for (let n = 20; n < 200; n++) queue.add(task(n));
  await setImmediate();
  expect(done.length).toBeLessThan(100);
  queue.add(task(200));
  await expect.poll(() => done.length).toBe(201);
  expect(done).toEqual(Array.from({ length: 201 }, (_, n) => n));
});
