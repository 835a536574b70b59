import { MemoryDisk } from '@tidelog/core';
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
