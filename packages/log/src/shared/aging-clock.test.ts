/** Tests that a forward jump of the wall clock does not make retention delete recent data. */
import { expect, test } from 'vitest';
import { LogFixture } from '../testing/log-fixture.ts';

const dayMs = 86_400_000;
const checkpoint = '/data/aging-time-checkpoint';

/**
 * Creates a log of 100 records in small segments. `expire` runs retention and counts the records and producers left.
 */
async function filled() {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300, fileDeleteDelayMs: 0 } });
  for (let i = 0; i < 100; i++)
    fixture.put(fixture.log(), [`v${i}`], { producerId: 1, producerEpoch: 0, baseSequence: i });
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

test('data ages at the normal rate during a clock jump and after the clock is corrected', async () => {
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

test('the aging time is checkpointed before the first retention run deletes anything', async () => {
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

test('a node without a checkpoint adopts the earlier time of another node', async () => {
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

test('a node without a checkpoint adopts the earliest time if the other nodes disagree', async () => {
  const { fixture, world, expire } = await filled();
  world.wallStart += 8 * dayMs;
  await fixture.kill();
  fixture.store.aging.compareAll([world.clock.wall(), world.clock.wall() - 8 * dayMs]);
  expect(await expire()).toEqual(everything);
});

test('a controller without a checkpoint starts from an earlier timestamp, which never confirms a jump', async () => {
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
