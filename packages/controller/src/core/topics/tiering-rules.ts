/**
 * Applies the rules for the topic configs of tiered storage (KIP-405, KIP-950). Unlike Kafka, Tidelog tiers new topics
 * by default and also tiers compacted topics.
 */
import {
  overrideOf,
  topicConfigOf,
  topicConfigValues,
  type ConfigTexts,
  type TopicConfigValues,
} from '@tidelog/config';
import {
  emptyRemoteTopic,
  initialRemotePointer,
  hasRemoteData,
  isRemoteStorageEnabled,
  LeaderRecoveryState,
  type MetadataImage,
  type MetadataRecord,
} from '@tidelog/metadata';
import { ErrorCode, type Rejection } from '@tidelog/protocol';
import type { DecisionContext } from '../decision.ts';
import { rejection, type MaybeRejection } from '../rejection.ts';

export const tieringKey = 'remote.storage.enable';
const deleteOnDisableKey = 'remote.log.delete.on.disable';
const copyDisableKey = 'remote.log.copy.disable';
/** The special values of a local retention. */
const unlimited = -1;
const sameAsTotal = -2;

/** A change to the valid overrides of a topic. `current` is undefined for a new topic. */
export interface TopicConfigChange {
  readonly topic: string;
  readonly current: ConfigTexts | undefined;
  readonly next: ConfigTexts;
}

export function isTopicTiered({ configs }: MetadataImage, topic: string): boolean {
  return isTiered(configs.topic(topic));
}

function isTiered(texts: ConfigTexts | undefined): boolean {
  return isTrue(texts, tieringKey);
}

/**
 * Returns true if `remote.storage.enable=true` must be added to the overrides. A tiered topic keeps the key when a
 * client replaces all overrides, because tools that manage topics do not know about a key that they did not set.
 */
export function isTieredByDefault(image: MetadataImage, { current, next }: TopicConfigChange): boolean {
  if (next.has(tieringKey)) return false;
  return current === undefined ? isRemoteStorageEnabled(image) : isTiered(current) && !isTrue(next, deleteOnDisableKey);
}

/** Returns the existing topics that would be tiered if they were created with the same overrides and a bucket. */
export function topicsToTier(context: DecisionContext): string[] {
  return Array.from(context.image.topics, ({ name }) => name).filter((name) => {
    const texts = context.image.configs.topic(name);
    return !texts.has(tieringKey) && checkLocalRetentions(context, texts) === undefined;
  });
}

export function checkTiering(context: DecisionContext, change: TopicConfigChange): MaybeRejection {
  const { current, next } = change;
  if (!isTiered(next)) {
    if (!isTiered(current) || isTrue(next, deleteOnDisableKey)) return checkNoDownload(context, change.topic);
    return invalid(
      `Disabling ${tieringKey} deletes the topic's remote records, so it requires ${deleteOnDisableKey}=true. ` +
        `To keep them and stop uploading, set ${copyDisableKey}=true instead.`,
    );
  }
  if (!isRemoteStorageEnabled(context.image)) {
    return invalid(
      'Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage. ' +
        'Set remote.storage.url on every broker and controller.',
    );
  }
  return checkLocalRetentions(context, next) ?? checkCompaction(context, change);
}

/** Returns the records that discard the remote logs and the backup of a topic whose tiering is being disabled. */
export function planTieringDisabled(context: DecisionContext, change: TopicConfigChange): MetadataRecord[] {
  const topic = context.image.topics.get(change.topic);
  if (topic === undefined || !isTiered(change.current) || isTiered(change.next)) return [];
  const pointers = Array.from(topic.partitions, ([partitionId, { remote }]): MetadataRecord => ({
    type: 'remotePointer',
    topicId: topic.id,
    partitionId,
    ...initialRemotePointer,
    startOffset: remote?.startOffset ?? 0,
    endOffset: remote?.startOffset ?? 0,
    manifestOffset: context.nextOffset,
    incarnation: (remote?.incarnation ?? 0) + 1,
  }));
  const backup = context.image.remoteTopics.get(topic.id) ?? emptyRemoteTopic;
  const discardedOffsets = Array.from(topic.partitions, ([index, { remote }]) =>
    Math.max(remote?.endOffset ?? 0, backup.endOffsets[index] ?? 0, backup.discardedOffsets[index] ?? 0),
  );
  // No checkpoint may follow before tiering is enabled again, and a leader would then wait for the discarded records.
  const cleared = { startOffsets: [], endOffsets: [], lastEpochs: [] };
  return [...pointers, { ...backup, ...cleared, type: 'remoteTopic', topicId: topic.id, discardedOffsets }];
}

