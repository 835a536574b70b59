/** Restarts a log at the end of its remote log, for a new replica, after an unclean election and in a restore. */
import { BucketError, type Chunks } from '@tidelog/core';
import { decodeProducerSnapshot, type PartitionLog, type RemoteLog } from '@tidelog/log';
import { batchesOf, errorName } from '@tidelog/protocol';
import { readProducerSnapshot, readSegment } from '@tidelog/remote';
import type { RemoteStorage } from './tiering-deps.ts';

export interface RemoteRestart extends Pick<RemoteStorage, 'bucket' | 'manifests'> {
  /** The committed remote log. */
  readonly pointer: RemoteLog;
  /** Called before each change to the log. Returning true cancels the restart. */
  readonly unless?: () => boolean;
}

/** A download waits for the disk after this many bytes, which bounds its memory. */
const flushBytes = 8 * 1024 * 1024;

/**
 * Discards the local records, and makes the log end at the remote end with the leader epochs and the producer state of
 * that offset. A log that must be whole on disk downloads all records. No one else may append in the meantime.
 *
 * Resolves to false if the restart was canceled or the log went offline. Rejects with BucketError or DiskError. The
 * restart can be repeated after any failure or crash.
 */
export async function restartAtRemoteEnd(log: PartitionLog, restart: RemoteRestart): Promise<boolean> {
  const { pointer, unless = () => false } = restart;
  const downloads = log.config.keepsWholeLog || pointer.startOffset === pointer.endOffset;
  const isDone = await (downloads ? download : resume)(log, { ...restart, unless });
  if (!isDone) return false;
  log.updateHighWatermark(pointer.endOffset);
  log.tier.setRemote(log.tier.remote ?? pointer);
  return true;
}

async function resume(log: PartitionLog, restart: Required<RemoteRestart>): Promise<boolean> {
  const { bucket, manifests, pointer, unless } = restart;
  const manifest = await manifests.load(pointer.manifest);
  const last = await manifests.segments(manifest, pointer.endOffset - 1).next();
  if (last.done === true || last.value.nextOffset !== pointer.endOffset) {
    throw new BucketError('corrupt', manifest.key, `the manifest does not end at offset ${pointer.endOffset}`);
  }
  const producers = decodeProducerSnapshot(await readProducerSnapshot(bucket, last.value));
  if (producers === undefined) throw new BucketError('corrupt', last.value.key, 'the producer snapshot is invalid');
  return !unless() && log.tier.restartAtRemoteEnd({ remote: pointer, epochs: manifest.epochs, producers }, { unless });
}

async function download(log: PartitionLog, restart: Required<RemoteRestart>): Promise<boolean> {
  const { bucket, manifests, pointer, unless } = restart;
  const { startOffset, endOffset } = pointer;
  // Load the manifest first, so that the local records stay while the bucket is down.
  const manifest = startOffset < endOffset ? await manifests.load(pointer.manifest) : undefined;
  const isCanceled = (): boolean => unless() || log.offline !== undefined;
  if (isCanceled()) return false;
  await log.truncateFullyAndStartAt(startOffset, { unless });
  let unflushed = 0;
  for await (const segment of manifest === undefined ? [] : manifests.segments(manifest, startOffset)) {
    for await (const chunk of readSegment(bucket, segment, { from: startOffset })) {
      if (isCanceled()) return false;
      append(log, batchesFrom(chunk, startOffset));
      unflushed += chunk.byteLength;
      if (unflushed < flushBytes) continue;
      await log.flush();
      unflushed = 0;
    }
  }
  await log.flush();
  if (isCanceled()) return false;
  if (log.logEndOffset === endOffset) return true;
  throw new Error(`the downloaded log ends at offset ${log.logEndOffset}, but the remote end is ${endOffset}`);
}

/** Drops the batches that end before the offset. */
function batchesFrom(chunk: Chunks, offset: number): Chunks {
  for (const { header, position } of batchesOf(chunk)) {
    if (header.nextOffset > offset) return chunk.slice(position, chunk.byteLength);
  }
  return chunk.slice(0, 0);
}

function append(log: PartitionLog, batches: Chunks): void {
  // Append as a follower does: the batches keep their leader epochs, and their timestamps determine when segments roll.
  const outcome = log.append(batches, { origin: 'replication', leaderEpoch: Infinity, wallNow: 0 });
  if (outcome.kind !== 'rejected') return;
  throw new Error(`cannot append downloaded records to ${log.path}: ${errorName(outcome.error)}: ${outcome.detail}`);
}
