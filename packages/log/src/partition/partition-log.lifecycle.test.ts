/** Regression tests for edge cases in the lifecycle of a log. */
import { Chunks } from '@tidelog/base';
import { buildEndTxnMarker, ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { decodeSnapshot } from '../core/producers/producer-snapshot.ts';
import type { PartitionLog } from './partition-log.ts';
import { batch, LogFixture, readAll, topicId } from '../testing/log-fixture.ts';

const idempotent = { producerId: 8, producerEpoch: 0 };

async function abort(fixture: LogFixture, log: PartitionLog, producerId: number): Promise<void> {
  const marker = buildEndTxnMarker({
    producerId,
    producerEpoch: 0,
    coordinatorEpoch: 0,
    committed: false,
    timestamp: fixture.world.clock.wall(),
  });
  fixture.append(log, Chunks.of(marker), { origin: 'coordinator' });
  await fixture.write();
}

test('a rolled segment is synced, so that recovery does not scan the whole log', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300 } });
  const log = fixture.log();
  for (let i = 0; i < 20; i++) {
    await fixture.put(log, [`v${i}`]);
    await fixture.world.settle();
  }
  const active = log.segments().at(-1);
  expect(active?.baseOffset).toBeGreaterThan(0);
  expect(log.recoveryPoint).toBeGreaterThanOrEqual(active?.baseOffset ?? Infinity);
});

test('a recreated topic does not inherit the checkpointed offsets of the deleted topic after a crash', async () => {
  const fixture = await LogFixture.open();
  const old = fixture.log();
  for (let i = 0; i < 20; i++) await fixture.put(old, [`old${i}`]);
  old.updateHighWatermark(20);
  old.incrementLogStartOffset(15, 'DeleteRecords');
  await fixture.world.run(old.flush());
  await fixture.world.run(fixture.store.checkpoint());
  await fixture.world.run(fixture.store.delete('t', 0));
  const newId = 'BBBBBBBBBBBBBBBBBBBBBg';
  const recreate = (): PartitionLog =>
    fixture.store.create({ topic: 't', topicId: newId, partition: 0, config: fixture.config });
  await fixture.put(recreate(), ['acknowledged']);
  fixture.world.disk.killProcess();
  fixture.world.forgetSchedule();
  await fixture.openStore();
  expect([recreate().logStartOffset, recreate().logEndOffset, recreate().highWatermark]).toEqual([0, 1, 0]);
});

test('a new topic does not inherit the offsets of a topic deleted before the last restart', async () => {
  const fixture = await LogFixture.open();
  const old = fixture.log();
  for (let i = 0; i < 20; i++) await fixture.put(old, [`old${i}`]);
  old.updateHighWatermark(20);
  old.incrementLogStartOffset(15, 'DeleteRecords');
  await fixture.world.run(fixture.store.checkpoint());
  await fixture.world.run(fixture.store.delete('t', 0));
  fixture.world.disk.killProcess();
  fixture.world.forgetSchedule();
  await fixture.openStore();
  await fixture.put(fixture.log(), ['acknowledged']);
  const log = await fixture.kill();
  expect([log.logStartOffset, log.logEndOffset]).toEqual([0, 1]);
});

test('producer state survives a restart after retention has deleted every segment', async () => {
  const fixture = await LogFixture.open({ config: { retentionMs: 1000 } });
  const log = fixture.log();
  await fixture.put(log, ['a'], { ...idempotent, baseSequence: 0 });
  log.updateHighWatermark(1);
  fixture.world.time.work(5000);
  await fixture.world.run(fixture.store.runRetention());
  expect([log.logStartOffset, log.logEndOffset]).toEqual([1, 1]);
  for (const again of [await fixture.restart(), await fixture.kill()]) {
    const repeated = fixture.append(again, batch(['a'], { ...idempotent, baseSequence: 0 }));
    expect(repeated).toMatchObject({ kind: 'duplicate', firstOffset: 0 });
  }
});

