/** Protects the schema registry's topic, and keeps schema IDs unique when that topic may have lost records. */
import { overrideOf, type ConfigTexts } from '@tidelog/config';
import { must, schemaRegistryTopic } from '@tidelog/base';
import {
  changedPartition,
  LeaderRecoveryState,
  schemaRegistryTopicConfigs,
  type MetadataImage,
  type MetadataRecord,
} from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import { noLeader } from '../partition-change.ts';
import { rejection, type MaybeRejection } from '../rejection.ts';

/** Checks the overrides and the partition count that a topic would have. Other topics always pass. */
export function checkRegistryTopic(topic: string, texts: ConfigTexts, partitions?: number): MaybeRejection {
  if (topic !== schemaRegistryTopic) return undefined;
  const invalid = (rule: string): MaybeRejection =>
    rejection(ErrorCode.INVALID_CONFIG, `The brokers manage ${topic}, which stores the schema registry. It ${rule}.`);
  const wrong = Object.entries(schemaRegistryTopicConfigs).find(([key, value]) => texts.get(key) !== value);
  if (wrong !== undefined) return invalid(`must have ${wrong.join('=')}`);
  if (partitions !== undefined && partitions !== 1) return invalid(`must have 1 partition, not ${partitions}`);
  if (overrideOf('topic', texts, 'job.queue.enable') === true) return invalid('cannot be a job queue');
  const leavesBackup =
    overrideOf('topic', texts, 'remote.storage.enable') === false ||
    overrideOf('topic', texts, 'remote.log.copy.disable') === true ||
    overrideOf('topic', texts, 'remote.log.delete.on.disable') === true;
  return leavesBackup ? invalid('cannot be excluded from the backup') : undefined;
}

const clockStartMs = Date.UTC(2026, 0, 1);
const minSkippedIds = 10_000;
const idsPerGeneration = 2_000_000;

/** Describes a recovery that starts from old metadata, which may lack the latest floor. */
interface Rollback {
  /** The generation of the backup that the cluster would claim next. */
  readonly generation: number;
  /** The age of the newest checkpoint in the bucket. */
  readonly backupAgeMs?: number;
}

/**
 * Returns the record that skips the schema IDs that lost records may contain. Each term increases with time, so a
 * recovery also skips the IDs of earlier recoveries that it knows nothing about:
 *
 * - The seconds since 2026 need no state at all, and fit a 32-bit ID for decades.
 * - The generation separates promoted clusters, however quickly they follow each other.
 * - The age of the backup, in milliseconds, separates restores that are repeated within seconds without a promotion.
 */
export function raiseSchemaIdFloor(image: MetadataImage, wallNow: number, rollback?: Rollback): MetadataRecord {
  const { generation = 0, backupAgeMs = 0 } = rollback ?? {};
  const age = Math.min(Math.max(backupAgeMs, 0), idsPerGeneration / 2);
  const byTime = Math.max(0, wallNow - clockStartMs) / 1000 + generation * idsPerGeneration + age;
  return { type: 'schemaIdFloor', floor: Math.max(image.schemaIdFloor + minSkippedIds, Math.floor(byTime)) };
}

/** Returns the batch, extended by a higher floor if it elects a leader that may lack records of the registry. */
export function withSchemaIdFloor(
  image: MetadataImage,
  records: readonly MetadataRecord[],
  wallNow: number,
): readonly MetadataRecord[] {
  return electsUncleanly(image, records) ? [...records, raiseSchemaIdFloor(image, wallNow)] : records;
}

/** Returns true if the batch elects a leader that may lack records of the registry. */
function electsUncleanly(image: MetadataImage, records: readonly MetadataRecord[]): boolean {
  const topic = image.topics.get(schemaRegistryTopic);
  return records.some((record) => {
    if (record.type !== 'partitionChange' || record.topicId !== topic?.id) return false;
    const previous = must(topic.partitions.get(record.partitionId));
    const { leader, leaderRecoveryState } = changedPartition(previous, record);
    // Without ELR, the last replica stays in the ISR while it is offline, whatever happens to its log meanwhile.
    const isUnverified = previous.leader === noLeader && previous.isr.length > 0;
    // A leader accepts writes while it is recovering, so its successor can lose them.
    return leader !== noLeader && (isUnverified || leaderRecoveryState === LeaderRecoveryState.RECOVERING);
  });
}
