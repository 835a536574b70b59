/** Changes a log while it saves its snapshots and summaries, or while one of its disk operations fails. */
import { assert, Chunks, metadataTopic, metadataTopicId, must } from '@tidelog/base';
import { delayNext } from '@tidelog/base/testing';
import { expect, test, vi } from 'vitest';
import type { LogConfig } from '../../core/log-config.ts';
import { decodeSnapshot } from '../../core/producers/producer-snapshot.ts';
import { offsetName } from '../../core/segment-names.ts';
import { FileQueue } from '../../segment/file-queue.ts';
import { Segment } from '../../segment/segment.ts';
import { batch, LogFixture, readAll } from '../../testing/log-fixture.ts';
import { atEachStep } from '../../testing/test-world.ts';
import { LogSalvage, salvagedName } from '../recovery/log-salvage.ts';

const value = 'x'.repeat(1000);

/** Returns a log with one synced batch of producer 1. One batch is enough to make a segment checkpoint due. */
async function setUp(config: Partial<LogConfig> = {}) {
  const fixture = await LogFixture.open({
    config: { segmentBytes: 8000, indexIntervalBytes: 1, fileDeleteDelayMs: 0, ...config },
    syncsPerDirectory: true,
  });
  const { world, store } = fixture;
  const log = fixture.log();
  const produce = (producerId: number): Promise<void> => {
    const records = [{ key: Buffer.of(producerId), value: Buffer.from(value), timestamp: world.clock.wall() }];
    const outcome = fixture.append(log, batch([], { records, producerId, producerEpoch: 0, baseSequence: 0 }));
    expect(outcome.kind).toBe('accepted');
    return log.written();
  };
  const roll = (): Promise<void> => {
    log.roll();
    return log.flush();
  };
  const pathOf = (offset: number, suffix: string): string => `${log.path}/${offsetName(offset)}${suffix}`;
  const producersAt = (offset: number) =>
    decodeSnapshot(world.disk.readFile(pathOf(offset, '.snapshot')))?.map(({ producerId }) => producerId);
  const settle = async (): Promise<void> => {
    for (let i = 0; i < 5; i++) await world.settle();
  };
  await world.run(produce(1).then(() => log.flush()));
  return { fixture, world, disk: world.disk, store, log, produce, roll, pathOf, producersAt, settle };
}

test('a producer snapshot that is saved during a directory sync is durable after the next flush', async () => {
  const { world, disk, log, produce, producersAt, settle } = await setUp();
  disk.fault = (_, path) => (path.endsWith('.snapshot') ? 'ENOSPC' : undefined);
  const resume = delayNext(disk, 'syncDirectory');
  log.roll();
  await world.run(produce(2));
  await settle();
  disk.fault = undefined;
  await world.advance(1000);
  resume();
  await world.run(produce(3).then(() => log.flush()));
  disk.crash(world.random, 0);
  expect(producersAt(1)).toEqual([1]);
});

test('a producer snapshot that fails after a truncation does not overwrite its successor', () =>
  atEachStep(async (step) => {
    const { world, disk, log, produce, roll, producersAt, settle } = await setUp();
    const hasChanged = await world.interleave(step, roll, async () => {
      await log.truncateTo(0);
      await produce(2);
      log.roll();
      disk.fault = (_, path) => {
        if (!path.endsWith('.snapshot')) return undefined;
        disk.fault = undefined;
        return 'ENOSPC';
      };
    });
    await world.advance(1000);
    await settle();
    expect(producersAt(1)).toEqual([hasChanged ? 2 : 1]);
    return hasChanged;
  }));

test('a flush waits for the summary of a segment that was rolled during the previous sync', async () => {
  const { world, disk, log, produce, roll, pathOf } = await setUp();
  await world.run(produce(2));
  const rollAndCheck = (): Promise<void> => roll().then(() => expect(disk.stat(pathOf(0, '.summary'))).toBeDefined());
  expect(await world.interleave(0, () => log.flush(), rollAndCheck)).toBe(true);
});

test('a salvage keeps the segments that the backup replaces if the store closes first', async () => {
  const { fixture, world, disk, log, produce, roll, pathOf, settle } = await setUp({
    cleanupPolicy: ['compact'],
    keepsWholeLog: true,
  });
  for (const producerId of [2, 3]) await world.run(roll().then(() => produce(producerId)));
  const { bytes } = await readAll(world, log);
  async function* read(): AsyncGenerator<Chunks> {
    yield Chunks.of(bytes);
  }
  disk.remove(pathOf(0, '.log'));
  const incomplete = await fixture.restart();
  const resume = delayNext(incomplete, 'close');
  const backup = { neededFrom: 0, endOffset: 3, lastEpoch: 0, lostObjects: [], read };
  const salvaged = fixture.store.salvage(incomplete, backup);
  await settle();
  await world.run(fixture.store.close({ brokerEpoch: 1 }));
  resume();
  await world.run(salvaged);
  expect(disk.stat(pathOf(1, '.log'))).toBeDefined();
});

test('a segment checkpoint does not summarize indexes that are being rebuilt', async () => {
  const { fixture, world, disk, produce, pathOf, settle } = await setUp();
  await world.run(produce(2));
  const log = await fixture.restart();
  disk.flipBit(pathOf(0, '.index'), { position: 7, bit: 0 });
  await fixture.put(log, [value]);
  // The read finds the corruption, and the rebuild waits for the next event loop iteration.
  await log.read({ offset: 1, maxBytes: 1, minOneBatch: true, upTo: 2 });
  const begun = log.beginSegmentCheckpoint();
  await world.flushMicrotasks();
  expect(await world.run(begun)).toBeUndefined();
  await settle();
  expect(fixture.store.stats.indexRebuilds).toBe(1);
});