test('producer state survives a crash after retention has deleted every segment', async () => {
  const fixture = await LogFixture.open({ config: { retentionMs: 1000 } });
  const log = fixture.log();
  await fixture.put(log, ['a'], { ...idempotent, baseSequence: 0 });
  log.updateHighWatermark(1);
  fixture.world.time.work(5000);
  await fixture.world.run(fixture.store.runRetention());
  const again = await fixture.kill();
  expect(again.logEndOffset).toBe(1);
  const repeated = fixture.append(again, batch(['a'], { ...idempotent, baseSequence: 0 }));
  expect(repeated).toMatchObject({ kind: 'duplicate', firstOffset: 0 });
});

test('an aborted transaction is kept in memory while the disk is too full to write the index', async () => {
  const fixture = await LogFixture.open({ store: { transactionVerification: false } });
  const log = fixture.log();
  await fixture.put(log, ['t'], { producerId: 4, producerEpoch: 0, isTransactional: true, baseSequence: 0 });
  fixture.world.disk.fault = (operation, path) =>
    operation === 'write' && path.includes('.txnindex') ? 'ENOSPC' : undefined;
  await abort(fixture, log, 4);
  log.updateHighWatermark(2);
  const aborted = [{ producerId: 4, firstOffset: 0 }];
  expect(log.abortedTransactions({ from: 0, to: 2 })).toEqual(aborted);
  fixture.world.disk.fault = undefined;
  await fixture.put(log, ['more']);
  const restarted = await fixture.restart();
  expect(restarted.abortedTransactions({ from: 0, to: 2 })).toEqual(aborted);
});

test('aborted transactions survive a power failure in a log that reuses the name of a deleted log', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300 }, store: { transactionVerification: false } });
  const { world, store } = fixture;
  const withAbort = async (): Promise<PartitionLog> => {
    const log = fixture.log();
    await fixture.put(log, ['t'], { producerId: 4, producerEpoch: 0, isTransactional: true, baseSequence: 0 });
    await abort(fixture, log, 4);
    await world.run(log.flush());
    return log;
  };
  await withAbort();
  await world.run(store.delete('t', 0));
  const log = await withAbort();
  while (log.segmentCount < 2) await fixture.put(log, ['more']);
  await world.run(log.flush());
  await world.run(store.checkpoint());
  const found = await fixture.crash(0);
  expect(found.abortedTransactions({ from: 0, to: 2 })).toEqual([{ producerId: 4, firstOffset: 0 }]);
});

test('truncating a marker reopens its transaction even if the producer has expired before a restart', async () => {
  const fixture = await LogFixture.open({ store: { transactionVerification: false } });
  const log = fixture.log();
  await fixture.put(log, ['t'], { producerId: 4, producerEpoch: 0, isTransactional: true, baseSequence: 0 });
  await abort(fixture, log, 4);
  for (let pass = 0; pass < 2; pass++) log.expireProducers({ ageOf: () => Infinity });
  const restarted = await fixture.restart();
  expect(restarted.producers.describe()).toEqual([]);
  await fixture.world.run(restarted.truncateTo(1));
  await abort(fixture, restarted, 4);
  expect(restarted.abortedTransactions({ from: 0, to: 2 })).toEqual([{ producerId: 4, firstOffset: 0 }]);
});

test('a log accepts appends after a failed write that follows a truncation below the high watermark', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (const value of ['a', 'b']) await fixture.put(log, [value]);
  log.updateHighWatermark(2);
  await fixture.world.run(log.truncateTo(1));
  fixture.world.disk.fault = (operation) => (operation === 'write' ? 'ENOSPC' : undefined);
  await fixture.put(log, ['c'], { ...idempotent, baseSequence: 0 });
  fixture.world.disk.fault = undefined;
  await fixture.world.settle();
  expect(await fixture.put(log, ['c'], { ...idempotent, baseSequence: 0 })).toMatchObject({ kind: 'accepted' });
});

