/** Tests the placement of new logs in log directories. */
import { DiskError, must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { LogFixture } from '../testing/log-fixture.ts';

const directories = ['/a', '/b', '/c'];

function placeOf(fixture: LogFixture, partition: number): string | undefined {
  return fixture.log(partition).path.split('/')[1];
}

test('a new log is placed in the directory with the fewest logs, also after deletions and restarts', async () => {
  const fixture = await LogFixture.open({ directories });
  expect([0, 1, 2, 3].map((partition) => placeOf(fixture, partition))).toEqual(['a', 'b', 'c', 'a']);
  await fixture.world.run(fixture.store.delete('t', 1));
  expect(placeOf(fixture, 4)).toBe('b');
  await fixture.restart();
  expect([5, 6, 7].map((partition) => placeOf(fixture, partition))).toEqual(['b', 'c', 'a']);
});

test('a cordoned directory receives new logs only if all directories are cordoned', async () => {
  const fixture = await LogFixture.open({ directories });
  expect(fixture.store.logDirs.cordon(['/a', '/b'])).toBe(true);
  expect(fixture.store.logDirs.cordon(['/a', '/b'])).toBe(false);
  expect(fixture.store.directories().map(({ cordoned }) => cordoned)).toEqual([true, true, false]);
  expect([0, 1].map((partition) => placeOf(fixture, partition))).toEqual(['c', 'c']);
  fixture.store.logDirs.cordon(['*']);
  expect([2, 3].map((partition) => placeOf(fixture, partition))).toEqual(['a', 'b']);
});

test('no log is still being recovered after the store has opened with a failed directory', async () => {
  const fixture = await LogFixture.open();
  const { world } = fixture;
  for (let partition = 0; partition < 10; partition++) await fixture.put(fixture.log(partition), ['a']);
  const paths: string[] = [];
  world.disk.fault = (operation, path) => {
    paths.push(path);
    return operation === 'read' && path.startsWith('/data/t-1/') ? 'EIO' : undefined;
  };
  world.disk.killProcess();
  await fixture.openStore();
  expect(fixture.store.directories()).toMatchObject([{ offline: true }]);
  paths.length = 0;
  await world.settle();
  expect(paths).toEqual([]);
});

test('spare space is reported only for the online directories that can hold replicas', async () => {
  const fixture = await LogFixture.open({ directories, explicitOnly: ['/c'], store: { minFreeSpace: ['1'] } });
  const { logDirs } = fixture.store;
  must(logDirs.all[0]).onDiskError(new DiskError('EIO', '/a'), 'reading');
  expect(logDirs.spareSpace()).toMatchObject([{ directoryId: logDirs.all[1]?.directoryId }]);
});
