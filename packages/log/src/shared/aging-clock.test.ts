/** Tests that a jump of the wall clock does not make retention delete recent data. */
import { Chunks } from '@tidelog/core';
import { buildBatch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { readBack } from '../testing/compaction-model.ts';
import { batch, LogFixture } from '../testing/log-fixture.ts';

const hourMs = 3_600_000;
const dayMs = 86_400_000;
const checkpoint = '/data/aging-time-checkpoint';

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
    return { records: 100 - log.logStartOffset, producers: log.activeProducers().length };
  };
  return { fixture, world, expire };
}

const everything = { records: 100, producers: 1 };
const nothing = { records: 0, producers: 0 };

test('records age at the normal rate for retention during a clock jump and after it is corrected', async () => {
  const { world, expire } = await filled();
  world.wallStart += 8 * dayMs;
  expect(await expire()).toEqual(everything);
  await world.advance(6 * dayMs);
  expect(await expire()).toEqual({ records: 100, producers: 0 });
  world.wallStart -= 8 * dayMs;
  expect((await expire()).records).toBe(100);
  await world.advance(2 * dayMs);
  expect(await expire()).toEqual(nothing);
});

test('a clock jump while the broker was down is detected from the checkpoint', async () => {
  const { fixture, world, expire } = await filled();
  await expire();
  world.wallStart += 8 * dayMs;
  await fixture.kill();
  expect(await expire()).toEqual(everything);
  await fixture.restart();
  expect(await expire()).toEqual(everything);
});

test('the time used for retention is checkpointed before the first retention run deletes anything', async () => {
  const { fixture, world, expire } = await filled();
  await world.run(fixture.store.runRetention());
  await fixture.kill();
  world.wallStart += 8 * dayMs;
  await fixture.restart();
  expect(await expire()).toEqual(everything);
});

test('a clock jump before the first retention run is still detected after a restart', async () => {
  const { fixture, world, expire } = await filled();
  world.wallStart += 8 * dayMs;
  await world.run(fixture.store.checkpoint());
  await fixture.kill();
  expect(await expire()).toEqual(everything);
});

test('a clock jump is confirmed only by a majority of the other nodes', async () => {
  const { fixture, world, expire } = await filled();
  const { aging } = fixture.store;
  await expire();
  world.wallStart += 8 * dayMs;
  const [same, earlier] = [world.clock.wall() - 1000, world.clock.wall() - 8 * dayMs];
  aging.compare(same);
  for (const others of [[], [same, earlier], [same, undefined]]) aging.compareAll(others);
  expect(await expire()).toEqual(everything);
  aging.compareAll([same, same, earlier]);
  expect(await expire()).toEqual(nothing);
});

test("a node without a time checkpoint uses another node's time for retention if that is earlier", async () => {
  const { fixture, world, expire } = await filled();
  world.wallStart += 8 * dayMs;
  await fixture.kill();
  fixture.store.aging.compare(world.clock.wall() - 8 * dayMs);
  expect(await expire()).toEqual(everything);
  fixture.store.aging.compareAll([world.clock.wall()]);
  expect(await expire()).toEqual(nothing);
});

test('a second clock jump is detected after a wrong date was corrected', async () => {
  const { fixture, world, expire } = await filled();
  world.wallStart += 8 * dayMs;
  await fixture.kill();
  expect(fixture.store.aging.leadMs).toBe(0);
  world.wallStart -= 8 * dayMs;
  fixture.store.aging.compare(world.clock.wall());
  world.wallStart += 20 * dayMs;
  expect(await expire()).toEqual(everything);
});

test('a wrong initial time does not become trusted because a later jump is checkpointed', async () => {
  const { fixture, world, expire } = await filled();
  const correct = world.clock.wall();
  world.wallStart += 8 * dayMs;
  await fixture.kill();
  world.wallStart += 8 * dayMs;
  await world.run(fixture.store.checkpoint());
  await fixture.kill();
  fixture.store.aging.compare(correct);
  await world.run(fixture.store.runRetention());
  await fixture.kill();
  expect(fixture.store.aging.isTrusted).toBe(true);
  expect(await expire()).toEqual(everything);
});