/** Checks that a topic may leave the bucket. A recovering leader may have discarded its log to download the backup. */
export function checkNoDownload({ image }: DecisionContext, topic: string): MaybeRejection {
  if (!isTopicTiered(image, topic)) return undefined;
  for (const [index, { leaderRecoveryState }] of image.topics.get(topic)?.partitions ?? []) {
    if (leaderRecoveryState !== LeaderRecoveryState.RECOVERING) continue;
    return invalid(
      `Cannot disable ${tieringKey} while ${topic}-${index} is recovering, because its leader may still need to ` +
        'download records. Retry when it is online. If it stays offline, run "tidelog doctor".',
    );
  }
  return undefined;
}

function checkLocalRetentions(context: DecisionContext, texts: ConfigTexts): MaybeRejection {
  return checkLocalRetention(context, texts, 'ms') ?? checkLocalRetention(context, texts, 'bytes');
}

/** Checks only the topic's own local retention. A broker default that exceeds the total retention is capped. */
function checkLocalRetention(context: DecisionContext, texts: ConfigTexts, unit: 'ms' | 'bytes'): MaybeRejection {
  const local = overrideOf('topic', texts, `local.retention.${unit}`) ?? sameAsTotal;
  if (local === sameAsTotal) return undefined;
  const total = valuesOf(context, texts)[`retention.${unit}`];
  const values = `local.retention.${unit} is ${local} and retention.${unit} is ${total}`;
  if (total >= 0 && (local === unlimited || local > total)) {
    return invalid(`The local retention must not exceed the total retention, but ${values}.`);
  }
  if (isTrue(texts, copyDisableKey) && local !== total) {
    return invalid(
      `With ${copyDisableKey}=true, the local retention must be -2 or the total retention, but ${values}.`,
    );
  }
  return undefined;
}

/** The cleaner needs the whole log on disk, which no replica is required to have once records are in the bucket. */
function checkCompaction(context: DecisionContext, { topic, current, next }: TopicConfigChange): MaybeRejection {
  if (current === undefined || current.get('cleanup.policy') === next.get('cleanup.policy')) return undefined;
  if (isCompacted(context, current) || !isCompacted(context, next)) return undefined;
  const partitions = [...(context.image.topics.get(topic)?.partitions.values() ?? [])];
  if (!partitions.some(({ remote }) => hasRemoteData(remote))) return undefined;
  return invalid(
    `Cannot add compact to the cleanup.policy of ${topic}, because some records may be only in remote storage. ` +
      `Create a compacted topic instead, or first delete the remote records by disabling ${tieringKey}.`,
  );
}

function isCompacted(context: DecisionContext, texts: ConfigTexts): boolean {
  return valuesOf(context, texts)['cleanup.policy'].includes('compact');
}

function valuesOf({ image, settings }: DecisionContext, texts: ConfigTexts): TopicConfigValues {
  const configContext = { configs: image.configs, brokerId: -1, staticConfig: settings.staticConfig };
  return topicConfigValues(topicConfigOf(configContext, texts));
}

function isTrue(
  texts: ConfigTexts | undefined,
  key: typeof tieringKey | typeof deleteOnDisableKey | typeof copyDisableKey,
): boolean {
  return overrideOf('topic', texts, key) === true;
}

function invalid(detail: string): Rejection {
  return rejection(ErrorCode.INVALID_CONFIG, detail);
}
