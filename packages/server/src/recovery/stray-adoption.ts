/**
 * Copies the records of a `-stray` directory into an empty partition of a stopped broker, with their original offsets.
 *
 * The stray log may come from another topic or from lost metadata, so two batch header fields are rewritten. Leader
 * epochs become 0, because the original epochs may exceed the new partition's epoch. Producer IDs move to a range that
 * is never allocated, because otherwise a new producer could get the same ID and have its records treated as
 * duplicates.
 */
import { dirname } from 'node:path';
import { Chunks, silentLogger, type Disk, type TopicPartition, type World } from '@tidelog/base';
import { dumpSegment, listJournalFiles, type PartitionLog } from '@tidelog/log';
import { buildEndTxnMarker, patchBatch, patchProducerId, type BatchHeader } from '@tidelog/protocol';
import { readImage } from '../storage/read-image.ts';
import { StorageError } from '../storage/storage.ts';
import { metadataDirOf, withOfflineLogs, type OfflineNode } from './offline-storage.ts';

const adoptedProducerIds = 2 ** 52;
const bytesPerFlush = 16 * 1024 * 1024;

export interface AdoptedLog {
  readonly startOffset: number;
  readonly endOffset: number;
  /** The number of batches that were left out because their CRC is wrong. */
  readonly corruptBatches: number;
  /** The number of transactions that were still open and are now aborted. */
  readonly abortedTransactions: number;
}

/**
 * Copies the log at `path` into `target` and leaves `path` unchanged.
 * @throws {StorageError} If the node is running, or unless `target` is empty and has this broker as its only replica.
 */
export async function adoptStray(node: OfflineNode, path: string, target: TopicPartition): Promise<AdoptedLog> {
  const { world, config } = node;
  const { topic, partition } = target;
  const segments = segmentsIn(world.disk, path);
  if (segments.length === 0) throw new StorageError(`${path} has no log segments`);
  return await withOfflineLogs(node, config.logDirs, async (store) => {
    if (listJournalFiles(world.disk, dirname(path)).length > 0)
      throw new StorageError(`${dirname(path)} has a journal with more records: start and stop its broker first`);
    const assigned = readImage(world.disk, silentLogger, { directory: metadataDirOf(config) }).topics.get(topic);
    const replicas = assigned?.partitions.get(partition)?.replicas ?? [];
    const log = store.get(topic, partition);
    // Require that this is the only replica. Otherwise another replica could be elected with its empty log, and this
    // replica would then truncate the adopted records.
    if (log === undefined || log.topicId !== assigned?.id || replicas.length !== 1 || replicas[0] !== config.nodeId) {
      throw new StorageError(
        `partition ${topic}-${partition} must exist and have broker ${config.nodeId} as its only replica: start the ` +
          'broker and create the topic with --replica-assignment (docs/operate/disaster-recovery.md)',
      );
    }
    if (log.logEndOffset > 0) {
      throw new StorageError(
        `partition ${topic}-${partition} already has records: adopt into a new topic with --topic`,
      );
    }
    try {
      return await copy(world, segments, log);
    } catch (error) {
      await log.truncateFullyAndStartAt(0);
      throw error;
    }
  });
}

async function copy(world: World, segments: readonly string[], log: PartitionLog): Promise<AdoptedLog> {
  const wallNow = world.clock.wall();
  const append = (bytes: Chunks): void => {
    const outcome = log.append(bytes, { origin: 'replication', leaderEpoch: 0, wallNow });
    if (outcome.kind === 'rejected') throw new StorageError(`failed to append to ${log.path}: ${outcome.detail}`);
  };
  const flush = async (): Promise<void> => {
    const endOffset = log.nextOffset;
    await log.flush();
    if (log.logEndOffset < endOffset) throw new StorageError(`failed to write to ${log.path}: free some disk space`);
    // This is the only replica, so the records are committed. The log would otherwise keep every ended transaction.
    log.updateHighWatermark(endOffset);
  };
  let corruptBatches = 0;
  let unflushed = 0;
  for (const { header, bytes } of batchesIn(world.disk, segments)) {
    if (bytes === undefined) {
      corruptBatches++;
      continue;
    }
    const { baseOffset, producerId } = header;
    if (log.nextOffset === 0 && baseOffset > 0) await log.truncateFullyAndStartAt(baseOffset);
    patchBatch(bytes, 0, { baseOffset, partitionLeaderEpoch: 0 });
    if (producerId >= 0 && producerId < adoptedProducerIds)
      patchProducerId(bytes, header, producerId + adoptedProducerIds);
    append(bytes);
    unflushed += header.sizeInBytes;
    if (unflushed < bytesPerFlush) continue;
    await flush();
    unflushed = 0;
  }
  await flush();
  // Abort the open transactions. No coordinator knows them, so they would otherwise block read_committed consumers
  // permanently.
  const open = log.producers.describe().filter(({ currentTxnStartOffset }) => currentTxnStartOffset >= 0);
  for (const producer of open) {
    const position = { baseOffset: log.nextOffset, partitionLeaderEpoch: 0, timestamp: wallNow };
    append(Chunks.of(buildEndTxnMarker({ ...producer, ...position, committed: false })));
  }
  await flush();
  const { logStartOffset: startOffset, logEndOffset: endOffset } = log;
  return { startOffset, endOffset, corruptBatches, abortedTransactions: open.length };
}

/** Yields each batch of the segments. `bytes` is undefined if the batch is corrupt. */
function* batchesIn(
  disk: Disk,
  segments: readonly string[],
): Generator<{ header: BatchHeader; bytes: Chunks | undefined }> {
  for (const segment of segments) {
    const file = disk.open(segment, 'read');
    try {
      for (const { header, position, isValid } of dumpSegment(disk, segment).batches) {
        yield { header, bytes: isValid ? Chunks.of(file.read(position, header.sizeInBytes)) : undefined };
      }
    } finally {
      file.close();
    }
  }
}

function segmentsIn(disk: Disk, path: string): string[] {
  const names = disk.list(path).filter((name) => name.endsWith('.log'));
  return names.toSorted().map((name) => `${path}/${name}`);
}
