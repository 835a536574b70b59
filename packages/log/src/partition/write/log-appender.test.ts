/** Tests how topic configs and append origins affect a log. */
import { Chunks } from '@tidelog/base';
import { batchesOf, buildBatch, ErrorCode, readBatchHeader, recordsOf, verifyCrc } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { PartitionLog } from '../partition-log.ts';
import { batch, LogFixture, readAll, topicId } from '../../testing/log-fixture.ts';

async function stored(fixture: LogFixture, log: PartitionLog): Promise<Chunks> {
  return Chunks.of((await readAll(fixture.world, log)).bytes);
}

const compressible = ['x'.repeat(400), 'x'.repeat(400)];

test('a bit flip in the batch header is rejected with the retriable CORRUPT_MESSAGE', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  for (let position = 21; position < 61; position++) {
    const flipped = Buffer.from(batch(['a', 'b']).toBuffer());
    flipped[position] = (flipped[position] ?? 0) ^ 0x40;
    expect(fixture.append(log, Chunks.of(flipped))).toMatchObject({ error: ErrorCode.CORRUPT_MESSAGE });
  }
});

test('a batch larger than segment.bytes is rejected', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 300 } });
  expect(await fixture.put(fixture.log(), compressible)).toMatchObject({ error: ErrorCode.RECORD_LIST_TOO_LARGE });
});

test('with LogAppendTime, the broker assigns the record timestamps', async () => {
  const fixture = await LogFixture.open({ config: { messageTimestampType: 'LogAppendTime' } });
  const log = fixture.log();
  const now = fixture.world.clock.wall();
  const input = { producerId: 3, producerEpoch: 1, baseSequence: 0 };
  const expected = { firstOffset: 0, logAppendTimeMs: now };
  const longAgo = batch(['a', 'b'], { ...input, timestamp: 5 });
  expect(fixture.append(log, longAgo)).toMatchObject({ kind: 'accepted', ...expected });
  await fixture.write();
  fixture.world.time.work(1000);
  const again = batch(['a', 'b'], { ...input, timestamp: 5 });
  expect(fixture.append(log, again)).toMatchObject({ kind: 'duplicate', ...expected });
  const bytes = await stored(fixture, log);
  const header = readBatchHeader(bytes, 0);
  expect(header).toMatchObject({ timestampType: 'LogAppendTime', maxTimestamp: now });
  if (header === undefined) return;
  expect(verifyCrc(bytes, 0, header)).toBe(true);
  expect([...recordsOf(bytes, header)].map(({ timestamp }) => timestamp)).toEqual([now, now]);
  expect(await fixture.world.run(log.offsetForTimestamp(now, { upTo: 2 }))).toMatchObject({ offset: 0 });
});

test('with CreateTime, a LogAppendTime batch or an out-of-range timestamp is rejected', async () => {
  const fixture = await LogFixture.open({ config: { messageTimestampAfterMaxMs: 1000 } });
  const log = fixture.log();
  const now = fixture.world.clock.wall();
  const invalid = { kind: 'rejected', error: ErrorCode.INVALID_TIMESTAMP };
  expect(fixture.append(log, batch(['early'], { timestamp: 1 }))).toMatchObject({ kind: 'accepted' });
  expect(fixture.append(log, batch(['late'], { timestamp: now + 5000 }))).toMatchObject(invalid);
  const claimed = batch(['a'], { timestamp: now, timestampType: 'LogAppendTime', maxTimestamp: now });
  expect(fixture.append(log, claimed)).toMatchObject(invalid);
});

test('a replicated append keeps offsets and epochs, and stops at the given leader epoch', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  const from = (baseOffset: number, partitionLeaderEpoch: number): Buffer =>
    buildBatch({ records: [{ key: null, value: Buffer.from('v'), timestamp: 1 }], baseOffset, partitionLeaderEpoch });
  const run = Chunks.of(Buffer.concat([from(0, 1), from(5, 2), from(6, 3)]));
  const outcome = fixture.append(log, run, { origin: 'replication', leaderEpoch: 2 });
  expect(outcome).toMatchObject({ kind: 'accepted', firstOffset: 0, lastOffset: 5 });
  await fixture.write();
  expect([log.logEndOffset, log.latestEpoch]).toEqual([6, 2]);
  expect(log.endOffsetForEpoch(1)).toEqual({ epoch: 1, endOffset: 5 });
  const repeated = fixture.append(log, Chunks.of(from(3, 2)), { origin: 'replication', leaderEpoch: 2 });
  expect(repeated).toMatchObject({ error: ErrorCode.OFFSET_OUT_OF_RANGE });
  const corrupt = from(6, 2);
  corrupt[63] = (corrupt[63] ?? 0) ^ 1;
  const rejected = fixture.append(log, Chunks.of(corrupt), { origin: 'replication', leaderEpoch: 2 });
  expect(rejected).toMatchObject({ error: ErrorCode.CORRUPT_MESSAGE });
});

