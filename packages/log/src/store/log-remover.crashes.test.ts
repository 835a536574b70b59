/** After a crash, a missing log that the checkpoints list counts as a loss. A removed log must not. */
import { DiskError, SeededRandom } from '@tidelog/base';
import { describe, expect, test } from 'vitest';
import { LogFixture, topicId } from '../testing/log-fixture.ts';
import { atEachStep } from '../testing/test-world.ts';

const epoch = 5;

/** Returns a syncing store whose checkpoints list two partitions of the topic. */
async function filled(topic: string): Promise<LogFixture> {
  const config = { flushBeforeAck: true, fileDeleteDelayMs: 0 };
  const fixture = await LogFixture.open({ directories: ['/a', '/b'], config });
  const { store, world } = fixture;
  const directory = store.directories()[0]?.directoryId ?? '';
  for (const partition of [0, 1]) {
    const log = store.create({ topic, topicId, partition, directory, config: fixture.config });
    await fixture.put(log, ['synced']);
    await world.run(log.flush());
    log.updateHighWatermark(1);
  }
  await world.run(store.checkpoint());
  await world.run(store.syncedEpoch.save(epoch));
  return fixture;
}

async function moved(topic: string): Promise<LogFixture> {
  const fixture = await filled(topic);
  const { store, world } = fixture;
  const { promise, resolve } = Promise.withResolvers<unknown>();
  store.moves.onMoved = resolve;
  store.moves.start();
  await world.run(store.moves.request({ topic, partition: 0 }, '/b'));
  await world.run(promise);
  return fixture;
}

/** Makes every write of a checkpoint file below `parent` fail. */
function fillDisk({ world }: LogFixture, parent: string): void {
  world.disk.fault = (operation, path) =>
    operation === 'write' && path.startsWith(parent) && path.endsWith('.next') ? 'ENOSPC' : undefined;
}

/** Returns a store whose log has moved away from a disk that can no longer save its checkpoints. */
async function movedFromFullDisk(topic: string): Promise<LogFixture> {
  const fixture = await moved(topic);
  fillDisk(fixture, '/a');
  return fixture;
}

function kill({ world }: LogFixture): void {
  world.disk.killProcess();
  world.forgetSchedule();
}

/** Returns the epoch that the next process can prove, which is -1 after a loss. */
async function restart(fixture: LogFixture): Promise<number> {
  kill(fixture);
  const { syncedEpoch } = await fixture.openStore();
  await fixture.world.settle();
  return syncedEpoch.previous;
}

function deletedDirectories({ world }: LogFixture): string[] {
  const paths = ['/a', '/b'].flatMap((parent) => world.disk.list(parent).map((name) => `${parent}/${name}`));
  return paths.filter((path) => path.endsWith('-delete'));
}

describe.each([
  { name: 'a log', topic: 't', create: filled },
  { name: 'a log with the longest name', topic: 'a'.repeat(249), create: filled },
  { name: 'a log that has just moved', topic: 't', create: moved },
  { name: 'a log that has just left a full disk', topic: 't', create: movedFromFullDisk },
])('$name', ({ topic, create }) => {
  test.each(['delete', 'markStray'] as const)('is not lost after crashes in %s and in the next startup', (remove) =>
    atEachStep(async (removalStep) => {
      let isRemovalInterrupted = false;
      await atEachStep(async (startupStep) => {
        const fixture = await create(topic);
        const { world, store } = fixture;
        isRemovalInterrupted = await world.interrupt(removalStep, () => store[remove](topic, 0));
        kill(fixture);
        const isInterrupted = await world.interrupt(startupStep, () => fixture.openStore());
        expect(await restart(fixture)).toBe(epoch);
        // A full disk keeps the empty directory until it has saved its checkpoints.
        if (world.disk.fault !== undefined) {
          world.disk.fault = undefined;
          await world.advance(1000);
        }
        expect(deletedDirectories(fixture)).toEqual([]);
        return isInterrupted;
      });
      return isRemovalInterrupted;
    }),
  );

  test.each(['delete', 'markStray'] as const)(
    'does not hide the loss of another partition after %s',
    async (remove) => {
      const fixture = await create(topic);
      await fixture.world.run<unknown>(fixture.store[remove](topic, 0));
      kill(fixture);
      await fixture.world.run(fixture.world.disk.removeDirectoryAsync(`/a/${topic}-1`));
      expect(await restart(fixture)).toBe(-1);
    },
  );
});

