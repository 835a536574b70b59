/** Tests that the log obeys what @tidelog/remote and @tidelog/tiering set through `LogTier`, and what it reports. */
import { Chunks, must } from '@tidelog/base';
import { buildBatch, buildEndTxnMarker, readBatchHeader } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import type { LogConfig } from '../core/log-config.ts';
import type { RemoteLog } from '../core/remote-log.ts';
import { batch, LogFixture, type FixtureOptions } from '../testing/log-fixture.ts';

const remote: RemoteLog = { manifest: 'm', startOffset: 0, endOffset: 4, lastEpoch: 0, sizeInBytes: 1, incarnation: 0 };
const compacted: Partial<LogConfig> = { cleanupPolicy: ['compact'], minCleanableDirtyRatio: 0 };
const tiered: Partial<LogConfig> = { remoteStorageEnable: true, localRetentionBytes: 0 };
const nearlyFull = { maxSegments: () => 6 };
const producer = { producerId: 7, producerEpoch: 0 };

/** Returns a log with six committed records of one key. Each has its own segment, and is a second newer. */
async function open(config: Partial<LogConfig>, store: FixtureOptions['store'] = {}) {
  const fixture = await LogFixture.open({ config: { segmentBytes: 100, retentionMs: -1, ...config }, store });
  const { world } = fixture;
  const log = fixture.log();
  const writtenAt: number[] = [];
  for (let baseSequence = 0; baseSequence < 6; baseSequence++) {
    await world.advance(1000);
    writtenAt.push(world.clock.wall());
    const records = [{ key: Buffer.from('key'), value: Buffer.from('x'), timestamp: world.clock.wall() }];
    fixture.append(log, Chunks.of(buildBatch({ records, ...producer, baseSequence })));
    await fixture.write();
  }
  log.updateHighWatermark(6);
  const cleanedUpTo = async (): Promise<number> => {
    await world.run(fixture.store.cleaner.cleanFilthiest());
    return log.cleanPoint ?? 0;
  };
  const deletedUpTo = async (): Promise<number> => {
    await world.run(fixture.store.runRetention());
    return log.localLogStartOffset;
  };
  return { fixture, log, writtenAt, cleanedUpTo, deletedUpTo };
}

test('the cleaner leaves the pinned records until they are unpinned', async () => {
  const { log, cleanedUpTo } = await open(compacted);
  log.tier.backup.pin(2);
  expect(await cleanedUpTo()).toBe(2);
  log.tier.backup.unpin();
  expect(await cleanedUpTo()).toBe(5);
});

test('local retention leaves the pinned records until they are unpinned, although they are uploaded', async () => {
  const { log, deletedUpTo } = await open(tiered);
  log.tier.backup.pin(2);
  log.tier.setRemote(remote);
  expect(await deletedUpTo()).toBe(2);
  log.tier.backup.unpin();
  expect(await deletedUpTo()).toBe(4);
});

test.for([
  { store: {}, needsSpace: false, cleanPoint: 4 },
  { store: nearlyFull, needsSpace: true, cleanPoint: 5 },
])('the cleaner leaves the segments since `cleanOnlyBefore`, unless it needs space: $needsSpace', async (one) => {
  const { log, writtenAt, cleanedUpTo } = await open(compacted, one.store);
  log.tier.backup.cleanOnlyBefore(must(writtenAt[3]) + 500);
  expect([log.tier.needsSpace, await cleanedUpTo()]).toEqual([one.needsSpace, one.cleanPoint]);
});

test.for([
  { backupEnd: 4, cleanPoint: 5 },
  { backupEnd: 5, cleanPoint: 4 },
])('after remote.log.copy.disable, the cleaner waits only for the records in tails: %o', async (one) => {
  const config = { ...compacted, remoteStorageEnable: true, remoteLogCopyDisable: true, keepsWholeLog: true };
  const { log, cleanedUpTo } = await open(config);
  log.tier.setRemote(remote);
  log.tier.backup.trackBackupEnd(() => one.backupEnd);
  expect(await cleanedUpTo()).toBe(one.cleanPoint);
});

