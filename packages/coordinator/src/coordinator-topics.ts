/** The internal topics of the coordinators, and the mapping from a key to its coordinator. */
import { coordinatorPartition } from '@tidelog/core';
import type { MetadataImage } from '@tidelog/metadata';

export const offsetsTopic = '__consumer_offsets';

export const transactionTopic = '__transaction_state';

export const shareStateTopic = '__share_group_state';

/** Returns the ID of the broker that coordinates a key, such as a group ID, or undefined if there is none. */
export function coordinatorOf(image: MetadataImage, topicName: string, key: string): number | undefined {
  const topic = image.topics.get(topicName);
  const leader = topic?.partitions.get(coordinatorPartition(key, topic.partitions.size))?.leader ?? -1;
  return leader < 0 ? undefined : leader;
}