test('a Raft append with an offset gap is rejected', async () => {
  const fixture = await LogFixture.open();
  const log = fixture.log();
  const append = (baseOffset: number): unknown =>
    fixture.append(log, batch(['v'], { baseOffset, partitionLeaderEpoch: 1 }), { origin: 'raft', leaderEpoch: 1 });
  expect(append(0)).toMatchObject({ kind: 'accepted' });
  expect(append(2)).toMatchObject({ error: ErrorCode.OFFSET_OUT_OF_RANGE });
  expect(append(1)).toMatchObject({ kind: 'accepted', firstOffset: 1 });
});

test('flush.messages and flush.ms each trigger a sync', async () => {
  const byCount = await LogFixture.open({ config: { flushMessages: 2 } });
  await byCount.put(byCount.log(), ['a']);
  await byCount.world.settle();
  expect(byCount.log().recoveryPoint).toBe(0);
  await byCount.put(byCount.log(), ['b']);
  await byCount.world.settle();
  expect(byCount.log().recoveryPoint).toBe(2);
  const byAge = await LogFixture.open({ config: { flushMs: 1000 } });
  await byAge.put(byAge.log(), ['a']);
  await byAge.world.advance(999);
  expect(byAge.log().recoveryPoint).toBe(0);
  await byAge.world.advance(1);
  expect(byAge.log().recoveryPoint).toBe(1);
  expect((await byAge.crash()).logEndOffset).toBe(1);
});

test('segment.ms rolls segments based on record timestamps', async () => {
  const fixture = await LogFixture.open({ config: { segmentMs: 1000 } });
  const log = fixture.log();
  const start = fixture.world.clock.wall() - 60_000;
  for (const after of [0, 1000, 1001, 1500, 2002]) fixture.append(log, batch(['v'], { timestamp: start + after }));
  await fixture.write();
  expect(log.segments().map(({ baseOffset }) => baseOffset)).toEqual([0, 2, 4]);
});

test('retention can delete the active segment, and offsets continue from the log end offset', async () => {
  const fixture = await LogFixture.open({ config: { retentionBytes: 0 } });
  const log = fixture.log();
  await fixture.put(log, ['a']);
  log.updateHighWatermark(1);
  await fixture.world.run(fixture.store.runRetention());
  expect([log.logStartOffset, log.logEndOffset, log.sizeInBytes]).toEqual([1, 1, 0]);
  const killed = await fixture.kill();
  expect([killed.logStartOffset, killed.logEndOffset]).toEqual([1, 1]);
  expect(await fixture.put(killed, ['b'])).toMatchObject({ firstOffset: 1 });
});

const twoDirectories = { directories: ['/one', '/two'] };

test('logs are spread across directories, and a failed directory takes only its own logs offline', async () => {
  const fixture = await LogFixture.open(twoDirectories);
  const { disk } = fixture.world;
  const logs = [0, 1, 2, 3].map((partition) => fixture.log(partition));
  const inOne = (log: PartitionLog): boolean => log.path.startsWith('/one/');
  expect(logs.filter(inOne).length).toBe(2);
  const offline: string[] = [];
  fixture.store.onDirectoryOffline(({ path }) => offline.push(path));
  disk.fault = (operation, path) => (operation === 'write' && path.startsWith('/one/') ? 'EIO' : undefined);
  for (const log of logs) await fixture.put(log, ['a']);
  expect(offline).toEqual(['/one']);
  expect(logs.map((log) => log.offline !== undefined)).toEqual(logs.map(inOne));
  expect(logs.filter((log) => !inOne(log)).map(({ logEndOffset }) => logEndOffset)).toEqual([1, 1]);
  expect(fixture.log(9).path).toBe('/two/t-9');
  await fixture.world.run(fixture.store.close({ brokerEpoch: 1 }));
  expect(disk.stat('/one/.kafka_cleanshutdown')).toBeUndefined();
  expect(disk.stat('/two/.kafka_cleanshutdown')).toBeDefined();
});

