/** Tests crashes and power failures after the log start offset changes but before all files reflect the change. */
import { Chunks } from '@tidelog/base';
import { buildEndTxnMarker } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { batch, LogFixture } from '../../testing/log-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';

const transactional = { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true };

async function replicate(fixture: LogFixture, log: PartitionLog, records: Chunks): Promise<void> {
  expect(fixture.append(log, records, { origin: 'replication', leaderEpoch: 9 }).kind).toBe('accepted');
  await fixture.write();
}

async function makeDurable({ world, store }: LogFixture, log: PartitionLog): Promise<void> {
  await world.run(log.flush());
  await world.run(store.checkpoint());
}

/**
 * Lets the first `operations` file operations succeed and fails all later ones. The returned function removes the fault
 * and returns true if any operation failed.
 */
function dieAfter({ world }: LogFixture, operations: number): () => boolean {
  let count = 0;
  world.disk.fault = () => (count++ >= operations ? 'EIO' : undefined);
  return () => {
    world.disk.fault = undefined;
    return count > operations;
  };
}

/**
 * Creates a follower log restarted at offset 2, and a function that appends the leader's batch with offsets 1 and 2.
 */
async function restartedFollower(): Promise<{ fixture: LogFixture; appendAcrossStart: () => string }> {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: false } });
  const log = fixture.log();
  await replicate(fixture, log, batch(['a', 'b'], { partitionLeaderEpoch: 0 }));
  await makeDurable(fixture, log);
  await fixture.world.run(log.truncateFullyAndStartAt(2));
  const records = batch(['x', 'y'], { baseOffset: 1, partitionLeaderEpoch: 1 });
  const options = { origin: 'replication', leaderEpoch: 1 } as const;
  return { fixture, appendAcrossStart: () => fixture.append(log, records, options).kind };
}

test('a segment that survives an interrupted deletion keeps its transaction index', async () => {
  for (let n = 0, died = true; died; n++) {
    const fixture = await LogFixture.open({ config: { segmentBytes: 200, retentionMs: -1 } });
    const log = fixture.log();
    await replicate(fixture, log, batch(['aborted'], { ...transactional, partitionLeaderEpoch: 0 }));
    const marker = { ...transactional, baseOffset: 1, coordinatorEpoch: 0, committed: false, timestamp: 1 };
    await replicate(fixture, log, Chunks.of(buildEndTxnMarker({ ...marker, partitionLeaderEpoch: 0 })));
    await replicate(fixture, log, batch(['next'], { baseOffset: 2, partitionLeaderEpoch: 0 }));
    log.updateHighWatermark(3);
    await makeDurable(fixture, log);
    log.reconfigure({ ...fixture.config, retentionBytes: 1 });
    const end = dieAfter(fixture, n);
    await fixture.world.run(log.runRetention());
    died = end();
    const again = await fixture.kill();
    if (again.logStartOffset === 2) continue;
    expect(again.abortedTransactions({ from: 0, to: 3 }), `operation ${n}`).toEqual([
      { producerId: 7, firstOffset: 0 },
    ]);
  }
});

test('leader epochs are rebuilt for records that reappear after a crash', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 100 } });
  const log = fixture.log();
  for (const n of [0, 1, 2]) await replicate(fixture, log, batch(['a'], { baseOffset: n, partitionLeaderEpoch: n }));
  log.updateHighWatermark(3);
  await makeDurable(fixture, log);
  // The replica becomes leader, deletes all records, and then follows a leader that does not know that epoch.
  log.assignEpoch(3, 3);
  log.incrementLogStartOffset(3, 'DeleteRecords');
  await fixture.world.run(log.truncateTo(3));
  await fixture.world.run(log.flush());
  const again = await fixture.kill();
  expect(again.logStartOffset).toBe(0);
  expect(again.endOffsetForEpoch(0)).toEqual({ epoch: 0, endOffset: 1 });
});

test('a fully truncated log keeps no old transaction, regardless of when the process crashes', async () => {
  for (let n = 0, died = true; died; n++) {
    const fixture = await LogFixture.open();
    await replicate(fixture, fixture.log(), batch(['never committed'], { ...transactional, partitionLeaderEpoch: 0 }));
    const log = await fixture.restart();
    const end = dieAfter(fixture, n);
    await fixture.world.run(log.truncateFullyAndStartAt(1));
    died = end();
    const again = await fixture.kill();
    if (again.logStartOffset === 1) expect(again.producers.describe(), `operation ${n}`).toEqual([]);
  }
});

test('a log whose start offset is inside a batch is not considered corrupt after a crash', async () => {
  for (let n = 0, died = true; died; n++) {
    const { fixture, appendAcrossStart } = await restartedFollower();
    const end = dieAfter(fixture, n);
    appendAcrossStart();
    await fixture.write();
    died = end();
    expect((await fixture.kill()).offline?.message, `operation ${n}`).toBeUndefined();
    expect((await fixture.crash(0.5)).offline?.message, `operation ${n}`).toBeUndefined();
  }
});

test.each([1, 2])('producer state survives truncation and retention (high watermark %i)', async (highWatermark) => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  const producer = { producerId: 5, producerEpoch: 0, baseSequence: 0 };
  await fixture.put(log, ['once'], producer);
  await fixture.put(log, ['truncated'], { ...producer, baseSequence: 1 });
  log.updateHighWatermark(highWatermark);
  await fixture.world.run(log.truncateTo(1));
  await fixture.put(log, ['other']);
  await makeDurable(fixture, log);
  log.incrementLogStartOffset(1, 'DeleteRecords');
  expect(await fixture.world.run(log.runRetention())).toBe(1);
  expect(await fixture.put(await fixture.kill(), ['once'], producer)).toMatchObject({
    kind: 'duplicate',
    firstOffset: 0,
  });
});

