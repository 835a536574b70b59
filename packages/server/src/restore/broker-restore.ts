/** Delays the registration of a new broker until it has downloaded the partitions that a restore assigned to it. */
import { RemoteOwnerState, type MetadataImage, type MetadataLoader } from '@tidelog/metadata';
import { RateLimitedLog } from '@tidelog/core';
import { withRetries, type DeadlineBucket } from '@tidelog/remote';
import type { NodeParts } from '../node-parts.ts';
import { LogDownload } from './log-download.ts';
import { readRestoreMarker, writeRestoreMarker } from './restore-marker.ts';

const metadataTopic = '__cluster_metadata';

/** Returns a promise that resolves when the broker may register, or undefined if it may do so now. */
export function restoreBroker(parts: NodeParts): Promise<void> | undefined {
  const { world, config, store, bucket, onStop } = parts;
  if (bucket === undefined) return undefined;
  const step = readRestoreMarker(world.disk, config)?.step;
  const logs = [...store.logs()];
  const hasLogs = logs.some(({ topic }) => topic !== metadataTopic);
  // Logs without a metadata log may be from before a restore. They can lack records and have open transactions.
  const hasMetadata = logs.some(({ topic, logEndOffset }) => topic === metadataTopic && logEndOffset > 0);
  if (hasMetadata && (step === 'done' || (step === undefined && hasLogs))) return undefined;
  const stop = new AbortController();
  const restored = download(parts, bucket, stop.signal);
  onStop(async () => {
    stop.abort(new Error('the node is stopping'));
    await restored.catch(() => undefined);
  });
  return restored;
}

async function download(parts: NodeParts, bucket: DeadlineBucket, signal: AbortSignal): Promise<void> {
  const { world, logger, config, loader } = parts;
  const image = await firstCompleteImage(loader, signal);
  const { remoteRestore, remoteOwner } = image;
  if (remoteRestore !== undefined && remoteOwner !== undefined) {
    const marker = { generation: remoteOwner.generation, isReadOnly: remoteOwner.state === RemoteOwnerState.READ_ONLY };
    writeRestoreMarker(world.disk, config, { ...marker, step: 'downloading' });
    const log = new RateLimitedLog(world, logger);
    const close = (): void => bucket.close();
    // If the node stops during the download, close the bucket to abort the requests in flight. The node is not ready
    // yet, so its shutdown does not need the bucket.
    signal.addEventListener('abort', close);
    await new LogDownload({
      ...parts,
      image,
      signal,
      bucket: withRetries(bucket, { world, logger, mayRetry: () => !signal.aborted }),
      onProgress: (progress) => log.write('info', 'progress', { ...progress }, 'restoring partitions from the backup'),
    }).run();
    signal.removeEventListener('abort', close);
    writeRestoreMarker(world.disk, config, { ...marker, step: 'done' });
  }
  signal.throwIfAborted();
}

/**
 * Resolves with the first image that has feature levels. A restore writes them last, so that image includes the whole
 * restore. Any other cluster writes them first, so the broker does not wait long.
 */
function firstCompleteImage(loader: MetadataLoader, signal: AbortSignal): Promise<MetadataImage> {
  return new Promise((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
    loader.addPublisher({ name: 'restore', onMetadata: (image) => void (image.features.size > 0 && resolve(image)) });
  });
}
