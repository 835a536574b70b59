/** The fields that the caller of `newPartition` must provide. */
import { LeaderRecoveryState, type PartitionRecord } from './metadata-record.ts';

type RequiredFields = Pick<PartitionRecord, 'topicId' | 'partitionId' | 'replicas'>;

const none: readonly never[] = [];

/** Returns the record for a new partition. By default all replicas are in the ISR and the first one is the leader. */
export function newPartition(fields: RequiredFields & Partial<PartitionRecord>): PartitionRecord {
  return {
    type: 'partition',
    directories: none,
    isr: fields.replicas,
    eligibleLeaderReplicas: none,
    lastKnownElr: none,
    addingReplicas: none,
    removingReplicas: none,
    leader: fields.replicas[0] ?? -1,
    leaderEpoch: 0,
    partitionEpoch: 0,
    leaderRecoveryState: LeaderRecoveryState.RECOVERED,
    ...fields,
  };
}