test("a node's own metadata timestamp does not undo a jump from before its first retention run", async () => {
  const { fixture, world, expire } = await filled();
  world.wallStart += 8 * dayMs;
  await world.run(fixture.store.checkpoint());
  await fixture.kill();
  fixture.store.aging.startFrom(world.clock.wall() - 1000);
  expect(await expire()).toEqual(everything);
});

test('a node without a time checkpoint uses the earliest time if the other nodes disagree', async () => {
  const { fixture, world, expire } = await filled();
  world.wallStart += 8 * dayMs;
  await fixture.kill();
  fixture.store.aging.compareAll([world.clock.wall(), world.clock.wall() - 8 * dayMs]);
  expect(await expire()).toEqual(everything);
});

test("an old metadata timestamp can lower a new controller's time but cannot confirm a clock jump", async () => {
  const { fixture, world, expire } = await filled();
  const before = world.clock.wall();
  world.wallStart += 8 * dayMs;
  await fixture.kill();
  fixture.store.aging.startFrom(before);
  expect(await expire()).toEqual(everything);
  fixture.store.aging.startFrom(world.clock.wall());
  expect(await expire()).toEqual(everything);
});

test('an operator confirms a clock jump by deleting the checkpoint', async () => {
  const { world, expire } = await filled();
  world.wallStart += 8 * dayMs;
  expect(await expire()).toEqual(everything);
  expect(await expire()).toEqual(everything);
  world.disk.remove(checkpoint);
  await expire();
  expect(await expire()).toEqual(nothing);
});

/** A log with one-record segments that has been down for a day. It holds one record from before the downtime. */
async function afterDowntime(retentionMs: number) {
  const fixture = await LogFixture.open({ config: { segmentBytes: 100, retentionMs } });
  const { world } = fixture;
  const recordsAfter = async (ms: number): Promise<number> => {
    await world.advance(ms);
    const log = fixture.log();
    log.updateHighWatermark(log.logEndOffset);
    await world.run(fixture.store.runRetention());
    return log.logEndOffset - log.logStartOffset;
  };
  const stopFor = async (ms: number): Promise<void> => {
    await world.run(fixture.store.close({ brokerEpoch: 7 }));
    world.wallStart += ms;
    await fixture.openStore();
  };
  await fixture.put(fixture.log(), ['before']);
  await recordsAfter(0);
  await stopFor(dayMs);
  return { fixture, world, recordsAfter, stopFor };
}

test('records written after a downtime expire on time, also after further restarts', async () => {
  const { fixture, recordsAfter } = await afterDowntime(2 * hourMs);
  expect(await recordsAfter(0)).toBe(1);
  for (const restart of [() => fixture.kill(), () => fixture.restart()]) {
    await fixture.put(fixture.log(), ['after']);
    await recordsAfter(0.5 * hourMs);
    await restart();
    expect(await recordsAfter(1.5 * hourMs - 1)).toBeGreaterThan(0);
    expect(await recordsAfter(2)).toBe(0);
  }
  expect(fixture.store.aging.leadMs).toBeGreaterThanOrEqual(dayMs);
});

test('a record with a timestamp from before the jump is kept for retention.ms after it was written', async () => {
  const { fixture, world, recordsAfter } = await afterDowntime(2 * hourMs);
  expect(await recordsAfter(3 * hourMs)).toBe(0);
  // The first producer's clock did not jump. The second producer sends a record from during the downtime.
  for (const behindMs of [dayMs, 10 * hourMs]) {
    fixture.append(fixture.log(), batch(['late'], { timestamp: world.clock.wall() - behindMs }));
    await world.settle();
    expect(await recordsAfter(1.5 * hourMs)).toBe(1);
    expect(await recordsAfter(0.5 * hourMs + 1)).toBe(0);
  }
});

