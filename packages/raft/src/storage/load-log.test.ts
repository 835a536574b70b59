import { metadataTopicId, silentLogger, zeroUuid } from '@tidelog/core';
import { defaultLogConfig, LogStore, type PartitionLog } from '@tidelog/log';
import { expect, test } from 'vitest';
import { VoterSet } from '../core/voter-set.ts';
import { memoryWorld } from '../testing/node-fixture.ts';
import { encodeBatch } from './batch-codec.ts';
import { loadLog } from './load-log.ts';
import { SnapshotStore } from './snapshot-store.ts';

const topic = '__cluster_metadata';
// A segment for each batch: those below the recovery point are not read by a start.
const config = { ...defaultLogConfig, retentionMs: -1, segmentBytes: 1 };
const logDirs = [{ path: '/a', directoryId: zeroUuid }];

test.each([
  ['that is its end', [1, 1, 2, 2]],
  ['within it', [1, 1, 2, 2, 2, 3]],
])('a start of the log %s, which a killed process had not noted, goes back with its epochs', async (_, epochs) => {
  const world = memoryWorld();
  const open = (): Promise<LogStore> =>
    LogStore.open({ world, logger: silentLogger, logDirs, config: { logDefaults: config } });
  const store = await open();
  const log = store.create({ topic, topicId: metadataTopicId, partition: 0, config });
  for (const [offset, epoch] of epochs.entries()) append(log, offset, epoch);
  while (log.logEndOffset < epochs.length) await new Promise((resolve) => setTimeout(resolve, 1));
  await log.flush();
  await store.checkpoint();
  const snapshots = new SnapshotStore(world, '/a/__cluster_metadata-0');
  const id = { offset: 4, epoch: 2 };
  await snapshots.create({ id, lastContainedLogTimestamp: 0, kraftVersion: 0, voters: VoterSet.none, records: [] });
  log.updateHighWatermark(4);
  log.incrementLogStartOffset(4, 'a snapshot holds what came before');
  await log.flush();
  world.disk.killProcess();

  const again = (await open()).get(topic, 0);
  if (again === undefined) throw new Error('no log');
  expect(again.logStartOffset).toBe(0);
  const { initial } = await loadLog({ log: again, snapshots, configuredVoters: VoterSet.none });
  expect(initial).toMatchObject({ startOffset: 0, endOffset: epochs.length, snapshots: [id] });
  expect(initial.epochs).toEqual([...new Set(epochs)].map((epoch) => ({ epoch, startOffset: epochs.indexOf(epoch) })));
});

test('a start does not ask for every epoch that a vote has skipped', async () => {
  const world = memoryWorld();
  const store = await LogStore.open({ world, logger: silentLogger, logDirs, config: { logDefaults: config } });
  const log = store.create({ topic, topicId: metadataTopicId, partition: 0, config });
  const far = 2_000_000_000;
  for (const [offset, epoch] of [1, 1, 3, far].entries()) append(log, offset, epoch);
  while (log.logEndOffset < 4) await new Promise((resolve) => setTimeout(resolve, 1));
  const endOffsetForEpoch = log.endOffsetForEpoch.bind(log);
  let asked = 0;
  log.endOffsetForEpoch = (epoch) => {
    expect(++asked).toBeLessThan(100);
    return endOffsetForEpoch(epoch);
  };
  const snapshots = new SnapshotStore(world, '/a/__cluster_metadata-0');
  const { initial } = await loadLog({ log, snapshots, configuredVoters: VoterSet.none });
  expect(initial.epochs).toEqual([
    { epoch: 1, startOffset: 0 },
    { epoch: 3, startOffset: 2 },
    { epoch: far, startOffset: 3 },
  ]);
});

test('a log that ends where a fetched snapshot does, in a later epoch, begins anew behind it', async () => {
  const world = memoryWorld();
  const store = await LogStore.open({ world, logger: silentLogger, logDirs, config: { logDefaults: config } });
  const log = store.create({ topic, topicId: metadataTopicId, partition: 0, config });
  for (const [offset, epoch] of [1, 1, 3, 3].entries()) append(log, offset, epoch);
  while (log.logEndOffset < 4) await new Promise((resolve) => setTimeout(resolve, 1));
  const snapshots = new SnapshotStore(world, '/a/__cluster_metadata-0');
  const id = { offset: 4, epoch: 2 };
  await snapshots.create({ id, lastContainedLogTimestamp: 0, kraftVersion: 0, voters: VoterSet.none, records: [] });
  const { initial } = await loadLog({ log, snapshots, configuredVoters: VoterSet.none });
  expect(initial).toMatchObject({ startOffset: 4, endOffset: 4, baseEpoch: 2, epochs: [] });
});

function append(log: PartitionLog, offset: number, epoch: number): void {
  const payload = { kind: 'values', values: [Buffer.from('a')] } as const;
  const batch = encodeBatch({ baseOffset: offset, lastOffset: offset, epoch, controls: [], payload }, 0);
  log.append(batch, { origin: 'raft', leaderEpoch: epoch, wallNow: 0 });
}
