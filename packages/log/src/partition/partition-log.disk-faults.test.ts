/** Tests a log on a disk that is full, out of file descriptors or failing. */
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { batch, LogFixture, readAll, topicId } from '../testing/log-fixture.ts';

test('a shutdown that cannot write checkpoints is unclean and loses no records', async () => {
  const fixture = await LogFixture.open();
  await fixture.put(fixture.log(), ['a', 'b']);
  await fixture.put(await fixture.restart(), ['c', 'd']);
  const { disk } = fixture.world;
  disk.fault = (_operation, path) => (path.includes('-offset-checkpoint') ? 'ENOSPC' : undefined);
  await fixture.world.run(fixture.store.close({ brokerEpoch: 7 }));
  disk.fault = undefined;
  await fixture.openStore();
  expect(fixture.log().logEndOffset).toBe(4);
  expect(fixture.store.previousBrokerEpoch).toBe(-1);
});

test('a stale recovery point after a clean shutdown does not hide records', async () => {
  const fixture = await LogFixture.open();
  await fixture.put(fixture.log(), ['a', 'b']);
  const log = await fixture.restart();
  const { disk } = fixture.world;
  const path = '/data/recovery-point-offset-checkpoint';
  const stale = disk.readFile(path);
  await fixture.put(log, ['c', 'd']);
  await fixture.world.run(fixture.store.close({ brokerEpoch: 7 }));
  disk.replaceFile(path, stale);
  await fixture.openStore();
  expect(fixture.log().logEndOffset).toBe(4);
});

test('a segment that ends with a partial batch is recovered even after a clean shutdown', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await fixture.put(log, ['a']);
  await fixture.put(log, ['b']);
  await fixture.world.run(fixture.store.close({ brokerEpoch: 7 }));
  const { disk } = fixture.world;
  disk.remove('/data/recovery-point-offset-checkpoint');
  const file = disk.open('/data/t-0/00000000000000000000.log', 'write');
  file.truncate(file.size() - 1);
  file.close();
  await fixture.openStore();
  await fixture.put(fixture.log(), ['c']);
  expect((await readAll(fixture.world, fixture.log())).next).toBe(2);
});

test.each([
  [40, 1],
  [1, 40],
])('%i logs of %i segments are recovered with few file descriptors', async (logs, segments) => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 100 } });
  const { disk } = fixture.world;
  for (let partition = 0; partition < logs; partition++) {
    for (let i = 0; i < segments; i++) await fixture.put(fixture.log(partition), ['v']);
  }
  await fixture.world.settle();
  disk.killProcess();
  fixture.world.forgetSchedule();
  // Listing or reading a file needs a descriptor too.
  disk.fault = (operation) => (operation !== 'open' && disk.openFiles >= 10 ? 'EMFILE' : undefined);
  const store = await fixture.openStore();
  expect(store.directories()).toMatchObject([{ offline: false }]);
  expect(Array.from(store.logs(), ({ logEndOffset }) => logEndOffset)).toEqual(Array(logs).fill(segments));
});

test('a startup without file descriptors fails instead of marking the directory offline', async () => {
  const fixture = await LogFixture.open();
  await fixture.put(fixture.log(), ['v']);
  fixture.world.disk.maxOpenFiles = 0;
  await expect(fixture.kill()).rejects.toThrow('Raise the open file limit');
});

test('a directory sync that fails with EMFILE is retried before the data counts as durable', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 100 } });
  const log = fixture.log();
  await fixture.put(log, ['a']);
  await fixture.world.run(log.flush());
  const { disk } = fixture.world;
  disk.fault = (operation) => (operation === 'syncDirectory' ? 'EMFILE' : undefined);
  await fixture.put(log, ['b']);
  await expect(fixture.world.run(log.flush())).rejects.toThrow('EMFILE');
  disk.fault = undefined;
  await fixture.world.run(log.flush());
  expect((await fixture.crash()).logEndOffset).toBe(2);
});

test('a leader epoch sync that fails with EMFILE is retried by the next flush', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await fixture.put(log, ['a']);
  await fixture.world.run(log.flush());
  const { disk } = fixture.world;
  const path = '/data/t-0/leader-epoch-checkpoint';
  log.assignEpoch(5, 1);
  await fixture.put(log, ['b']);
  disk.fault = (operation, at) => (operation === 'open' && at === `${path}.tmp` ? 'EMFILE' : undefined);
  log.roll();
  await expect(fixture.world.run(log.flush())).rejects.toThrow('EMFILE');
  disk.fault = undefined;
  await fixture.world.run(log.flush());
  disk.crash(fixture.world.random);
  expect(disk.readFile(path).toString()).toContain('5 1');
});

