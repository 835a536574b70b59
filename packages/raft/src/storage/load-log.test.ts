import { metadataTopicId, must, silentLogger, zeroUuid } from '@tidelog/base';
import { pause } from '@tidelog/base/testing';
import { defaultLogConfig, LogStore, type PartitionLog } from '@tidelog/log';
import { TestWorld } from '@tidelog/log/testing';
import { expect, test } from 'vitest';
import { VoterSet } from '../core/voter-set.ts';
import { memoryWorld } from '../testing/node-fixture.ts';
import { openStoredLog } from '../testing/stored-log.ts';
import { encodeBatch } from './batch-codec.ts';
import { loadLog } from './load-log.ts';
import { SnapshotStore } from './snapshot-store.ts';

const topic = '__cluster_metadata';
// Use one segment per batch, so that startup skips the segments before the recovery point.
const config = { ...defaultLogConfig, retentionMs: -1, segmentBytes: 1 };
const logDirs = [{ path: '/a', directoryId: zeroUuid }];

test.each([
  ['at the log end', [1, 1, 2, 2]],
  ['inside the log', [1, 1, 2, 2, 2, 3]],
])('epochs are restored when a crash reverts a log start offset %s', async (_, epochs) => {
  const world = memoryWorld();
  const open = (): Promise<LogStore> =>
    LogStore.open({ world, logger: silentLogger, logDirs, config: { logDefaults: config } });
  const store = await open();
  const log = store.create({ topic, topicId: metadataTopicId, partition: 0, config });
  for (const [offset, epoch] of epochs.entries()) append(log, offset, epoch);
  while (log.logEndOffset < epochs.length) await pause(1);
  await log.flush();
  await store.checkpoint();
  const snapshots = new SnapshotStore(world, '/a/__cluster_metadata-0');
  const id = { offset: 4, epoch: 2 };
  await snapshots.create({ id, lastContainedLogTimestamp: 0, kraftVersion: 0, voters: VoterSet.none, records: [] });
  log.updateHighWatermark(4);
  log.incrementLogStartOffset(4, 'covered by a snapshot');
  await log.flush();
  world.disk.killProcess();

  const again = (await open()).get(topic, 0);
  if (again === undefined) throw new Error('the metadata log is missing after the restart');
  expect(again.logStartOffset).toBe(0);
  const { initial } = await loadLog({ log: again, snapshots, configuredVoters: VoterSet.none, committedOffset: 0 });
  expect(initial).toMatchObject({ startOffset: 0, endOffset: epochs.length, snapshots: [id] });
  expect(initial.epochs).toEqual([...new Set(epochs)].map((epoch) => ({ epoch, startOffset: epochs.indexOf(epoch) })));
});

test('a log start offset that a crash moved back to a deleted snapshot advances to the oldest snapshot', async () => {
  const world = memoryWorld();
  const store = await LogStore.open({ world, logger: silentLogger, logDirs, config: { logDefaults: config } });
  const log = store.create({ topic, topicId: metadataTopicId, partition: 0, config });
  for (const [offset, epoch] of [1, 1, 2, 2, 3].entries()) append(log, offset, epoch);
  while (log.logEndOffset < 5) await pause(1);
  log.updateHighWatermark(2);
  log.incrementLogStartOffset(2, 'covered by a snapshot that no longer exists');
  const snapshots = new SnapshotStore(world, '/a/__cluster_metadata-0');
  const id = { offset: 4, epoch: 2 };
  await snapshots.create({ id, lastContainedLogTimestamp: 0, kraftVersion: 0, voters: VoterSet.none, records: [] });
  const { initial } = await loadLog({ log, snapshots, configuredVoters: VoterSet.none, committedOffset: 0 });
  expect(initial).toMatchObject({ startOffset: 4, endOffset: 5, baseEpoch: 2, snapshots: [id] });
});

test('a metadata log that has lost a segment after its latest snapshot is rejected', async () => {
  const world = memoryWorld();
  const open = (): Promise<LogStore> =>
    LogStore.open({ world, logger: silentLogger, logDirs, config: { logDefaults: config } });
  const store = await open();
  const written = store.create({ topic, topicId: metadataTopicId, partition: 0, config });
  for (const offset of [0, 1, 2]) append(written, offset, 1);
  await written.written();
  const { path } = must(written.segments()[1]);
  await store.close({ brokerEpoch: -1 });
  world.disk.remove(path);
  const log = must((await open()).get(topic, 0));
  const snapshots = new SnapshotStore(world, '/a/__cluster_metadata-0');
  await expect(loadLog({ log, snapshots, configuredVoters: VoterSet.none, committedOffset: 0 })).rejects.toThrow(
    'has lost the segment with the offsets 1 to 1',
  );
});

