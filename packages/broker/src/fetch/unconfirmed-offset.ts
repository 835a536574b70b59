/** Selects the replicas that must confirm an offset beyond the log end (see confirm-out-of-range.ts). */
import type { TopicPartition } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import type { Replica } from '../replication/replica.ts';

/** A fetch offset that is beyond this replica's log end. */
export interface UnconfirmedOffset extends TopicPartition {
  readonly fetchOffset: number;
  readonly leaderEpoch: number;
  /** The other replicas that may have been elected. */
  readonly brokerIds: readonly number[];
}

/** Returns undefined if a replica that must confirm the offset is fenced, and therefore probably down. */
export function unconfirmedOffset(
  { topic, topicId, partition, leaderEpoch, core, localId }: Replica,
  fetchOffset: number,
  { topics, cluster }: MetadataImage,
): UnconfirmedOffset | undefined {
  const { replicas = [], isr = [], elr = [] } = topics.partition(topicId, partition) ?? {};
  // Only the leader knows which replicas may have joined the ISR since the last metadata change.
  const joining = core.leader?.inSync.maximal ?? replicas;
  const brokerIds = [...new Set([...isr, ...elr, ...joining])].filter((id) => id !== localId);
  const areUnfenced = brokerIds.every((id) => cluster.broker(id)?.fenced === false);
  return areUnfenced ? { topic, partition, fetchOffset, leaderEpoch, brokerIds } : undefined;
}
