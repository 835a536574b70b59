/** Tests file operations that overlap with each other, or that wait for a slow or full disk. */
import { DiskError, silentLogger } from '@tidelog/base';
import { delayNext } from '@tidelog/base/testing';
import { expect, test } from 'vitest';
import { FileHandles } from '../segment/file-handles.ts';
import { Segment } from '../segment/segment.ts';
import { FreeSpaceMonitor } from '../shared/free-space-monitor.ts';
import { batch, LogFixture, readAll } from '../testing/log-fixture.ts';
import { atEachStep, TestWorld } from '../testing/test-world.ts';
import type { PartitionLog } from './partition-log.ts';

const producer = { producerId: 5, producerEpoch: 0 };
const value = 'x'.repeat(1000);
/** A segment holds two batches, and expires after a second. */
const config = { segmentBytes: 3000, retentionMs: 1000, fileDeleteDelayMs: 0 };

async function fill(fixture: LogFixture, log: PartitionLog, batches: number): Promise<PartitionLog> {
  for (let i = 0; i < batches; i++) await fixture.put(log, [value], { ...producer, baseSequence: log.nextOffset });
  log.updateHighWatermark(log.logEndOffset);
  await fixture.world.run(log.flush());
  return log;
}

function rejectNewSegments({ disk }: TestWorld): void {
  disk.fault = (operation, path) =>
    operation === 'open' && path.endsWith('.log') && disk.stat(path) === undefined ? 'ENOSPC' : undefined;
}

const filesOf = ({ disk }: TestWorld, log: PartitionLog, suffix: string): string[] =>
  disk.list(log.path).filter((name) => name.includes(suffix));

test('starting to open a file does not close the cached file that the caller is about to write', async () => {
  const { disk } = new TestWorld();
  const handles = new FileHandles(disk, 1);
  const open = (path: string): Promise<void> =>
    handles.use({ path, mode: 'write', schedule: (start) => start() }, () => Promise.resolve());
  await open('/active');
  const file = handles.cached('/active', 'write');
  const opened = open('/sealed');
  file?.write([Buffer.from('batch')], 0);
  await opened;
  expect([disk.readFile('/active').toString(), disk.openFiles]).toEqual(['batch', 1]);
});

test('closing a log cancels a pending truncation, which the final sync might not cover', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (let i = 0; i < 3; i++) await fixture.put(log, [value]);
  await fixture.world.run(Promise.all([log.truncateTo(1), log.close()]));
  expect([log.logEndOffset, log.recoveryPoint]).toEqual([3, 3]);
});

test('a log stays readable if a truncation cannot create the next segment', async () => {
  const fixture = await LogFixture.open({ config, store: { tailBytes: 0 } });
  const log = await fill(fixture, fixture.log(), 6);
  rejectNewSegments(fixture.world);
  await fixture.world.run(log.truncateTo(5));
  expect([log.offline, log.producers.describe()]).toMatchObject([undefined, [{ lastSequence: 4 }]]);
  expect((await readAll(fixture.world, log)).next).toBe(5);
});

test('a truncation retries loading the producer state while a full disk blocks its file changes', async () => {
  const fixture = await LogFixture.open({ config });
  const { world } = fixture;
  const log = await fill(fixture, fixture.log(), 6);
  // A copy-on-write file system needs free space even to shorten a file.
  world.disk.fault = (operation) => (operation === 'truncate' ? 'ENOSPC' : undefined);
  const truncated = log.truncateTo(5);
  for (let i = 0; i < 5; i++) await world.advance(1000);
  world.disk.fault = undefined;
  await world.advance(1000);
  await world.run(truncated);
  expect([log.offline, log.producers.describe()]).toMatchObject([undefined, [{ lastSequence: 4 }]]);
});

test('retention frees space if the directory has no space for the longer names of deleted files', async () => {
  const fixture = await LogFixture.open({ config });
  const { world } = fixture;
  const log = await fill(fixture, fixture.log(), 6);
  world.disk.renameAsync = (from) => Promise.reject(new DiskError('ENOSPC', from));
  await world.advance(2000);
  await world.run(fixture.store.runRetention());
  expect(filesOf(world, log, '.log')).toEqual(['00000000000000000006.log']);
});

