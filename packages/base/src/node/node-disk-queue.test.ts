import { expect, onTestFinished, test, vi } from 'vitest';
import { DiskQueues, type OperationKind } from './node-disk-queue.ts';
import { realTime } from './node-real-time.ts';

function poolOf(threads: number, directories: readonly string[]) {
  const queues = new DiskQueues(threads);
  const latencies: number[] = [];
  const disks = directories.map((directory) => queues.isolate(directory, (ms) => latencies.push(ms)));
  /** Submits 100 operations. Returns the `finish` callbacks of those that have started, which grows over time. */
  const flood = (path: string, kind: OperationKind = 'normal'): (() => void)[] => {
    const started: (() => void)[] = [];
    for (let i = 0; i < 100; i++) queues.submit(path, kind, (finish) => started.push(finish));
    return started;
  };
  return { queues, disks, latencies, flood };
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

test('appends overtake a backlog of syncs, which leave a quarter of the threads of their disk', () => {
  const { flood } = poolOf(16, ['/a']);
  const syncs = flood('/a/rolled.log', 'sync');
  const appends = flood('/a/active.log');
  expect([syncs.length, appends.length]).toEqual([6, 2]);
  for (const finish of appends.splice(0)) finish();
  expect([syncs.length, appends.length]).toEqual([6, 2]);
});

test.each([4, 16])('with %i threads, one journal write starts although its disk has used up its share', (threads) => {
  const { flood } = poolOf(threads, ['/a']);
  flood('/a/checkpointed.log', 'sync');
  flood('/a/active.log');
  expect(flood('/a/1.journal', 'journal')).toHaveLength(1);
});

test.each([1, 4, 16])('with %i threads, every operation runs and is measured, even after the close', (threads) => {
  const { disks, latencies, flood } = poolOf(threads, ['/a', '/b']);
  flood('/b');
  const floods = [flood('/a', 'low'), flood('/a', 'sync'), flood('/a')];
  expect(disks[0]?.pendingOperations()).toBe(300);
  expect(disks[0]?.oldestOperationMs()).toBeGreaterThan(0);
  disks[0]?.close();
  while (floods.some((started) => started.length > 0)) for (const started of floods) started.shift()?.();
  expect(latencies).toHaveLength(300);
  expect([disks[0]?.pendingOperations(), disks[0]?.oldestOperationMs()]).toEqual([0, 0]);
});

/** Stops the clock. Returns a function that runs event loop iterations of the given duration, each with its timers. */
function manualEventLoop(): (iterations: number, eachMs: number) => void {
  let now = 0;
  const due: (() => void)[] = [];
  const clock = vi.spyOn(realTime, 'monotonic').mockImplementation(() => now);
  const timers = vi.spyOn(realTime, 'after').mockImplementation((_, callback) => {
    due.push(callback);
    return { cancel: () => undefined, unref: () => undefined };
  });
  onTestFinished(() => [clock, timers].forEach((spy) => spy.mockRestore()));
  return (iterations, eachMs) => {
    for (let i = 0; i < iterations; i++) {
      now += eachMs;
      for (const callback of due.splice(0)) callback();
    }
  };
}

test('a congested disk runs one low-priority read at a time, but one pause is not congestion', () => {
  const run = manualEventLoop();
  const reads = poolOf(16, ['/a']).flood('/a/old.log', 'low');
  for (const expected of [4, 1]) {
    run(5, 50);
    for (const finish of reads.splice(0)) finish();
    expect(reads).toHaveLength(expected);
  }
});

test.each([
  { cause: 'a busy event loop', iterations: 1, eachMs: 1000, concurrency: 4, maxStallMs: 0 },
  { cause: 'a throttled disk', iterations: 2, eachMs: 50, concurrency: 4, maxStallMs: Infinity },
  { cause: 'a slow disk', iterations: 20, eachMs: 50, concurrency: 1, maxStallMs: Infinity },
])('delayed operations are attributed to their cause: $cause', ({ iterations, eachMs, ...expected }) => {
  const run = manualEventLoop();
  const { queues, flood } = poolOf(16, ['/a']);
  const reads = flood('/a/old.log', 'low');
  for (let round = 0; round < 10; round++) {
    run(iterations, eachMs);
    for (const finish of reads.splice(0)) finish();
  }
  expect([reads.length, queues.maxStallMs('/a')]).toEqual([expected.concurrency, expected.maxStallMs]);
});

test('one hung operation is a stall even if a queue of others completes promptly', () => {
  const run = manualEventLoop();
  const { queues, flood } = poolOf(4, ['/a']);
  const writes = flood('/a/new.log');
  const stallAfterOneSecond = ({ hung }: { hung: number }): number => {
    for (let round = 0; round < 20; round++) {
      run(1, 50);
      for (const finish of writes.splice(hung)) finish();
    }
    return queues.maxStallMs('/a');
  };
  expect([0, 1, 1].map((hung) => stallAfterOneSecond({ hung }))).toEqual([0, 900, 1900]);
});

/** A disk with one thread, on which each sync hangs until the test finishes it. */
function sharingDisk() {
  const run = manualEventLoop();
  const queues = new DiskQueues(1);
  const volumeSyncs: { descriptors: readonly number[]; resolve: (covered: readonly number[]) => void }[] = [];
  queues.isolate('/a', () => undefined, {
    sync: (descriptors) => new Promise((resolve) => volumeSyncs.push({ descriptors, resolve })),
    close: () => Promise.resolve(),
  });
  const started = new Map<number, () => void>();
  const covered: number[] = [];
  const sync = (descriptor: number): void => {
    const onCovered = (): void => void covered.push(descriptor);
    queues.submit('/a/file', 'sync', (finish) => started.set(descriptor, finish), { descriptor, onCovered });
  };
  return { run, volumeSyncs, started, covered, sync };
}

const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, index) => from + index);

test.for([
  { syncs: 10, checks: 10, shared: 0 },
  { syncs: 100, checks: 1, shared: 0 },
  { syncs: 100, checks: 10, shared: 1 },
])('$syncs syncs that wait for $checks checks start $shared syncs of the file system', ({ syncs, checks, shared }) => {
  const { run, volumeSyncs, sync } = sharingDisk();
  for (const descriptor of range(0, syncs)) sync(descriptor);
  run(checks, 50);
  expect(volumeSyncs).toHaveLength(shared);
});

test('a sync of the file system covers only the syncs that were waiting before it, and that it confirms', async () => {
  const { run, volumeSyncs, started, covered, sync } = sharingDisk();
  for (const descriptor of range(0, 30)) sync(descriptor);
  run(2, 50);
  started.get(0)?.();
  sync(5);
  volumeSyncs[0]?.resolve(range(1, 29));
  await expect.poll(() => covered).toEqual(range(2, 29));
  for (const finish of started.values().drop(1)) finish();
  expect([...started.keys()]).toEqual([0, 1, 29, 5]);
});
