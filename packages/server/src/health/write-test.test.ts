import { createNodeWorld, MemoryDisk } from '@tidelog/base';
import { expect, test } from 'vitest';
import { WriteTest } from './write-test.ts';

test.each([
  [Infinity, 5000],
  [30, 30],
])('if the disk can have caused %d ms of a five-second write test, the test reports %d ms', (maxStallMs, pendingMs) => {
  let now = 0;
  const disk = Object.assign(new MemoryDisk({ defer: () => undefined }), { maxStallMs: () => maxStallMs });
  const clock = { monotonic: () => now, wall: () => now };
  const writeTest = new WriteTest({ ...createNodeWorld(), disk, clock }, '', 0);
  void writeTest.run({ reuseMs: 0, waitMs: 0 });
  now = 5000;
  expect(writeTest.report).toMatchObject({ pendingMs });
});

test('a failed test is repeated at once, and a successful one after the idle interval', async () => {
  let now = 0;
  const disk = new MemoryDisk();
  const clock = { monotonic: () => now, wall: () => now };
  const writeTest = new WriteTest({ ...createNodeWorld(), disk, clock }, '/data', 60_000);
  const errorAt = async (time: number): Promise<string | undefined> => {
    now = time;
    await writeTest.run({ reuseMs: 1000, waitMs: 60_000 });
    return writeTest.report.error?.code;
  };
  expect(await errorAt(0)).toBe('ENOENT');
  disk.makeDirectory('/data');
  expect(await errorAt(1000)).toBeUndefined();
  disk.rename('/data', '/moved');
  expect([await errorAt(60_999), await errorAt(61_000)]).toEqual([undefined, 'ENOENT']);
});
