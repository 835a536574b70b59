/** What the backup reads from the metadata about a partition. */
import { overrideOf } from '@tidelog/config';
import { initialRemotePointer, type MetadataImage, type RemotePointer, type TopicImage } from '@tidelog/metadata';
import type { RemotePartition } from '../../format/keys.ts';

export function partitionId({ topicId, partition }: RemotePartition): string {
  return `${topicId}/${partition}`;
}

/** Returns undefined if the partition does not exist. */
export function pointerOf(image: MetadataImage, { topicId, partition }: RemotePartition): RemotePointer | undefined {
  const found = image.topics.partition(topicId, partition);
  return found && (found.remote ?? initialRemotePointer);
}

export function isTiered({ configs }: MetadataImage, topic: Pick<TopicImage, 'name'>): boolean {
  return overrideOf('topic', configs.topic(topic.name), 'remote.storage.enable') === true;
}

/** Returns true if the topic is tiered and its uploads are not disabled. */
export function isBackedUp(image: MetadataImage, topic: Pick<TopicImage, 'name'>): boolean {
  const copyDisable = overrideOf('topic', image.configs.topic(topic.name), 'remote.log.copy.disable');
  return isTiered(image, topic) && copyDisable !== true;
}