test('replicated batches that cover more than 2^31 offsets go into separate segments', async () => {
  const fixture = await LogFixture.open({ config: { indexIntervalBytes: 1 } });
  const records = Chunks.join(
    [0, 2 ** 31].map((baseOffset) => batch([], { baseOffset, lastOffset: baseOffset + 2 ** 31 - 1 })),
  );
  fixture.append(fixture.log(), records, { origin: 'replication' });
  await fixture.write();
  const { bytes } = await readAll(fixture.world, await fixture.kill());
  expect(bytes).toEqual(records.toBuffer());
});

test('a truncation during a read does not fail the read or take the log offline', async () => {
  const fixture = await LogFixture.open({ store: { tailBytes: 0 } });
  const log = fixture.log();
  for (let i = 0; i < 10; i++) await fixture.put(log, [`old${i}`]);
  const reading = log.read({ offset: 2, maxBytes: 1e6, minOneBatch: true, upTo: 10 });
  await log.truncateTo(0);
  const outcome = await fixture.world.run(Promise.resolve(reading));
  expect(outcome.kind).not.toBe('error');
  expect(log.offline).toBeUndefined();
});

test('the tail cache does not return a batch at or above the read limit after an offset gap', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  const replicate = async (baseOffset: number): Promise<void> => {
    fixture.append(log, batch(['x'], { baseOffset }), { origin: 'replication' });
    await fixture.write();
  };
  await replicate(0);
  // A follower caches its appends only once it has had a reader.
  await fixture.world.run(Promise.resolve(log.read({ offset: 0, maxBytes: 1, minOneBatch: true, upTo: 1 })));
  await replicate(1);
  await replicate(10);
  const outcome = log.read({ offset: 5, maxBytes: 1e6, minOneBatch: true, upTo: 8 });
  expect(outcome).toMatchObject({ kind: 'data', records: { byteLength: 0 } });
});

test('truncation resets the largest timestamp to that of the remaining records', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  const start = fixture.world.clock.wall() - 10_000;
  for (let i = 0; i < 5; i++) fixture.append(log, batch([`v${i}`], { timestamp: start + i }));
  await fixture.write();
  await fixture.world.run(log.truncateTo(3));
  expect(log.segments()[0]?.largestTimestamp).toBe(start + 2);
  const found = fixture.world.run(log.offsetForTimestamp(start + 1, { upTo: 3 }));
  expect(await found).toMatchObject({ offset: 1, timestamp: start + 1 });
});

test('the largest timestamp survives a recovery followed by a clean restart without appends', async () => {
  const fixture = await LogFixture.open();
  const start = fixture.world.clock.wall() - 10_000;
  for (let i = 0; i < 5; i++) fixture.append(fixture.log(), batch([`v${i}`], { timestamp: start + i }));
  await fixture.write();
  await fixture.kill();
  const log = await fixture.restart();
  expect(log.segments()[0]?.largestTimestamp).toBe(start + 4);
});

test('a log truncated below its log start offset keeps the records appended afterward', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (let i = 0; i < 10; i++) await fixture.put(log, [`v${i}`]);
  log.updateHighWatermark(10);
  log.incrementLogStartOffset(8, 'test');
  await fixture.world.run(fixture.store.checkpoint());
  await fixture.world.run(log.truncateTo(5));
  fixture.append(log, batch(['again'], { baseOffset: 5 }), { origin: 'replication' });
  await fixture.write();
  const killed = await fixture.kill();
  expect([killed.logStartOffset, killed.logEndOffset]).toEqual([5, 6]);
});

test('a disk read error is reported to the observer', async () => {
  const fixture = await LogFixture.open({ store: { tailBytes: 0 } });
  const log = fixture.log();
  await fixture.put(log, ['a']);
  await fixture.world.settle();
  fixture.world.disk.fault = (operation) => (operation === 'read' ? 'EIO' : undefined);
  const outcome = fixture.world.run(Promise.resolve(log.read({ offset: 0, maxBytes: 9, minOneBatch: true, upTo: 1 })));
  expect(await outcome).toMatchObject({ kind: 'error', error: ErrorCode.KAFKA_STORAGE_ERROR });
  expect(fixture.events.at(-1)).toBe(`failed ${ErrorCode.KAFKA_STORAGE_ERROR}`);
});