test('a metadata-only directory receives only the logs that are explicitly assigned to it', async () => {
  const fixture = await LogFixture.open({ directories: ['/data', '/meta'], explicitOnly: ['/meta'] });
  const directory = fixture.store.directories().find(({ path }) => path === '/meta')?.directoryId ?? '';
  const named = { topic: 'm', topicId, partition: 0, config: fixture.config, directory };
  expect(fixture.store.create(named).path).toBe('/meta/m-0');
  expect([0, 1, 2].map((partition) => fixture.log(partition).path)).toEqual(['/data/t-0', '/data/t-1', '/data/t-2']);
});

test('a directory that fails at startup is offline while the others are usable', async () => {
  const fixture = await LogFixture.open(twoDirectories);
  for (const partition of [0, 1]) await fixture.put(fixture.log(partition), ['a']);
  await fixture.world.run(fixture.store.close({ brokerEpoch: 1 }));
  fixture.world.disk.fault = (_, path) => (path.startsWith('/one') ? 'EIO' : undefined);
  await fixture.openStore();
  expect(fixture.store.directories().map(({ path, offline }) => [path, offline])).toEqual([
    ['/one', true],
    ['/two', false],
  ]);
  expect([...fixture.store.logs()].map(({ path }) => path)).toEqual(['/two/t-1']);
  expect(fixture.store.previousBrokerEpoch).toBe(-1);
  const { topicId, config } = fixture.log(1);
  const directory = fixture.store.directories()[0]?.directoryId ?? '';
  expect(() => fixture.store.create({ topic: 't', topicId, partition: 2, config, directory })).toThrow(/\/one.*EIO/);
});

test('startup completes or rolls back an interrupted compaction', async () => {
  const fixture = await LogFixture.open({ config: { segmentBytes: 200 } });
  const log = fixture.log();
  for (let i = 0; i < 6; i++) await fixture.put(log, [`v${i}`]);
  const [, second] = log.segments();
  const end = second?.baseOffset ?? 0;
  const { disk } = fixture.world;
  const kept = batch(['kept'], { baseOffset: end - 1 }).toBuffer();
  disk.replaceFile(`${log.path}/00000000000000000000.log.swap`, kept);
  disk.replaceFile(`${log.path}/00000000000000000000.index.swap`, Buffer.alloc(0));
  disk.replaceFile(`${log.path}/${String(end).padStart(20, '0')}.log.cleaned`, kept);
  disk.replaceFile(`${log.path}/${String(end).padStart(20, '0')}.log.swap`, kept);
  const killed = await fixture.kill();
  expect(disk.list(killed.path).filter((name) => /swap|cleaned/.test(name))).toEqual([]);
  const found = [...batchesOf(await stored(fixture, killed))];
  const values = found.flatMap(({ bytes, header }) => [...recordsOf(bytes, header)].map(({ value }) => String(value)));
  expect(values).toEqual(['kept', ...[0, 1, 2, 3, 4, 5].slice(end).map((i) => `v${i}`)]);
  expect(killed.logEndOffset).toBe(6);
});

test('max.decompressed.message.bytes limits each record of a compressed batch', async () => {
  const fixture = await LogFixture.open({ config: { maxDecompressedMessageBytes: 500 } });
  const log = fixture.log();
  const tooLarge = ['small', 'x'.repeat(500)];
  expect(await fixture.put(log, compressible, { codec: 'zstd' })).toMatchObject({ kind: 'accepted' });
  expect(await fixture.put(log, tooLarge)).toMatchObject({ kind: 'accepted' });
  expect(await fixture.put(log, tooLarge, { codec: 'zstd' })).toMatchObject({
    error: ErrorCode.INVALID_RECORD,
    recordErrors: [{ batchIndex: 1, message: expect.stringContaining('max.decompressed.message.bytes') }],
  });
});

test('max.message.bytes does not raise the limit on the decompressed size of a batch', async () => {
  const fixture = await LogFixture.open({ config: { maxMessageBytes: 2 ** 31 - 1, maxDecompressedBatchBytes: 500 } });
  expect(await fixture.put(fixture.log(), compressible, { codec: 'zstd' })).toMatchObject({
    error: ErrorCode.MESSAGE_TOO_LARGE,
    detail: expect.stringContaining('max.decompressed.message.bytes'),
  });
});