test('retention keeps the log end offset on disk if a roll could not create its segment', async () => {
  const fixture = await LogFixture.open({ config });
  const { world } = fixture;
  const log = await fill(fixture, fixture.log(), 4);
  rejectNewSegments(world);
  await fixture.put(log, [value]);
  await world.advance(2000);
  await world.run(log.runRetention());
  expect((await fixture.kill()).logEndOffset).toBe(4);
});

test.each(['sync', 'writeAsync'] as const)('a segment checkpoint ends while each %s has a successor', async (call) => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 80_000, flushBeforeAck: call === 'sync' } });
  const { world } = fixture;
  const openAsync = world.disk.openAsync.bind(world.disk);
  let isSlow = false;
  world.disk.openAsync = async (path, mode) => {
    const file = await openAsync(path, mode);
    const operation = file[call].bind(file) as (...args: unknown[]) => Promise<void>;
    file[call] = (...args: unknown[]) =>
      isSlow && path.endsWith('.log') ? world.withDiskLatency(60, () => operation(...args)) : operation(...args);
    return file;
  };
  const log = await fill(fixture, fixture.log(), 12);
  isSlow = true;
  // A slow write switches the directory to asynchronous writes.
  if (call === 'writeAsync') world.disk.fault = (operation) => void (operation === 'write' && world.time.work(500));
  for (let i = 0; i < 30; i++) {
    fixture.append(log, batch(['x'], { ...producer, baseSequence: log.nextOffset }));
    if (i === 3) void fixture.store.checkpointSegments();
    await world.advance(20);
    world.disk.fault = undefined;
  }
  expect(filesOf(world, log, '.summary')).toHaveLength(1);
  isSlow = false;
  world.disk.flipBit(`${log.path}/00000000000000000000.log`, { position: 64, bit: 0 });
  const again = await fixture.kill();
  expect([again.offline, again.producers.describe()]).toMatchObject([
    undefined,
    [{ lastSequence: log.logEndOffset - 1 }],
  ]);
});

test('a hung disk does not stop retention and checkpoints in another directory', async () => {
  const fixture = await LogFixture.open({ config, directories: ['/hung', '/healthy'] });
  const { world, store } = fixture;
  const { disk } = world;
  await fill(fixture, fixture.log(0), 4);
  const log = fixture.log(1);
  const hang = new Promise<never>(() => undefined);
  const removeAsync = disk.removeAsync.bind(disk);
  const syncDirectory = disk.syncDirectory.bind(disk);
  disk.removeAsync = (path) => (path.startsWith('/hung') ? hang : removeAsync(path));
  const finish = async (task: Promise<void>): Promise<void> => {
    for (let i = 0; i < 10; i++) await world.advance(2000);
    await world.run(task);
  };
  await finish(store.runRetention());
  disk.syncDirectory = (path) => (path.startsWith('/hung') ? hang : syncDirectory(path));
  for (let round = 0; round < 2; round++) {
    await fill(fixture, log, 1);
    await finish(store.runPeriodicCheckpoint());
    expect(disk.readFile('/healthy/replication-offset-checkpoint').toString()).toContain(`t 1 ${round + 1}`);
    await finish(store.checkpointSegments());
    expect(filesOf(world, log, '.summary')).toHaveLength(1);
    await finish(store.runRetention());
    expect(filesOf(world, log, '.log')).toEqual([`0000000000000000000${round + 1}.log`]);
  }
});

test.each([
  { write: 'succeeds', fault: undefined, end: 7 },
  { write: 'fails', fault: 'ENOSPC' as const, end: 6 },
])('retention deletes older segments during a write that $write', async ({ fault, end }) => {
  const fixture = await LogFixture.open({ config });
  const { world } = fixture;
  const log = await fill(fixture, fixture.log(), 6);
  await world.advance(2000);
  world.disk.fault = (operation) => (operation === 'write' ? fault : undefined);
  fixture.append(log, batch([value]));
  expect(await world.run(log.runRetention())).toBe(2);
  await fixture.write();
  world.disk.fault = undefined;
  const again = await fixture.kill();
  expect([again.logStartOffset, again.logEndOffset]).toEqual([4, end]);
  expect(again.producers.describe()).toMatchObject([{ lastSequence: 5 }]);
});

