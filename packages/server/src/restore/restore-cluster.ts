/**
 * Rebuilds a cluster from its bucket (docs/operate/backup.md). One controller chooses and verifies a checkpoint, and
 * writes the metadata log. The other nodes start empty, and each leader downloads its partition from that checkpoint.
 */
import { MultilineError, randomUuid, transactionTopic, type Bucket, type Logger } from '@tidelog/base';
import { RemoteOwnerState } from '@tidelog/metadata';
import {
  findUnsafeSetting,
  isBackupLive,
  isTiered,
  listCheckpoints,
  nextGeneration,
  NoCheckpointError,
  readBackup,
  readFirstCheckpoint,
  tryClaim,
  verifyCheckpoint,
  type CheckpointChoice,
  type Damage,
  type StoredBackup,
  type Verification,
  type CheckpointName,
} from '@tidelog/remote';
import { featuresOf } from '../features.ts';
import { withOfflineLogs, type OfflineNode } from '../recovery/offline-storage.ts';
import { openConfiguredBucket } from '../storage/remote-storage.ts';
import { StorageError } from '../storage/storage.ts';
import { readRestoreMarker, writeRestoreMarker } from './restore-marker.ts';
import { checkTopicNames, checkUnused, directoriesOf, formatForRestore, writeMetadataLog } from './restore-storage.ts';
import { keptSettingsOf, restoredMetadata } from './restored-metadata.ts';

const maxListedObjects = 10;

export interface RestoreOptions extends OfflineNode, CheckpointChoice {
  readonly logger: Logger;
  /** The node IDs of the new cluster's brokers. Defaults to the static voters, or to this node in a dynamic quorum. */
  readonly brokers?: readonly number[] | undefined;
  /** Defaults to `storage.cluster.id`, and then to the ID of the backed-up cluster. */
  readonly clusterId?: string | undefined;
  /** Also claims the next generation. Otherwise the restored cluster only reads the bucket until it is promoted. */
  readonly promotes?: boolean | undefined;
  /** Restores even if the backed-up cluster is still writing. */
  readonly isForced?: boolean | undefined;
  readonly skipsCorrupt?: boolean | undefined;
  /** Does nothing if the backup is of a later generation, which means that this restore has already happened. */
  readonly fromGeneration?: number | undefined;
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
}

export interface RestoredCluster extends Pick<
  Verification,
  'time' | 'newestTime' | 'isConsistent' | 'consistentAt' | 'damage' | 'skipped'
> {
  readonly kind: 'restored';
  readonly clusterId: string;
  readonly generation: number;
  readonly isReadOnly: boolean;
  readonly brokers: readonly number[];
  readonly partitions: readonly { topic: string; partition: number; startOffset: number; endOffset: number }[];
  readonly aclCount: number;
  readonly credentialCount: number;
  /** The topics that are not tiered, and so have no records in the backup. */
  readonly emptyTopics: readonly string[];
  /** The topics whose replication factor was lowered to the number of brokers. */
  readonly reducedTopics: readonly string[];
  /** The old cluster's deletion settings that have become dynamic defaults. */
  readonly keptSettings: Readonly<Record<string, string>>;
}

export type RestoreReport =
  | RestoredCluster
  /** The restore runs on another node. This one only has to start with empty log directories. */
  | { readonly kind: 'otherNode'; readonly nodeId: number }
  | { readonly kind: 'alreadyRestored'; readonly generation: number };

/**
 * Restores the cluster into this node's empty log directories. It can be repeated after an interruption.
 * @throws {StorageError} If the node has data, or the backup is missing, corrupt or still being written.
 * @throws {BucketError} If the object store keeps failing.
 */
export async function restoreCluster(options: RestoreOptions): Promise<RestoreReport> {
  const { world, config } = options;
  const { quorum, nodeId } = config;
  const restorer = quorum.kind === 'static' ? Math.min(...quorum.voters.map((voter) => voter.nodeId)) : nodeId;
  if (restorer !== nodeId) return { kind: 'otherNode', nodeId: restorer };
  if (!config.isController) throw new StorageError(`node ${nodeId} is not a controller: run the restore on one`);
  const marker = readRestoreMarker(world.disk, config);
  if (marker?.step === 'done') return { kind: 'alreadyRestored', generation: marker.generation };
  const bucket = await openConfiguredBucket(options, config);
  if (bucket === undefined) throw new StorageError('remote.storage.url is not set: set it to the URL of the backup');
  try {
    return await restoreFrom(bucket, options, { isResumed: marker !== undefined });
  } catch (error) {
    throw error instanceof NoCheckpointError ? new StorageError(error.message) : error;
  } finally {
    bucket.close();
  }
}

