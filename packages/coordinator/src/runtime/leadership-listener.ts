/** How coordinators learn which partitions of their topics this broker leads. */

/** Hears when this broker begins and ends to lead a partition. Called from onMetadata or when a log goes offline. */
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
