/** Checkpoint entries are keyed by partition name. These tests check that a new log does not inherit old entries. */
import { expect, test } from 'vitest';
import type { PartitionLog } from '../partition/partition-log.ts';
import { LogFixture, topicId } from '../testing/log-fixture.ts';

async function fillAndEmpty(fixture: LogFixture, log: PartitionLog): Promise<void> {
  await fixture.put(log, ['a', 'b', 'c']);
  log.updateHighWatermark(3);
  log.incrementLogStartOffset(3, 'DeleteRecords');
}

async function offsetsAfterKill(fixture: LogFixture, log: PartitionLog): Promise<number[]> {
  await fixture.put(log, ['d']);
  const { logStartOffset, highWatermark, logEndOffset } = await fixture.kill();
  return [logStartOffset, highWatermark, logEndOffset];
}

test('a log that returns to a directory after a restart does not inherit its earlier offsets', async () => {
  const fixture = await LogFixture.open({ directories: ['/a', '/b'] });
  const { world, config } = fixture;
  const [a = '', b = ''] = fixture.store.directories().map(({ directoryId }) => directoryId);
  const create = (directory: string, partition = 0): PartitionLog =>
    fixture.store.create({ topic: 't', topicId, partition, config, directory });
  // The additional logs make this directory the last one to finish loading.
  for (let partition = 1; partition < 10; partition++) create(b, partition);
  await fillAndEmpty(fixture, create(b));
  await world.run(fixture.store.checkpoint());
  await world.run(fixture.store.delete('t', 0));
  create(a);
  await fixture.kill();
  await world.run(fixture.store.delete('t', 0));
  expect(await offsetsAfterKill(fixture, create(b))).toEqual([0, 0, 1]);
});

test('a log that is deleted during a checkpoint leaves no offsets for a recreated log', async () => {
  const fixture = await LogFixture.open();
  // After a restart, the first checkpoint rewrites every file.
  await fixture.restart();
  const { world, store } = fixture;
  await world.run(store.delete('t', 0));
  await fillAndEmpty(fixture, fixture.log());
  const saved = store.checkpoint();
  const rename = world.disk.rename.bind(world.disk);
  let deleted: Promise<void> | undefined;
  world.disk.rename = (from, to) => {
    rename(from, to);
    if (from.endsWith('.next')) deleted ??= store.delete('t', 0);
  };
  await world.run(saved.then(() => deleted));
  expect(store.get('t', 0)).toBeUndefined();
  expect(await offsetsAfterKill(fixture, fixture.log())).toEqual([0, 0, 1]);
});