test('the protection ends after the broker has run for as long as the jump, across restarts', async () => {
  const { fixture, recordsAfter } = await afterDowntime(36 * hourMs);
  for (let hours = 4; hours < 24; hours += 4) {
    expect(await recordsAfter(4 * hourMs)).toBe(1);
    await fixture.restart();
  }
  expect(fixture.store.aging.remainingMs / hourMs).toBeCloseTo(4, 0);
  expect(await recordsAfter(4.5 * hourMs)).toBe(0);
  await fixture.restart();
  expect([fixture.store.aging.leadMs, fixture.store.aging.remainingMs]).toEqual([0, 0]);
});

test('the protection against a jump of years ends after seven days', async () => {
  const { world, expire } = await filled();
  world.wallStart += 1000 * dayMs;
  expect(await expire()).toEqual(everything);
  await world.advance(7 * dayMs - 1);
  expect((await expire()).records).toBe(100);
  await world.advance(1);
  expect(await expire()).toEqual(nothing);
});

test('nightly downtime does not accumulate', async () => {
  const { fixture, recordsAfter, stopFor } = await afterDowntime(dayMs);
  for (let day = 0; day < 30; day++) {
    await fixture.put(fixture.log(), ['daily']);
    expect(await recordsAfter(8 * hourMs)).toBeLessThanOrEqual(4);
    await stopFor(16 * hourMs);
  }
  expect(fixture.store.aging.leadMs).toBeLessThan(3 * 17 * hourMs);
});

test('a wrong jump after a downtime is undone without ending the protection of older records', async () => {
  const { fixture, world, recordsAfter } = await afterDowntime(2 * hourMs);
  await fixture.put(fixture.log(), ['after']);
  world.wallStart += 30 * dayMs;
  expect(await recordsAfter(0)).toBe(2);
  world.wallStart -= 30 * dayMs;
  expect(await recordsAfter(0)).toBe(2);
  expect(fixture.store.aging.leadMs / hourMs).toBeCloseTo(24, 0);
});

test('a producer that starts after a downtime expires on time', async () => {
  const { fixture, world } = await afterDowntime(-1);
  world.wallStart += 10 * dayMs;
  await world.run(fixture.store.checkpoint());
  await fixture.put(fixture.log(), ['v'], { producerId: 1, producerEpoch: 0, baseSequence: 0 });
  await world.advance(dayMs);
  for (let i = 0; i < 2; i++) await world.run(fixture.store.expireProducers());
  expect(fixture.log().producerCount).toBe(0);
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
  world.wallStart -= dayMs;
  expect(await tombstonesAfter(0)).toEqual(['key']);
  world.wallStart += dayMs;
  expect(await tombstonesAfter(0)).toEqual(['key']);
  expect(await tombstonesAfter(2 * hourMs)).toEqual([]);
});

test('a tombstone does not age by a later jump, and is not delayed by an earlier one', async () => {
  const { world, put, tombstonesAfter } = await compacted();
  await put('before', null);
  expect(await tombstonesAfter(0)).toEqual(['before']);
  world.wallStart += dayMs;
  await put('after', null);
  expect(await tombstonesAfter(0)).toEqual(['before', 'after']);
  expect(await tombstonesAfter(2 * hourMs)).toEqual([]);
});

/** A log with LogAppendTime whose wall clock has just been set back by 30 days. */
async function setBack() {
  const fixture = await LogFixture.open({ config: { messageTimestampType: 'LogAppendTime' } });
  const { world } = fixture;
  fixture.log();
  await world.run(fixture.store.runRetention());
  world.wallStart -= 30 * dayMs;
  /** Returns the number of days by which the broker's timestamps are ahead of its wall clock. */
  const daysAhead = (): number => {
    const wall = world.clock.wall();
    return Math.round((fixture.store.aging.timestampOf(wall) - wall) / dayMs);
  };
  return { fixture, world, daysAhead };
}

test('a record with LogAppendTime does not expire when a clock that was set back is corrected', async () => {
  const { fixture, world } = await setBack();
  await fixture.put(fixture.log(), ['v']);
  fixture.log().updateHighWatermark(1);
  world.wallStart += 30 * dayMs;
  await world.run(fixture.store.runRetention());
  expect(fixture.log().logStartOffset).toBe(0);
  await world.advance(8 * dayMs);
  await world.run(fixture.store.runRetention());
  expect(fixture.log().logStartOffset).toBe(1);
});