test.each([
  ['syncDirectory', 'EMFILE'],
  ['name', 'ENOSPC'],
] as const)('a log deletion that fails (%s, %s) is retried while the directory stays online', async (of, code) => {
  const fixture = await LogFixture.open();
  await fixture.put(fixture.log(0), ['deleted']);
  const other = fixture.log(1);
  const { disk } = fixture.world;
  disk.fault = (operation) => (operation === of ? code : undefined);
  const deleted = fixture.store.delete('t', 0);
  await fixture.world.settle();
  expect(fixture.store.get('t', 0)).toBeUndefined();
  disk.fault = undefined;
  expect(await fixture.put(other, ['served'])).toMatchObject({ kind: 'accepted' });
  await fixture.world.advance(1000);
  await fixture.world.run(deleted);
  expect(disk.list('/data').filter((name) => name === 't-0')).toEqual([]);
  await fixture.world.advance(fixture.config.fileDeleteDelayMs);
  expect(disk.list('/data').filter((name) => name.startsWith('t-0'))).toEqual([]);
});

test('a recreated log writes nothing until the directory of the deleted log is renamed', async () => {
  const fixture = await LogFixture.open();
  await fixture.put(fixture.log(), ['deleted']);
  const { disk } = fixture.world;
  disk.fault = (operation) => (operation === 'name' ? 'ENOSPC' : undefined);
  const deleted = fixture.store.delete('t', 0);
  await fixture.world.settle();
  disk.fault = undefined;
  await fixture.put(fixture.log(), ['a', 'b']);
  expect(fixture.log().logEndOffset).toBe(0);
  await fixture.world.advance(1000);
  await fixture.world.run(deleted);
  await fixture.write();
  expect((await fixture.kill()).logEndOffset).toBe(2);
});

test('the directories of a deleted topic are removed asynchronously, one at a time', async () => {
  const fixture = await LogFixture.open();
  for (let partition = 0; partition < 5; partition++) await fixture.put(fixture.log(partition), ['deleted']);
  for (let partition = 0; partition < 5; partition++) {
    await fixture.world.run(fixture.store.delete('t', partition));
  }
  const { disk } = fixture.world;
  let most = 0;
  let running = 0;
  const removeDirectoryAsync = disk.removeDirectoryAsync.bind(disk);
  disk.removeDirectoryAsync = async (path) => {
    most = Math.max(most, ++running);
    await removeDirectoryAsync(path);
    running--;
  };
  await fixture.world.advance(fixture.config.fileDeleteDelayMs);
  expect(most).toBe(1);
  expect(disk.list('/data').filter((name) => name.startsWith('t-'))).toEqual([]);
});

test('checkpoints are written asynchronously, and only if they changed', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await fixture.put(log, ['a']);
  await fixture.world.run(log.flush());
  const { disk } = fixture.world;
  const replaced: string[] = [];
  const replaceFile = disk.replaceFile.bind(disk);
  disk.replaceFile = (path, content) => {
    replaced.push(path);
    replaceFile(path, content);
  };
  await fixture.world.run(fixture.store.checkpoint());
  expect(disk.readFile('/data/recovery-point-offset-checkpoint').toString()).toContain('t 0 1');
  const touched: string[] = [];
  disk.fault = (operation, path) => void touched.push(`${operation} ${path}`);
  await fixture.world.run(fixture.store.checkpoint());
  expect([replaced, touched]).toEqual([[], []]);
});

test('a checkpoint in flight does not overwrite a recovery point lowered by truncation', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (const value of ['a', 'b', 'c']) await fixture.put(log, [value]);
  await fixture.world.run(log.flush());
  const checkpoint = fixture.store.checkpoint();
  await log.truncateTo(1);
  await fixture.world.run(checkpoint);
  fixture.world.disk.killProcess();
  expect(fixture.world.disk.readFile('/data/recovery-point-offset-checkpoint').toString()).toContain('t 0 0');
});

test('a log that is recreated on a full disk fails its appends while stale checkpoint entries remain', async () => {
  const fixture = await LogFixture.open();
  const { disk } = fixture.world;
  await fixture.put(fixture.log(), ['a']);
  await fixture.restart();
  disk.capacityBytes = 0;
  await fixture.world.run(fixture.store.delete('t', 0));
  await fixture.put(fixture.log(), ['rejected']);
  expect(fixture.events.at(-1)).toBe(`failed ${ErrorCode.KAFKA_STORAGE_ERROR}`);
  expect(disk.stat('/data/t-0')).toBeUndefined();
  disk.capacityBytes = Infinity;
  await fixture.world.settle();
  await fixture.put(fixture.log(), ['b', 'c']);
  expect(fixture.log().logEndOffset).toBe(2);
});

test('a log that crashed before its first sync keeps its topic ID after a flush and power failure', async () => {
  const fixture = await LogFixture.open();
  const { world } = fixture;
  await fixture.put(fixture.log(), ['a']);
  const log = await fixture.kill();
  await fixture.put(log, ['b']);
  await world.run(log.flush());
  world.disk.crash(world.random, 0);
  world.forgetSchedule();
  await fixture.openStore();
  expect(fixture.store.get('t', 0)).toMatchObject({ topicId, logEndOffset: 2 });
});

