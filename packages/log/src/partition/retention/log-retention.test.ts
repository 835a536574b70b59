/** Tests the deletion of many segments at once. */
import { expect, test } from 'vitest';
import type { LogConfig } from '../../core/log-config.ts';
import { addHole } from '../../testing/holes.ts';
import { LogFixture } from '../../testing/log-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';

const count = 70;

async function expired(config: Partial<LogConfig> = {}) {
  const fixture = await LogFixture.open({ config: { segmentBytes: 100, fileDeleteDelayMs: 0 } });
  const { world } = fixture;
  const log = fixture.log();
  for (let i = 0; i < count; i++) await fixture.put(log, ['v'], { producerId: 1, producerEpoch: 0, baseSequence: i });
  log.updateHighWatermark(count);
  await world.run(log.flush());
  await world.advance(2000);
  log.reconfigure({ ...log.config, retentionMs: 1000, ...config });
  const files = (suffix: string): number => world.disk.list(log.path).filter((name) => name.endsWith(suffix)).length;
  return { fixture, world, log, files };
}

test('one retention run deletes all expired segments and their snapshots', async () => {
  const { world, log, files } = await expired();
  expect(await world.run(log.runRetention())).toBe(count);
  expect([log.logStartOffset, files('.log'), files('.snapshot')]).toEqual([count, 1, 1]);
});

test.for([false, true])('a sync does not wait for all deletions (tiered: %s)', async (remoteStorageEnable) => {
  const { fixture, world, log, files } = await expired({ remoteStorageEnable, retentionMs: -1 });
  log.incrementLogStartOffset(count - 1, 'DeleteRecords');
  log.reconfigure({ ...log.config, segmentBytes: 1000 });
  await fixture.put(log, ['live']);
  const deleted = log.runRetention();
  expect(await world.run(log.flush().then(() => files('.log')))).toBeGreaterThan(count / 4);
  expect(await world.run(deleted)).toBe(count - 1);
});

test.for<[string, (log: PartitionLog) => unknown]>([
  ['the retention is raised', (log) => log.reconfigure({ ...log.config, retentionMs: -1 })],
  ['the log closes', (log) => log.close()],
  ['the log is truncated', (log) => log.truncateTo(60)],
])('a deletion stops if %s', async ([, change]) => {
  const { world, log } = await expired();
  await world.run(Promise.all([log.runRetention(), change(log)]));
  expect(log.logStartOffset).toBe(16);
});

test('a run deletes no more than it first planned, because a new config can need another hold', async () => {
  const { world, log } = await expired({ retentionMs: -1 });
  log.incrementLogStartOffset(40, 'DeleteRecords');
  const deleted = log.runRetention();
  log.reconfigure({ ...log.config, retentionMs: 1000 });
  expect([await world.run(deleted), log.logStartOffset]).toEqual([40, 40]);
});

test('a later run takes over a deletion with its own hold', async () => {
  const { world, log } = await expired();
  await world.run(Promise.all([log.runRetention(), log.runRetention({ readUpTo: 20, maxBytes: Infinity })]));
  expect(log.logStartOffset).toBe(20);
});

test('retention deletes no slice while a move has paused the log', async () => {
  const { world, log } = await expired();
  expect(await world.run(log.whilePaused(() => log.runRetention()))).toBe(0);
});

test('a crash between two slices leaves no hole in a compacted log', async () => {
  const { fixture, world, log } = await expired({ cleanupPolicy: ['compact', 'delete'] });
  void log.runRetention();
  while (log.logStartOffset < 40) await world.flushMicrotasks();
  const reopened = await fixture.kill();
  expect([reopened.logEndOffset, reopened.losses.list()]).toEqual([count, []]);
});

test('retention ends the loss of a segment that precedes an expired one', async () => {
  const { world, log } = await expired();
  addHole(log, { from: 1, to: 2 });
  await world.run(log.runRetention());
  expect(log.losses.list()).toEqual([]);
});
