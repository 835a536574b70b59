/** Deletions on full disks, across crashes and in several log directories. */
import { dirname } from 'node:path';
import { DiskError, must, type MemoryDisk } from '@tidelog/base';
import { MemoryBucket } from '@tidelog/remote';
import { expect, test } from 'vitest';
import { BackedUpCluster, eventually, numbers } from '../testing/backed-up-cluster.ts';

const values = numbers(0, 12);
const untiered = { 'remote.storage.enable': false, 'internal.segment.bytes': 300 };

async function startWithRecords(size: number, { settings = {}, config = {} } = {}): Promise<BackedUpCluster> {
  const cluster = await BackedUpCluster.start(new MemoryBucket(), size, {
    'log.segment.delete.delay.ms': 0,
    'metadata.log.reserved.bytes': 400_000,
    ...settings,
  });
  await cluster.kafka.admin.createTopics({ orders: { partitions: 1, config: { ...untiered, ...config } } });
  await cluster.produce('orders', values);
  return cluster;
}

const diskOf = (cluster: BackedUpCluster, id: number): MemoryDisk => cluster.disk(id) as MemoryDisk;
const logsOf = (cluster: BackedUpCluster) => cluster.ids.map((id) => must(cluster.node(id).store.get('orders', 0)));

async function awaitFirstSegment(cluster: BackedUpCluster, offset: number): Promise<void> {
  for (const [index, { path }] of logsOf(cluster).entries()) {
    const segments = (): string[] =>
      cluster
        .disk(index + 1)
        .list(path)
        .filter((name) => name.endsWith('.log'));
    await eventually(() => Math.min(...segments().map((name) => Number.parseInt(name)))).toBe(offset);
  }
}

test.each([
  { kind: 'duplicate', name: 'orders-0' },
  { kind: 'future', name: `orders-0.${'a'.repeat(32)}-future` },
  { kind: 'moved', name: `orders-0.${'a'.repeat(32)}-moved` },
])('a returning broker deletes the $kind log of a deleted topic', async ({ name }) => {
  await using cluster = await startWithRecords(3);
  const { path } = must(cluster.node(3).store.get('orders', 0));
  const directories = [dirname(path), `${dirname(path)}-second`];
  await cluster.stop(3);
  cluster.settings = { ...cluster.settings, 'log.dirs': directories.join(',') };
  await cluster.start(3);
  await cluster.stop(3);
  const disk = cluster.disk(3);
  const copy = `${directories[1]}/${name}`;
  disk.makeDirectory(copy);
  for (const file of disk.list(path)) disk.replaceFile(`${copy}/${file}`, disk.readFile(`${path}/${file}`));
  await cluster.kafka.admin.deleteTopics(['orders']);
  await cluster.start(3);
  const names = (): string[] => directories.flatMap((directory) => disk.list(directory));
  await eventually(() => names().filter((one) => one.startsWith('orders'))).toEqual([]);
});

test.each([
  { cause: 'DeleteRecords', start: 9 },
  { cause: 'retention', start: 8 },
])('$cause leaves no hole after a crash, although full disks could not record the start', async ({ cause, start }) => {
  const config = { 'cleanup.policy': 'compact,delete', 'min.compaction.lag.ms': 1e9 };
  await using cluster = await startWithRecords(3, { config });
  let isFull = true;
  const lacksSpace = (path: string): boolean => isFull && /log-start-offset-checkpoint|local-start/.test(path);
  for (const id of cluster.ids) {
    const disk = diskOf(cluster, id);
    const rename = disk.rename.bind(disk);
    disk.fault = (operation, path) => (operation === 'open' && lacksSpace(path) ? 'ENOSPC' : undefined);
    // `fault` cannot tell a rename from a removal, which needs no space.
    disk.rename = (from, to) => {
      if (lacksSpace(to)) throw new DiskError('ENOSPC', to);
      rename(from, to);
    };
  }
  const { admin } = cluster.kafka;
  if (cause === 'retention') await admin.alterConfig({ topic: 'orders' }, { 'retention.bytes': 200 });
  else await admin.deleteRecords({ orders: { 0: start } });
  for (const log of logsOf(cluster)) await eventually(() => log.segments()[0]?.baseOffset).toBe(8);
  await Promise.allSettled(logsOf(cluster).map((log) => log.filesSettled()));
  cluster.kill();
  isFull = false;
  await cluster.start();
  await awaitFirstSegment(cluster, 8);
  expect(await cluster.consume('orders')).toEqual(values.slice(start));
  await eventually(() => cluster.partition('orders')?.isr).toHaveLength(3);
  expect(logsOf(cluster).flatMap(({ losses }) => losses.list())).toEqual([]);
  expect(cluster.lines.filter(({ message }) => message.includes('has lost committed records'))).toEqual([]);
});

test.each([
  { size: 3, freeBytes: 500_000 },
  { size: 1, freeBytes: 0 },
])('DeleteRecords frees $size full disks with $freeBytes bytes left', async ({ size, freeBytes }) => {
  const settings = {
    'log.min.free.space': 1_000_000,
    'log.retention.check.interval.ms': 1e9,
    'log.segment.delete.delay.ms': 1e9,
  };
  await using cluster = await startWithRecords(size, { settings, config: { 'internal.segment.bytes': 1_000_000 } });
  await cluster.produce('orders', Array<string>(4).fill('x'.repeat(400_000)));
  for (const id of cluster.ids) diskOf(cluster, id).capacityBytes = diskOf(cluster, id).usedBytes() + freeBytes;
  const levels = () => cluster.ids.map((id) => cluster.node(id).store.directories()[0]?.freeSpace);
  await eventually(levels).not.toContain('normal');
  const deleteAll = () => cluster.kafka.admin.deleteRecords({ orders: { 0: 16 } });
  if (freeBytes === 0) {
    await expect(deleteAll()).rejects.toThrow(/controller quorum/);
    expect(logsOf(cluster)[0]?.logStartOffset).toBe(0);
    // A restart releases the reserve.
    await cluster.stop(1);
    await cluster.start();
  }
  await deleteAll();
  await awaitFirstSegment(cluster, 16);
  await cluster.produce('orders', ['new']);
  expect(await cluster.consume('orders')).toEqual(['new']);
});
