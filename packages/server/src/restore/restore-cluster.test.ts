import { silentLogger } from '@tidelog/base';
import { atEachStep } from '@tidelog/log/testing';
import { inspectMetadataLog } from '@tidelog/raft';
import { BackupFixture } from '@tidelog/remote/testing';
import { expect, test } from 'vitest';
import { nodeConfigOf } from '../config/node-config.ts';
import { isUnformatted, StorageError } from '../storage/storage.ts';
import { restoreCluster, type RestoreOptions } from './restore-cluster.ts';
import { checkNoInterruptedRestore, readRestoreMarker } from './restore-marker.ts';

const config = nodeConfigOf(
  new Map(
    Object.entries({
      'process.roles': 'broker,controller',
      'node.id': '1',
      listeners: 'PLAINTEXT://one:9092,CONTROLLER://one:9093',
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': '1@one:9093',
      'log.dirs': '/data',
      'remote.storage.url': 's3://backup',
    }),
  ),
);

/** Returns an empty node whose bucket has a backup of generation 1. */
async function emptyNode() {
  const fixture = new BackupFixture();
  await fixture.store();
  const world = Object.assign(fixture.world, { bucket: fixture.bucket });
  const restore = (options: Partial<RestoreOptions> = {}) =>
    world.run(restoreCluster({ world, config, logger: silentLogger, isForced: true, ...options }));
  return { world, disk: world.disk, restore };
}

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
