/** Identifies one partition of a topic. */
export interface TopicPartition {
  /** The topic name. */
  readonly topic: string;
  /** The partition index, starting at 0. */
  readonly partition: number;
}

/** Returns a partition's name, such as `orders-0`. It is the partition's key in `ItemsFailedError.failures`. */
export function partitionName({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}
