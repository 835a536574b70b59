/** Tests that a jump of the wall clock does not make retention delete recent data. */
import { Chunks } from '@tidelog/base';
import { buildBatch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { readBack } from '../testing/compaction-model.ts';
import { LogFixture } from '../testing/log-fixture.ts';

const hourMs = 3_600_000;
const dayMs = 86_400_000;

/**
 * Creates a log of 100 records in small segments. `expire` runs retention and counts the records and producers left.
 */
async function filled() {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300, fileDeleteDelayMs: 0 } });
  for (let i = 0; i < 100; i++)
    await fixture.put(fixture.log(), [`v${i}`], { producerId: 1, producerEpoch: 0, baseSequence: i });
  const { world } = fixture;
  const expire = async (): Promise<{ records: number; producers: number }> => {
    const log = fixture.log();
    log.updateHighWatermark(100);
    await world.run(fixture.store.runRetention());
    // Call twice, because an idle producer is removed only by the second call.
    for (let i = 0; i < 2; i++) await world.run(fixture.store.expireProducers());
    await world.run(fixture.store.checkpoint());
    return { records: 100 - log.logStartOffset, producers: log.producers.describe().length };
  };
  return { fixture, world, expire };
}

const everything = { records: 100, producers: 1 };
const nothing = { records: 0, producers: 0 };

test('records age at the normal rate for retention during a clock jump and after it is corrected', async () => {
  const { world, expire } = await filled();
  world.time.stepWallClock(8 * dayMs);
  expect(await expire()).toEqual(everything);
  await world.advance(6 * dayMs);
  expect(await expire()).toEqual({ records: 100, producers: 0 });
  world.time.stepWallClock(-8 * dayMs);
  expect((await expire()).records).toBe(100);
  await world.advance(2 * dayMs);
  expect(await expire()).toEqual(nothing);
});

/** A compacted log that keeps tombstones for two hours. */
async function compacted() {
  const config = { cleanupPolicy: ['compact'], segmentBytes: 100, deleteRetentionMs: 2 * hourMs } as const;
  const fixture = await LogFixture.open({ config: { ...config, minCleanableDirtyRatio: 0 } });
  const { world } = fixture;
  const log = fixture.log();
  const put = async (key: string, value: Buffer | null): Promise<void> => {
    const records = [{ key: Buffer.from(key), value, timestamp: world.clock.wall() }];
    fixture.append(log, Chunks.of(buildBatch({ records })));
    await fixture.write();
    log.updateHighWatermark(log.logEndOffset);
  };
  const tombstonesAfter = async (ms: number): Promise<string[]> => {
    await world.advance(ms);
    await put('other', Buffer.from('v'));
    await world.run(fixture.store.cleaner.cleanFilthiest());
    return (await readBack(fixture, log)).entries.filter(({ value }) => value === null).map(({ key }) => key);
  };
  return { world, put, tombstonesAfter };
}

test('a tombstone does not expire when a clock that was set back is corrected', async () => {
  const { world, put, tombstonesAfter } = await compacted();
  await put('key', null);
  world.time.stepWallClock(-dayMs);
  expect(await tombstonesAfter(0)).toEqual(['key']);
  world.time.stepWallClock(dayMs);
  expect(await tombstonesAfter(0)).toEqual(['key']);
  expect(await tombstonesAfter(2 * hourMs)).toEqual([]);
});

test('a tombstone does not age by a later jump, and is not delayed by an earlier one', async () => {
  const { world, put, tombstonesAfter } = await compacted();
  await put('before', null);
  expect(await tombstonesAfter(0)).toEqual(['before']);
  world.time.stepWallClock(dayMs);
  await put('after', null);
  expect(await tombstonesAfter(0)).toEqual(['before', 'after']);
  expect(await tombstonesAfter(2 * hourMs)).toEqual([]);
});

test('records from before NTP corrected an old date are kept for exactly retention.ms', async () => {
  const { world, expire } = await filled();
  world.time.stepWallClock(30 * dayMs);
  expect(await expire()).toEqual(everything);
  await world.advance(7 * dayMs);
  expect((await expire()).records).toBe(100);
  await world.advance(1);
  expect(await expire()).toEqual(nothing);
});

test('only the latest sleep is left out, so nightly sleep does not accumulate', async () => {
  const { world, expire } = await filled();
  for (let day = 1; day <= 8; day++) {
    await world.advance(8 * hourMs);
    world.time.stepWallClock(16 * hourMs);
    expect((await expire()).records).toBe(day <= 7 ? 100 : 0);
  }
});

test('a restart forgets the jump', async () => {
  const { fixture, world, expire } = await filled();
  world.time.stepWallClock(30 * dayMs);
  expect(await expire()).toEqual(everything);
  await fixture.restart();
  expect(await expire()).toEqual(nothing);
});

test('a small adjustment of the clock does not end the protection against a jump', async () => {
  const { world, expire } = await filled();
  for (const stepMs of [30 * dayMs, hourMs, -hourMs]) {
    world.time.stepWallClock(stepMs);
    expect(await expire()).toEqual(everything);
  }
});
