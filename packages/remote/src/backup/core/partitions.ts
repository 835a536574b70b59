/** What the backup reads from the metadata about a partition. */
import { overrideOf } from '@tidelog/config';
import type { MetadataImage, TopicImage } from '@tidelog/metadata';

export function isTiered({ configs }: MetadataImage, topic: Pick<TopicImage, 'name'>): boolean {
  return overrideOf('topic', configs.topic(topic.name), 'remote.storage.enable') === true;
}

/** Returns true if the topic is tiered and its uploads are not disabled. */
export function isBackedUp(image: MetadataImage, topic: Pick<TopicImage, 'name'>): boolean {
  const copyDisable = overrideOf('topic', image.configs.topic(topic.name), 'remote.log.copy.disable');
  return isTiered(image, topic) && copyDisable !== true;
}

export function topicsWithoutBackup(image: MetadataImage): string[] {
  return [...image.topics].flatMap((topic) => (isBackedUp(image, topic) ? [] : topic.name)).sort();
}
