/** Tests that recovery reads only what was written after the last segment checkpoint, and needs no free space. */
import { Chunks, must } from '@tidelog/base';
import { buildEndTxnMarker } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LogFixture } from '../testing/log-fixture.ts';
import type { PartitionLog } from './partition-log.ts';

const producer = { producerId: 5, producerEpoch: 0 };

/** With this segment size, a log is checkpointed after 10,000 bytes. */
function open(): Promise<LogFixture> {
  const config = { segmentBytes: 80_000, indexIntervalBytes: 1000 };
  return LogFixture.open({ config, store: { transactionVerification: false } });
}

async function fill(fixture: LogFixture, log: PartitionLog, batches = 12, bytes = 1000): Promise<void> {
  for (let i = 0; i < batches; i++) await fixture.put(log, ['x'.repeat(bytes)]);
}

const checkpoint = (fixture: LogFixture): Promise<void> => fixture.world.run(fixture.store.checkpointSegments());

/** Corrupts the first batch. A recovery that reads it takes the log offline or truncates it. */
function corruptFirstBatch({ world }: LogFixture, log: PartitionLog): void {
  world.disk.flipBit(`${log.path}/00000000000000000000.log`, { position: 64, bit: 0 });
}

test.each(['kill', 'crash'] as const)('recovery skips the checkpointed batches after a %s', async (failure) => {
  const fixture = await open();
  const log = fixture.log();
  await fixture.put(log, ['aborted'], { ...producer, baseSequence: 0, isTransactional: true });
  const marker = buildEndTxnMarker({ ...producer, coordinatorEpoch: 0, committed: false, timestamp: 1 });
  fixture.append(log, Chunks.of(marker), { origin: 'coordinator' });
  await fixture.put(log, ['open'], { ...producer, baseSequence: 1, isTransactional: true });
  await fill(fixture, log);
  await checkpoint(fixture);
  fixture.leaderEpoch = 1;
  await fill(fixture, log, 2);
  await fixture.world.run(log.flush());
  corruptFirstBatch(fixture, log);
  const again = await fixture[failure]();
  expect([again.offline, again.logEndOffset, fixture.warnings]).toEqual([undefined, 17, []]);
  expect(again.abortedTransactions({ from: 0, to: 17 })).toEqual([{ producerId: 5, firstOffset: 0 }]);
  expect(again.producers.describe()).toMatchObject([{ lastSequence: 1, currentTxnStartOffset: 2 }]);
  expect(again.endOffsetForEpoch(0)).toEqual({ epoch: 0, endOffset: 15 });
  const read = again.read({ offset: 0, maxBytes: 1000, minOneBatch: true, upTo: 17 });
  expect(await fixture.world.run(Promise.resolve(read))).toMatchObject({ kind: 'error' });
});

test.each(['kill', 'restart'] as const)('recovery skips the batches from before an earlier %s', async (stop) => {
  const fixture = await open();
  await fill(fixture, fixture.log(), 100);
  const log = await fixture[stop]();
  for (const { path } of log.segments()) fixture.world.disk.flipBit(path, { position: 64, bit: 0 });
  const again = await fixture.crash();
  expect([again.offline, again.logEndOffset, again.segmentCount]).toEqual([undefined, 100, 2]);
});

test('the previous checkpoint stays usable until the new recovery point is saved', async () => {
  const fixture = await open();
  const { disk } = fixture.world;
  const log = fixture.log();
  await fill(fixture, log);
  await checkpoint(fixture);
  await fill(fixture, log);
  let hasCrashed = false;
  disk.fault = (_, path) => {
    hasCrashed ||= path.includes('recovery-point');
    return hasCrashed ? 'EIO' : undefined;
  };
  await checkpoint(fixture);
  disk.fault = undefined;
  corruptFirstBatch(fixture, log);
  const again = await fixture.kill();
  expect([again.offline, again.logEndOffset]).toEqual([undefined, 24]);
});

test('a checkpoint removes the snapshots of earlier checkpoints, but not those at the start of a segment', async () => {
  const fixture = await open();
  const log = fixture.log();
  for (let round = 0; round < 3; round++) {
    await fill(fixture, log, 40);
    await checkpoint(fixture);
  }
  const snapshots = fixture.world.disk.list(log.path).filter((name) => name.endsWith('.snapshot'));
  expect(snapshots.map((name) => parseInt(name, 10))).toEqual([log.segments()[1]?.baseOffset, 120]);
});

