import { createNodeWorld, MemoryDisk } from '@tidelog/core';
import { expect, test } from 'vitest';
import { WriteTest } from './write-test.ts';

test.each([
  [Infinity, 5000],
  [30, 30],
])('if the disk can have caused %d ms of a five-second write test, the test reports %d ms', (maxStallMs, pendingMs) => {
  let now = 0;
  const disk = Object.assign(new MemoryDisk({ defer: () => undefined }), { maxStallMs: () => maxStallMs });
  const clock = { monotonic: () => now, wall: () => now };
  const writeTest = new WriteTest({ ...createNodeWorld(), disk, clock }, '');
  void writeTest.run({ reuseMs: 0, waitMs: 0 });
  now = 5000;
  expect(writeTest.report).toMatchObject({ pendingMs });
});