test('a hung disk does not stop the removal of a deleted log in another directory', async () => {
  const fixture = await LogFixture.open({ config, directories: ['/hung', '/healthy'] });
  const { world, store } = fixture;
  const { disk } = world;
  for (const partition of [0, 1]) await fill(fixture, fixture.log(partition), 1);
  const remove = disk.removeDirectoryAsync.bind(disk);
  disk.removeDirectoryAsync = (path) => (path.startsWith('/hung') ? new Promise(() => undefined) : remove(path));
  for (const partition of [0, 1]) await world.run(store.delete('t', partition));
  await world.advance(1000);
  expect(disk.list('/healthy').filter((name) => name.startsWith('t-'))).toEqual([]);
});

test('a hung disk does not stop timestamp lookups in another directory', async () => {
  const store = { tailBytes: 0, maxOpenFiles: 1 };
  const fixture = await LogFixture.open({ config, store, directories: ['/hung', '/healthy'] });
  const { world } = fixture;
  const hung = await fill(fixture, fixture.log(0), 1);
  const healthy = await fill(fixture, fixture.log(1), 1);
  const open = world.disk.openAsync.bind(world.disk);
  world.disk.openAsync = (path, mode) => (path.startsWith('/hung') ? new Promise(() => undefined) : open(path, mode));
  for (let i = 0; i < 20; i++) void hung.offsetForTimestamp(0, { upTo: 1 });
  expect(await world.run(healthy.offsetForTimestamp(0, { upTo: 1 }))).toMatchObject({ offset: 0 });
});

test.each<[string, (log: PartitionLog, fixture: LogFixture) => unknown]>([
  ['appended to', (log, fixture) => fixture.append(log, batch(['x']))],
  ['rolled', (log) => log.roll()],
  ['about to be truncated', (log) => log.truncateTo(2)],
  ['closed', (log) => log.abandon()],
  [
    'uploaded',
    (log) =>
      log.tier.setRemote({ manifest: 'm', startOffset: 0, endOffset: 2, lastEpoch: 0, sizeInBytes: 1, incarnation: 0 }),
  ],
])('retention deletes nothing if the log is %s while it saves the producer state', async (_, change) => {
  const fixture = await LogFixture.open({ config });
  const { world } = fixture;
  const log = await fill(fixture, fixture.log(), 3);
  await world.advance(2000);
  await world.interleave(
    0,
    async () => expect(await log.runRetention()).toBe(0),
    () => change(log, fixture),
  );
  expect(log.logStartOffset).toBe(0);
});

test('a restart at the remote end is abandoned if the log is truncated while it saves the producer state', async () => {
  const fixture = await LogFixture.open({ config: { ...config, remoteStorageEnable: true } });
  const log = await fill(fixture, fixture.log(), 3);
  const remote = { manifest: 'm', startOffset: 0, endOffset: 9, lastEpoch: 0, sizeInBytes: 1, incarnation: 0 };
  await fixture.world.interleave(
    1,
    async () => expect(await log.tier.restartAtRemoteEnd({ remote, epochs: [], producers: [] })).toBe(false),
    () => log.truncateTo(1),
  );
  expect(log.logEndOffset).toBe(1);
});

test('a compaction end that is raised while the previous one is being saved is durable', () =>
  atEachStep(async (step) => {
    const fixture = await LogFixture.open({ config });
    const log = await fill(fixture, fixture.log(), 2);
    const hasChanged = await fixture.world.interleave(
      step,
      () => log.raiseCompactionEnd(1),
      () => log.raiseCompactionEnd(2),
    );
    expect((await fixture.crash()).compactionEnd).toBe(hasChanged ? 2 : 1);
    return hasChanged;
  }));

