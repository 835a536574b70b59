/** A node with an empty disk and a backup, both in memory, for the tools that run while a node is stopped. */
import { silentLogger, type MemoryDisk } from '@tidelog/base';
import type { TestWorld } from '@tidelog/log/testing';
import type { MetadataImage } from '@tidelog/metadata';
import { BackupFixture } from '@tidelog/remote/testing';
import { nodeConfigOf, type NodeConfig } from '../config/node-config.ts';
import { metadataDirOf } from '../recovery/offline-storage.ts';
import { restoreCluster, type RestoreOptions, type RestoreReport } from '../restore/restore-cluster.ts';
import { readImage } from '../storage/read-image.ts';

export const config: NodeConfig = nodeConfigOf(
  new Map(
    Object.entries({
      'process.roles': 'broker,controller',
      'node.id': '1',
      listeners: 'PLAINTEXT://one:9092,CONTROLLER://one:9093',
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': '1@one:9093,2@two:9093,3@three:9093',
      'log.dirs': '/data',
      'remote.storage.url': 's3://backup',
    }),
  ),
);

interface EmptyNode {
  readonly fixture: BackupFixture;
  readonly world: TestWorld;
  readonly disk: MemoryDisk;
  readonly restore: (options?: Partial<RestoreOptions>) => Promise<RestoreReport>;
  readonly readMetadata: () => MetadataImage;
}

/** Returns node 1 of three voters. Its bucket has a backup of generation 1. */
export async function emptyNode(): Promise<EmptyNode> {
  const fixture = new BackupFixture();
  await fixture.store();
  const world = Object.assign(fixture.world, { bucket: fixture.bucket });
  return {
    fixture,
    world,
    disk: world.disk,
    restore: (options) =>
      world.run(restoreCluster({ world, config, logger: silentLogger, isForced: true, ...options })),
    readMetadata: () => readImage(world.disk, silentLogger, { directory: metadataDirOf(config) }),
  };
}
