import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { DiskQueues } from './node-disk-queue.ts';
import type { DiskPriority } from './world.ts';

function poolOf(threads: number, directories: readonly string[]) {
  const queues = new DiskQueues(threads);
  const latencies: number[] = [];
  const disks = directories.map((directory) => queues.isolate(directory, (ms) => latencies.push(ms)));
  /** Submits 100 operations. Returns the `finish` callbacks of those that have started, which grows over time. */
  const flood = (path: string, priority: DiskPriority = 'normal'): (() => void)[] => {
    const started: (() => void)[] = [];
    for (let i = 0; i < 100; i++) queues.submit(path, priority, (finish) => started.push(finish));
    return started;
  };
  return { disks, latencies, flood };
}

test('each hung disk leaves half of the free threads to the others and to the metadata log', () => {
  const { flood } = poolOf(16, ['/a', '/a/metadata-0', '/ab/']);
  expect(flood('/a/t-0/0.log')).toHaveLength(8);
  expect(flood('/ab')).toHaveLength(4);
  expect(flood('/a/metadata-0/0.log')).toHaveLength(2);
  expect(flood('/elsewhere')).toHaveLength(1);
});

test.each([4, 16])("low-priority reads leave half of a disk's share of %i threads", (threads) => {
  const { flood } = poolOf(threads, ['/a']);
  expect(flood('/a/old.log', 'low')).toHaveLength(threads / 4);
  expect(flood('/a/new.log')).toHaveLength(threads / 4);
});

test.each([1, 4, 16])('with %i threads, every operation runs and is measured, even after the close', (threads) => {
  const { disks, latencies, flood } = poolOf(threads, ['/a', '/b']);
  flood('/b');
  const floods = [flood('/a', 'low'), flood('/a')];
  expect(disks[0]?.pendingOperations()).toBe(200);
  expect(disks[0]?.oldestOperationMs()).toBeGreaterThan(0);
  disks[0]?.close();
  while (floods.some((started) => started.length > 0)) for (const started of floods) started.shift()?.();
  expect(latencies).toHaveLength(200);
  expect([disks[0]?.pendingOperations(), disks[0]?.oldestOperationMs()]).toEqual([0, 0]);
});

test('a congested disk runs one low-priority read at a time, but one pause is not congestion', async () => {
  const reads = poolOf(16, ['/a']).flood('/a/old.log', 'low');
  await sleep(250);
  for (const finish of reads.splice(0)) finish();
  expect(reads).toHaveLength(4);
  await sleep(250);
  for (const finish of reads.splice(0)) finish();
  expect(reads).toHaveLength(1);
});