test.each([undefined, 'ENOSPC', 'EIO'] as const)(
  'a write that outlives its log leaves a recreated log intact (error: %s)',
  async (code) => {
    const fixture = await LogFixture.open();
    const { world, store } = fixture;
    const old = await fill(fixture, fixture.log(), 1);
    // A slow write switches the directory to asynchronous writes.
    world.disk.fault = (operation) => void (operation === 'write' && world.time.work(500));
    await fill(fixture, old, 1);
    world.disk.fault = undefined;
    fixture.append(old, batch([value]));
    const recreate = async (): Promise<void> => {
      await store.delete('t', 0);
      await fill(fixture, fixture.log(), 4);
      world.disk.fault = (operation) => (operation === 'write' ? code : undefined);
    };
    await world.interleave(0, () => old.written(), recreate);
    world.disk.fault = undefined;
    expect(store.logDirs.hasOffline).toBe(false);
    expect([old.logEndOffset, (await fixture.kill()).logEndOffset]).toEqual([2, 4]);
  },
);

test('a salvage does not replace a log that is recreated at any of its steps', () =>
  atEachStep(async (step) => {
    const fixture = await LogFixture.open({ config });
    const { world, store } = fixture;
    const old = await fill(fixture, fixture.log(), 2);
    world.disk.flipBit(`${old.path}/00000000000000000000.log`, { position: 100, bit: 0 });
    let log: PartitionLog | undefined;
    const recreate = async (): Promise<void> => {
      const deleted = store.delete('t', 0);
      log = fixture.log();
      fixture.append(log, batch(['new']));
      await Promise.all([deleted, log.flush()]);
    };
    const salvage = (): Promise<void> =>
      store.salvage(old).catch((error: unknown) => expect(error).toBeInstanceOf(DiskError));
    if (!(await world.interleave(step, salvage, recreate))) return false;
    expect([store.get('t', 0) === log, store.logDirs.hasOffline]).toEqual([true, false]);
    const { bytes, next } = await readAll(world, await fixture.kill());
    expect([bytes.includes('new'), next]).toEqual([true, 1]);
    return true;
  }));

test('a log that is recreated twice at any step of its deletion keeps only the newest records', () =>
  atEachStep(async (step) => {
    const fixture = await LogFixture.open();
    const { world, store } = fixture;
    await fill(fixture, fixture.log(), 2);
    const deleteTwice = (): Promise<unknown> => {
      const first = store.delete('t', 0);
      fixture.log();
      return Promise.all([first, store.delete('t', 0)]);
    };
    const recreate = (): Promise<void> => {
      fixture.append(fixture.log(), batch(['new']));
      return fixture.log().flush();
    };
    if (!(await world.interleave(step, deleteTwice, recreate))) return false;
    expect((await fixture.kill()).logEndOffset).toBe(1);
    return true;
  }));

test('a canceled timestamp lookup does not search the log', async () => {
  const fixture = await LogFixture.open();
  const log = await fill(fixture, fixture.log(), 1);
  expect(await fixture.world.run(log.maxTimestamp({ isCanceled: () => true }))).toBeUndefined();
});

test('a checkpoint of the log start offset does not overtake the restart of the log', () =>
  atEachStep(async (step) => {
    const fixture = await LogFixture.open({ config });
    const { world, store } = fixture;
    const log = await fill(fixture, fixture.log(), 1);
    const checkpoint = async (): Promise<void> => {
      await store.checkpoint();
      if (world.disk.readFile('/data/log-start-offset-checkpoint').includes('t 0 9'))
        expect(filesOf(world, log, '.log')).toContain('00000000000000000009.log');
    };
    return world.interleave(step, () => log.truncateFullyAndStartAt(9), checkpoint);
  }));

test('a read does not return bytes that were truncated after the disk had read them', async () => {
  const fixture = await LogFixture.open({ store: { tailBytes: 0 } });
  const { world } = fixture;
  const log = fixture.log();
  for (const text of ['kept', 'truncated']) await fixture.put(log, [text]);
  const resume = delayNext(Segment.prototype, 'read');
  const read = Promise.resolve(log.read({ offset: 0, maxBytes: 1000, minOneBatch: true, upTo: 2 }));
  await world.settle();
  await world.run(log.truncateTo(1));
  await fixture.put(log, ['new']);
  resume();
  const outcome = await world.run(read);
  expect(
    outcome.kind === 'data' &&
      outcome.records
        .toBuffer()
        .toString()
        .match(/kept|truncated/g),
  ).toEqual(['kept']);
});