test('a stray log is removed from the store and its files survive a restart', async () => {
  const fixture = await LogFixture.open();
  await fixture.put(fixture.log(), ['kept']);
  const path = await fixture.world.run(fixture.store.markStray('t', 0));
  expect(fixture.store.get('t', 0)).toBeUndefined();
  expect(path).toMatch(/^\/data\/t-0\.[0-9A-Za-z_-]+-stray$/);
  await fixture.put(fixture.log(), ['new']);
  const restarted = await fixture.restart();
  expect((await readAll(fixture.world, restarted)).next).toBe(1);
  expect(restarted.topicId).toBe(topicId);
  expect(fixture.world.disk.stat(`${path}/00000000000000000000.log`)?.size).toBeGreaterThan(0);
});

test('retention deletes nothing until the topic config is known', async () => {
  const fixture = await LogFixture.open({ config: { retentionMs: 1000 } });
  const keepForEver = { ...fixture.config, retentionMs: -1 };
  const create = (): PartitionLog => fixture.store.create({ topic: 't', topicId, partition: 0, config: keepForEver });
  await fixture.put(create(), ['kept']);
  create().updateHighWatermark(1);
  await fixture.world.run(fixture.store.close({ brokerEpoch: 7 }));
  await fixture.openStore();
  fixture.world.time.work(5000);
  await fixture.world.run(fixture.store.runRetention());
  expect(fixture.store.get('t', 0)?.logStartOffset).toBe(0);
  fixture.store.get('t', 0)?.reconfigure(fixture.config);
  await fixture.world.run(fixture.store.runRetention());
  expect(fixture.store.get('t', 0)?.logStartOffset).toBe(1);
});

test('no producer expires until the topic config is known', async () => {
  const fixture = await LogFixture.open();
  await fixture.put(fixture.log(), ['a'], { ...idempotent, baseSequence: 0 });
  await fixture.world.run(fixture.store.close({ brokerEpoch: 7 }));
  await fixture.openStore();
  const [log] = fixture.store.logs();
  const producersLeft = (): number | undefined => {
    for (let check = 0; check < 2; check++) log?.expireProducers({ ageOf: () => Infinity });
    return log?.producers.size;
  };
  expect(producersLeft()).toBe(1);
  log?.reconfigure(fixture.config);
  expect(producersLeft()).toBe(0);
});

test('a retry of a failed batch is not treated as a duplicate after a later batch was stored', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  fixture.world.disk.fault = (operation) => (operation === 'write' ? 'ENOSPC' : undefined);
  await fixture.put(log, ['a'], { ...idempotent, baseSequence: 0 });
  fixture.world.disk.fault = undefined;
  expect(await fixture.put(log, ['b'], { ...idempotent, baseSequence: 1 })).toMatchObject({ kind: 'accepted' });
  log.updateHighWatermark(1);
  const again = await fixture.put(log, ['a'], { ...idempotent, baseSequence: 0 });
  expect(again).toMatchObject({ error: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER });
});

test('sequence 0 is accepted after the maximum sequence number', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  await fixture.put(log, ['a'], { ...idempotent, baseSequence: 0x7fff_ffff });
  log.updateHighWatermark(1);
  expect(await fixture.put(log, ['b'], { ...idempotent, baseSequence: 0 })).toMatchObject({ kind: 'accepted' });
});

test('retries of the last five batches are detected as duplicates after a crash', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 200 } });
  const log = fixture.log();
  for (let i = 0; i < 6; i++) await fixture.put(log, ['a'], { ...idempotent, baseSequence: i });
  const killed = await fixture.kill();
  const outcomes = [1, 2, 3, 4, 5].map((i) => fixture.append(killed, batch(['a'], { ...idempotent, baseSequence: i })));
  expect(outcomes.map((outcome) => outcome.kind === 'duplicate' && outcome.firstOffset)).toEqual([1, 2, 3, 4, 5]);
});