test('a setback is still detected after a restart', async () => {
  const { fixture, daysAhead } = await setBack();
  await fixture.restart();
  expect(daysAhead()).toBe(30);
});

test('a setback is confirmed only by a majority of the other nodes', async () => {
  const { fixture, world, daysAhead } = await setBack();
  const [same, later] = [world.clock.wall(), world.clock.wall() + 30 * dayMs];
  fixture.store.aging.compareAll([same, later]);
  expect(daysAhead()).toBe(30);
  fixture.store.aging.compareAll([same, same, later]);
  expect(daysAhead()).toBe(0);
});

test('an operator confirms a setback by deleting the checkpoint', async () => {
  const { fixture, world, daysAhead } = await setBack();
  await world.run(fixture.store.checkpoint());
  expect(daysAhead()).toBe(30);
  world.disk.remove(checkpoint);
  await world.run(fixture.store.checkpoint());
  expect(daysAhead()).toBe(0);
});

test('the protection against a setback ends after seven days', async () => {
  const { world, daysAhead } = await setBack();
  expect(daysAhead()).toBe(30);
  await world.advance(7 * dayMs - 1);
  expect(daysAhead()).toBe(30);
  await world.advance(1);
  expect(daysAhead()).toBe(0);
});

test('a broker whose clock starts in the past takes its timestamps from most nodes, but not from one', async () => {
  const { world, store } = await LogFixture.open();
  const wall = world.clock.wall();
  const [later, muchLater] = [wall + 30 * dayMs, wall + 900 * dayMs];
  for (const others of [[later], [later, wall], [later, undefined], [muchLater, later]])
    store.aging.followMajority(others);
  expect(store.aging.timestampOf(wall)).toBe(wall);
  store.aging.followMajority([muchLater, later, later, later]);
  store.aging.compareAll([muchLater, later]);
  expect(store.aging.timestampOf(wall)).toBe(later);
  world.wallStart += 30 * dayMs;
  expect([store.aging.timestampOf(later), store.aging.isUnconfirmed]).toEqual([later, false]);
});

test.each([0.5, 1, 30])('a setback by %s days does not undo a jump that another node shares', async (days) => {
  const { fixture, world, recordsAfter } = await afterDowntime(2 * hourMs);
  const hoursAhead = () => (fixture.store.aging.timestampOf(world.clock.wall()) - world.clock.wall()) / hourMs;
  fixture.store.aging.compareAll([world.clock.wall(), undefined]);
  world.wallStart -= days * dayMs;
  expect(hoursAhead()).toBeCloseTo(24 * days, 0);
  await fixture.restart();
  expect(hoursAhead()).toBeCloseTo(24 * days, 0);
  world.wallStart += days * dayMs;
  expect(hoursAhead()).toBe(0);
  // One other node does not confirm the jump for retention.
  expect(await recordsAfter(0)).toBe(1);
  expect(await recordsAfter(3 * hourMs)).toBe(0);
});

test("a setback is detected after a new node has started from another node's wrong clock", async () => {
  const { world, store } = await LogFixture.open();
  const correct = world.clock.wall();
  store.aging.compareAll([correct - 50 * dayMs, correct]);
  world.wallStart -= 20 * dayMs;
  expect(store.aging.timestampOf(world.clock.wall())).toBe(correct);
  await world.advance(7 * dayMs);
  expect(store.aging.timestampOf(world.clock.wall())).toBe(world.clock.wall());
});

test('timestamps follow the correction of a wrong date that a node had after a downtime', async () => {
  const { fixture, world, stopFor } = await afterDowntime(dayMs);
  fixture.store.aging.followMajority([world.clock.wall(), undefined]);
  await stopFor(31 * dayMs);
  fixture.store.aging.followMajority([world.clock.wall() - 30 * dayMs, undefined]);
  world.wallStart -= 30 * dayMs;
  expect(fixture.store.aging.timestampOf(world.clock.wall())).toBe(world.clock.wall());
});
