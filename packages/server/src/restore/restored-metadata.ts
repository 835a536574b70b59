/** Converts a backup into the first metadata records of the restored cluster. */
import { planRestore, type RestorePlan } from '@tidelog/controller';
import { loadBatch, transactionTopic, TransactionScan } from '@tidelog/coordinator';
import { must, type Chunks, type Millis, type Random } from '@tidelog/core';
import type { MetadataRecord, RemoteOwnerImage, RemoteRestoreRecord, SupportedFeature } from '@tidelog/metadata';
import { batchesOf } from '@tidelog/protocol';
import { isBackedUp, partitionId, type BackupReader, type StoredBackup } from '@tidelog/remote';

export interface RestoredMetadataOptions {
  readonly backup: StoredBackup;
  readonly transactions: RestoredTransactions;
  readonly owner: RemoteOwnerImage;
  readonly brokers: readonly number[];
  readonly features: readonly SupportedFeature[];
  readonly skipsCorrupt: boolean;
  readonly random: Random;
}

export interface RestoredTransactions {
  /** The producers whose open transactions the restore commits. */
  readonly committedProducerIds: readonly number[];
  /** The transactional IDs whose last transactions may be restored in part. */
  readonly uncertainIds: readonly string[];
}

/**
 * The number of leader epochs and producer IDs that a restore skips per generation, because the lost cluster may have
 * assigned more of them after its last upload.
 */
const skippedEpochs = 10_000;
const skippedProducerIds = 1_000_000_000;

export function restoredMetadata(options: RestoredMetadataOptions): RestorePlan {
  const { backup, transactions, owner, skipsCorrupt } = options;
  const { image, imageStamp } = backup;
  const generations = Math.max(1, owner.generation - imageStamp.generation);
  const highestEpoch = backup.partitions.reduce((highest, { topic, partition, newest }) => {
    return Math.max(highest, topic.partitions.get(partition)?.leaderEpoch ?? 0, newest?.entry.leaderEpoch ?? 0);
  }, 0);
  const leaderEpoch = highestEpoch + generations * skippedEpochs;
  // The transaction coordinators start without state, which fences every former transactional producer.
  const partitions = backup.partitions.filter(({ topic }) => topic.name !== transactionTopic);
  const restore: RemoteRestoreRecord = {
    type: 'remoteRestore',
    leaderEpoch,
    topics: Array.from(
      Map.groupBy(partitions, ({ topic }) => topic.id),
      ([topicId, chains]) => ({
        topicId,
        startOffsets: chains.map(({ startOffset }) => startOffset),
        endOffsets: chains.map(({ endOffset }) => endOffset),
      }),
    ),
    tails: [...new Set(partitions.flatMap(({ neededKeys }) => neededKeys))].sort(),
    committedProducerIds: [...(image.remoteRestore?.committedProducerIds ?? []), ...transactions.committedProducerIds],
    skipsCorrupt,
  };
  const pointers = new Map(partitions.map((one) => [partitionId({ ...one, topicId: one.topic.id }), one.pointer]));
  const extraRecords: MetadataRecord[] = [{ type: 'remoteOwner', ...owner }, restore];
  return planRestore(image, {
    ...options,
    leaderEpoch,
    nextProducerId: image.nextProducerId + generations * skippedProducerIds,
    recreatedTopics: [transactionTopic],
    pointerOf: (topicId, partition) => must(pointers.get(partitionId({ topicId, partition }))),
    extraRecords,
  });
}

/**
 * Reads the backup of the transaction log. If the backups of all partitions end at the same instant, the transactions
 * that were committing have all their records, and the restore commits them. Otherwise it aborts all open transactions.
 */
export async function restoredTransactions(
  reader: BackupReader,
  backup: StoredBackup,
  intervalMs: Millis,
): Promise<RestoredTransactions> {
  const partitions = backup.partitions.filter(({ topic }) => topic.name === transactionTopic);
  const scan = new TransactionScan();
  const load = (batches: Chunks): void => {
    for (const batch of batchesOf(batches)) loadBatch(scan, batch);
  };
  for (const { pointer } of partitions) for await (const batches of reader.segments(pointer)) load(batches);
  for await (const pieces of reader.tails(partitions.map(({ pieces }) => pieces))) {
    for (const { batches } of pieces) load(batches);
  }
  if (backup.isConsistent && partitions.every(({ topic }) => isBackedUp(backup.image, topic))) {
    return { committedProducerIds: scan.committingProducerIds(), uncertainIds: [] };
  }
  const oldestTail = Math.min(backup.lastWrittenAt, ...backup.tailTimes.values());
  return { committedProducerIds: [], uncertainIds: scan.activeSince(oldestTail - intervalMs) };
}