test('the producer snapshot at a roll is written incrementally and excludes later appends', async () => {
  const count = 5000;
  const fixture = await LogFixture.open({ config: { segmentBytes: count * batch(['v']).byteLength } });
  const log = fixture.log();
  for (let producerId = 0; producerId <= count; producerId++) {
    fixture.append(log, batch(['v'], { producerId, producerEpoch: 0, baseSequence: 0 }));
  }
  await fixture.write();
  expect(log.segments().map(({ baseOffset }) => baseOffset)).toEqual([0, count]);
  const path = `${log.path}/${String(count).padStart(20, '0')}.snapshot`;
  expect(fixture.world.disk.stat(path)).toBeUndefined();
  await fixture.world.settle();
  const saved = decodeSnapshot(fixture.world.disk.readFile(path));
  expect(saved?.map(({ producerId }) => producerId)).toEqual(Array.from({ length: count }, (_, i) => i));
});

test('timestamp lookups run with limited concurrency and all complete', async () => {
  const fixture = await LogFixture.open({ store: { tailBytes: 0 } });
  let most = 0;
  let running = 0;
  const { disk } = fixture.world;
  const open = disk.open.bind(disk);
  disk.open = (path, mode) => {
    const file = open(path, mode);
    const readAsync = file.readAsync.bind(file);
    file.readAsync = async (position, length) => {
      most = Math.max(most, ++running);
      try {
        return await readAsync(position, length);
      } finally {
        running--;
      }
    };
    return file;
  };
  const logs = Array.from({ length: 20 }, (_, partition) => fixture.log(partition));
  for (const log of logs) await fixture.put(log, ['a']);
  const found = Promise.all(logs.map((log) => log.offsetForTimestamp(0, { upTo: 1 })));
  expect((await fixture.world.run(found)).map((one) => one?.offset)).toEqual(logs.map(() => 0));
  expect(most).toBeLessThanOrEqual(8);
  expect(most).toBeGreaterThan(0);
});

test.each(['immediately', 'after a restart'])(
  'aborted transactions survive a power failure (%s) with the recovery point at a segment boundary',
  async (when) => {
    for (let crash = 0; crash < 20; crash++) {
      const store = { transactionVerification: false };
      const fixture = await LogFixture.open({ config: { segmentBytes: 300 }, store });
      const log = fixture.log();
      await fixture.put(log, ['aborted'], { ...idempotent, baseSequence: 0, isTransactional: true });
      await abort(fixture, log, idempotent.producerId);
      await fixture.world.run(log.flush());
      await fixture.world.run(fixture.store.checkpoint());
      await fixture.put(when === 'immediately' ? log : await fixture.kill(), ['second segment'.padEnd(200)]);
      for (let i = 0; i < crash; i++) fixture.world.random.next();
      const found = await fixture.crash(0.1);
      expect(found.abortedTransactions({ from: 0, to: 2 })).toEqual([{ producerId: 8, firstOffset: 0 }]);
    }
  },
);

test('a read reports an aborted transaction that starts and ends in other segments', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 100 }, store: { transactionVerification: false } });
  const log = fixture.log();
  for (const baseSequence of [0, 1, 2]) {
    await fixture.put(log, ['t'], { producerId: 4, producerEpoch: 0, isTransactional: true, baseSequence });
  }
  await abort(fixture, log, 4);
  expect(fixture.world.disk.list('/data/t-0').filter((name) => name.endsWith('.log'))).toHaveLength(4);
  expect(log.abortedTransactions({ from: 1, to: 2 })).toEqual([{ producerId: 4, firstOffset: 0 }]);
});

test.each([{ maxMessageBytes: 100 }, { segmentBytes: 100 }, { cleanupPolicy: ['compact'] as const }])(
  'a retry is still a duplicate after a change to %j',
  async (change) => {
    const fixture = await LogFixture.open();
    const log = fixture.log();
    const send = (baseSequence: number) =>
      fixture.append(log, batch(['x'.repeat(200)], { ...idempotent, baseSequence }));
    expect(send(0)).toMatchObject({ kind: 'accepted' });
    log.reconfigure({ ...fixture.config, ...change });
    expect([send(0), send(1)]).toMatchObject([{ kind: 'duplicate', firstOffset: 0 }, { kind: 'rejected' }]);
  },
);