test.each(['opens the summary', 'syncs the directory'])(
  'a roll supersedes a segment checkpoint that %s',
  async (phase) => {
    const { world, disk, log, produce, roll, pathOf, settle } = await setUp();
    const finish = must(await world.run(log.beginSegmentCheckpoint()));
    const resume =
      phase === 'opens the summary' ? delayNext(FileQueue.prototype, 'run') : delayNext(disk, 'syncDirectory');
    const finished = finish();
    await settle();
    await world.run(produce(2).then(roll));
    const summary = Buffer.from(disk.readFile(pathOf(0, '.summary')));
    resume();
    await world.run(finished);
    expect(disk.readFile(pathOf(0, '.summary'))).toEqual(summary);
    expect(await world.run(log.beginSegmentCheckpoint())).toBeUndefined();
  },
);

test('a segment checkpoint keeps the previous producer snapshot if a truncation removes its own', async () => {
  const { world, disk, log, produce, producersAt, settle } = await setUp();
  await world.run(log.beginSegmentCheckpoint().then((finish) => must(finish)()));
  await world.run(Promise.all([produce(2), produce(3)]));
  const finish = must(await world.run(log.beginSegmentCheckpoint()));
  const endSync = delayNext(disk, 'syncDirectory');
  const finished = finish();
  await settle();
  const endListing = delayNext(FileQueue.prototype, 'run');
  endSync();
  await settle();
  await world.run(log.truncateTo(2));
  endListing();
  await world.run(finished);
  expect(producersAt(1)).toEqual([1]);
});

test('a summary does not count for a segment that is truncated while it is being saved', async () => {
  const { world, log, produce } = await setUp();
  const position = log.sizeInBytes;
  await world.run(produce(2));
  using summarize = vi.spyOn(Segment.prototype, 'summarize');
  await world.run(log.beginSegmentCheckpoint());
  const [segment] = summarize.mock.contexts;
  assert(segment instanceof Segment, 'no segment was summarized');
  const truncate = await world.run(segment.prepareTruncation(position, 1, await segment.indexes.read()));
  await world.interleave(0, () => segment.saveIndexes(), truncate);
  expect(segment.unsummarizedBytes).toBe(position);
});

test('an upload fails if retention deletes a segment that the rebuild of its producer snapshot needs', async () => {
  const { world, disk, log, produce, roll, pathOf, settle } = await setUp();
  await world.run(roll());
  await world.run(produce(2).then(roll));
  log.updateHighWatermark(2);
  for (const offset of [1, 2]) disk.remove(pathOf(offset, '.snapshot'));
  const resume = delayNext(disk, 'listAsync');
  const snapshot = must(log.tier.segmentsBetween(1, 2)[0]).producerSnapshot();
  await settle();
  log.incrementLogStartOffset(1, 'test');
  void log.runRetention();
  await settle();
  expect(log.segmentCount).toBe(2);
  resume();
  await expect(world.run(snapshot)).rejects.toMatchObject({ code: 'ENOENT' });
});

test('a truncation does not wait for free space after the deletion of its log', async () => {
  const { fixture, world, disk, store, log } = await setUp();
  await world.run(store.checkpoint());
  disk.fault = (_, path) => (path.includes('offset-checkpoint') ? 'ENOSPC' : undefined);
  await world.interleave(
    0,
    () => log.truncateTo(0),
    () => void store.delete('t', 0),
  );
  expect(fixture.warnings.join()).not.toContain('truncation is delayed');
});

test('a rollback whose sync fails after its log has closed leaves the directory online', async () => {
  const { fixture, world, disk, store } = await setUp();
  // For any other log, the journal takes the directory offline after a failed sync.
  const log = store.create({ topic: metadataTopic, topicId: metadataTopicId, partition: 0, config: fixture.config });
  await fixture.put(log, [value]);
  await world.run(log.flush());
  const failed: string[] = [];
  disk.fault = (operation) => {
    if (operation !== 'write' && operation !== 'sync') return undefined;
    failed.push(operation);
    return 'ENOSPC';
  };
  // The failed write leaves a whole batch in the file.
  for (let i = 0; i < 3; i++) fixture.append(log, batch([value]));
  await world.interleave(
    0,
    () => log.written(),
    () => log.abandon(),
  );
  expect([failed, store.logDirs.all[0]?.offline]).toEqual([['write', 'sync'], undefined]);
});

test('a committed salvage is left to the next startup if the store closes first', async () => {
  const { fixture, world, disk, store, log, pathOf, settle } = await setUp();
  disk.flipBit(pathOf(0, '.log'), { position: 100, bit: 0 });
  const resume = delayNext(LogSalvage.prototype, 'commit');
  const salvaged = store.salvage(log);
  await settle();
  await world.run(store.close({ brokerEpoch: 1 }));
  resume();
  await world.run(salvaged);
  expect(disk.list(log.path)).toContain(salvagedName);
  await fixture.openStore();
  expect(disk.list(log.path)).not.toContain(salvagedName);
});

test.each(['log', 'offset'])('a read that fails after the deletion of its %s is out of range', async (deleted) => {
  const { fixture, world, disk } = await setUp();
  const log = await fixture.restart();
  log.updateHighWatermark(1);
  disk.fault = (operation, path) => (operation === 'open' && path.endsWith('.log') ? 'EIO' : undefined);
  await world.interleave(
    0,
    async () =>
      expect((await log.read({ offset: 0, maxBytes: 1, minOneBatch: true, upTo: 1 })).kind).toBe('outOfRange'),
    () => (deleted === 'log' ? fixture.store.delete('t', 0) : log.incrementLogStartOffset(1, 'test')),
  );
  expect(log.offline).toBeUndefined();
});
