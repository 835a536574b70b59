/** Tests which reads become file regions, and the copy before a truncation, on the in-memory disk. */
import { must } from '@tidelog/core';
import { expect, test } from 'vitest';
import type { ReadData, ReadOptions } from '../core/outcomes.ts';
import { LogFixture, readAll, type FixtureOptions } from '../testing/log-fixture.ts';
import type { PartitionLog } from './partition-log.ts';
import { maxPinnedMs, SegmentRegion } from './segment-region.ts';

const path = '/data/t-0/00000000000000000000.log';

/** Creates a cached log of committed batches with two records each. Every batch has an index entry. */
async function filled(batches = 20, store: FixtureOptions['store'] = { sendfileMinBytes: 1024 }) {
  const fixture = await LogFixture.open({ config: { indexIntervalBytes: 1 }, store: { tailBytes: 0, ...store } });
  const log = fixture.log();
  for (let i = 0; i < batches; i++)
    await fixture.put(log, [`${i}`, 'v'.repeat(500 + fixture.world.random.below(1000))]);
  log.updateHighWatermark(log.logEndOffset);
  await fixture.world.run(fixture.store.checkpoint());
  await fixture.world.settle();
  fixture.world.disk.isCached = () => true;
  return { fixture, log };
}

async function read({ world }: LogFixture, log: PartitionLog, options: Partial<ReadOptions> = {}): Promise<ReadData> {
  const all = { offset: 0, maxBytes: 100_000, minOneBatch: true, upTo: log.logEndOffset, allowRegion: true };
  const outcome = await world.run(Promise.resolve(log.read({ ...all, ...options })));
  if (outcome.kind !== 'data') throw new Error(`the read failed: ${JSON.stringify(outcome)}`);
  return outcome;
}

async function regionOf(...parameters: Parameters<typeof read>): Promise<SegmentRegion | undefined> {
  return SegmentRegion.of((await read(...parameters)).records);
}

const bytesOf = (region: SegmentRegion): Promise<Buffer> => region.read(0, region.length);

test('a region has the same bytes as a regular read, wherever its ends are in the index file', async () => {
  const { fixture, log } = await filled(2100);
  const { random } = fixture.world;
  // The first read opens the index file. The entries that are written afterward evict its content from memory.
  await read(fixture, log);
  for (let i = 0; i < 600; i++) await fixture.put(log, [`${i}`, 'v'.repeat(500 + random.below(1000))]);
  log.updateHighWatermark(log.logEndOffset);
  await fixture.world.run(fixture.store.checkpoint());
  const reads = Array.from({ length: 100 }, () => {
    const offset = random.below(log.logEndOffset - 10);
    return { offset, maxBytes: 4000 + random.below(30_000), upTo: offset + 8 + 2 * random.below(30) - (offset % 2) };
  });
  // Find all regions first, because a regular read loads the whole index.
  const regions = [];
  for (const options of reads) regions.push(must(await regionOf(fixture, log, options)));
  for (const [i, region] of regions.entries()) {
    const { records } = await read(fixture, log, { ...reads[i], allowRegion: false });
    expect((await bytesOf(region)).equals(records.toBuffer())).toBe(true);
  }
});

test('a region ends at the high watermark', async () => {
  const { fixture, log } = await filled();
  const { sizeInBytes } = log;
  await fixture.put(log, ['u'.repeat(5000)]);
  expect(await regionOf(fixture, log)).toMatchObject({ length: sizeInBytes, endOffset: 40 });
  expect(await regionOf(fixture, log, { offset: 40 })).toBeUndefined();
});

test('a region contains only records that a crash would leave below the high watermark', async () => {
  const { fixture, log } = await filled();
  await fixture.put(log, ['u'.repeat(5000)]);
  log.updateHighWatermark(41);
  expect(await regionOf(fixture, log)).toMatchObject({ endOffset: 40 });
  // This read is copied, but it requests a checkpoint.
  expect(await regionOf(fixture, log, { offset: 40 })).toBeUndefined();
  await fixture.world.settle();
  expect(await regionOf(fixture, log, { offset: 40 })).toMatchObject({ endOffset: 41 });
  expect((await fixture.kill()).highWatermark).toBe(41);
});

test('records that replace truncated ones are not shared before the next checkpoint', async () => {
  const { fixture, log } = await filled();
  await fixture.world.run(log.truncateTo(20));
  await fixture.put(log, ['u'.repeat(5000)]);
  log.updateHighWatermark(21);
  expect(await regionOf(fixture, log, { offset: 20 })).toBeUndefined();
});

test('a read is copied if it is small, the caller needs the bytes, or sendfile is disabled', async () => {
  const { fixture, log } = await filled(20, { sendfileMinBytes: 10_000 });
  expect(await regionOf(fixture, log)).toBeDefined();
  expect(await regionOf(fixture, log, { offset: 36 })).toBeUndefined();
  expect(await regionOf(fixture, log, { allowRegion: false })).toBeUndefined();
  const disabled = await filled(20, {});
  expect(await regionOf(disabled.fixture, disabled.log)).toBeUndefined();
});