test('a truncation does not load a snapshot that a checkpoint is removing', async () => {
  const fixture = await open();
  const { world } = fixture;
  const { disk } = world;
  const log = fixture.log();
  await fixture.put(log, ['kept'], { ...producer, baseSequence: 0 });
  await fill(fixture, log);
  await checkpoint(fixture);
  await fixture.put(log, ['truncated'], { ...producer, baseSequence: 1 });
  await fill(fixture, log);
  log.updateHighWatermark(log.logEndOffset);
  // The removal is slow, and takes effect at the worst time: when the file has been listed and is about to be read.
  const snapshot = `${log.path}/00000000000000000013.snapshot`;
  const removal = Promise.withResolvers<undefined>();
  const removeAsync = disk.removeAsync.bind(disk);
  disk.removeAsync = (path) => {
    if (path !== snapshot) return removeAsync(path);
    removal.resolve(undefined);
    return world.withDiskLatency(1000, () => removeAsync(path));
  };
  disk.fault = (operation, path) => void (operation === 'read' && path === snapshot && disk.remove(path));
  const checkpointed = fixture.store.checkpointSegments();
  await world.run(removal.promise);
  const truncated = log.truncateTo(13);
  for (let i = 0; i < 10; i++) await world.advance(200);
  await world.run(Promise.all([checkpointed, truncated]));
  expect([log.offline, log.logEndOffset]).toEqual([undefined, 13]);
  expect(log.producers.describe()).toMatchObject([{ producerId: 5, lastSequence: 0 }]);
});

test('recovery reads the whole segment if an index does not match the checkpoint', async () => {
  const fixture = await open();
  const log = fixture.log();
  await fill(fixture, log);
  await checkpoint(fixture);
  fixture.world.disk.flipBit(`${log.path}/00000000000000000000.index`, { position: 7, bit: 0 });
  corruptFirstBatch(fixture, log);
  expect((await fixture.kill()).offline?.message).toContain('invalid CRC');
});

test('a checkpoint from before a truncation is not used after the segment has grown again', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 80_000, indexIntervalBytes: 80_000 } });
  const { world } = fixture;
  let log = fixture.log();
  await fill(fixture, log);
  await checkpoint(fixture);
  await world.run(log.truncateTo(2));
  // The truncation reaches the disk, but the new segment does not.
  world.disk.remove(`${log.path}/00000000000000000002.log`);
  log = await fixture.kill();
  await fill(fixture, log, 20, 777);
  await world.run(log.flush());
  await world.run(fixture.store.checkpoint());
  log = await fixture.kill();
  expect([log.offline, log.logEndOffset]).toEqual([undefined, 22]);
});

test.each(['bytes', 'inodes'])('a log recovers and applies retention on a disk without free %s', async (resource) => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 3000, retentionMs: 1000, fileDeleteDelayMs: 0 } });
  const { world } = fixture;
  const { disk } = world;
  let log = fixture.log();
  await fixture.put(log, ['first'], { ...producer, baseSequence: 0 });
  await fill(fixture, log);
  await world.settle();
  for (const name of disk.list(log.path)) if (/snapshot|index/.test(name)) disk.remove(`${log.path}/${name}`);
  disk.fault = (operation, path) => {
    const needsInode = operation === 'open' && disk.stat(path) === undefined;
    return (resource === 'bytes' ? operation === 'write' : needsInode) ? 'ENOSPC' : undefined;
  };
  log = await fixture.kill();
  expect([log.offline, log.logEndOffset]).toEqual([undefined, 13]);
  log.updateHighWatermark(13);
  await world.advance(2000);
  await world.run(fixture.store.runRetention());
  expect(log.segmentCount).toBe(1);
  disk.fault = undefined;
  await world.advance(2000);
  await world.run(log.flush());
  log = await fixture.crash();
  expect(log.producers.describe()).toMatchObject([{ producerId: 5, lastSequence: 0 }]);
});

test('a full disk does not keep an outdated cleaner checkpoint or take the directory offline', async () => {
  const fixture = await open();
  const { disk } = fixture.world;
  await fill(fixture, fixture.log(), 2);
  disk.replaceFile('/data/cleaner-offset-checkpoint', Buffer.from('0\n1\nt 0 50\n'));
  disk.fault = (operation) => (operation === 'write' ? 'ENOSPC' : undefined);
  const log = await fixture.kill();
  expect([log.offline, log.cleanPoint, disk.stat('/data/cleaner-offset-checkpoint')]).toEqual([
    undefined,
    2,
    undefined,
  ]);
});

test('bytes that are appended during a checkpoint count toward the next one', async () => {
  const fixture = await open();
  const { world } = fixture;
  const log = fixture.log();
  await fill(fixture, log);
  const finish = must(await world.run(log.beginSegmentCheckpoint()));
  await fill(fixture, log);
  await world.run(finish());
  expect(await world.run(log.beginSegmentCheckpoint())).toBeDefined();
});

test('a checkpoint writes no file while a move has paused the log', async () => {
  const fixture = await open();
  const { world } = fixture;
  const log = fixture.log();
  await fill(fixture, log);
  await log.whilePaused(async () => {
    const files = world.disk.list(log.path);
    void log.beginSegmentCheckpoint();
    await world.settle();
    expect(world.disk.list(log.path)).toEqual(files);
  });
});
