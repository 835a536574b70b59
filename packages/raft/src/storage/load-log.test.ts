import { metadataTopicId, must, silentLogger, zeroUuid } from '@tidelog/base';
import { pause } from '@tidelog/base/testing';
import { defaultLogConfig, LogStore, type PartitionLog } from '@tidelog/log';
import { TestWorld } from '@tidelog/log/testing';
import { expect, test } from 'vitest';
import type { OffsetAndEpoch } from '../core/epoch-cache.ts';
import type { ControlRecord } from '../core/log-batch.ts';
import { VoterSet } from '../core/voters/voter-set.ts';
import { memoryWorld } from '../testing/node-fixture.ts';
import { batchAt, votersOf } from '../testing/scripted-member.ts';
import { openStoredLog } from '../testing/stored-log.ts';
import { encodeBatch } from './batch-codec.ts';
import { inspectMetadataLog } from './inspect-log.ts';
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
  await createSnapshot(snapshots, id);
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
  await createSnapshot(snapshots, id);
  const { initial } = await loadLog({ log, snapshots, configuredVoters: VoterSet.none, committedOffset: 0 });
  expect(initial).toMatchObject({ startOffset: 4, endOffset: 5, baseEpoch: 2, snapshots: [id] });
});

test('a metadata log that has lost a segment is rejected until a snapshot covers it', async () => {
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
  const load = () => loadLog({ log, snapshots, configuredVoters: VoterSet.none, committedOffset: 0 });
  await expect(load()).rejects.toThrow('has lost the segment with the offsets 1 to 1');
  await createSnapshot(snapshots, { offset: 2, epoch: 1 });
  expect((await load()).initial.endOffset).toBe(3);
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
  await createSnapshot(snapshots, id);
  const { initial } = await loadLog({ log, snapshots, configuredVoters: VoterSet.none, committedOffset: 0 });
  expect(initial).toMatchObject({ startOffset: 4, endOffset: 4, baseEpoch: 2, epochs: [] });
});

function createSnapshot(snapshots: SnapshotStore, id: OffsetAndEpoch): Promise<number> {
  return snapshots.create({ id, lastContainedLogTimestamp: 0, kraftVersion: 0, voters: VoterSet.none, records: [] });
}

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
    await createSnapshot(snapshots, id);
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

/** Returns a synced log with one record for each epoch. */
async function storedLog(epochs: readonly number[]) {
  const world = new TestWorld();
  const log = await openStoredLog(world);
  for (const [offset, epoch] of epochs.entries()) append(log, offset, epoch);
  await world.run(log.flush());
  const snapshots = new SnapshotStore(world, log.path);
  const load = (opened = log) =>
    world.run(loadLog({ log: opened, snapshots, configuredVoters: VoterSet.none, committedOffset: 0 }));
  return { world, log, snapshots, load };
}

test.each([
  { logStart: 1, startOffset: 1, baseEpoch: 1 },
  { logStart: 2, startOffset: 3, baseEpoch: 2 },
  { logStart: 3, startOffset: 3, baseEpoch: 2 },
])('a log continues the first snapshot at or after its start: %o', async ({ logStart, ...expected }) => {
  const { log, snapshots, load } = await storedLog([1, 2, 2, 3]);
  await createSnapshot(snapshots, { offset: 1, epoch: 1 });
  await createSnapshot(snapshots, { offset: 3, epoch: 2 });
  log.updateHighWatermark(logStart);
  log.incrementLogStartOffset(logStart, 'test');
  expect((await load()).initial).toMatchObject(expected);
});

test('a log whose last batch has a corrupt base offset is rejected', async () => {
  const { world, log, load } = await storedLog([1]);
  world.disk.killProcess();
  world.forgetSchedule();
  world.disk.flipBit(must(log.segments()[0]).path, { position: 7, bit: 2 });
  await expect(load(await openStoredLog(world))).rejects.toThrow('has a higher base offset');
});

test('only the control records after the latest snapshot change the voters and kraft.version', async () => {
  const { world, log, snapshots, load } = await storedLog([]);
  const superseded = votersOf([1, 2], { directoryId: zeroUuid });
  const voters = votersOf([1], { directoryId: zeroUuid });
  const controls: ControlRecord[] = [
    { kind: 'voters', offset: 0, voters: superseded },
    { kind: 'kraftVersion', offset: 1, version: 1 },
    { kind: 'voters', offset: 2, voters },
  ];
  for (const control of controls) {
    const batch = { ...batchAt(control.offset, 1, [control]), payload: { kind: 'controls' } } as const;
    log.append(encodeBatch(batch, 0), { origin: 'raft', leaderEpoch: 1, wallNow: 0 });
  }
  await world.run(log.flush());
  await createSnapshot(snapshots, { offset: 1, epoch: 1 });
  const { initial, bytesSinceSnapshot } = await load();
  expect(initial.voterSets).toEqual([
    { offset: 0, value: VoterSet.none },
    { offset: 2, value: voters },
  ]);
  expect(initial.kraftVersions.map(({ value }) => value)).toEqual([0, 1]);
  expect(bytesSinceSnapshot).toBeGreaterThan(0);
  expect(inspectMetadataLog(world, log.path)).toMatchObject({ kraftVersion: 1, voters: voters.voters });
});

test('an inspection ends before the first corrupt batch, unless a snapshot covers it', async () => {
  const { world, log, snapshots } = await storedLog([1, 2, 3]);
  const { path, sizeInBytes } = must(log.segments()[0]);
  world.disk.flipBit(path, { position: (2 * sizeInBytes) / 3 - 1, bit: 0 });
  expect(inspectMetadataLog(world, log.path)).toMatchObject({ endOffset: 1, lastEpoch: 1 });
  await createSnapshot(snapshots, { offset: 5, epoch: 4 });
  expect(inspectMetadataLog(world, log.path)).toMatchObject({ endOffset: 5, lastEpoch: 4 });
});

test.each([{ epochs: [] }, { epochs: [0] }])('a log with the epochs $epochs lists them', async ({ epochs }) => {
  const { initial } = await (await storedLog(epochs)).load();
  expect(initial.epochs.map(({ epoch }) => epoch)).toEqual(epochs);
  expect([initial.voterSets, initial.kraftVersions]).toMatchObject([[{ offset: -1 }], [{ offset: -1 }]]);
});