test.for([
  { inherited: 5, sequence: 5, isDuplicate: true, outcome: 'duplicate' },
  { inherited: 6, sequence: 5, isDuplicate: false, outcome: 'accepted' },
  { inherited: 5, sequence: 9, isDuplicate: false, outcome: 'rejected' },
  { inherited: 6, sequence: 9, isDuplicate: false, outcome: 'accepted' },
])('the sequences of inherited records do not apply to new batches: %o', async ({ inherited, sequence, ...one }) => {
  const { fixture, log } = await open({});
  log.tier.backup.setInherited(inherited);
  const records = batch(['x'], { ...producer, baseSequence: sequence, timestamp: fixture.world.clock.wall() });
  expect(log.isDuplicate(must(readBatchHeader(records)))).toBe(one.isDuplicate);
  expect(fixture.append(log, records).kind).toBe(one.outcome);
});

test('the log reports the sizes on each side of the remote end and the backup end', async () => {
  const { log } = await open({ remoteStorageEnable: true });
  const { tier } = log;
  const batchBytes = log.sizeInBytes / 6;
  tier.setRemote({ ...remote, endOffset: 2, sizeInBytes: 2 * batchBytes });
  tier.backup.trackBackupEnd(() => 3);
  expect([tier.remoteBytes, tier.bytesBelow(2), tier.bytesFrom(2)]).toEqual([3, 2, 4].map((n) => n * batchBytes));
  expect(tier.lag()).toEqual({ segments: 3, bytes: 3 * batchBytes });
});

test('the log reports that it is being cleaned, so that no upload starts', async () => {
  const { fixture, log } = await open(compacted);
  const seen = new Set<boolean>();
  fixture.world.disk.fault = () => void seen.add(log.tier.isCleaning);
  await fixture.world.run(fixture.store.cleaner.cleanFilthiest());
  expect([seen.has(true), log.tier.isCleaning]).toEqual([true, false]);
});

test('only stable records are offered for upload', async () => {
  const { fixture, log } = await open({ remoteStorageEnable: true }, { transactionVerification: false });
  await fixture.put(log, ['x'], { producerId: 8, producerEpoch: 0, baseSequence: 0, isTransactional: true });
  await fixture.put(log, ['x']);
  log.updateHighWatermark(8);
  expect(Array.from(log.tier.sealedSegments(4), ({ nextOffset }) => nextOffset)).toEqual([5, 6]);
  expect([log.tier.segmentsBetween(4, 6).length, log.tier.segmentsBetween(4, 7).length]).toEqual([2, 0]);
});

test('the transactions of downloaded batches are forgotten before the high watermark advances', async () => {
  const { fixture, log } = await open({ remoteStorageEnable: true }, { transactionVerification: false });
  await fixture.put(log, ['x'], { ...producer, baseSequence: 6, isTransactional: true });
  const marker = buildEndTxnMarker({ ...producer, coordinatorEpoch: 0, committed: true, timestamp: 1 });
  fixture.append(log, Chunks.of(marker), { origin: 'coordinator' });
  await fixture.write();
  expect(log.producers.unstable).toHaveLength(1);
  log.tier.onDownloaded();
  expect([log.producers.unstable, log.highWatermark]).toEqual([[], 6]);
});

test('the total retention waits for the unread records', async () => {
  const { log } = await open({ remoteStorageEnable: true, retentionBytes: 0 });
  expect(log.tier.planTotalRetention([], { readUpTo: 2, maxBytes: Infinity }).startOffset).toBe(2);
});

test.for(['lostEnd', 'partialDownload'] as const)('the marker %s lasts until the download ends', async (marker) => {
  const { fixture, log } = await open({ remoteStorageEnable: true });
  log.tier.markDownload(marker);
  const restarted = await fixture.restart();
  expect(restarted.tier.markers[marker]).toBe(true);
  await fixture.world.run(fixture.world.disk.syncDirectory(log.path));
  await fixture.world.run(restarted.tier.endDownloadDurably());
  expect((await fixture.crash()).tier.markers[marker]).toBe(false);
});
