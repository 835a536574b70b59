/** Notifies coordinators of leadership changes for the partitions of their topics. */

/** Notified when this broker gains or loses leadership of a partition, after a metadata change or a log failure. */
export interface LeadershipListener {
  onElected(partition: LedPartition): void;
  onResigned(partition: LedPartition): void;
}

export interface LedPartition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly leaderEpoch: number;
}