test('unwritten bytes are limited across all logs, and deleting a log releases its share', async () => {
  const fixture = await LogFixture.open({ store: { pendingBytesTotalMax: 100 } });
  const first = fixture.log(0);
  const second = fixture.log(1);
  const third = fixture.log(2);
  expect(fixture.append(first, batch(['a'.repeat(100)]))).toMatchObject({ kind: 'accepted' });
  expect(fixture.append(second, batch(['b']))).toMatchObject({ error: ErrorCode.KAFKA_STORAGE_ERROR });
  await fixture.write();
  expect(fixture.append(second, batch(['b'.repeat(100)]))).toMatchObject({ kind: 'accepted' });
  expect(fixture.append(third, batch(['c']))).toMatchObject({ error: ErrorCode.KAFKA_STORAGE_ERROR });
  await fixture.world.run(fixture.store.delete('t', 1));
  expect(fixture.append(third, batch(['c']))).toMatchObject({ kind: 'accepted' });
});

test('the unwritten bytes of one directory do not stop another directory or the metadata log', async () => {
  const fixture = await LogFixture.open({ directories: ['/a', '/b'], store: { pendingBytesTotalMax: 100 } });
  const slow = fixture.log(0);
  const healthy = fixture.log(1);
  const neighbor = fixture.log(2);
  fixture.append(slow, batch(['a'.repeat(100)]));
  expect(fixture.append(neighbor, batch(['b'])).kind).toBe('rejected');
  expect(fixture.append(neighbor, batch(['b']), { origin: 'raft' }).kind).toBe('accepted');
  expect(fixture.append(healthy, batch(['c'])).kind).toBe('accepted');
  expect(fixture.append(healthy, batch(['d'])).kind).toBe('rejected');
});

test('a flush after a crash syncs the files and directories that the previous process wrote', async () => {
  const fixture = await LogFixture.open();
  await fixture.put(fixture.log(), ['a', 'b']);
  const log = await fixture.kill();
  const { disk } = fixture.world;
  const synced: string[] = [];
  disk.fault = (operation, path) => {
    if (operation === 'sync' || operation === 'syncDirectory') synced.push(path);
    return undefined;
  };
  await fixture.world.run(log.flush());
  disk.fault = undefined;
  const files = ['00000000000000000000.log', 'partition.metadata'];
  expect(synced).toEqual(expect.arrayContaining(['/data', '/data/t-0', ...files.map((name) => `/data/t-0/${name}`)]));
  expect(await fixture.crash()).toMatchObject({ logEndOffset: 2, epochs: [{ epoch: 0, startOffset: 0 }] });
});

test('retention frees space on a full disk', async () => {
  const config = { segmentBytes: 300, retentionBytes: 300, fileDeleteDelayMs: 0 };
  const fixture = await LogFixture.open({ config });
  const log = fixture.log();
  for (let epoch = 0; epoch < 10; epoch++) {
    fixture.append(log, batch([`v${epoch}`.padEnd(100)]), { leaderEpoch: epoch });
    await fixture.write();
  }
  log.updateHighWatermark(10);
  const { disk } = fixture.world;
  const before = disk.usedBytes();
  disk.capacityBytes = before;
  await fixture.world.run(fixture.store.runRetention());
  await fixture.world.settle();
  expect(log.logStartOffset).toBeGreaterThan(0);
  expect(disk.usedBytes()).toBeLessThan(before - 500);
});

test('a write that fails after its log was deleted does not truncate the recreated log', async () => {
  const fixture = await LogFixture.open({ store: { tailBytes: 0 } });
  const { world } = fixture;
  world.disk.fault = () => {
    world.time.work(500);
  };
  await fixture.put(fixture.log(), ['stalls']);
  world.disk.fault = undefined;
  world.withDiskLatency(100, () => void fixture.put(fixture.log(), ['fails']));
  await world.run(fixture.store.delete('t', 0));
  const next = fixture.log();
  for (const value of ['a', 'b', 'c']) await fixture.put(next, [value]);
  await world.settle();
  world.disk.fault = (operation) => (operation === 'write' ? 'ENOSPC' : undefined);
  await world.advance(100);
  expect((await readAll(world, next)).next).toBe(3);
});

test('a time index that failed to open is not treated as empty afterward', async () => {
  const fixture = await LogFixture.open();
  const { world } = fixture;
  await fixture.put(fixture.log(), ['a']);
  const log = await fixture.restart();
  world.disk.fault = (operation, path) => (operation === 'open' && path.endsWith('.timeindex') ? 'EMFILE' : undefined);
  await expect(world.run(log.offsetForTimestamp(1, { upTo: 1 }))).rejects.toThrow('EMFILE');
  world.disk.fault = undefined;
  expect(await world.run(log.offsetForTimestamp(1, { upTo: 1 }))).toMatchObject({ offset: 0 });
});