test('a read that crosses a lost segment skips no other if an older segment is deleted meanwhile', async () => {
  const fixture = await LogFixture.open({ config });
  const { world } = fixture;
  const { path } = await fill(fixture, fixture.log(), 10);
  world.disk.remove(`${path}/00000000000000000004.log`);
  const log = await fixture.restart();
  log.incrementLogStartOffset(2, 'test');
  const read = Promise.resolve(log.read({ offset: 4, maxBytes: 1, minOneBatch: true, upTo: 10 }));
  expect(await world.run(Promise.all([read, log.runRetention()]))).toMatchObject([{ firstOffset: 6 }, 1]);
});

test('a leader epoch that starts during a write of the epoch file reaches that file', () =>
  atEachStep(async (step) => {
    const fixture = await LogFixture.open();
    const { world } = fixture;
    const log = await fill(fixture, fixture.log(), 1);
    fixture.append(log, batch(['a']), { leaderEpoch: 1 });
    await fixture.write();
    const seal = (): Promise<void> => {
      log.roll();
      return log.flush();
    };
    const hasChanged = await world.interleave(step, seal, () => log.assignEpoch(2, 2));
    fixture.leaderEpoch = 2;
    await fixture.put(log, ['b']);
    await world.run(seal());
    expect(world.disk.readFile(`${log.path}/leader-epoch-checkpoint`).toString()).toContain('2 2');
    return hasChanged;
  }));

test('a producer snapshot is not saved if the log is truncated while it is being encoded', async () => {
  const fixture = await LogFixture.open({ config });
  const { world } = fixture;
  const log = fixture.log();
  await fixture.put(log, [value], { ...producer, baseSequence: 0 });
  log.updateHighWatermark(1);
  await world.advance(2000);
  await world.run(Promise.all([log.runRetention(), log.truncateTo(0)]));
  expect(filesOf(world, log, '.snapshot')).toEqual([]);
});

test('a producer snapshot that fails after the deletion of its log leaves the directory online', () =>
  atEachStep(async (step) => {
    const fixture = await LogFixture.open();
    const { world, store } = fixture;
    const log = await fill(fixture, fixture.log(), 1);
    const remove = (): Promise<void> => {
      world.disk.fault = (_, path) => (path.endsWith('.snapshot') ? 'ENOENT' : undefined);
      return store.delete('t', 0);
    };
    const hasChanged = await world.interleave(step, async () => log.roll(), remove);
    expect(store.logDirs.hasOffline).toBe(false);
    return hasChanged;
  }));

test('retention deletes nothing while a truncation rebuilds the producer state', async () => {
  const fixture = await LogFixture.open({ config });
  const { world } = fixture;
  const log = await fill(fixture, fixture.log(), 4);
  await world.advance(2000);
  world.disk.fault = (operation, path) => (operation === 'read' && path.endsWith('.snapshot') ? 'EMFILE' : undefined);
  const truncated = log.truncateTo(3);
  for (let i = 0; i < 5; i++) await world.settle();
  expect([log.logEndOffset, await world.run(log.runRetention())]).toEqual([3, 0]);
  world.disk.fault = undefined;
  await world.advance(2000);
  await world.run(truncated);
  expect(log.producers.describe()).toMatchObject([{ lastSequence: 2 }]);
});

test('a superseded truncation does not retry loading the producer state', async () => {
  const fixture = await LogFixture.open({ config });
  const { world } = fixture;
  const log = await fill(fixture, fixture.log(), 4);
  world.disk.fault = (operation, path) => (operation === 'read' && path.endsWith('.snapshot') ? 'EMFILE' : undefined);
  const first = log.truncateTo(3);
  for (let i = 0; i < 5; i++) await world.settle();
  world.disk.fault = undefined;
  await world.run(log.truncateTo(1));
  await fill(fixture, log, 1);
  world.disk.fault = () => 'EIO';
  await world.advance(2000);
  await world.run(first);
  expect([log.offline, log.producers.describe()]).toMatchObject([undefined, [{ lastSequence: 1 }]]);
});

