/** What the backup reads from the metadata about a partition. */
import { overrideOf } from '@tidelog/config';
import type { MetadataImage, TopicImage } from '@tidelog/metadata';
import type { CheckpointEntry } from '../../format/checkpoint.ts';

export function isTiered({ configs }: MetadataImage, topic: Pick<TopicImage, 'name'>): boolean {
  return overrideOf('topic', configs.topic(topic.name), 'remote.storage.enable') === true;
}

/** Returns true if the topic is tiered and its uploads are not disabled. */
export function isBackedUp(image: MetadataImage, topic: Pick<TopicImage, 'name'>): boolean {
  const copyDisable = overrideOf('topic', image.configs.topic(topic.name), 'remote.log.copy.disable');
  return isTiered(image, topic) && copyDisable !== true;
}

/**
 * Returns true if a broker's metadata makes it a transaction coordinator that the round's entries do not. Its
 * transactions may then be outdated, and a partition must not take a later transaction for one of them.
 */
export function hasStaleCoordinator(
  image: MetadataImage,
  nodeId: number,
  entries: readonly Pick<CheckpointEntry, 'topicId' | 'partition' | 'leaderEpoch'>[],
): boolean {
  const topic = image.topics.get('__transaction_state');
  if (topic === undefined || !isBackedUp(image, topic)) return false;
  const own = entries.filter(({ topicId }) => topicId === topic.id);
  const epochs = new Map(own.map(({ partition, leaderEpoch }) => [partition, leaderEpoch]));
  return [...topic.partitions].some(
    ([index, { leader, leaderEpoch }]) => leader === nodeId && epochs.get(index) !== leaderEpoch,
  );
}