test.each([0, 1, 2])('a deletion frees a disk that rejects the checkpoints, with %i crashes', async (crashes) => {
  const fixture = await filled('t');
  const { world } = fixture;
  fillDisk(fixture, '/');
  await world.run(fixture.store.delete('t', 0));
  await world.advance(5000);
  for (let crash = 0; crash < crashes; crash++) expect(await restart(fixture)).toBe(epoch);
  expect(deletedDirectories(fixture).map((path) => world.disk.list(path))).toEqual([[]]);
  world.disk.fault = undefined;
  await world.advance(5000);
  expect(deletedDirectories(fixture)).toEqual([]);
  expect(await restart(fixture)).toBe(epoch);
});

test('stray segments do not hide the loss of their log', async () => {
  const fixture = await filled('t');
  kill(fixture);
  fixture.world.disk.makeDirectory('/a/t-0.id-stray');
  await fixture.world.run(fixture.world.disk.removeDirectoryAsync('/a/t-0'));
  expect(await restart(fixture)).toBe(-1);
});

test('an older stray explains the absence of a later log, which is still reported as lost', async () => {
  const fixture = await filled('t');
  const { world } = fixture;
  kill(fixture);
  world.disk.rename('/a/t-0', '/a/t-0.older-stray');
  const { logDirs, syncedEpoch } = await fixture.openStore();
  expect([logDirs.lostLogs(), syncedEpoch.previous]).toEqual([[{ topic: 't', partition: 0, offset: 1 }], epoch]);
});

test('an older deleted directory explains the absence of a later log, which is taken for deleted', async () => {
  const fixture = await filled('t');
  kill(fixture);
  fixture.world.disk.makeDirectory(`/a/t-0.${'0'.repeat(32)}-delete`);
  await fixture.world.run(fixture.world.disk.removeDirectoryAsync('/a/t-0'));
  const { logDirs, syncedEpoch } = await fixture.openStore();
  expect([logDirs.lostLogs(), syncedEpoch.previous]).toEqual([[], epoch]);
});

test.each([false, true])('the original does not hide the loss of a moved log (removed: %s)', async (isRemoved) => {
  const fixture = await movedFromFullDisk('t');
  const { store, world } = fixture;
  if (isRemoved) store.moves.onAssigned({ topic: 't', partition: 0 }, store.directories()[1]?.directoryId ?? '');
  await world.settle();
  expect(deletedDirectories(fixture).map((path) => world.disk.list(path))).toEqual(isRemoved ? [[]] : []);
  kill(fixture);
  await world.run(world.disk.removeDirectoryAsync('/b/t-0'));
  expect(await restart(fixture)).toBe(-1);
});

test.each([
  { left: 'an original', suffix: 'moved', lost: '/a/t-0/00000000000000000000.log' },
  { left: 'an unfinished copy', suffix: 'future', lost: '/a/t-0' },
])('$left does not hide the loss of $lost', async ({ suffix, lost }) => {
  const fixture = await filled('t');
  const { world } = fixture;
  kill(fixture);
  world.disk.makeDirectory(`/a/t-0.${'0'.repeat(32)}-${suffix}`);
  await world.run(world.disk.removeDirectoryAsync(lost));
  expect(await restart(fixture)).toBe(-1);
});

test('a full disk that rejects renames is still freed of an original', async () => {
  const { store, world } = await moved('t');
  world.disk.renameAsync = (from) => Promise.reject(new DiskError('ENOSPC', from, 'no space left'));
  store.moves.onAssigned({ topic: 't', partition: 0 }, store.directories()[1]?.directoryId ?? '');
  await world.settle();
  expect(world.disk.list('/a').filter((name) => name.startsWith('t-0'))).toEqual([]);
});

