import { Chunks } from '@tidelog/base';
import { buildEndTxnMarker, ErrorCode, recordsOf, batchesOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { PartitionLog } from './partition-log.ts';
import { batch, LogFixture, readAll } from '../testing/log-fixture.ts';

async function values(fixture: LogFixture, log: PartitionLog, from?: number): Promise<string[]> {
  const { bytes } = await readAll(fixture.world, log, from);
  const out: string[] = [];
  for (const { header, bytes: one } of batchesOf(Chunks.of(bytes))) {
    for (const record of recordsOf(one, header)) out.push(`${record.offset}=${record.value?.toString() ?? 'null'}`);
  }
  return out;
}

test('appends get consecutive offsets and become readable at the end of the event loop iteration', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  expect(fixture.append(log, batch(['a', 'b']))).toMatchObject({ kind: 'accepted', firstOffset: 0, lastOffset: 1 });
  expect(fixture.append(log, batch(['c']), { leaderEpoch: 3 })).toMatchObject({ firstOffset: 2, lastOffset: 2 });
  expect(log.logEndOffset).toBe(0);
  await fixture.write();
  expect(log.logEndOffset).toBe(3);
  expect(fixture.events).toEqual(['appended 3']);
  expect(fixture.store.stats.writes).toBe(1);
  expect(await values(fixture, log)).toEqual(['0=a', '1=b', '2=c']);
  expect(log.endOffsetForEpoch(0)).toEqual({ epoch: 0, endOffset: 2 });
  expect(fixture.store.stats.fileReads).toBe(0);
});

test('a restart after a clean shutdown restores the log without scanning it', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300 } });
  for (let i = 0; i < 20; i++) await fixture.put(fixture.log(), [`v${i}`], { partitionLeaderEpoch: 0 });
  const before = await values(fixture, fixture.log());
  expect(before.length).toBe(20);
  fixture.log().updateHighWatermark(15);
  const log = await fixture.restart();
  expect(fixture.store.previousBrokerEpoch).toBe(7);
  expect(log.logEndOffset).toBe(20);
  expect(log.highWatermark).toBe(15);
  expect(log.recoveryPoint).toBe(20);
  expect(fixture.store.stats.fileReads).toBe(0);
  expect(log.segments().length).toBeGreaterThan(4);
  expect(await values(fixture, log)).toEqual(before);
  expect(await values(fixture, log, 13)).toEqual(before.slice(13));
  expect(await fixture.put(log, ['more'])).toMatchObject({ firstOffset: 20 });
});

test('all written records survive a process crash', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300, indexIntervalBytes: 0 } });
  for (let i = 0; i < 20; i++) await fixture.put(fixture.log(), [`v${i}`]);
  const log = await fixture.kill();
  expect(fixture.store.previousBrokerEpoch).toBe(-1);
  expect((await values(fixture, log)).length).toBe(20);
  expect(await fixture.put(log, ['more'])).toMatchObject({ firstOffset: 20 });
});

test('with flush.before.ack, an append is acknowledged only after it is synced', async () => {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: true } });
  const log = fixture.log();
  await fixture.put(log, ['a']);
  expect(fixture.events).toEqual(['written 1']);
  await fixture.world.settle();
  expect(fixture.events).toEqual(['written 1', 'appended 1']);
  fixture.append(log, batch(['lost']));
  fixture.world.turn();
  const after = await fixture.crash();
  expect(after.logEndOffset).toBe(1);
});

test('disabling flush.before.ack acknowledges the appends that are waiting for a sync', async () => {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: true } });
  const log = fixture.log();
  await fixture.put(log, ['a']);
  log.reconfigure({ ...fixture.config, flushBeforeAck: false });
  expect(fixture.events).toEqual(['written 1', 'appended 1']);
  await fixture.world.settle();
  expect(fixture.events).toEqual(['written 1', 'appended 1']);
});

test('a full disk fails pending appends, and the log resumes when space is available', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await fixture.put(log, ['kept'], { producerId: 5, producerEpoch: 0, baseSequence: 0 });
  fixture.world.disk.capacityBytes = fixture.world.disk.usedBytes() + 20;
  await fixture.put(log, ['does not fit'], { producerId: 5, producerEpoch: 0, baseSequence: 1 });
  expect(fixture.events).toEqual(['appended 1', `failed ${ErrorCode.KAFKA_STORAGE_ERROR}`]);
  expect(log.logEndOffset).toBe(1);
  fixture.world.disk.capacityBytes = Infinity;
  const again = await fixture.put(log, ['fits'], { producerId: 5, producerEpoch: 0, baseSequence: 1 });
  expect(again).toMatchObject({ kind: 'accepted', firstOffset: 1 });
  const reopened = await fixture.kill();
  expect(await values(fixture, reopened)).toEqual(['0=kept', '1=fits']);
});

