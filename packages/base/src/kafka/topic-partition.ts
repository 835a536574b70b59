/** Identifies one partition of a topic. */
export interface TopicPartition {
  /** The topic name. */
  readonly topic: string;
  /** The partition index, starting at 0. */
  readonly partition: number;
}
