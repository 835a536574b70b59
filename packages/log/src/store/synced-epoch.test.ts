import { expect, test } from 'vitest';
import { LogFixture, type FixtureOptions } from '../testing/log-fixture.ts';
import { atEachStep } from '../testing/test-world.ts';

const segment = (offset: number): string => `/data/t-0/${String(offset).padStart(20, '0')}.log`;

async function update({ store, world }: LogFixture, epoch?: number): Promise<void> {
  store.syncedEpoch.update(epoch);
  await world.settle();
  await world.settle();
}

/** Returns a store in broker epoch 5, whose log has three segments with one record each. */
async function registered(options: FixtureOptions = {}): Promise<LogFixture> {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: true, segmentBytes: 100 }, ...options });
  await update(fixture, 5);
  for (const value of 'abc') await fixture.put(fixture.log(), [value]);
  await fixture.world.run(fixture.log().flush());
  await fixture.world.run(fixture.store.checkpoint());
  return fixture;
}

async function epochAfterCrash(fixture: LogFixture): Promise<number> {
  await fixture.crash();
  return fixture.store.syncedEpoch.previous;
}

test('the epoch outlasts crashes and clean shutdowns until the next registration, even on a full disk', async () => {
  const fixture = await registered();
  expect([await epochAfterCrash(fixture), fixture.store.previousBrokerEpoch]).toEqual([5, -1]);
  await fixture.restart();
  expect(await epochAfterCrash(fixture)).toBe(5);
  fixture.world.disk.capacityBytes = fixture.world.disk.usedBytes();
  await update(fixture, 1000);
  expect(await epochAfterCrash(fixture)).toBe(1000);
});

test.each<[string, (disk: LogFixture['world']['disk']) => void]>([
  ['a corrupt batch', (disk) => disk.flipBit(segment(2), { position: 65, bit: 0 })],
  ['a hole', (disk) => disk.remove(segment(1))],
  ['a lost last segment', (disk) => disk.remove(segment(2))],
  ['a lost log', (disk) => disk.removeDirectory('/data/t-0')],
  ['lost recovery points', (disk) => disk.remove('/data/recovery-point-offset-checkpoint')],
  ['an empty file', (disk) => disk.replaceFile('/data/.synced-epoch', Buffer.alloc(0))],
  ['a replaced second disk', (disk) => disk.removeDirectory('/other')],
])('%s voids the epoch permanently', async (_, damage) => {
  const fixture = await registered({ directories: ['/data', '/other'] });
  damage(fixture.world.disk);
  await fixture.kill();
  expect([fixture.store.syncedEpoch.previous, await epochAfterCrash(fixture)]).toEqual([-1, -1]);
});

test('existing and new logs keep syncing until the removal of the epoch is durable', async () => {
  const fixture = await registered();
  const { store, world, config } = fixture;
  const log = fixture.log();
  const unsynced = { ...config, flushBeforeAck: false };
  world.disk.fault = (_, path) => (path.endsWith('.synced-epoch') ? 'ENOSPC' : undefined);
  log.reconfigure(unsynced);
  const created = store.create({ topic: 't', topicId: log.topicId, partition: 1, config: unsynced });
  await update(fixture);
  expect([log.config, created.config]).toEqual([config, config]);
  world.disk.fault = undefined;
  await update(fixture);
  expect([log.config, created.config, await epochAfterCrash(fixture)]).toEqual([unsynced, unsynced, -1]);
});

test('the epoch returns when all logs sync again, and covers their earlier records', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await fixture.put(log, ['a']);
  await update(fixture, 5);
  expect(fixture.store.syncedEpoch.mayExist).toBe(false);
  log.reconfigure({ ...fixture.config, flushBeforeAck: true });
  await update(fixture);
  expect([await epochAfterCrash(fixture), fixture.log().logEndOffset]).toEqual([5, 1]);
});

test.each([true, false])('flush.before.ack=%s wins at any step of the opposite change', async (flushBeforeAck) => {
  await atEachStep(async (step) => {
    const fixture = await LogFixture.open({ config: { flushBeforeAck } });
    const log = fixture.log();
    await fixture.put(log, ['a']);
    await update(fixture, 5);
    const change = (): Promise<void> => {
      log.reconfigure({ ...fixture.config, flushBeforeAck: !flushBeforeAck });
      return update(fixture);
    };
    if (!(await fixture.world.interleave(step, change, () => log.reconfigure(fixture.config)))) return false;
    await update(fixture);
    expect([log.config, await epochAfterCrash(fixture)]).toEqual([fixture.config, flushBeforeAck ? 5 : -1]);
    return true;
  });
});