test('a deletion counts as a possible loss if the former disk could neither rename nor save', async () => {
  const fixture = await movedFromFullDisk('t');
  const { store, world } = fixture;
  const rename = world.disk.renameAsync.bind(world.disk);
  world.disk.renameAsync = (from, to) =>
    from.startsWith('/a/') ? Promise.reject(new DiskError('ENOSPC', from, 'no space left')) : rename(from, to);
  await world.run(store.delete('t', 0));
  await world.advance(1000);
  expect(await restart(fixture)).toBe(-1);
});

test('the original of a deleted log becomes a stray if the broker stops before it is renamed', async () => {
  const fixture = await moved('t');
  const { store, world } = fixture;
  const rename = world.disk.renameAsync.bind(world.disk);
  world.disk.renameAsync = (from, to) => (from.startsWith('/a/') ? new Promise(() => undefined) : rename(from, to));
  await world.run(store.delete('t', 0));
  world.disk.renameAsync = rename;
  expect(await restart(fixture)).toBe(epoch);
  expect(world.disk.list('/a').filter((name) => name.startsWith('t-0'))).toEqual([expect.stringMatching(/-stray$/)]);
});

test('a disk that hangs after a log has left it delays neither the deletion nor a new log', async () => {
  const fixture = await moved('t');
  const { store, world, config } = fixture;
  const rename = world.disk.renameAsync.bind(world.disk);
  world.disk.renameAsync = (from, to) => (from.startsWith('/a/') ? new Promise(() => undefined) : rename(from, to));
  await world.run(store.delete('t', 0));
  const directory = store.directories()[1]?.directoryId ?? '';
  const log = store.create({ topic: 't', topicId, partition: 0, directory, config });
  await fixture.put(log, ['new']);
  await world.run(log.flush());
  expect(world.disk.list('/b/t-0')).toContain('00000000000000000000.log');
});

test('a log that is deleted at any disk operation of its move back is not lost after a crash', () =>
  atEachStep(async (step) => {
    const fixture = await moved('t');
    const { store, world } = fixture;
    let started = 0;
    world.disk.fault = () => {
      if (started++ === step) queueMicrotask(() => void store.delete('t', 0));
      return undefined;
    };
    await world.run(store.moves.request({ topic: 't', partition: 0 }, '/a'));
    await world.advance(1000);
    world.disk.fault = undefined;
    expect(await restart(fixture)).toBe(epoch);
    return started > step;
  }));

/** Like `restart`, but first ends the operations that the killed process has in flight. */
async function crash(fixture: LogFixture): Promise<number> {
  const { world } = fixture;
  world.disk.killProcess();
  world.disk.fault = () => 'EIO';
  for (let round = 0; round < 50; round++) await world.flushMicrotasks();
  world.disk.fault = undefined;
  return restart(fixture);
}

test('no sequence of moves, deletions, checkpoints and crashes counts as a loss', async () => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = new SeededRandom(seed);
    const fixture = await moved('t');
    const { world, config } = fixture;
    const partition = { topic: 't', partition: 0 };
    for (let step = 0; step < 12; step++) {
      const { store } = fixture;
      const log = store.get('t', 0);
      const action = random.below(8);
      const isInA = log?.directoryId === store.directories()[0]?.directoryId;
      if (action === 0) void store.checkpoint();
      else if (action === 1) {
        expect(await crash(fixture), `seed ${seed}`).toBe(epoch);
        fixture.store.logDirs.forgetLostLog(partition);
        fixture.store.moves.start();
      } else if (log === undefined) {
        const created = store.create({ ...partition, topicId, config });
        await fixture.put(created, ['synced']);
        await world.run(created.flush());
      } else if (action <= 4) void store.moves.request(partition, isInA ? '/b' : '/a');
      else if (action === 5) store.moves.onAssigned(partition, log.directoryId);
      else store.delete('t', 0).catch(() => undefined);
      for (let turns = random.below(random.below(3) === 0 ? 200 : 25); turns > 0; turns--) {
        world.turn();
        await world.flushMicrotasks();
      }
    }
    expect(await crash(fixture), `seed ${seed}`).toBe(epoch);
  }
});
