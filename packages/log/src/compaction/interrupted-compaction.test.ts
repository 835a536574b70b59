/** Tests interrupted compactions, and the removal of their files at startup. */
import { expect, test, vi } from 'vitest';
import { LogFixture } from '../testing/log-fixture.ts';

test('the index of a discarded cleaned segment never replaces the index of the original segment', async () => {
  const fixture = await LogFixture.open();
  const { disk } = fixture.world;
  await fixture.put(fixture.log(), ['a']);
  await fixture.restart();
  const base = '/data/t-0/00000000000000000000';
  const before = disk.readFile(`${base}.timeindex`);
  disk.replaceFile(`${base}.log.cleaned`, Buffer.alloc(0));
  disk.replaceFile(`${base}.timeindex.swap`, Buffer.alloc(0));
  await fixture.world.run(fixture.store.close({ brokerEpoch: 7 }));
  const remove = disk.remove.bind(disk);
  disk.remove = (path) => {
    remove(path);
    if (path.endsWith('.cleaned')) throw new Error('killed');
  };
  await expect(fixture.openStore()).rejects.toThrow('killed');
  disk.remove = remove;
  expect(disk.stat(`${base}.timeindex.swap`)).toBeUndefined();
  expect(disk.readFile(`${base}.timeindex`)).toEqual(before);
});

test('startup completes the swap of a large segment without reading it at once', async () => {
  const fixture = await LogFixture.open();
  const { disk } = fixture.world;
  const log = fixture.log();
  for (const size of [100_000, 30_000, 30_000, 30_000]) {
    await fixture.put(log, ['v'.repeat(size)]);
    log.roll();
  }
  const paths = log.segments().map(({ path }) => path);
  await fixture.world.run(fixture.store.close({ brokerEpoch: 1 }));
  const swap = `${paths[0]}.swap`;
  disk.replaceFile(swap, Buffer.concat(paths.map((path) => disk.readFile(path))));
  const readFile = vi.spyOn(disk, 'readFile');
  await fixture.openStore();
  expect(readFile).not.toHaveBeenCalledWith(swap);
  expect(fixture.log().segments()).toMatchObject([{ baseOffset: 0 }, { baseOffset: 4 }]);
});

test('a cleaning does not skip an unreadable segment that retention has not deleted', async () => {
  const fixture = await LogFixture.open({ config: { cleanupPolicy: ['compact'], segmentBytes: 100 } });
  const { world, store } = fixture;
  const log = fixture.log();
  const records = [{ key: Buffer.from('k'), value: Buffer.from('v'), timestamp: world.clock.wall() }];
  for (let i = 0; i < 3; i++) await fixture.put(log, [], { records });
  await world.run(log.flush());
  log.updateHighWatermark(3);
  world.disk.fault = (operation, path) => (operation === 'read' && path.endsWith('1.log') ? 'ENOENT' : undefined);
  expect(await world.run(store.cleaner.cleanFilthiest())).toBe(false);
});