/** Writes two batches at once to a disk that has space for only the first. */
async function overflow(fixture: LogFixture, log: PartitionLog): Promise<void> {
  const { disk } = fixture.world;
  const first = batch(['fitted']);
  disk.capacityBytes = disk.usedBytes() + first.byteLength;
  fixture.append(log, first);
  await fixture.put(log, ['did not']);
  disk.capacityBytes = Infinity;
}

test('the log goes offline if the rollback of a failed write cannot be synced', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await fixture.put(log, ['kept']);
  await fixture.world.run(log.flush());
  fixture.world.disk.fault = (operation) => (operation === 'sync' ? 'EIO' : undefined);
  await overflow(fixture, log);
  await fixture.put(log, ['later']);
  await fixture.world.settle();
  expect(log.offline?.message).toContain('EIO');
  expect(log.logEndOffset).toBe(1);
});

test('a batch rolled back on a full disk does not replace a later batch after a power failure', async () => {
  for (let seed = 1; seed <= 50; seed++) {
    const fixture = await LogFixture.open({ seed, config: { flushBeforeAck: false } });
    const { world } = fixture;
    const log = fixture.log();
    await fixture.put(log, ['kept']);
    await world.run(log.flush());
    await overflow(fixture, log);
    await fixture.put(log, ['later']);
    await world.settle();
    expect(log.logEndOffset).toBe(2);
    expect(await values(fixture, await fixture.crash(0.5)), `seed ${seed}`).not.toContain('1=fitted');
  }
});

test('a failed fsync takes the directory offline and is not retried', async () => {
  const fixture = await LogFixture.open({ config: { flushBeforeAck: true } });
  const log = fixture.log();
  let syncs = 0;
  fixture.world.disk.fault = (operation) => {
    if (operation !== 'sync') return undefined;
    syncs++;
    return 'EIO';
  };
  const seen: string[] = [];
  fixture.store.onDirectoryOffline(({ path }) => seen.push(path));
  await fixture.put(log, ['a']);
  await fixture.world.settle();
  expect(fixture.events).toEqual(['written 1', `failed ${ErrorCode.KAFKA_STORAGE_ERROR}`]);
  expect(seen).toEqual(['/data']);
  expect(syncs).toBe(1);
  expect(fixture.append(log, batch(['b']))).toMatchObject({ kind: 'rejected', error: ErrorCode.KAFKA_STORAGE_ERROR });
  expect(log.read({ offset: 0, maxBytes: 10, minOneBatch: true, upTo: 1 })).toMatchObject({ kind: 'error' });
});

test('corruption below the recovery point takes the log offline without truncating it', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (let i = 0; i < 5; i++) await fixture.put(log, [`v${i}`]);
  await fixture.world.run(log.flush());
  await fixture.world.run(fixture.store.checkpoint());
  await fixture.put(log, ['unsynced']);
  const path = `${log.path}/00000000000000000000.log`;
  const size = fixture.world.disk.stat(path)?.size;
  fixture.world.disk.flipBit(path, { position: 150, bit: 3 });
  const corrupt = await fixture.kill();
  expect(corrupt.offline?.message).toContain(path);
  expect(corrupt.offline?.position).toBeGreaterThan(0);
  expect(fixture.append(corrupt, batch(['x']))).toMatchObject({ error: ErrorCode.KAFKA_STORAGE_ERROR });
  expect(fixture.world.disk.stat(path)?.size).toBe(size);
});

test('recovery truncates a torn write above the recovery point', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (let i = 0; i < 5; i++) await fixture.put(log, [`v${i}`]);
  const path = `${log.path}/00000000000000000000.log`;
  const size = fixture.world.disk.stat(path)?.size ?? 0;
  const file = fixture.world.disk.open(path, 'write');
  file.truncate(size - 3);
  const recovered = await fixture.kill();
  expect(await values(fixture, recovered)).toEqual(['0=v0', '1=v1', '2=v2', '3=v3']);
  expect(recovered.offline).toBeUndefined();
});

