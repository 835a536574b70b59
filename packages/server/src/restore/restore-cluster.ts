/**
 * Rebuilds a cluster from its bucket (docs/backup.md). One controller reads the backup, claims the next generation and
 * writes the metadata log. The other nodes start empty and learn from that log what to download, so all nodes restore
 * the same state even if the bucket is still changing.
 */
import { transactionTopic } from '@tidelog/coordinator';
import { randomUuid, silentLogger, sleep, type Bucket, type Logger, type Millis } from '@tidelog/core';
import { RemoteOwnerState, type RemoteOwnerImage } from '@tidelog/metadata';
import {
  BackupReader,
  damageOf,
  hasGrown,
  isTiered,
  latestGeneration,
  listClaims,
  readBackup,
  tryClaim,
  withRetries,
  type Damage,
  type StoredBackup,
} from '@tidelog/remote';
import { featuresOf } from '../features.ts';
import { readImage } from '../read-image.ts';
import { metadataDirOf, withOfflineLogs, type OfflineNode } from '../recovery/offline-storage.ts';
import { openConfiguredBucket } from '../remote-storage.ts';
import { StorageError } from '../storage.ts';
import { LogDownload } from './log-download.ts';
import { readRestoreMarker, writeRestoreMarker } from './restore-marker.ts';
import type { RestoreProgress } from './restore-progress.ts';
import { checkUnused, directoriesOf, formatForRestore, writeMetadataLog } from './restore-storage.ts';
import { restoredMetadata, restoredTransactions } from './restored-metadata.ts';

export interface RestoreOptions extends OfflineNode {
  readonly logger: Logger;
  /** The node IDs of the new cluster's brokers. Defaults to the static voters, or to this node in a dynamic quorum. */
  readonly brokers?: readonly number[] | undefined;
  /** Defaults to `storage.cluster.id`, and then to the ID of the backed-up cluster. */
  readonly clusterId?: string | undefined;
  /** Claims nothing. The restored cluster never changes the bucket. */
  readonly isReadOnly?: boolean | undefined;
  /** Restores even if the backed-up cluster is still writing. */
  readonly isForced?: boolean | undefined;
  readonly skipsCorrupt?: boolean | undefined;
  /** Does nothing if the backup is of a later generation, which means that this restore has already happened. */
  readonly fromGeneration?: number | undefined;
  readonly onProgress?: ((progress: RestoreProgress) => void) | undefined;
}

export interface RestoredCluster {
  readonly kind: 'restored';
  readonly clusterId: string;
  readonly generation: number;
  readonly isReadOnly: boolean;
  readonly brokers: readonly number[];
  /** The wall-clock time of the newest object in the backup. */
  readonly recoveryPoint: Millis;
  readonly partitions: readonly { topic: string; partition: number; startOffset: number; endOffset: number }[];
  readonly aclCount: number;
  readonly credentialCount: number;
  /** The topics that are not tiered, and so have no records in the backup. */
  readonly emptyTopics: readonly string[];
  /** The topics whose replication factor was lowered to the number of brokers. */
  readonly reducedTopics: readonly string[];
  /** The transactional IDs whose last transactions may be visible in part. */
  readonly uncertainTransactions: readonly string[];
  readonly damage: readonly Damage[];
}

export type RestoreReport =
  | RestoredCluster
  /** The restore runs on another node. This one only has to start with empty log directories. */
  | { readonly kind: 'otherNode'; readonly nodeId: number }
  | { readonly kind: 'alreadyRestored'; readonly generation: number };

/** A request is retried for about half a minute. */
const maxFailures = 20;

/**
 * Restores the cluster into this node's empty log directories. It can be repeated after an interruption.
 * @throws {StorageError} If the node has data, or the backup is missing, corrupt or still being written.
 * @throws {BucketError} If the object store keeps failing.
 */
export async function restoreCluster(options: RestoreOptions): Promise<RestoreReport> {
  const { world, logger, config, isReadOnly = false } = options;
  const { quorum, nodeId } = config;
  const restorer = quorum.kind === 'static' ? Math.min(...quorum.voters.map((voter) => voter.nodeId)) : nodeId;
  if (restorer !== nodeId) return { kind: 'otherNode', nodeId: restorer };
  if (!config.isController) throw new StorageError(`node ${nodeId} is not a controller: run the restore on one`);
  const marker = readRestoreMarker(world.disk, config);
  if (marker !== undefined && marker.step !== 'preparing') {
    if (marker.isReadOnly === isReadOnly) return { kind: 'alreadyRestored', generation: marker.generation };
    const mode = marker.isReadOnly ? 'with' : 'without';
    throw new StorageError(`this node was restored ${mode} --read-only: empty the log directories of all nodes first`);
  }
  const bucket = await openConfiguredBucket(options, config);
  if (bucket === undefined) throw new StorageError('remote.storage.url is not set: set it to the URL of the backup');
  try {
    const retrying = withRetries(bucket, { world, logger, mayRetry: (failures) => failures < maxFailures });
    return await restoreFrom(retrying, options, { isResumed: marker !== undefined });
  } finally {
    bucket.close();
  }
}

