/** Tests recovery after an unclean shutdown. */
import { Chunks } from '@tidelog/base';
import { buildBatch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { PartitionLog } from '../partition-log.ts';
import { batch, LogFixture } from '../../testing/log-fixture.ts';

function replicated(baseOffset: number, count: number, epoch: number): Chunks {
  const records = Array.from({ length: count }, () => ({ key: null, value: Buffer.from('v'), timestamp: 1 }));
  return Chunks.of(buildBatch({ baseOffset, partitionLeaderEpoch: epoch, records }));
}

async function replicate(fixture: LogFixture, log: PartitionLog, records: Chunks): Promise<void> {
  expect(log.append(records, { origin: 'replication', leaderEpoch: 99, wallNow: 0 }).kind).toBe('accepted');
  await fixture.write();
}

test('recovery takes the epochs above the recovery point from the batches, not from a stale file', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await replicate(fixture, log, replicated(0, 100, 3));
  await replicate(fixture, log, replicated(100, 5, 5));
  await fixture.world.run(log.flush());
  // The new leader has diverged: it has records of epoch 4 from offset 90 on.
  await fixture.world.run(log.truncateTo(0));
  await replicate(fixture, log, replicated(0, 90, 3));
  await replicate(fixture, log, replicated(90, 30, 4));
  await replicate(fixture, log, replicated(120, 5, 6));
  const epochs = [3, 4, 5, 6];
  const before = epochs.map((epoch) => log.endOffsetForEpoch(epoch));
  // The records reach the disk, but the leader epoch checkpoint does not.
  const stale = Buffer.from('0\n2\n3 0\n5 100\n');
  await fixture.world.run(log.flush());
  fixture.world.disk.replaceFile(`${log.path}/leader-epoch-checkpoint`, stale);
  const again = await fixture.crash();
  expect(epochs.map((epoch) => again.endOffsetForEpoch(epoch))).toEqual(before);
});

test('leader epochs lost in a power failure after a clean shutdown are rebuilt from the batches', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 100 } });
  const { world } = fixture;
  await replicate(fixture, fixture.log(), replicated(0, 5, 3));
  await replicate(fixture, fixture.log(), replicated(5, 5, 4));
  const log = await fixture.restart();
  log.assignEpoch(5, 10);
  await world.run(fixture.store.close({ brokerEpoch: 7 }));
  // The new file's directory entry reaches the disk, but its content does not.
  await world.run(world.disk.syncDirectory(log.path));
  const again = await fixture.crash();
  expect([again.epochAt(4), again.epochAt(5), again.logEndOffset]).toEqual([3, 4, 10]);
});

test('a log that ends below its recovery point is corrupt, even if its last batch is complete', async () => {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: true } });
  const log = fixture.log();
  const path = `${log.path}/00000000000000000000.log`;
  const sizes: number[] = [];
  for (let i = 0; i < 10; i++) {
    await fixture.put(log, [`v${i}`]);
    sizes.push(log.sizeInBytes);
  }
  await fixture.world.run(log.flush());
  // The journal would repair the damage.
  await fixture.world.run(fixture.store.checkpointSegments());
  await fixture.world.run(fixture.store.checkpoint());
  const file = fixture.world.disk.open(path, 'write');
  file.truncate(sizes[7] ?? 0);
  file.close();
  const again = await fixture.kill();
  expect(again.offline?.message).toContain('the log ends at offset 8, but the recovery point is 10');
});

test('recovery truncates a batch whose leader epoch is lower than that of the previous batch', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await replicate(fixture, log, replicated(0, 2, 4));
  const { size = 0 } = fixture.world.disk.stat(`${log.path}/00000000000000000000.log`) ?? {};
  const file = fixture.world.disk.open(`${log.path}/00000000000000000000.log`, 'write');
  file.write(replicated(2, 2, 3).pieces, size);
  file.close();
  const again = await fixture.kill();
  expect([again.logEndOffset, again.latestEpoch]).toEqual([2, 4]);
});

test('a segment sealed at the recovery point keeps its largest timestamp after a power failure', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 150 } });
  const { world } = fixture;
  fixture.append(fixture.log(), batch(['a'], { timestamp: 1000 }));
  let log = await fixture.restart();
  fixture.append(log, batch(['b'], { timestamp: 2000 }));
  await world.run(log.flush());
  await world.run(fixture.store.checkpoint());
  // The next segment's directory entry reaches the disk, but the last time index entry does not.
  world.disk.open(`${log.path}/00000000000000000002.log`, 'write').close();
  await world.run(world.disk.syncDirectory(log.path));
  for (let crashes = 0; crashes < 2; crashes++) {
    log = await fixture.crash();
    expect(log.segments()[0]?.largestTimestamp).toBe(2000);
    await fixture.put(log, ['c']);
    await world.run(log.flush());
    await world.run(fixture.store.checkpoint());
  }
});

test('recovery restores a producer whose last batch is below the log start offset', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300 } });
  const log = fixture.log();
  const producer = { producerId: 5, producerEpoch: 0, baseSequence: 7 };
  await fixture.put(log, ['once'], producer);
  for (let i = 0; i < 5; i++) await fixture.put(log, ['other']);
  log.updateHighWatermark(6);
  log.incrementLogStartOffset(5, 'DeleteRecords');
  await fixture.world.run(log.flush());
  await fixture.world.run(fixture.store.checkpoint());
  const again = await fixture.kill();
  expect(again.logStartOffset).toBe(5);
  expect(await fixture.put(again, ['once'], producer)).toMatchObject({ kind: 'duplicate', firstOffset: 0 });
});

test('recovery restores the leader epochs when a crash lowers the log start offset', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 100 } });
  const log = fixture.log();
  for (const epoch of [0, 1, 2, 3]) await replicate(fixture, log, replicated(epoch * 10, 10, epoch));
  log.updateHighWatermark(40);
  await fixture.world.run(log.flush());
  await fixture.world.run(fixture.store.checkpoint());
  log.incrementLogStartOffset(15, 'leader');
  const again = await fixture.kill();
  expect(again.logStartOffset).toBe(0);
  expect(again.endOffsetForEpoch(0)).toEqual({ epoch: 0, endOffset: 10 });
});

test.each(['empty', 'unsynced', 'checkpointed'])(
  'recovery and election change no file of an idle log (%s)',
  async (kind) => {
    const fixture = await LogFixture.open();
    const { world } = fixture;
    if (kind !== 'empty') await replicate(fixture, fixture.log(), replicated(0, 5, 3));
    if (kind === 'checkpointed') await fixture.restart();
    const { path: directory, logEndOffset } = fixture.log();
    await world.run(fixture.log().filesSettled());
    const names = world.disk.list(directory);
    const operations = new Set<string>();
    world.disk.fault = (operation, path) => void (path.startsWith(directory) && operations.add(operation));
    const log = await fixture.kill();
    log.assignEpoch(4, logEndOffset);
    await world.run(log.filesSettled());
    expect(log.logEndOffset).toBe(logEndOffset);
    expect([...operations].filter((operation) => operation !== 'open' && operation !== 'read')).toEqual([]);
    expect(world.disk.list(directory)).toEqual(names);
  },
);
