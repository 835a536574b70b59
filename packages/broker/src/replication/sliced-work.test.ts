import { expect, test } from 'vitest';
import { createNodeWorld } from '@tidelog/core';
import { until } from '../testing/client.ts';
import { SlicedWork } from './sliced-work.ts';

test('short work runs synchronously, and long work runs in order over several time slices', async () => {
  const world = createNodeWorld();
  const done: number[] = [];
  const work = new SlicedWork(world);
  work.add(() => done.push(0));
  work.run();
  expect(done).toEqual([0]);
  const busy = (n: number): void => {
    const end = world.clock.monotonic() + 4;
    while (world.clock.monotonic() < end);
    done.push(n);
  };
  for (let n = 1; n <= 10; n++) work.add(() => busy(n));
  work.run();
  expect(done.length).toBeLessThan(11);
  work.add(() => done.push(11));
  work.run();
  await until(() => done.length === 12, 'the remaining tasks');
  expect(done).toEqual(Array.from({ length: 12 }, (_, n) => n));
});

test('addEach continues with the next item after a task throws', async () => {
  const work = new SlicedWork(createNodeWorld());
  const done: number[] = [];
  work.addEach([1, 2, 3], (n) => {
    done.push(n);
    if (n === 2) throw new Error('injected task failure');
  });
  work.add(() => done.push(4));
  expect(() => work.run()).toThrow('injected task failure');
  await until(() => work.isDone, 'the remaining tasks');
  expect(done).toEqual([1, 2, 3, 4]);
});
