/** What a start makes of files that an unclean stop has left. */
import { Chunks } from '@tidelog/core';
import { buildBatch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { PartitionLog } from './partition-log.ts';
import { batch, LogFixture } from '../testing/log-fixture.ts';

function replicated(baseOffset: number, count: number, epoch: number): Chunks {
  const records = Array.from({ length: count }, () => ({ key: null, value: Buffer.from('v'), timestamp: 1 }));
  return Chunks.of(buildBatch({ baseOffset, partitionLeaderEpoch: epoch, records }));
}

function replicate(fixture: LogFixture, log: PartitionLog, records: Chunks): void {
  expect(log.append(records, { origin: 'replication', leaderEpoch: 99, wallNow: 0 }).kind).toBe('accepted');
  fixture.world.turn();
}

test('the epochs above the recovery point are those of the batches, not those of an older file', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  replicate(fixture, log, replicated(0, 100, 3));
  replicate(fixture, log, replicated(100, 5, 5));
  await fixture.world.run(log.flush());
  // Another leader does not have the last records: from 90 on it has some of epoch 4.
  await fixture.world.run(log.truncateTo(0));
  replicate(fixture, log, replicated(0, 90, 3));
  replicate(fixture, log, replicated(90, 30, 4));
  replicate(fixture, log, replicated(120, 5, 6));
  const epochs = [3, 4, 5, 6];
  const before = epochs.map((epoch) => log.endOffsetForEpoch(epoch));
  // The records get to the disk, and the file of epochs does not.
  const stale = Buffer.from('0\n2\n3 0\n5 100\n');
  await fixture.world.run(log.flush());
  fixture.world.disk.replaceFile(`${log.path}/leader-epoch-checkpoint`, stale);
  const again = await fixture.crash();
  expect(epochs.map((epoch) => again.endOffsetForEpoch(epoch))).toEqual(before);
});

test('epochs that a power failure takes just after a clean stop are found again in the batches', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 100 } });
  const { world } = fixture;
  replicate(fixture, fixture.log(), replicated(0, 5, 3));
  replicate(fixture, fixture.log(), replicated(5, 5, 4));
  const log = await fixture.restart();
  log.assignEpoch(5, 10);
  await world.run(fixture.store.close({ brokerEpoch: 7 }));
  // The name of the new file gets to the disk, and its content does not.
  await world.run(world.disk.syncDirectory(log.path));
  const again = await fixture.crash();
  expect([again.epochAt(4), again.epochAt(5), again.logEndOffset]).toEqual([3, 4, 10]);
});

test('a log that ends below its recovery point is damaged, also where it ends with a whole batch', async () => {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: true } });
  const log = fixture.log();
  const path = `${log.path}/00000000000000000000.log`;
  const sizes: number[] = [];
  for (let i = 0; i < 10; i++) {
    fixture.put(log, [`v${i}`]);
    sizes.push(fixture.world.disk.stat(path)?.size ?? 0);
  }
  await fixture.world.run(log.flush());
  await fixture.world.run(fixture.store.checkpoint());
  const file = fixture.world.disk.open(path, 'write');
  file.truncate(sizes[7] ?? 0);
  file.close();
  const again = await fixture.kill();
  expect(again.offline?.message).toContain('it ends at offset 8, and was durable up to offset 10');
});

test('a batch of an older epoch behind one of a newer epoch is what a truncation has taken away', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  replicate(fixture, log, replicated(0, 2, 4));
  const { size = 0 } = fixture.world.disk.stat(`${log.path}/00000000000000000000.log`) ?? {};
  const file = fixture.world.disk.open(`${log.path}/00000000000000000000.log`, 'write');
  file.write(replicated(2, 2, 3).pieces, size);
  file.close();
  const again = await fixture.kill();
  expect([again.logEndOffset, again.latestEpoch]).toEqual([2, 4]);
});

test('a segment that was sealed at the recovery point keeps its largest timestamp when the power fails', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 150 } });
  const { world } = fixture;
  fixture.append(fixture.log(), batch(['a'], { timestamp: 1000 }));
  let log = await fixture.restart();
  fixture.append(log, batch(['b'], { timestamp: 2000 }));
  await world.run(log.flush());
  await world.run(fixture.store.checkpoint());
  // The name of the next segment gets to the disk, and the last entry of the time index does not.
  world.disk.open(`${log.path}/00000000000000000002.log`, 'write').close();
  await world.run(world.disk.syncDirectory(log.path));
  for (let crashes = 0; crashes < 2; crashes++) {
    log = await fixture.crash();
    expect(log.segments()[0]?.largestTimestamp).toBe(2000);
    fixture.put(log, ['c']);
    await world.run(log.flush());
    await world.run(fixture.store.checkpoint());
  }
});

test('a producer is known after a crash although the log starts behind its batch', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300 } });
  const log = fixture.log();
  const producer = { producerId: 5, producerEpoch: 0, baseSequence: 7 };
  fixture.put(log, ['once'], producer);
  for (let i = 0; i < 5; i++) fixture.put(log, ['other']);
  log.updateHighWatermark(6);
  log.incrementLogStartOffset(5, 'DeleteRecords');
  await fixture.world.run(log.flush());
  await fixture.world.run(fixture.store.checkpoint());
  const again = await fixture.kill();
  expect(again.logStartOffset).toBe(5);
  expect(fixture.put(again, ['once'], producer)).toMatchObject({ kind: 'duplicate', firstOffset: 0 });
});

test('records that a crash brings back from below the log start have their epochs again', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 100 } });
  const log = fixture.log();
  for (const epoch of [0, 1, 2, 3]) replicate(fixture, log, replicated(epoch * 10, 10, epoch));
  log.updateHighWatermark(40);
  await fixture.world.run(log.flush());
  await fixture.world.run(fixture.store.checkpoint());
  log.incrementLogStartOffset(15, 'leader');
  const again = await fixture.kill();
  expect(again.logStartOffset).toBe(0);
  expect(again.endOffsetForEpoch(0)).toEqual({ epoch: 0, endOffset: 10 });
});
