import type { Chunks } from '@tidelog/base';
import type { AppendOutcome } from '@tidelog/log';
import type { Replica, ReplicaAppend } from '../replication/replica.ts';

/** Lets a package above the broker take over the batches that clients produce to some topics. */
export interface TopicAppender {
  /** Returns true if Produce must pass the topic's batches to `append`. It is called for every batch. */
  owns(topic: string): boolean;
  /** Is called instead of `Replica.append`, and has the same contract. */
  append(replica: Replica, batch: Chunks, options: ReplicaAppend): AppendOutcome;
}
