/** Opens the object store that `remote.storage.url` names, and checks it at startup. */
import { fileURLToPath } from 'node:url';
import type { Settings } from '@tidelog/config';
import { BucketError, Chunks, type Bucket, type Logger, type Millis, type World } from '@tidelog/base';
import { dryRunsPrefix, generationsPrefix } from '../format/keys.ts';
import { ReliableBucket, type ReliableBucketOptions } from './reliable-bucket.ts';
import { FileBucket } from './file-bucket.ts';
import type { S3Settings } from './s3-bucket.ts';

export interface BucketSettings extends S3Settings, ReliableBucketOptions {
  /** `s3://bucket/prefix` or `file:///path`. */
  readonly url: string;
  /** Opens a `file:` bucket without creating its directory or removing abandoned uploads. */
  readonly isReadOnly?: boolean | undefined;
}

/** How long a startup waits for a store that does not respond. */
const checkTimeoutMs: Millis = 5000;

/** Returns undefined if remote.storage.url is not set. */
export function bucketSettingsOf(settings: Pick<Settings, 'current'>): BucketSettings | undefined {
  const { current } = settings;
  const url = current['remote.storage.url'];
  if (url === null) return undefined;
  return {
    url,
    endpoint: current['remote.storage.endpoint'] ?? undefined,
    region: current['remote.storage.region'] ?? undefined,
    addressingStyle: current['remote.storage.addressing.style'],
    encryption: current['remote.storage.sse'] ?? undefined,
    kmsKeyId: current['remote.storage.sse.kms.key.id'] ?? undefined,
    requestTimeoutMs: current['remote.storage.request.timeout.ms'],
    copyBytesPerSecond: () => settings.current['remote.log.manager.copy.max.bytes.per.second'],
  };
}

/** Sends no request. The caller must close the bucket. Rejects with a BucketError if the settings are invalid. */
export async function openBucket(world: World, settings: BucketSettings): Promise<ReliableBucket> {
  return new ReliableBucket(world.bucket ?? (await openStore(world, settings)), world, settings);
}

/**
 * Rejects with a BucketError if the credentials are wrong or the bucket is missing. An unreachable store is only
 * logged, because a node must be able to restart during an outage.
 */
export async function checkBucket(bucket: Bucket, world: Pick<World, 'timers'>, logger: Logger): Promise<void> {
  try {
    if (await timesOut(bucket.list(generationsPrefix), world))
      throw new BucketError('timeout', '', `the object store did not respond within ${checkTimeoutMs} ms`);
  } catch (error) {
    if (!(error instanceof BucketError && error.isTransient)) throw error;
    logger.warn(
      { error: error.message },
      'the object store in remote.storage.url is unreachable; uploads and remote reads wait until it responds',
    );
  }
}

/** Resolves to true if the operation outlasts `checkTimeoutMs`. It then continues in the background. */
async function timesOut(operation: Promise<unknown>, { timers }: Pick<World, 'timers'>): Promise<boolean> {
  const { promise: timedOut, resolve } = Promise.withResolvers<boolean>();
  const timer = timers.after(checkTimeoutMs, () => resolve(true));
  try {
    return await Promise.race([operation.then(() => false), timedOut]);
  } finally {
    timer.cancel();
  }
}

/** Writes, reads, lists and deletes a test object. Rejects with a BucketError that names the failed operation. */
export async function probeBucket(bucket: Bucket, { random }: Pick<World, 'random'>): Promise<void> {
  const key = dryRunsPrefix + random.bytes(16).toString('hex');
  const content = Buffer.from('A dry run of Tidelog wrote this object. You can delete it.\n');
  const failed =
    (operation: string) =>
    (cause: unknown): never => {
      if (!(cause instanceof BucketError)) throw cause;
      throw new BucketError(cause.kind, key, `cannot ${operation} a test object: ${cause.detail}`, { cause });
    };
  await bucket.put(key, Chunks.of(content)).catch(failed('write'));
  try {
    if (!content.equals(await bucket.get(key).catch(failed('read'))))
      throw new BucketError('corrupt', key, 'the store returned other content than that of the test object');
    const { objects } = await bucket.list(key).catch(failed('list'));
    if (!objects.some((one) => one.key === key))
      throw new BucketError('notFound', key, 'the store does not list the test object after its upload');
  } finally {
    await bucket.delete(key).catch(failed('delete'));
  }
}

async function openStore(world: World, settings: BucketSettings): Promise<Bucket> {
  const { url, endpoint, encryption, kmsKeyId, isReadOnly } = settings;
  if (/^file:(\/\/)?\/(?!\/)/.test(url)) {
    const bucket = new FileBucket(world, fileURLToPath(url));
    try {
      // A hung volume must not block the start. `checkBucket` reports it.
      if (isReadOnly !== true) await timesOut(bucket.prepare(), world);
    } catch (error) {
      bucket.close();
      throw error;
    }
    return bucket;
  }
  const [, bucket, path = ''] = /^s3:\/\/([\w.-]+)(?:\/([^?#]*))?$/.exec(url) ?? [];
  if (bucket === undefined) throw invalid('remote.storage.url', 's3://<bucket>/<prefix> or file:///<absolute path>');
  // AWS reserves this suffix for directory buckets.
  if (bucket.endsWith('--x-s3'))
    throw invalid('remote.storage.url', 'a general purpose bucket, because a directory bucket cannot list from a key');
  if (endpoint !== undefined && !(/^https?:\/\//.test(endpoint) && URL.canParse(endpoint))) {
    throw invalid('remote.storage.endpoint', 'http://<host>:<port> or https://<host>');
  }
  if (kmsKeyId !== undefined && encryption?.startsWith('aws:kms') !== true) {
    throw invalid('remote.storage.sse', 'aws:kms or aws:kms:dsse, because remote.storage.sse.kms.key.id is set');
  }
  const folders = path.split('/').filter((folder) => folder !== '');
  const { S3Bucket } = await import('./s3-bucket.ts').catch((cause: unknown) => {
    throw new BucketError('noBucket', '', 'an s3: URL needs the package @aws-sdk/client-s3; install it', { cause });
  });
  return S3Bucket.open({ ...settings, bucket, prefix: folders.map((folder) => `${folder}/`).join('') });
}

/** The value is left out, because a mistaken URL may contain credentials. */
function invalid(key: string, expected: string): BucketError {
  return new BucketError('noBucket', '', `${key} is invalid: expected ${expected}`);
}
