/** A wall clock that jumps forward by days must not delete what is young. */
import { expect, test } from 'vitest';
import { LogFixture } from '../testing/log-fixture.ts';

const dayMs = 86_400_000;
const checkpoint = '/data/aging-time-checkpoint';

/** A log of 100 records in small segments, and the records that are left after a look for old ones. */
async function filled() {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300, fileDeleteDelayMs: 0 } });
  for (let i = 0; i < 100; i++)
    fixture.put(fixture.log(), [`v${i}`], { producerId: 1, producerEpoch: 0, baseSequence: i });
  const { world } = fixture;
  const expire = async (): Promise<{ records: number; producers: number }> => {
    const log = fixture.log();
    log.updateHighWatermark(100);
    await world.run(fixture.store.runRetention());
    // Whoever was there at the first call and has written nothing since goes with the second.
    for (let i = 0; i < 2; i++) await world.run(fixture.store.expireProducers());
    await world.run(fixture.store.checkpoint());
    return { records: 100 - log.logStartOffset, producers: log.activeProducers().length };
  };
  return { fixture, world, expire };
}

const everything = { records: 100, producers: 1 };
const nothing = { records: 0, producers: 0 };

test('while the wall clock is wrong nothing grows older than it is, and then everything as before', async () => {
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

test('a jump while the process was down is seen by what the last one has left', async () => {
  const { fixture, world, expire } = await filled();
  await expire();
  world.wallStart += 8 * dayMs;
  await fixture.kill();
  expect(await expire()).toEqual(everything);
  await fixture.restart();
  expect(await expire()).toEqual(everything);
});

test('what the time was is there for the next process before anything is deleted', async () => {
  const { fixture, world, expire } = await filled();
  await world.run(fixture.store.runRetention());
  await fixture.kill();
  world.wallStart += 8 * dayMs;
  await fixture.restart();
  expect(await expire()).toEqual(everything);
});

test('a jump before anything was looked at is passed on to the next process', async () => {
  const { fixture, world, expire } = await filled();
  world.wallStart += 8 * dayMs;
  await world.run(fixture.store.checkpoint());
  await fixture.kill();
  expect(await expire()).toEqual(everything);
});

test('a jump is confirmed by most other nodes, and not by one whose clock has jumped as well', async () => {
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

test('a node that remembers nothing goes by the clock of another one that says less', async () => {
  const { fixture, world, expire } = await filled();
  world.wallStart += 8 * dayMs;
  await fixture.kill();
  fixture.store.aging.compare(world.clock.wall() - 8 * dayMs);
  expect(await expire()).toEqual(everything);
  fixture.store.aging.compareAll([world.clock.wall()]);
  expect(await expire()).toEqual(nothing);
});

test('a wrong date that was set right is forgotten: the next jump does not bring it back', async () => {
  const { fixture, world, expire } = await filled();
  world.wallStart += 8 * dayMs;
  await fixture.kill();
  expect(fixture.store.aging.leadMs).toBe(0);
  world.wallStart -= 8 * dayMs;
  fixture.store.aging.compare(world.clock.wall());
  world.wallStart += 20 * dayMs;
  expect(await expire()).toEqual(everything);
});

test('a node that remembers nothing goes by the earliest of clocks that do not agree', async () => {
  const { fixture, world, expire } = await filled();
  world.wallStart += 8 * dayMs;
  await fixture.kill();
  fixture.store.aging.compareAll([world.clock.wall(), world.clock.wall() - 8 * dayMs]);
  expect(await expire()).toEqual(everything);
});

test('a controller that remembers nothing goes on from what was written before it; that confirms nothing', async () => {
  const { fixture, world, expire } = await filled();
  const before = world.clock.wall();
  world.wallStart += 8 * dayMs;
  await fixture.kill();
  fixture.store.aging.startFrom(before);
  expect(await expire()).toEqual(everything);
  fixture.store.aging.startFrom(world.clock.wall());
  expect(await expire()).toEqual(everything);
});

test('an operator confirms a jump by removing the checkpoint', async () => {
  const { world, expire } = await filled();
  world.wallStart += 8 * dayMs;
  expect(await expire()).toEqual(everything);
  expect(await expire()).toEqual(everything);
  world.disk.remove(checkpoint);
  await expire();
  expect(await expire()).toEqual(nothing);
});
