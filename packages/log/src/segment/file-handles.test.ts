import { MemoryDisk } from '@tidelog/base';
import { expect, test } from 'vitest';
import { FileHandles } from './file-handles.ts';

test('a cycle over slightly more files than the cache holds reopens few of them', async () => {
  const disk = new MemoryDisk();
  const handles = new FileHandles(disk, 100);
  const accesses = 2100;
  let misses = 0;
  for (let i = 0; i < accesses; i++) {
    const path = `/${i % 105}.log`;
    if (handles.cached(path, 'write') === undefined) misses++;
    await handles.use({ path, mode: 'write', schedule: (open) => open() }, (file) => file.sync());
  }
  expect(misses / accesses).toBeLessThan(0.2);
  expect(disk.openFiles).toBe(100);
  handles.closeAll();
  expect(disk.openFiles).toBe(0);
});

test.each([undefined, 'EIO'] as const)(
  'an open of a forgotten path leaves the next handle cached (error: %s)',
  async (code) => {
    const disk = new MemoryDisk();
    const handles = new FileHandles(disk, 1);
    const use = (after: Promise<void>): Promise<void> =>
      handles.use({ path: '/0.log', mode: 'write', schedule: (open) => after.then(open) }, (file) => file.sync());
    const delay = Promise.withResolvers<void>();
    const first = use(delay.promise);
    handles.forget('/0.log');
    await use(Promise.resolve());
    disk.fault = () => code;
    delay.resolve();
    await Promise.allSettled([first]);
    expect([handles.cached('/0.log', 'write')?.path, disk.openFiles]).toEqual(['/0.log', 1]);
  },
);