async function restoreFrom(
  bucket: Bucket,
  options: RestoreOptions,
  { isResumed }: { readonly isResumed: boolean },
): Promise<RestoreReport> {
  const { world, config, fromGeneration, onProgress, isReadOnly = false, skipsCorrupt = false } = options;
  const brokers = brokersOf(options);
  const latest = latestGeneration(await listClaims(bucket));
  const backup = await readBackup(bucket, (done, total) => onProgress?.({ phase: 'headers', done, total }));
  if (backup === undefined) throw new StorageError(`${config.settings.current['remote.storage.url']} has no backup`);
  const found = backup.imageStamp.generation;
  if (found > (fromGeneration ?? found)) return { kind: 'alreadyRestored', generation: found };
  if (found < (fromGeneration ?? found))
    throw new StorageError(`the backup is of generation ${found}, not ${fromGeneration}`);
  checkUnused(options, { isResumed });
  const damage = [...backup.damage];
  const reader = new BackupReader(bucket, (error) => damage.push(damageOf(error)));
  const transactions = await restoredTransactions(reader, backup, config.settings.current['remote.tail.interval.ms']);
  if (damage.length > 0 && !skipsCorrupt) throw corruptBackup(damage);
  const owner = await claim(bucket, backup, { ...options, generation: Math.max(latest, found) + 1 });
  const { generation } = owner;
  const { random } = world;
  const features = featuresOf(config);
  const plan = restoredMetadata({ backup, transactions, owner, brokers, features, skipsCorrupt, random });
  const clusterId = options.clusterId?.trim() || config.settings.current['storage.cluster.id'] || backup.clusterId;
  writeRestoreMarker(world.disk, config, { step: 'preparing', generation, isReadOnly });
  await formatForRestore(options, clusterId);
  await withOfflineLogs(options, directoriesOf(config), async (store) => {
    await writeMetadataLog(options, store, { records: plan.records, formerEpoch: backup.image.epoch });
    const image = readImage(world.disk, silentLogger, { directory: metadataDirOf(config) });
    const download = { ...options, store, bucket, image, onProgress: onProgress ?? (() => undefined) };
    if (image.remoteRestore !== undefined) await new LogDownload(download).run();
  });
  writeRestoreMarker(world.disk, config, { step: 'done', generation, isReadOnly });
  const { reducedTopics } = plan;
  const outcome = { reducedTopics, uncertainTransactions: transactions.uncertainIds, damage };
  return { kind: 'restored', clusterId, generation, isReadOnly, brokers, ...contentOf(backup), ...outcome };
}

function brokersOf({ config, brokers }: RestoreOptions): readonly number[] {
  const { nodeId, isBroker, quorum } = config;
  const voters = quorum.kind === 'static' ? quorum.voters.map((voter) => voter.nodeId) : [nodeId];
  const ids = [...new Set(brokers ?? (isBroker ? voters : []))].sort((a, b) => a - b);
  if (ids.length === 0) throw new StorageError("list the node IDs of the new cluster's brokers with --brokers");
  if (ids.includes(nodeId) && !isBroker)
    throw new StorageError(`node ${nodeId} is not a broker: remove it from --brokers`);
  return ids;
}

/**
 * Claims the generation, which stops the backed-up cluster from writing and deleting. A read-only restore claims
 * nothing.
 */
async function claim(
  bucket: Bucket,
  backup: StoredBackup,
  { world, config, generation, isReadOnly, isForced }: RestoreOptions & { readonly generation: number },
): Promise<RemoteOwnerImage> {
  const ownerId = randomUuid(world.random);
  if (isReadOnly === true)
    return { generation: backup.imageStamp.generation, ownerId, state: RemoteOwnerState.READ_ONLY };
  if (isForced !== true) {
    const quietMs = 2 * config.settings.current['remote.tail.interval.ms'];
    const waitMs = Math.min(quietMs, backup.lastWrittenAt + quietMs - world.clock.wall());
    if (waitMs > 0) await sleep(world, waitMs);
    if (await hasGrown(bucket, backup)) {
      throw new StorageError(
        'a running cluster is still writing to the bucket, and a restore would end its backup. Stop that cluster, ' +
          'use --read-only for a drill, or use --force to replace it',
      );
    }
  }
  if (await tryClaim(bucket, { generation, ownerId }, world.random)) {
    return { generation, ownerId, state: RemoteOwnerState.OWNER };
  }
  throw new StorageError(`another restore has claimed generation ${generation}: run only one restore at a time`);
}

function contentOf({
  image,
  partitions,
  lastWrittenAt,
}: StoredBackup): Pick<
  RestoredCluster,
  'recoveryPoint' | 'partitions' | 'aclCount' | 'credentialCount' | 'emptyTopics'
> {
  return {
    recoveryPoint: lastWrittenAt,
    partitions: partitions
      .filter(({ topic }) => topic.name !== transactionTopic)
      .map(({ topic, partition, startOffset, endOffset }) => ({
        topic: topic.name,
        partition,
        startOffset,
        endOffset,
      })),
    aclCount: image.acls.size,
    credentialCount: image.scram.credentials.size,
    emptyTopics: [...image.topics].flatMap((topic) => (isTiered(image, topic) ? [] : topic.name)).sort(),
  };
}

function corruptBackup(damage: readonly Damage[]): StorageError {
  const lines = damage.slice(0, 10).map(({ key, problem }) => `\n  ${key}: ${problem}`);
  return new StorageError(
    `the backup is corrupt:${lines.join('')}\nRepair the objects, or use --skip-corrupt to restore without them`,
  );
}
