/** Selects the replicas that must confirm an offset beyond the log end (see confirm-out-of-range.ts). */
import type { TopicPartition } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import type { Replica } from '../replication/replica.ts';

/** A fetch offset that is beyond this replica's log end. */
export interface UnconfirmedOffset extends TopicPartition {
  readonly fetchOffset: number;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  /** The assignment in this broker's metadata. */
  readonly replicas: readonly number[];
  /** The other replicas that may have been elected. */
  readonly brokerIds: readonly number[];
  /** Those of `brokerIds` that are fenced, and therefore probably down. */
  readonly fencedIds: readonly number[];
}

export function unconfirmedOffset(
  { topic, topicId, partition, leaderId, leaderEpoch, core, localId }: Replica,
  fetchOffset: number,
  { topics, cluster }: MetadataImage,
): UnconfirmedOffset {
  const { replicas = [], isr = [], elr = [] } = topics.partition(topicId, partition) ?? {};
  // Only the leader knows which replicas may have joined the ISR since the last metadata change.
  const joining = core.leader?.inSync.maximal ?? replicas;
  const brokerIds = [...new Set([...isr, ...elr, ...joining])].filter((id) => id !== localId);
  const fencedIds = brokerIds.filter((id) => cluster.broker(id)?.fenced !== false);
  return { topic, partition, fetchOffset, leaderId, leaderEpoch, replicas, brokerIds, fencedIds };
}