test('a read that misses the page cache completes asynchronously', async () => {
  const { fixture, log } = await filled();
  fixture.world.disk.isCached = (position) => position < 10_000;
  const outcome = log.read({ offset: 0, maxBytes: 100_000, minOneBatch: true, upTo: 40, allowRegion: true });
  expect(outcome).toBeInstanceOf(Promise);
  expect(await outcome).toMatchObject({ records: { byteLength: log.sizeInBytes } });
});

test('after a restart, a range becomes a region only once its checksums are verified', async () => {
  const { fixture } = await filled();
  const log = await fixture.restart();
  log.updateHighWatermark(40);
  fixture.world.disk.flipBit(path, { position: log.sizeInBytes - 10, bit: 3 });
  const { records } = await read(fixture, log);
  expect(SegmentRegion.of(records)).toBeUndefined();
  expect(records.byteLength).toBeLessThan(log.sizeInBytes);
  expect(await regionOf(fixture, log)).toBeUndefined();
  expect(await regionOf(fixture, log, { upTo: 38 })).toMatchObject({ length: records.byteLength });
});

test('a corrupt index entry cannot make a region skip records', async () => {
  const { fixture, log } = await filled(600);
  const { disk } = fixture.world;
  const indexPath = path.replace('.log', '.index');
  const index = Buffer.from(disk.readFile(indexPath));
  for (let at = 0; at < 100 * 8; at += 8) index.copy(index, at + 4, at + 84, at + 88);
  disk.replaceFile(indexPath, index);
  expect(await read(fixture, log, { offset: 100 })).toMatchObject({ firstOffset: 100 });
});

test('a region that is not sent in time closes its file and keeps its bytes', async () => {
  const { fixture, log } = await filled();
  const { world, store } = fixture;
  const content = Buffer.from(world.disk.readFile(path));
  const region = must(await regionOf(fixture, log));
  await world.run(store.delete('t', 0));
  expect(world.disk.openFiles).toBe(1);
  await world.advance(maxPinnedMs);
  expect(world.disk.openFiles).toBe(0);
  expect(await bytesOf(region)).toEqual(content);
});

test('a disk failure in the middle of a region takes the log offline', async () => {
  const { fixture, log } = await filled();
  const region = must(await regionOf(fixture, log));
  fixture.world.disk.fault = (operation) => (operation === 'read' ? 'EIO' : undefined);
  await expect(bytesOf(region)).rejects.toMatchObject({ code: 'EIO' });
  fixture.world.disk.fault = undefined;
  await expect(read(fixture, log)).rejects.toThrow('reading');
});

test('a truncation below the recovered high watermark leaves the old file intact', async () => {
  const { fixture } = await filled();
  const { disk } = fixture.world;
  const log = await fixture.restart();
  const [old, { sizeInBytes }] = [disk.open(path, 'read'), log];
  const { records } = await read(fixture, log, { upTo: 10, allowRegion: false });
  await fixture.world.run(log.truncateTo(10));
  expect(old.size()).toBe(sizeInBytes);
  expect(disk.list('/data/t-0').filter((name) => name.includes('.copy'))).toEqual([]);
  expect((await readAll(fixture.world, await fixture.kill())).bytes).toEqual(records.toBuffer());
});

test('a truncation of uncommitted records does not copy the segment', async () => {
  const { fixture, log } = await filled();
  const [old, { sizeInBytes }] = [fixture.world.disk.open(path, 'read'), log];
  await fixture.put(log, ['uncommitted']);
  await fixture.world.run(log.truncateTo(40));
  expect(old.size()).toBe(sizeInBytes);
});

test('a platform without sendfile does not copy the segment before a truncation', async () => {
  const { fixture } = await filled();
  fixture.world.disk.supportsSendfile = false;
  const log = await fixture.restart();
  const old = fixture.world.disk.open(path, 'read');
  await fixture.world.run(log.truncateTo(10));
  expect(old.size()).toBe(log.sizeInBytes);
});

test('closing the log stops the copy and removes it', async () => {
  const { fixture, log } = await filled(2700);
  const { world } = fixture;
  const operations: string[] = [];
  world.disk.fault = (operation, file) => {
    if (!file.includes('.copy')) return undefined;
    operations.push(operation);
    if (operation === 'write') queueMicrotask(() => log.abandon());
    return undefined;
  };
  await world.run(log.truncateTo(10).catch(() => undefined));
  expect(operations.filter((operation) => ['write', 'sync'].includes(operation))).toEqual(['write']);
  expect(world.disk.list('/data/t-0').filter((name) => name.includes('.copy'))).toEqual([]);
});

test('a truncation waits for the disk space that the copy needs', async () => {
  const { fixture, log } = await filled();
  const { world } = fixture;
  world.disk.capacityBytes = 1.5 * log.sizeInBytes;
  const truncated = log.truncateTo(10);
  await world.advance(1000);
  expect(log.logEndOffset).toBe(40);
  expect(fixture.warnings).toContainEqual(expect.stringContaining('truncation is delayed because copying a segment'));
  world.disk.capacityBytes = Infinity;
  await world.advance(1000);
  await truncated;
  expect(log.logEndOffset).toBe(10);
});
