import { must } from '@tidelog/base';
import { Settings } from '@tidelog/config';
import { atEachStep } from '@tidelog/log/testing';
import { inspectMetadataLog } from '@tidelog/raft';
import { expect, test } from 'vitest';
import { isUnformatted, StorageError } from '../storage/storage.ts';
import { config, emptyNode } from '../testing/empty-node.ts';
import { checkNoInterruptedRestore, readRestoreMarker } from './restore-marker.ts';

test('after a power failure at any step of a restore, the node is empty, cannot start or has its metadata', () =>
  atEachStep(async (step) => {
    const { world, disk, restore } = await emptyNode();
    const isInterrupted = await world.interrupt(step, restore);
    disk.crash(world.random);
    const marker = readRestoreMarker(disk, config);
    if (marker === undefined) expect(isUnformatted({ disk, logDirs: config.logDirs })).toBe(true);
    else if (marker.step === 'preparing') expect(() => checkNoInterruptedRestore(disk, config)).toThrow(StorageError);
    else expect(inspectMetadataLog(world, '/data/__cluster_metadata-0').endOffset).toBeGreaterThan(0);
    return isInterrupted;
  }));

test('a restore runs once, and does not overwrite a node that has records', async () => {
  const { disk, restore } = await emptyNode();
  expect(await restore()).toMatchObject({ kind: 'restored', generation: 1, isReadOnly: true });
  expect(await restore()).toMatchObject({ kind: 'alreadyRestored' });
  disk.remove('/data/restore-state');
  await expect(restore()).rejects.toThrow(StorageError);
});

test('a restore of one generation does not restore another', async () => {
  const { restore } = await emptyNode();
  expect(await restore({ fromGeneration: 0 })).toMatchObject({ kind: 'alreadyRestored' });
  await expect(restore({ fromGeneration: 2 })).rejects.toThrow(StorageError);
  expect(await restore({ fromGeneration: 1, promotes: true })).toMatchObject({ generation: 2, isReadOnly: false });
});

test('a restored partition continues at the end of its backup, with unused epochs and producer IDs', async () => {
  const { fixture, restore, readMetadata } = await emptyNode();
  const { entry } = await fixture.storeRecords();
  await restore();
  const { topics, remoteTopics, nextProducerId } = readMetadata();
  const { manifest, endOffset } = entry.pointer;
  expect(topics.partition(entry.topicId, 0)).toMatchObject({ leaderEpoch: 10_000, remote: { manifest, endOffset } });
  const originKey = fixture.image.remoteCheckpoint?.key;
  expect(remoteTopics.get(entry.topicId)).toMatchObject({ originKey, endOffsets: [4], restoredOffsets: [4] });
  expect(nextProducerId).toBe(1_000_000_000);
});

test('a corrupt backup is restored only with --skip-corrupt, which accepts the loss', async () => {
  const { fixture, disk, restore, readMetadata } = await emptyNode();
  const { entry, keys } = await fixture.storeRecords();
  const key = must(keys[3]);
  fixture.lose(key);
  await expect(restore()).rejects.toThrow(key);
  expect(readRestoreMarker(disk, config)).toBeUndefined();
  await restore({ skipsCorrupt: true });
  expect(readMetadata().acceptedLosses.get(entry.topicId)?.objects).toMatchObject([{ key, from: 3, to: 4 }]);
});

test('a restore stops if the backed-up cluster is still writing', async () => {
  const { fixture, restore } = await emptyNode();
  const onProgress = (): void => void fixture.store().then(() => fixture.advance(1000));
  await fixture.storeRecords();
  await expect(restore({ isForced: false, onProgress })).rejects.toThrow('still writing');
});

test('a restore stops if this broker would delete group offsets that the old cluster kept', async () => {
  const { fixture, restore } = await emptyNode();
  await fixture.store({ settings: [{ name: 'offsets.retention.minutes', value: '1000000' }] });
  const settings = new Settings(
    new Map([...config.settings.staticConfig, ['offsets.retention.minutes', '10080']]),
    Infinity,
  );
  await expect(restore({ config: { ...config, settings } })).rejects.toThrow('offsets.retention.minutes');
});

test('a restore keeps the retention of its checkpoint, and the longer history of the newest one', async () => {
  const { fixture, restore } = await emptyNode();
  const settingsOf = (value: string) => ['log.retention.ms', 'remote.history.ms'].map((name) => ({ name, value }));
  const { time, durationMs } = await fixture.store({ settings: settingsOf('60000') });
  await fixture.store({ settings: settingsOf('90000') });
  expect(await restore({ at: time + durationMs })).toMatchObject({
    keptSettings: { 'log.retention.ms': '60000', 'remote.history.ms': '90000' },
  });
});
