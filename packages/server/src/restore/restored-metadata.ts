/** Converts a checkpoint into the first metadata records of the restored cluster. */
import { autoRetentionKey, ConfigResourceType } from '@tidelog/config';
import { planRestore, raiseSchemaIdFloor, type RestorePlan } from '@tidelog/controller';
import { transactionTopic, type Random } from '@tidelog/base';
import type { MetadataRecord, RemoteOwnerImage, SupportedFeature, TopicImage } from '@tidelog/metadata';
import {
  historySettingNames,
  remoteTopicRecord,
  restoredEntry,
  topicSettingNames,
  type Checkpoint,
  type CheckpointEntry,
  type ObjectLoss,
  type StoredBackup,
} from '@tidelog/remote';

export interface RestoredMetadataOptions {
  readonly backup: StoredBackup;
  readonly owner: RemoteOwnerImage;
  /** The generation that the restored cluster has claimed, or would claim now. */
  readonly nextGeneration: number;
  /** The time of the newest checkpoint in the bucket, and the current time. */
  readonly newestTime: number;
  readonly wallNow: number;
  readonly brokers: readonly number[];
  readonly features: readonly SupportedFeature[];
  /** The dynamic defaults to set for all brokers. */
  readonly settings: Readonly<Record<string, string>>;
  /** The objects whose loss the restore accepts. */
  readonly lostObjects: readonly ObjectLoss[];
  readonly random: Random;
}

/**
 * The number of leader epochs and producer IDs that a restore skips per generation, because the old cluster may have
 * assigned more of them after the checkpoint.
 */
const skippedEpochs = 10_000;
const skippedProducerIds = 1_000_000_000;

export function restoredMetadata(options: RestoredMetadataOptions): RestorePlan {
  const { backup, owner, nextGeneration, newestTime, wallNow, settings } = options;
  const { image, checkpoint, consistentAt } = backup;
  const { key, sequence } = checkpoint;
  const generations = nextGeneration - checkpoint.generation;
  const leaderEpoch = firstFreeEpoch([...image.topics], generations);
  // The transaction coordinators start without state, which fences every former transactional producer.
  const topics = [...image.topics].filter(({ name }) => name !== transactionTopic);
  const extraRecords: MetadataRecord[] = [
    raiseSchemaIdFloor(image, wallNow, { generation: nextGeneration, backupAgeMs: wallNow - newestTime }),
    { type: 'remoteOwner', ...owner },
    { type: 'remoteCheckpoint', sequence, key, consistentAt: consistentAt ?? 0 },
    ...topics.map((topic) => {
      const entries = entriesOf(backup, topic);
      const inherited = image.remoteTopics.get(topic.id)?.inheritedOffsets ?? [];
      return remoteTopicRecord(topic.id, entries, {
        originKey: key,
        originTopicId: topic.id,
        originEpoch: leaderEpoch,
        // A topic whose tiering was disabled starts again at offset 0.
        inheritedOffsets: inherited.map((offset, index) => Math.min(offset, entries[index]?.endOffset ?? 0)),
        restoredOffsets: entries.map(({ endOffset }) => endOffset),
      });
    }),
    ...topics.flatMap(({ id: topicId }): MetadataRecord[] => {
      const objects = options.lostObjects.filter((one) => one.topicId === topicId);
      return objects.length === 0 ? [] : [{ type: 'acceptedLoss', topicId, objects }];
    }),
    ...Object.entries(settings).map(([name, value]) => ({
      type: 'config' as const,
      resourceType: ConfigResourceType.BROKER,
      resourceName: '',
      name,
      value,
    })),
  ];
  return planRestore(image, {
    ...options,
    leaderEpoch,
    nextProducerId: image.nextProducerId + generations * skippedProducerIds,
    recreatedTopics: [transactionTopic],
    pointerOf: (topicId, partition) => restoredEntry(checkpoint, { topicId, partition }).pointer,
    extraRecords,
  });
}

export function entriesOf({ checkpoint }: StoredBackup, { id: topicId, partitions }: TopicImage): CheckpointEntry[] {
  return Array.from(partitions.keys(), (partition) => restoredEntry(checkpoint, { topicId, partition }));
}

/** Returns a leader epoch that the topics have not reached in that many generations since the checkpoint. */
export function firstFreeEpoch(topics: readonly TopicImage[], generations: number): number {
  const partitions = topics.flatMap((topic) => [...topic.partitions.values()]);
  return (
    partitions.reduce((highest, { leaderEpoch }) => Math.max(highest, leaderEpoch), 0) + generations * skippedEpochs
  );
}

/**
 * Returns the old cluster's deletion settings that can be dynamic defaults. All of them are kept, because any broker
 * may have another value in its server.properties. The history belongs to the bucket, so an earlier checkpoint must not
 * shorten it.
 */
export function keptSettingsOf(chosen: Checkpoint, newest: Checkpoint): Record<string, string> {
  const isHistory = (name: string): boolean => historySettingNames.some((one) => one === name);
  const kept = new Map<string, string>();
  for (const { name, value } of chosen.settings) {
    const marksDefault = name === autoRetentionKey && value === 'true';
    if (topicSettingNames.has(name) || isHistory(name) || marksDefault) kept.set(name, value);
  }
  for (const { name, value } of newest.settings)
    if (isHistory(name) && Number(value) > Number(kept.get(name))) kept.set(name, value);
  return Object.fromEntries(kept);
}