async function restoreFrom(
  bucket: Bucket,
  options: RestoreOptions,
  { isResumed }: { readonly isResumed: boolean },
): Promise<RestoreReport> {
  const { world, config, fromGeneration, promotes = false } = options;
  const { random } = world;
  const brokers = brokersOf(options);
  // An init container runs this on every start, so a restore that has already happened must not be able to fail.
  const all = await listCheckpoints(bucket);
  const found = all.at(-1)?.generation ?? 0;
  if (fromGeneration !== undefined && found > fromGeneration) return { kind: 'alreadyRestored', generation: found };
  const backup = await readBackup(bucket, { ...options, among: all });
  if (backup === undefined) throw new StorageError(`${config.settings.current['remote.storage.url']} has no backup`);
  const { image, checkpoint } = backup;
  if (fromGeneration !== undefined && found < fromGeneration)
    throw new StorageError(`the backup is of generation ${found}, not ${fromGeneration}`);
  checkUnused(options, { isResumed });
  const newest = await readFirstCheckpoint(bucket, all.toReversed());
  const keptSettings = keptSettingsOf(checkpoint, newest ?? checkpoint);
  const unsafe = config.isBroker ? findUnsafeSetting(checkpoint.settings, config.settings) : undefined;
  if (unsafe !== undefined) throw new StorageError(unsafe);
  const next = await nextGeneration(bucket, found);
  const checked = await checkRestorable(bucket, backup, all, options);
  const { partitions, lostObjects, topicsWithoutBackup: _, ...verification } = checked;

  const generation = promotes ? next : checkpoint.generation;
  const owner = {
    generation,
    // A read-only cluster recognizes the prefix by the old cluster's claim.
    ownerId: (promotes ? undefined : image.remoteOwner?.ownerId) ?? randomUuid(random),
    state: promotes ? RemoteOwnerState.OWNER : RemoteOwnerState.READ_ONLY,
  };
  if (promotes && !(await tryClaim(bucket, owner, random))) {
    throw new StorageError(`another restore has claimed generation ${generation}: run only one restore at a time`);
  }
  const { records, reducedTopics } = restoredMetadata({
    backup,
    owner,
    nextGeneration: next,
    newestTime: all.at(-1)?.time ?? checkpoint.time,
    wallNow: world.clock.wall(),
    brokers,
    features: featuresOf(config),
    settings: keptSettings,
    lostObjects: options.skipsCorrupt === true ? lostObjects : [],
    random,
  });
  const clusterId = options.clusterId?.trim() || config.settings.current['storage.cluster.id'] || backup.clusterId;
  writeRestoreMarker(world.disk, config, { step: 'preparing', generation });
  await formatForRestore(options, clusterId);
  await withOfflineLogs(options, directoriesOf(config), (store) =>
    writeMetadataLog(options, store, { records, formerEpoch: image.epoch }),
  );
  writeRestoreMarker(world.disk, config, { step: 'done', generation });
  return {
    kind: 'restored',
    ...verification,
    clusterId,
    generation,
    isReadOnly: !promotes,
    brokers,
    partitions: partitions.filter(({ topic }) => topic !== transactionTopic),
    aclCount: image.acls.size,
    credentialCount: image.scram.credentials.size,
    emptyTopics: [...image.topics].flatMap((topic) => (isTiered(image, topic) ? [] : topic.name)).sort(),
    reducedTopics,
    keptSettings,
  };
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

async function checkRestorable(
  bucket: Bucket,
  backup: StoredBackup,
  all: readonly CheckpointName[],
  options: RestoreOptions,
): Promise<Verification> {
  checkTopicNames(options, backup.image);
  const { world, isForced, skipsCorrupt, onProgress } = options;
  const checkStopped = async (): Promise<void> => {
    if (isForced === true || !(await isBackupLive(world, bucket, all))) return;
    throw new StorageError(
      'a running cluster is still writing to the bucket. Stop it, or use --force to restore a copy beside it',
    );
  };
  const [verification] = await Promise.all([
    verifyCheckpoint(bucket, backup, { depth: skipsCorrupt === true ? 'all' : 'last', onProgress }),
    checkStopped(),
  ]);
  if (verification.damage.length > 0 && skipsCorrupt !== true) throw corruptBackup(verification.damage);
  return verification;
}

function corruptBackup(damage: readonly Damage[]): Error {
  return new MultilineError([
    'the backup is corrupt:',
    ...damage.slice(0, maxListedObjects).map(({ key, problem }) => `  ${key}: ${problem}`),
    'Repair the objects, choose an earlier time with --at, or use --skip-corrupt to restore without them',
  ]);
}
