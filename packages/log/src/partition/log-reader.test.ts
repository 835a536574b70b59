import { expect, test } from 'vitest';
import { LogFixture } from '../testing/log-fixture.ts';

test.each([
  // Seed 12011500: its second read found no file, and it was given the first records that were left.
  { what: 'that skip what was deleted', maxBytes: 100 },
  { what: 'of which nobody knows any more whether they were aborted', maxBytes: 100_000 },
])('a read that retention overtakes gives no records $what', async ({ maxBytes }) => {
  const config = { segmentBytes: 30_000, retentionBytes: 30_000, fileDeleteDelayMs: 0 };
  const fixture = await LogFixture.open({ config, store: { tailBytes: 0 } });
  const { world, store } = fixture;
  const log = fixture.log();
  for (let i = 0; i < 5; i++) fixture.put(log, ['x'.repeat(20_000)]);
  log.updateHighWatermark(5);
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

test('a read that a truncation overtakes does not cost the segment its indexes', async () => {
  const fixture = await LogFixture.open({ config: { indexIntervalBytes: 1 }, store: { tailBytes: 0 } });
  const { world } = fixture;
  const log = fixture.log();
  for (let i = 0; i < 10; i++) fixture.put(log, ['x']);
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
