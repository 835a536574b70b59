/** Tests lookups in indexes that have many pages, with a cache that holds only a few of them. */
import { must } from '@tidelog/base';
import { readBatchHeader } from '@tidelog/protocol';
import { expect, onTestFinished, test, vi } from 'vitest';
import { FileQueue } from '../../segment/file-queue.ts';
import { batch, LogFixture } from '../../testing/log-fixture.ts';

const start = 1_700_000_000_000;
const base = '/data/t-0/00000000000000000000';

async function indexed(count: number, values = ['v']) {
  const store = { tailBytes: 0, memoryScale: 1 / 2048, pendingBytesTotalMax: 1e9 };
  const fixture = await LogFixture.open({ config: { indexIntervalBytes: 1 }, store });
  const written = fixture.log();
  for (let i = 0; i < count; i++) fixture.append(written, batch(values, { timestamp: start + 16 * i }));
  await fixture.write();
  const log = await fixture.restart();
  const read = (offset: number, maxBytes = 1) => {
    const options = { offset, maxBytes, minOneBatch: true, upTo: Infinity, allowCachedRead: true };
    return fixture.world.run(Promise.resolve(log.read(options)));
  };
  const find = (offset: number) => fixture.world.run(log.offsetForTimestamp(start + 16 * offset, { upTo: count }));
  return { fixture, read, find };
}

test('a seek by offset or timestamp reads a small part of the indexes', async () => {
  const count = 20_000;
  const { fixture, read, find } = await indexed(count);
  const indexReads = vi.spyOn(FileQueue.prototype, 'withFile');
  onTestFinished(() => indexReads.mockRestore());
  for (const offset of [19_999, 0, 256, 257, 258, 10_000, 513, 15_361]) {
    indexReads.mockClear();
    expect(await read(offset)).toMatchObject({ firstOffset: offset });
    expect(await find(offset)).toMatchObject({ offset });
    const bytes = Buffer.concat(indexReads.mock.settledResults.map(({ value }) => value as Buffer));
    expect(bytes.length).toBeLessThan((20 * count) / 6);
  }
  expect(fixture.warnings).toEqual([]);
});

test.for([true, false])('interleaved readers skip a large indexed batch unread (page cache: %s)', async (isCached) => {
  const { fixture, read } = await indexed(10, ['v'.repeat(60_000), 'v']);
  fixture.world.disk.isCached = () => isCached;
  const size = 60_000 + 200;
  for (const offset of [4, 12, 6, 14, 8, 16]) expect(await read(offset, size)).toMatchObject({ firstOffset: offset });
  expect(fixture.store.stats.bytesFromFiles).toBeLessThan(1.5 * 6 * size);
});

test.for([
  { suffix: '.index', entryBytes: 8 },
  { suffix: '.timeindex', entryBytes: 12 },
])('a bit flip in a page of the $suffix file changes no result', async ({ suffix, entryBytes }) => {
  for (let position = 255 * entryBytes; position < 257 * entryBytes; position++) {
    for (const bit of [1, 7]) {
      const { fixture, read, find } = await indexed(300);
      fixture.world.disk.flipBit(base + suffix, { position, bit });
      for (const offset of [255, 257, 256, 259, 258]) {
        expect(await find(offset)).toMatchObject({ offset });
        expect(await read(offset)).toMatchObject({ firstOffset: offset });
      }
    }
  }
});

/** Returns a log whose cached index page is sorted, but has the position of offset 3 for offset 2. */
async function withWrongOffsetEntry(): ReturnType<typeof indexed> {
  const opened = await indexed(300);
  const { disk } = opened.fixture.world;
  // The keys 1, 2 and 3 become 0, 1 and 2.
  for (const position of [3, 11, 19]) disk.flipBit(`${base}.index`, { position, bit: 0 });
  disk.flipBit(`${base}.index`, { position: 11, bit: 1 });
  await opened.read(100);
  return opened;
}

test.for([true, false])('a read skips no batch if a sorted index page is wrong (page cache: %s)', async (isCached) => {
  const { fixture, read } = await withWrongOffsetEntry();
  fixture.world.disk.isCached = () => isCached;
  expect(await read(2)).toMatchObject({ firstOffset: 2 });
});

test('an upload skips no batch if a sorted index page is wrong', async () => {
  const { fixture } = await withWrongOffsetEntry();
  const log = fixture.log();
  log.updateHighWatermark(10);
  const [chunk] = await fixture.world.run(Array.fromAsync(must(log.tier.segmentsBetween(2, 10)[0]).batches()));
  expect(readBatchHeader(must(chunk))?.baseOffset).toBe(2);
});

test('a timestamp lookup skips no batch if a sorted page of the time index is wrong', async () => {
  const { fixture, find } = await indexed(300);
  // The first entry, which names offset 1, gets a timestamp below that of offset 0.
  fixture.world.disk.flipBit(`${base}.timeindex`, { position: 2, bit: 0 });
  expect(await find(0)).toMatchObject({ offset: 0 });
});
