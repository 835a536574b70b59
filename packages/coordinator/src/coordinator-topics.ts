/** Maps a key to its coordinator: the leader of one partition of an internal topic. */
import { coordinatorPartition } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';

/** Returns the ID of the broker that coordinates a key, such as a group ID, or undefined if there is none. */
export function coordinatorOf(image: MetadataImage, topicName: string, key: string): number | undefined {
  const topic = image.topics.get(topicName);
  const leader = topic?.partitions.get(coordinatorPartition(key, topic.partitions.size))?.leader ?? -1;
  return leader < 0 ? undefined : leader;
}
