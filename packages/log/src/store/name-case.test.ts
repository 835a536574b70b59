/** Tests logs whose names differ only in case. */
import { expect, test } from 'vitest';
import { LogFixture, topicId } from '../testing/log-fixture.ts';

function createVariant({ store, config }: LogFixture): ReturnType<LogFixture['log']> {
  return store.create({ topic: 'T', topicId, partition: 0, config });
}

test('a case-sensitive file system stores both logs', async () => {
  const fixture = await LogFixture.open();
  expect([fixture.log().path, createVariant(fixture).path]).toEqual(['/data/t-0', '/data/T-0']);
});

test('a file system that ignores case stores only the first log', async () => {
  const fixture = await LogFixture.open();
  await fixture.put(fixture.log(), ['a']);
  // The store recognizes such a file system by this spelling of its lock file.
  fixture.world.disk.open('/data/.LOCK', 'write').close();
  await fixture.restart();
  expect(() => createVariant(fixture)).toThrow('cannot store both T-0 and t-0');
  await fixture.world.run(fixture.store.delete('t', 0));
  expect(createVariant(fixture).path).toBe('/data/T-0');
});

test('a log whose path leads to the directory of a variant is rejected', async () => {
  const fixture = await LogFixture.open();
  await fixture.put(fixture.log(), ['a']);
  const { disk } = fixture.world;
  const stat = disk.stat.bind(disk);
  disk.stat = (path) => stat(path.toLowerCase());
  expect(() => createVariant(fixture)).toThrow('cannot store both T-0 and t-0');
});

test('a case-sensitive file system recreates a variant whose old directory still exists', async () => {
  const fixture = await LogFixture.open();
  await fixture.put(fixture.log(), ['a']);
  await fixture.put(createVariant(fixture), ['b']);
  const deleted = fixture.store.delete('T', 0);
  expect(createVariant(fixture).path).toBe('/data/T-0');
  await fixture.world.run(deleted);
});

test('a new log creates its directory only after that of a deleted variant has been renamed', async () => {
  const fixture = await LogFixture.open();
  const { world, store } = fixture;
  await fixture.put(fixture.log(), ['a']);
  world.disk.fault = (operation, path) => (operation === 'name' && path.startsWith('/data/t-0') ? 'ENOSPC' : undefined);
  const deleted = store.delete('t', 0);
  const log = createVariant(fixture);
  for (let i = 0; i < 20; i++) await world.flushMicrotasks();
  expect(world.disk.list('/data')).not.toContain('T-0');
  world.disk.fault = undefined;
  await world.advance(1000);
  await world.run(Promise.all([deleted, log.filesSettled()]));
  expect(world.disk.list('/data')).toContain('T-0');
});
