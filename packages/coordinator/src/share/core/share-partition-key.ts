/** Identifies a share-partition: one share group's view of one topic partition. */
import type { Uuid } from '@tidelog/base';

export interface SharePartitionKey {
  readonly groupId: string;
  readonly topicId: Uuid;
  readonly partition: number;
}

/** Returns the key as FindCoordinator takes it. Its hash selects the partition of `__share_group_state`. */
export function coordinatorKeyOf({ groupId, topicId, partition }: SharePartitionKey): string {
  return `${groupId}:${topicId}:${partition}`;
}

/** Returns true if the text has the form `groupId:topicId:partition`. The group ID may contain colons. */
export function isCoordinatorKey(text: string): boolean {
  const [topicId = '', partition = ''] = text.split(':').slice(-2);
  const hasGroup = text.length > topicId.length + partition.length + 2;
  return hasGroup && /^[\w-]{22}$/.test(topicId) && /^\d{1,10}$/.test(partition);
}
