/** Opens the logs of a stopped node for a recovery tool. */
import { metadataTopic, silentLogger, type World } from '@tidelog/base';
import { LogStore } from '@tidelog/log';
import type { NodeConfig } from '../config/node-config.ts';
import { logStoreConfig } from '../config/settings.ts';
import { openStorage, StorageError } from '../storage/storage.ts';

export interface OfflineNode {
  readonly world: World;
  readonly config: NodeConfig;
}

export function metadataDirOf({ metadataLogDir }: NodeConfig): string {
  return `${metadataLogDir}/${metadataTopic}-0`;
}

/**
 * Locks the given log directories, recovers their logs as a node does at startup, and runs `action`.
 * @throws {StorageError} If a directory is unformatted, unreadable or locked by a running node.
 */
export async function withOfflineLogs<T>(
  { world, config }: OfflineNode,
  paths: readonly string[],
  action: (store: LogStore) => Promise<T>,
): Promise<T> {
  const { identities, failed } = openStorage({ ...world, logDirs: paths, nodeId: config.nodeId });
  for (const { path, error } of failed) throw new StorageError(`cannot read ${path}: ${error.code}`);
  const store = await LogStore.open({
    world,
    logger: silentLogger,
    logDirs: identities.map((identity) => ({ ...identity, explicitOnly: !config.logDirs.includes(identity.path) })),
    config: logStoreConfig(config),
  });
  try {
    for (const { offline } of store.logDirs.all) {
      if (offline !== undefined) throw new StorageError(`${offline.message}; the node must be stopped`);
    }
    return await action(store);
  } finally {
    // Write back the previous broker epoch, so that at the next startup the controller can still tell whether the
    // broker had shut down cleanly.
    await store.close({ brokerEpoch: store.previousBrokerEpoch });
  }
}
