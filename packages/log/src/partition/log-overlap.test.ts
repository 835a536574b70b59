/** Tests file operations that overlap with each other, or that wait for a slow or full disk. */
import { DiskError } from '@tidelog/core';
import { expect, test } from 'vitest';
import { FileHandles } from '../segment/file-handles.ts';
import { batch, LogFixture, readAll } from '../testing/log-fixture.ts';
import { TestWorld } from '../testing/test-world.ts';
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
  expect([log.offline, log.activeProducers()]).toMatchObject([undefined, [{ lastSequence: 4 }]]);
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
  expect([log.offline, log.activeProducers()]).toMatchObject([undefined, [{ lastSequence: 4 }]]);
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
  if (call === 'writeAsync') world.disk.fault = (operation) => void (operation === 'write' && (world.now += 500));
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
  expect([again.offline, again.activeProducers()]).toMatchObject([undefined, [{ lastSequence: log.logEndOffset - 1 }]]);
});

test('a hung disk does not stop retention and checkpoints in another directory', async () => {
  const fixture = await LogFixture.open({ config, directories: ['/hung', '/healthy'] });
  const { world, store } = fixture;
  const { disk } = world;
  await fill(fixture, fixture.log(0), 4);
  const log = fixture.log(1);
  const hang = new Promise<never>(() => undefined);
  const [removeAsync, syncDirectory] = [disk.removeAsync.bind(disk), disk.syncDirectory.bind(disk)];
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
  expect(again.activeProducers()).toMatchObject([{ lastSequence: 5 }]);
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
  const [hung, healthy] = [await fill(fixture, fixture.log(0), 1), await fill(fixture, fixture.log(1), 1)];
  const open = world.disk.openAsync.bind(world.disk);
  world.disk.openAsync = (path, mode) => (path.startsWith('/hung') ? new Promise(() => undefined) : open(path, mode));
  for (let i = 0; i < 20; i++) void hung.offsetForTimestamp(0, { upTo: 1 });
  expect(await world.run(healthy.offsetForTimestamp(0, { upTo: 1 }))).toMatchObject({ offset: 0 });
});
