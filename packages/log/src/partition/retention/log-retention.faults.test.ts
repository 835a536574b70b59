/** Tests retention on a disk that is temporarily full. */
import { DiskError } from '@tidelog/base';
import { expect, test } from 'vitest';
import { LogFixture } from '../../testing/log-fixture.ts';

const config = { segmentBytes: 100, retentionMs: -1 };
const producer = { producerId: 5, producerEpoch: 0, baseSequence: 0 };

test('the next retention run deletes a segment whose rename failed, leaving no gap after a restart', async () => {
  const fixture = await LogFixture.open({ config });
  const { world } = fixture;
  const log = fixture.log();
  for (const value of ['a', 'b', 'c']) await fixture.put(log, [value]);
  log.updateHighWatermark(3);
  await world.run(log.flush());
  log.incrementLogStartOffset(1, 'DeleteRecords');
  world.disk.fault = (operation) => (operation === 'name' ? 'ENOSPC' : undefined);
  await world.run(log.runRetention());
  world.disk.fault = undefined;
  log.incrementLogStartOffset(2, 'DeleteRecords');
  await world.run(log.runRetention());
  expect((await fixture.restart()).logStartOffset).toBe(2);
});

test('a producer snapshot that failed on a full disk is saved once space is available', async () => {
  const fixture = await LogFixture.open({ config });
  const { world } = fixture;
  const log = fixture.log();
  await fixture.put(log, ['once'], producer);
  world.disk.fault = (operation, path) => (operation === 'write' && path.endsWith('.snapshot') ? 'ENOSPC' : undefined);
  await fixture.put(log, ['other']);
  await world.settle();
  log.updateHighWatermark(2);
  log.incrementLogStartOffset(1, 'DeleteRecords');
  expect(await world.run(log.runRetention())).toBe(1);
  world.disk.fault = undefined;
  await world.advance(1000);
  expect(await fixture.put(await fixture.kill(), ['once'], producer)).toMatchObject({
    kind: 'duplicate',
    firstOffset: 0,
  });
});

// The second case documents a known limitation: the producer's retry is appended as a duplicate. On a full disk,
// retention cannot wait for the producer snapshot to be written, because it would then never free any space.
test.each([
  { killedAfterMs: 62_000, repetition: 'duplicate' },
  { killedAfterMs: 59_000, repetition: 'accepted' },
])('after retention on a full disk and a crash at $killedAfterMs ms, a retry is $repetition', async (expected) => {
  const fixture = await LogFixture.open({ config: { ...config, fileDeleteDelayMs: 60_000 } });
  const { world } = fixture;
  const log = fixture.log();
  await fixture.put(log, ['once'], producer);
  await world.settle();
  await fixture.put(log, ['other']);
  world.disk.capacityBytes = world.disk.usedBytes();
  await world.settle();
  log.updateHighWatermark(2);
  log.incrementLogStartOffset(1, 'DeleteRecords');
  expect(await world.run(log.runRetention())).toBe(1);
  for (let ms = 0; ms < expected.killedAfterMs; ms += 1000) await world.advance(1000);
  world.disk.capacityBytes = Infinity;
  expect((await fixture.put(await fixture.kill(), ['once'], producer)).kind).toBe(expected.repetition);
});

/** Creates one expired segment per value on a full disk. */
async function tooOld(values: readonly string[], lastBy?: typeof producer) {
  const fixture = await LogFixture.open({ config: { ...config, retentionMs: 1000 } });
  const { world } = fixture;
  const log = fixture.log();
  for (const value of values) await fixture.put(log, [value], value === values.at(-1) ? lastBy : undefined);
  log.updateHighWatermark(values.length);
  await world.run(log.flush());
  await world.settle();
  await world.advance(2000);
  world.disk.capacityBytes = world.disk.usedBytes();
  const retain = (): Promise<number> => world.run(log.runRetention());
  return { fixture, world, retain };
}

test('on a full disk, an expired active segment is deleted once the producer snapshot fits', async () => {
  const { fixture, world, retain } = await tooOld(['a', 'b', 'once'], producer);
  expect(await retain()).toBe(2);
  await world.advance(70_000);
  expect(await retain()).toBe(1);
  world.disk.capacityBytes = Infinity;
  expect((await fixture.put(await fixture.kill(), ['once'], producer)).kind).toBe('duplicate');
});

test('on a full disk, the only segment is deleted if it has expired and has no producers', async () => {
  const { retain } = await tooOld(['a']);
  expect(await retain()).toBe(1);
});

test('retention deletes the older segments even if it cannot roll the active segment', async () => {
  const { world, retain } = await tooOld(['a', 'b', 'c']);
  const segments = (): string[] => world.disk.list('/data/t-0').filter((name) => name.endsWith('.log'));
  world.disk.fault = (_, path) => (path.endsWith('00003.log') ? 'ENOSPC' : undefined);
  await retain();
  expect(segments()).toEqual(['00000000000000000002.log']);
  world.disk.fault = undefined;
  await world.advance(1000);
  expect(segments()).toEqual(['00000000000000000003.log']);
});

test('a full truncation during retention of all segments leaves an active segment', async () => {
  const { fixture, world, retain } = await tooOld(['a', 'b', 'c']);
  world.disk.capacityBytes = Infinity;
  const log = fixture.log();
  const deleted = log.runRetention();
  await world.run(Promise.all([deleted, log.truncateFullyAndStartAt(50)]));
  expect(await retain()).toBe(0);
  expect(await fixture.put(log, ['d'])).toMatchObject({ kind: 'accepted', firstOffset: 50 });
});

test.each([
  { disk: 'gains space from any removal', staysFull: false, start: 2 },
  { disk: 'stays full', staysFull: true, start: 0 },
])('a crash after retention leaves no hole in a compacted log if the disk $disk', async ({ staysFull, start }) => {
  const fixture = await LogFixture.open({ config });
  const { world } = fixture;
  const { disk } = world;
  const log = fixture.log();
  for (const value of ['a', 'b', 'c']) await fixture.put(log, [value]);
  log.updateHighWatermark(3);
  await world.run(log.flush());
  await world.run(fixture.store.checkpoint());
  log.reconfigure({ ...log.config, cleanupPolicy: ['compact', 'delete'], retentionBytes: 1 });
  const usedBytes = disk.usedBytes();
  const isFull = (): boolean => staysFull || disk.usedBytes() >= usedBytes;
  const rename = disk.rename.bind(disk);
  disk.fault = (operation) => (operation === 'open' && isFull() ? 'ENOSPC' : undefined);
  disk.rename = (from, to) => {
    if (isFull()) throw new DiskError('ENOSPC', to);
    rename(from, to);
  };
  await world.run(log.runRetention());
  disk.fault = undefined;
  disk.rename = rename;
  disk.capacityBytes = disk.usedBytes();
  const reopened = await fixture.kill();
  expect([reopened.logStartOffset, reopened.logEndOffset, reopened.losses.list()]).toEqual([start, 3, []]);
});
