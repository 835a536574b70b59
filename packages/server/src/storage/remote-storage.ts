/** Opens a node's bucket for tiered storage and backup. */
import { BucketError, metadataTopic, type Logger, type Metrics, type World } from '@tidelog/base';
import { bucketSettingsOf, checkBucket, Manifests, openBucket, type ReliableBucket } from '@tidelog/remote';
import type { NodeConfig } from '../config/node-config.ts';
import type { NodeOptions, NodeParts } from '../node-parts.ts';
import { StorageError } from './storage.ts';

/**
 * Returns undefined if remote.storage.url is not set. The caller must close the bucket. Throws StorageError if the
 * settings or credentials are wrong or the bucket is missing, but not if the store is unreachable. With `isOptional`,
 * a bucket that is missing or denies access is only logged.
 */
export async function openConfiguredBucket(
  { world, logger, metrics }: { readonly world: World; readonly logger: Logger; readonly metrics?: Metrics },
  { settings }: NodeConfig,
  { isOptional = false } = {},
): Promise<ReliableBucket | undefined> {
  const bucketSettings = bucketSettingsOf(settings);
  if (bucketSettings === undefined) return undefined;
  const { url } = bucketSettings;
  let bucket: ReliableBucket | undefined;
  try {
    bucket = await openBucket(world, { ...bucketSettings, metrics }).catch((error: unknown) => {
      if (!isOptional) throw error;
      // A `file:` bucket can deny the preparation of its directory. The check and the uploads then report the cause.
      return openBucket(world, { ...bucketSettings, metrics, isReadOnly: true });
    });
    await checkBucket(bucket, world, logger);
    return bucket;
  } catch (error) {
    if (isOptional && bucket !== undefined && error instanceof BucketError) {
      logger.error({ url, error: error.detail }, 'cannot use remote.storage.url; uploads and remote reads wait for it');
      return bucket;
    }
    bucket?.close();
    if (!(error instanceof BucketError)) throw error;
    throw new StorageError(
      `cannot use ${bucket === undefined ? 'remote storage' : `remote.storage.url ${url}`}: ${error.detail}`,
    );
  }
}

/** Only a node's first start requires access to the bucket, because intact logs must serve without it. */
export async function startRemoteStorage(
  options: NodeOptions,
  config: NodeConfig,
  onStop: NodeParts['onStop'],
): Promise<Pick<NodeParts, 'bucket' | 'manifests'>> {
  const { disk } = options.world;
  const metadataLog = `${config.metadataLogDir}/${metadataTopic}-0`;
  const hasRun = disk.stat(metadataLog) !== undefined && disk.list(metadataLog).some((name) => name.endsWith('.log'));
  const bucket = await openConfiguredBucket(options, config, { isOptional: hasRun });
  onStop(() => bucket?.close());
  return { bucket, manifests: bucket && new Manifests(bucket) };
}
