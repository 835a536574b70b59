import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { batch, LogFixture, readAll, type FixtureOptions } from '../testing/log-fixture.ts';
import { atEachStep } from '../testing/test-world.ts';

const segment = (partition = 0): string => `/data/t-${partition}/${'0'.repeat(20)}.log`;
const storedBytes = ({ world }: LogFixture, partition = 0): number => must(world.disk.stat(segment(partition))).size;

async function produce(fixture: LogFixture, value = 'x'.repeat(1000), partition = 0): Promise<void> {
  const log = fixture.log(partition);
  await fixture.put(log, [value]);
  await fixture.world.run(log.flush());
}

/** Returns a log with three records. The last one is only in memory and in the journal, if the options allow that. */
async function buffered(options: FixtureOptions = {}): Promise<LogFixture> {
  const store = { tailBytes: 0, ...options.store };
  const fixture = await LogFixture.open({ seed: 1, ...options, store, config: { flushBeforeAck: true } });
  for (let i = 0; i < 3; i++) await produce(fixture);
  return fixture;
}

function recordOperations({ world }: LogFixture, path: string): string[] {
  const operations: string[] = [];
  world.disk.fault = (operation, at) => void (at === path && operations.push(operation));
  return operations;
}

test('small appends reach their segment in a few large writes, and are not read back', async () => {
  const fixture = await buffered();
  const operations = recordOperations(fixture, segment());
  for (let i = 0; i < 300; i++) await produce(fixture);
  expect(new Set(operations)).toEqual(new Set(['write']));
  expect(operations.length).toBeLessThan(20);
});

test.each(['restart', 'kill', 'crash'] as const)('buffered records are readable before and after a %s', async (end) => {
  const fixture = await buffered();
  const { world } = fixture;
  expect(storedBytes(fixture)).toBeLessThan(fixture.log().sizeInBytes);
  for (const length of [1, 15_000, 15_000, 40_000, 10, 200_000, 10, 10]) await produce(fixture, 'y'.repeat(length));
  const { bytes } = await readAll(world, fixture.log(), 0, 700);
  expect(bytes).toHaveLength(fixture.log().sizeInBytes);
  expect((await readAll(world, await fixture[end]())).bytes.equals(bytes)).toBe(true);
  expect(world.disk.readFile(segment()).equals(bytes)).toBe(true);
});

test('nothing is buffered on a file system that cannot promise the space', async () => {
  const fixture = await buffered({ mayReserve: false });
  expect(storedBytes(fixture)).toBe(fixture.log().sizeInBytes);
});

test('a disk that fills up rejects appends, and keeps every acknowledged one', async () => {
  const fixture = await buffered();
  const { disk } = fixture.world;
  disk.capacityBytes = disk.usedBytes();
  while (!fixture.events.some((event) => event.startsWith('failed'))) await produce(fixture);
  const acknowledged = fixture.log().logEndOffset;
  expect(acknowledged).toBeGreaterThan(10);
  expect(await fixture.kill()).toMatchObject({ offline: undefined, logEndOffset: acknowledged });
});

test.each([0, 1])('sealing a segment frees its reserved space after %i restarts', async (restarts) => {
  const fixture = await buffered();
  if (restarts > 0) await fixture.restart();
  const { world } = fixture;
  const usedBytes = world.disk.usedBytes();
  fixture.log().roll();
  await world.run(fixture.log().flush());
  expect(storedBytes(fixture)).toBe(fixture.log().sizeInBytes);
  expect(world.disk.usedBytes()).toBeLessThan(usedBytes - 30_000);
});

test("the buffers stay within the broker's share of memory", async () => {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: true }, store: { memoryScale: 1 / 64 } });
  const partitions = [...Array.from({ length: 20 }).keys()];
  for (let round = 0; round < 12; round++) for (const one of partitions) await produce(fixture, 'x'.repeat(2000), one);
  const bufferedBytes = partitions.reduce(
    (sum, one) => sum + fixture.log(one).sizeInBytes - storedBytes(fixture, one),
    0,
  );
  expect(bufferedBytes).toBeGreaterThan(0);
  expect(bufferedBytes).toBeLessThanOrEqual((7 * 1024 * 1024) / 64);
});

test('a slow directory neither writes a buffer nor reserves space on the event loop', async () => {
  const fixture = await buffered();
  const { world, store } = fixture;
  must(store.logDirs.all[0]).onSyncWrite(world.clock.monotonic(), world.clock.monotonic() + 10_000, 0);
  const operations = recordOperations(fixture, segment());
  for (const value of ['a', 'b']) {
    fixture.append(fixture.log(), batch([value]));
    world.turn();
    expect(operations).toEqual([]);
    await world.run(fixture.log().flush());
    expect(storedBytes(fixture)).toBe(fixture.log().sizeInBytes);
    operations.length = 0;
  }
});

test('a log that stops syncing acknowledges no record that is only in memory', async () => {
  const fixture = await buffered();
  const { world } = fixture;
  const log = fixture.log();
  fixture.append(log, batch(['buffered']));
  world.turn();
  log.reconfigure({ ...fixture.config, flushBeforeAck: false });
  expect(fixture.events).not.toContain('appended 4');
  await world.settle();
  expect([fixture.events.at(-1), log.config.flushBeforeAck]).toEqual(['appended 4', false]);
  await fixture.put(log, ['unsynced']);
  expect(fixture.events.at(-1)).toBe('appended 5');
  expect((await fixture.kill()).logEndOffset).toBe(5);
});

test.each<[string, (fixture: LogFixture) => Promise<unknown>, number]>([
  [
    'appends that fill the buffer',
    async (fixture) => {
      for (let i = 0; i < 5; i++) await fixture.put(fixture.log(), ['z'.repeat(12_000)]);
    },
    8,
  ],
  ['a truncation', (fixture) => fixture.log().truncateTo(1), 1],
])('%s can come at any step of a checkpoint', (_, change, end) =>
  atEachStep(async (step) => {
    const fixture = await buffered();
    const { world, store } = fixture;
    if (
      !(await world.interleave(
        step,
        () => store.checkpointSegments(),
        () => change(fixture),
      ))
    )
      return false;
    await world.run(fixture.log().flush());
    const { bytes } = await readAll(world, fixture.log());
    const log = await fixture.crash();
    expect([log.logEndOffset, (await readAll(world, log)).bytes.equals(bytes)]).toEqual([end, true]);
    return true;
  }),
);

test('a truncation at any step of a seal is not undone', () =>
  atEachStep(async (step) => {
    const fixture = await buffered();
    const { world } = fixture;
    const log = fixture.log();
    const seal = (): Promise<void> => {
      log.roll();
      return log.flush();
    };
    if (!(await world.interleave(step, seal, () => log.truncateTo(1)))) return false;
    await world.run(log.flush());
    expect([storedBytes(fixture), (await fixture.crash()).logEndOffset]).toEqual([log.sizeInBytes, 1]);
    return true;
  }));

test('a move to another directory copies the buffered records', async () => {
  const fixture = await buffered({ directories: ['/data', '/other'] });
  const { world, store } = fixture;
  store.moves.start();
  await world.run(store.moves.request(fixture.log(), '/other'));
  for (let i = 0; i < 10; i++) await world.advance(100);
  expect(await fixture.crash()).toMatchObject({ path: '/other/t-0', logEndOffset: 3 });
});
