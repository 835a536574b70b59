import { expect, onTestFinished, test, vi } from 'vitest';
import { ReadBufferPool } from '../../memory/read-buffer-pool.ts';
import { LogFixture } from '../../testing/log-fixture.ts';

test.each([
  // If the segment is deleted between two file reads, the read must not skip ahead to the first remaining records.
  { what: 'a small read', maxBytes: 100 },
  { what: 'a large read', maxBytes: 100_000 },
])('$what is out of range if retention deletes its segment meanwhile', async ({ maxBytes }) => {
  const config = { segmentBytes: 30_000, retentionBytes: 30_000, fileDeleteDelayMs: 0 };
  const fixture = await LogFixture.open({ config, store: { tailBytes: 0 } });
  const { world, store } = fixture;
  const log = fixture.log();
  for (let i = 0; i < 5; i++) await fixture.put(log, ['x'.repeat(20_000)]);
  log.updateHighWatermark(5);
  await world.settle();
  const read = world.withDiskLatency(
    100,
    async () => await log.read({ offset: 0, maxBytes, minOneBatch: true, upTo: 5 }),
  );
  await world.run(store.runRetention());
  await world.settle();
  expect(log.logStartOffset).toBeGreaterThan(0);
  await world.advance(100);
  expect((await world.run(read)).kind).toBe('outOfRange');
});

test('a truncation during a read does not discard the indexes of the segment', async () => {
  const fixture = await LogFixture.open({ config: { indexIntervalBytes: 1 }, store: { tailBytes: 0 } });
  const { world } = fixture;
  const log = fixture.log();
  for (let i = 0; i < 10; i++) await fixture.put(log, ['x']);
  const read = world.withDiskLatency(
    100,
    async () => await log.read({ offset: 8, maxBytes: 100, minOneBatch: true, upTo: 10 }),
  );
  await world.run(log.truncateTo(5));
  await world.advance(100);
  await world.run(read);
  const again = await fixture.restart();
  expect(await world.run(again.offsetForTimestamp(1, { upTo: 5 }))).toMatchObject({ offset: 0 });
});

test.each([100_000, 1_000_000])('a few records do not keep the buffer of a %i-byte read in memory', async (size) => {
  const fixture = await LogFixture.open();
  for (const value of ['committed', 'x'.repeat(size)]) await fixture.put(fixture.log(), [value]);
  const log = await fixture.restart();
  const read = async (offset: number, upTo: number) => {
    const found = await fixture.world.run(
      Promise.resolve(log.read({ offset, maxBytes: size, minOneBatch: true, upTo })),
    );
    if (found.kind !== 'data') throw new Error(found.kind);
    return found.records.toBuffer();
  };
  const records = await read(0, 1);
  await read(1, 2);
  expect(records.includes('committed')).toBe(true);
  expect(records.buffer.byteLength).toBeLessThan(size);
});

test('reads that wait for the disk do not all hold a buffer', async () => {
  const fixture = await LogFixture.open({ store: { tailBytes: 0 } });
  const { world } = fixture;
  const log = fixture.log();
  await fixture.put(log, ['x'.repeat(300_000)]);
  await world.settle();
  const acquire = vi.spyOn(ReadBufferPool.prototype, 'acquire');
  onTestFinished(() => acquire.mockRestore());
  const read = async () => await log.read({ offset: 0, maxBytes: 300_000, minOneBatch: true, upTo: 1 });
  const reads = world.withDiskLatency(100, () => Promise.all(Array.from({ length: 20 }, read)));
  await world.advance(1);
  expect(acquire).toHaveBeenCalledTimes(8);
  await world.advance(100);
  expect((await world.run(reads)).filter(({ kind }) => kind === 'data')).toHaveLength(20);
});

test('a read that is canceled while it waits for the disk returns no records', async () => {
  const fixture = await LogFixture.open({ store: { tailBytes: 0 } });
  const { world } = fixture;
  const log = fixture.log();
  await fixture.put(log, ['x']);
  await world.settle();
  let isClosed = false;
  const options = { offset: 0, maxBytes: 100, minOneBatch: true, upTo: 1, isCanceled: () => isClosed };
  const reads = world.withDiskLatency(100, () =>
    Promise.all(Array.from({ length: 20 }, async () => await log.read(options))),
  );
  await world.advance(1);
  isClosed = true;
  await world.advance(100);
  const outcomes = await world.run(reads);
  expect(outcomes.filter((one) => one.kind === 'data' && one.records.byteLength === 0)).toHaveLength(12);
});