test('truncating inside a replicated append leaves no gap in the tail cache', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  // The gap would lie between this append, which the truncation does not touch, and the next one.
  fixture.append(log, batch(['a', 'b']), { origin: 'replication' });
  await fixture.write();
  const sent = [batch(['c'], { baseOffset: 2 }), batch(['d'], { baseOffset: 3 })];
  fixture.append(log, Chunks.from(sent.flatMap((one) => [...one.pieces])), { origin: 'replication' });
  await fixture.write();
  await log.truncateTo(3);
  fixture.append(log, batch(['e'], { baseOffset: 3 }), { origin: 'replication' });
  await fixture.write();
  expect(await values(fixture, log, 2)).toEqual(['2=c', '3=e']);
});

test('truncating to the log end offset removes a leader epoch that has no records', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await fixture.put(log, ['a', 'b'], { partitionLeaderEpoch: 0 });
  log.assignEpoch(4, 2);
  expect(log.latestEpoch).toBe(4);
  await log.truncateTo(2);
  expect(log.latestEpoch).toBe(0);
  expect(log.logEndOffset).toBe(2);
});

test('a duplicate batch returns its original offsets, and a sequence gap is rejected', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  const produce = (baseSequence: number) =>
    fixture.put(log, ['x', 'y'], { producerId: 9, producerEpoch: 1, baseSequence });
  for (let i = 0; i < 7; i++) expect(await produce(i * 2)).toMatchObject({ kind: 'accepted', firstOffset: i * 2 });
  expect(await produce(4)).toMatchObject({ kind: 'duplicate', firstOffset: 4, lastOffset: 5 });
  expect(await produce(2)).toMatchObject({ error: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER });
  expect(await produce(16)).toMatchObject({ error: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER });
  const restarted = await fixture.restart();
  const again = await fixture.put(restarted, ['x', 'y'], { producerId: 9, producerEpoch: 1, baseSequence: 12 });
  expect(again).toMatchObject({ kind: 'duplicate', firstOffset: 12 });
  const oldest = await fixture.put(restarted, ['x', 'y'], { producerId: 9, producerEpoch: 1, baseSequence: 4 });
  expect(oldest).toMatchObject({ kind: 'duplicate', firstOffset: 4 });
  const old = await fixture.put(restarted, ['x'], { producerId: 9, producerEpoch: 0, baseSequence: 0 });
  expect(old).toMatchObject({ error: ErrorCode.INVALID_PRODUCER_EPOCH });
});

test('a transaction limits the last stable offset until its marker is replicated', async () => {
  const fixture = await LogFixture.open({ store: { transactionVerification: false } });
  const log = fixture.log();
  await fixture.put(log, ['plain']);
  const transactional = { producerId: 4, producerEpoch: 0, isTransactional: true };
  await fixture.put(log, ['t'], { ...transactional, baseSequence: 0 });
  await fixture.put(log, ['plain']);
  log.updateHighWatermark(3);
  expect(log.lastStableOffset).toBe(1);
  const marker = buildEndTxnMarker({
    producerId: 4,
    producerEpoch: 0,
    coordinatorEpoch: 0,
    committed: false,
    timestamp: fixture.world.clock.wall(),
  });
  fixture.append(log, Chunks.of(marker), { origin: 'coordinator' });
  await fixture.write();
  expect(log.lastStableOffset).toBe(1);
  log.updateHighWatermark(4);
  expect(log.lastStableOffset).toBe(4);
  const aborted = [{ producerId: 4, firstOffset: 1 }];
  expect(log.abortedTransactions({ from: 0, to: 4 })).toEqual(aborted);
  expect(log.abortedTransactions({ from: 4, to: 5 })).toEqual([]);
  const recovered = await fixture.kill();
  expect(recovered.abortedTransactions({ from: 0, to: 4 })).toEqual(aborted);
});