test('a log that ends below its start offset after a power failure has no open transaction', async () => {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: false } });
  const log = fixture.log();
  await replicate(fixture, log, batch(['committed'], { ...transactional, partitionLeaderEpoch: 0 }));
  await makeDurable(fixture, log);
  const marker = { ...transactional, baseOffset: 1, coordinatorEpoch: 0, committed: true, timestamp: 1 };
  await replicate(fixture, log, Chunks.of(buildEndTxnMarker({ ...marker, partitionLeaderEpoch: 0 })));
  log.updateHighWatermark(2);
  log.incrementLogStartOffset(2, 'DeleteRecords');
  await fixture.world.run(fixture.store.checkpoint());
  const again = await fixture.crash();
  expect(again.logStartOffset).toBe(2);
  await replicate(fixture, again, batch(['next'], { baseOffset: 2, partitionLeaderEpoch: 0 }));
  again.updateHighWatermark(3);
  expect(again.lastStableOffset).toBe(3);
});

test.each(['name', 'write'])(
  'a log can have its start offset inside a batch after a failed %s operation',
  async (failing) => {
    for (let n = 0, died = true; died; n++) {
      const { fixture, appendAcrossStart } = await restartedFollower();
      fixture.world.disk.fault = (operation) => (operation === failing ? 'ENOSPC' : undefined);
      appendAcrossStart();
      await fixture.write();
      await fixture.world.settle();
      expect(fixture.log().nextOffset).toBe(2);
      const end = dieAfter(fixture, n);
      appendAcrossStart();
      await fixture.write();
      died = end();
      const again = await fixture.kill();
      expect(again.offline?.message, `operation ${n}`).toBeUndefined();
      if (!died) expect(again.logEndOffset).toBe(3);
    }
  },
);

test('a log is not considered corrupt after a failed write of the batch that spans its start offset', async () => {
  for (let n = 0, died = true; died; n++) {
    const { fixture, appendAcrossStart } = await restartedFollower();
    const end = dieAfter(fixture, n);
    appendAcrossStart();
    fixture.world.disk.capacityBytes = 0;
    await fixture.write();
    died = end();
    fixture.world.disk.capacityBytes = Infinity;
    const again = await fixture.kill();
    expect(again.offline?.message, `operation ${n}`).toBeUndefined();
    if (!died) expect([again.logStartOffset, again.logEndOffset]).toEqual([2, 2]);
    expect((await fixture.crash(0.5)).offline?.message, `operation ${n}`).toBeUndefined();
  }
});

test.each(['kill', 'crash'] as const)('retrying the batch that spans the log start survives a %s', async (stop) => {
  for (let n = 0, died = true; died; n++) {
    const { fixture, appendAcrossStart } = await restartedFollower();
    expect(appendAcrossStart()).toBe('accepted');
    fixture.world.disk.capacityBytes = 0;
    await fixture.write();
    await fixture.world.settle();
    expect(fixture.log().nextOffset).toBe(2);
    fixture.world.disk.capacityBytes = Infinity;
    const end = dieAfter(fixture, n);
    appendAcrossStart();
    await fixture.write();
    died = end();
    const again = await (stop === 'kill' ? fixture.kill() : fixture.crash(0.5));
    expect(again.offline?.message, `operation ${n}`).toBeUndefined();
    if (!died) expect(again.logEndOffset).toBe(3);
  }
});

test('an aborted transaction that was truncated does not reappear after a failed index write', async () => {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: false } });
  const log = fixture.log();
  const transaction = async (baseOffset: number, producerId: number, committed: boolean): Promise<void> => {
    const input = { ...transactional, producerId, baseOffset, partitionLeaderEpoch: 0 };
    await replicate(fixture, log, batch(['a'], input));
    const marker = { ...input, baseOffset: baseOffset + 1, coordinatorEpoch: 0, committed, timestamp: 1 };
    await replicate(fixture, log, Chunks.of(buildEndTxnMarker(marker)));
  };
  await transaction(0, 6, true);
  fixture.world.disk.fault = (operation, path) =>
    operation === 'write' && path.endsWith('.txnindex') ? 'ENOSPC' : undefined;
  await transaction(2, 7, false);
  await transaction(4, 8, false);
  fixture.world.disk.fault = undefined;
  await fixture.world.run(log.truncateTo(2));
  await transaction(2, 7, true);
  expect((await fixture.restart()).abortedTransactions({ from: 0, to: 4 })).toEqual([]);
});

test('a power failure is not a loss if a sync has moved the recovery point into the first batch', async () => {
  for (let n = 0, died = true; died; n++) {
    const fixture = await LogFixture.open({ config: { segmentBytes: 100 } });
    const { world } = fixture;
    const log = fixture.log();
    await world.run(log.truncateFullyAndStartAt(2));
    // This sync starts before the append, so it does not cover the batch.
    const flushed = log.flush();
    await replicate(fixture, log, batch(['x', 'y'], { baseOffset: 1, partitionLeaderEpoch: 1 }));
    await world.run(flushed);
    expect(log.recoveryPoint).toBe(2);
    const end = dieAfter(fixture, n);
    await world.run(fixture.store.checkpoint()).catch(() => undefined);
    died = end();
    world.disk.fault = (operation, path) => (operation === 'sync' && path.endsWith('.log') ? 'EIO' : undefined);
    if (!died) await replicate(fixture, log, batch(['z'], { baseOffset: 3, partitionLeaderEpoch: 1 }));
    world.disk.fault = undefined;
    await world.run(world.disk.syncDirectory(log.path));
    const reopened = await fixture.crash();
    expect([reopened.offline?.message, reopened.losses.range('hole')], `operation ${n}`).toEqual([
      undefined,
      undefined,
    ]);
  }
});