test('loading the log does not iterate over epochs that have no records', async () => {
  const world = memoryWorld();
  const store = await LogStore.open({ world, logger: silentLogger, logDirs, config: { logDefaults: config } });
  const log = store.create({ topic, topicId: metadataTopicId, partition: 0, config });
  const far = 2_000_000_000;
  for (const [offset, epoch] of [1, 1, 3, far].entries()) append(log, offset, epoch);
  while (log.logEndOffset < 4) await pause(1);
  const endOffsetForEpoch = log.endOffsetForEpoch.bind(log);
  let lookups = 0;
  log.endOffsetForEpoch = (epoch) => {
    expect(++lookups).toBeLessThan(100);
    return endOffsetForEpoch(epoch);
  };
  const snapshots = new SnapshotStore(world, '/a/__cluster_metadata-0');
  const { initial } = await loadLog({ log, snapshots, configuredVoters: VoterSet.none, committedOffset: 0 });
  expect(initial.epochs).toEqual([
    { epoch: 1, startOffset: 0 },
    { epoch: 3, startOffset: 2 },
    { epoch: far, startOffset: 3 },
  ]);
});

test("a log whose end matches a fetched snapshot's offset but not its epoch is reset to the snapshot", async () => {
  const world = memoryWorld();
  const store = await LogStore.open({ world, logger: silentLogger, logDirs, config: { logDefaults: config } });
  const log = store.create({ topic, topicId: metadataTopicId, partition: 0, config });
  for (const [offset, epoch] of [1, 1, 3, 3].entries()) append(log, offset, epoch);
  while (log.logEndOffset < 4) await pause(1);
  const snapshots = new SnapshotStore(world, '/a/__cluster_metadata-0');
  const id = { offset: 4, epoch: 2 };
  await snapshots.create({ id, lastContainedLogTimestamp: 0, kraftVersion: 0, voters: VoterSet.none, records: [] });
  const { initial } = await loadLog({ log, snapshots, configuredVoters: VoterSet.none, committedOffset: 0 });
  expect(initial).toMatchObject({ startOffset: 4, endOffset: 4, baseEpoch: 2, epochs: [] });
});

function append(log: PartitionLog, offset: number, epoch: number): void {
  const payload = { kind: 'values', values: [Buffer.from('a')] } as const;
  const batch = encodeBatch({ baseOffset: offset, lastOffset: offset, epoch, controls: [], payload }, 0);
  log.append(batch, { origin: 'raft', leaderEpoch: epoch, wallNow: 0 });
}

test.each([
  { epochs: [1, 2], startOffset: 3, endOffset: 3 },
  { epochs: [1, 1, 1, 1], startOffset: 3, endOffset: 3 },
  { epochs: [0, 0, 0, 0], startOffset: 3, endOffset: 3 },
  { epochs: [1, 2, 2, 3], startOffset: 0, endOffset: 4 },
])('a crash after fetching a snapshot discards only a log that lacks its records: %j', async ({ epochs, ...range }) => {
  const world = new TestWorld();
  const log = await openStoredLog(world);
  for (const [offset, epoch] of epochs.entries()) append(log, offset, epoch);
  await world.run(log.flush());
  const snapshots = new SnapshotStore(world, log.path);
  for (const id of [
    { offset: 1, epoch: 1 },
    { offset: 3, epoch: 2 },
  ])
    await snapshots.create({ id, lastContainedLogTimestamp: 0, kraftVersion: 0, voters: VoterSet.none, records: [] });
  const { initial } = await world.run(loadLog({ log, snapshots, configuredVoters: VoterSet.none, committedOffset: 0 }));
  expect(initial).toMatchObject({ ...range, committedOffset: 3 });
  expect(initial.snapshots.filter(({ offset }) => offset < range.startOffset)).toEqual([]);
});

test('a log whose first records are in no snapshot is rejected', async () => {
  const world = new TestWorld();
  const log = await openStoredLog(world);
  await world.run(log.truncateFullyAndStartAt(3));
  const snapshots = new SnapshotStore(world, log.path);
  await expect(loadLog({ log, snapshots, configuredVoters: VoterSet.none, committedOffset: 0 })).rejects.toThrow(
    'corrupt-metadata',
  );
});