test('truncation reverts records, leader epochs and producer state', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 200 } });
  const log = fixture.log();
  for (let i = 0; i < 10; i++) {
    const records = batch([`v${i}`], { producerId: 1, producerEpoch: 0, baseSequence: i });
    fixture.append(log, records, { leaderEpoch: i < 6 ? 1 : 2 });
    await fixture.write();
  }
  await fixture.world.run(log.truncateTo(4));
  expect(log.logEndOffset).toBe(4);
  expect(log.latestEpoch).toBe(1);
  expect(await values(fixture, log)).toEqual(['0=v0', '1=v1', '2=v2', '3=v3']);
  const next = await fixture.put(log, ['new'], { producerId: 1, producerEpoch: 0, baseSequence: 4 });
  expect(next).toMatchObject({ kind: 'accepted', firstOffset: 4 });
  await fixture.world.run(log.truncateFullyAndStartAt(100));
  expect([log.logStartOffset, log.logEndOffset, log.sizeInBytes]).toEqual([100, 100, 0]);
  const restarted = await fixture.restart();
  expect([restarted.logStartOffset, restarted.logEndOffset]).toEqual([100, 100]);
});

test('retention deletes segments by time, size and log start offset, only below the high watermark', async () => {
  const fixture = await LogFixture.open({
    config: { segmentBytes: 100, retentionBytes: 250, fileDeleteDelayMs: 1000 },
  });
  const log = fixture.log();
  for (let i = 0; i < 10; i++) await fixture.put(log, [`v${i}`]);
  await fixture.world.run(fixture.store.runRetention());
  expect(log.logStartOffset).toBe(0);
  log.updateHighWatermark(10);
  await fixture.world.run(fixture.store.runRetention());
  expect(log.logStartOffset).toBeGreaterThan(3);
  expect(log.read({ offset: 0, maxBytes: 10, minOneBatch: true, upTo: 10 })).toEqual({ kind: 'outOfRange' });
  expect(fixture.world.disk.list(log.path).some((name) => name.endsWith('.deleted'))).toBe(true);
  await fixture.world.advance(1000);
  expect(fixture.world.disk.list(log.path).some((name) => name.endsWith('.deleted'))).toBe(false);
  log.reconfigure({ ...fixture.config, retentionBytes: -1 });
  expect(log.incrementLogStartOffset(9, 'test')).toBe(true);
  await fixture.world.run(fixture.store.runRetention());
  expect(log.segments().length).toBe(1);
  log.reconfigure({ ...fixture.config, retentionMs: 5000 });
  await fixture.world.advance(6000);
  await fixture.world.run(fixture.store.runRetention());
  expect(log.logStartOffset).toBe(10);
  expect(await fixture.put(log, ['next'])).toMatchObject({ firstOffset: 10 });
});

test('records can be looked up by timestamp', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 400, indexIntervalBytes: 50 } });
  const log = fixture.log();
  const start = fixture.world.clock.wall();
  for (let i = 0; i < 20; i++) fixture.append(log, batch([`v${i}`], { timestamp: start - 20_000 + i * 1000 }));
  await fixture.write();
  const find = (timestamp: number) => fixture.world.run(log.offsetForTimestamp(timestamp, { upTo: 20 }));
  expect(await find(start - 20_000)).toMatchObject({ offset: 0 });
  expect(await find(start - 10_500)).toMatchObject({ offset: 10, timestamp: start - 10_000 });
  expect(await find(start)).toBeUndefined();
  expect(await fixture.world.run(log.maxTimestamp())).toMatchObject({ offset: 19, timestamp: start - 1000 });
  const reopened = await fixture.restart();
  expect(await fixture.world.run(reopened.offsetForTimestamp(start - 5000, { upTo: 20 }))).toMatchObject({
    offset: 15,
  });
});

test('a deleted log leaves the store immediately, and its files are removed after the delay', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await fixture.put(log, ['a']);
  await fixture.world.run(fixture.store.delete('t', 0));
  expect(fixture.store.get('t', 0)).toBeUndefined();
  expect(fixture.world.disk.list('/data').filter((name) => name.endsWith('-delete')).length).toBe(1);
  await fixture.world.advance(60_000);
  expect(fixture.world.disk.list('/data').filter((name) => name.startsWith('t-'))).toEqual([]);
});

test('the number of open files stays within maxOpenFiles regardless of the number of logs', async () => {
  const fixture = await LogFixture.open({ store: { maxOpenFiles: 8 } });
  fixture.world.disk.maxOpenFiles = 12;
  for (let partition = 0; partition < 50; partition++) await fixture.put(fixture.log(partition), ['a']);
  await fixture.world.settle();
  expect(fixture.world.disk.openFiles).toBeLessThanOrEqual(8);
  expect([...fixture.store.logs()].every((log) => log.logEndOffset === 1)).toBe(true);
});