test('a checkpoint omits the restart of a log that begins while it waits for another log', async () => {
  const fixture = await LogFixture.open();
  const { world, store } = fixture;
  const slow = await fill(fixture, fixture.log(0), 1);
  const other = await fill(fixture, fixture.log(1), 1);
  world.withDiskLatency(100, () => slow.roll());
  const saved = store.checkpoint();
  await world.settle();
  void world.withDiskLatency(1000, () => other.truncateFullyAndStartAt(9));
  await world.advance(100);
  await world.run(saved);
  expect(other.logStartOffset).toBe(9);
  expect(world.disk.readFile('/data/log-start-offset-checkpoint').toString()).not.toContain('t 1 9');
});

test('retention does not continue with the next log once the store is closing', async () => {
  const fixture = await LogFixture.open({ config });
  const { world, store } = fixture;
  const first = await fill(fixture, fixture.log(0), 1);
  const second = await fill(fixture, fixture.log(1), 3);
  second.incrementLogStartOffset(2, 'test');
  const resume = delayNext(first, 'runRetention');
  const retention = store.runRetention();
  await world.settle();
  resume();
  await world.run(Promise.all([retention, store.close({ brokerEpoch: 1 })]));
  expect(second.segmentCount).toBe(2);
});

test('the bytes that are written during a query of the free space count as used', async () => {
  const world = new TestWorld();
  world.disk.capacityBytes = 10_000;
  const monitor = new FreeSpaceMonitor({ world, logger: silentLogger, path: '/', minFreeSpace: () => ['1000'] });
  await monitor.refresh();
  const { spareBytes } = monitor;
  await world.interleave(
    0,
    () => monitor.refresh(),
    () => monitor.onWritten(500),
  );
  expect(spareBytes - monitor.spareBytes).toBe(500);
});

test('an inspection fails if compaction replaces a segment that it has yet to read', async () => {
  const fixture = await LogFixture.open({ config });
  const { world, store } = fixture;
  const log = await fill(fixture, fixture.log(), 3);
  log.reconfigure({ ...log.config, cleanupPolicy: ['compact'] });
  await world.interleave(
    0,
    () => expect(store.inspect(log)).rejects.toThrow('was compacted or deleted'),
    () => store.cleaner.cleanFilthiest(),
  );
});

test('a salvage is abandoned if the store closes first', async () => {
  const fixture = await LogFixture.open();
  const { world, store } = fixture;
  const log = await fill(fixture, fixture.log(), 1);
  const resume = delayNext(log, 'close');
  const salvaged = store.salvage(log);
  for (let i = 0; i < 5; i++) await world.settle();
  await world.run(store.close({ brokerEpoch: 1 }));
  const touched: string[] = [];
  world.disk.fault = (operation, path) =>
    void (operation !== 'open' && operation !== 'read' && path.startsWith(`${log.path}/`) && touched.push(path));
  resume();
  await world.run(salvaged);
  expect([touched, filesOf(world, log, 'salvage')]).toEqual([[], []]);
});

test.each<[string, (log: PartitionLog) => Promise<unknown>]>([
  [
    'a read starts again',
    async (log) => expect((await log.read({ offset: 1, maxBytes: 1, minOneBatch: true, upTo: 3 })).kind).toBe('data'),
  ],
  [
    'an upload fails',
    (log) => expect(log.tier.segmentsBetween(1, 2)[0]?.batches().next()).rejects.toThrow('changed during its upload'),
  ],
])('%s if compaction replaces its segment during the index lookup', async (_, read) => {
  const fixture = await LogFixture.open({ config: { ...config, indexIntervalBytes: 1 } });
  await fill(fixture, fixture.log(), 3);
  const log = await fixture.restart();
  const resume = delayNext(Segment.prototype, 'positionBefore');
  const done = read(log);
  await fixture.world.settle();
  log.reconfigure({ ...log.config, cleanupPolicy: ['compact'] });
  await fixture.world.run(fixture.store.cleaner.cleanFilthiest());
  resume();
  await fixture.world.run(done);
});
