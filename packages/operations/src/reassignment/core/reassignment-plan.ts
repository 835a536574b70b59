/** The types that the reassignment loop shares with its goals: a drain, a rebalance or a replication factor change. */
import type { TopicPartition } from '@tidelog/base';
import type { Broker } from './placement.ts';

export interface Assignment extends TopicPartition {
  readonly replicas: readonly number[];
}

export interface PartitionState extends Assignment {
  /** The leader's broker ID, or -1 if there is no leader. */
  readonly leaderId: number;
  readonly inSyncReplicas: readonly number[];
  /**
   * The replicas that a reassignment in progress is adding. `replicas` includes them, and excludes those being removed.
   */
  readonly adding: readonly number[];
  readonly leaving: readonly number[];
}

export interface BrokerState extends Broker {
  /** True if the broker accepts no new replicas because its disks are full or it was drained. */
  readonly isCordoned: boolean;
}

export interface ClusterState {
  readonly partitions: readonly PartitionState[];
  /** The unfenced brokers. */
  readonly brokers: readonly BrokerState[];
}

export interface ReassignmentPlan {
  /** Leadership transfers. Only the order of the replicas changes, so that the new leader comes first. */
  readonly leaderTransfers: readonly PartitionState[];
  /** The reassignments to start, with their target replicas and those that they add. */
  readonly moves: readonly PartitionState[];
  readonly inProgress: readonly PartitionState[];
  /** Partitions that cannot be moved because too few other brokers accept replicas. */
  readonly unplaceable: readonly PartitionState[];
}

export interface ReassignmentGoal {
  /** Returns the remaining work. */
  readonly plan: (state: ClusterState, round: { readonly isFirstRound: boolean }) => ReassignmentPlan;
  /**
   * If false, the controller rejects a reassignment that would change the replication factor. Without that check, a
   * target that was computed from stale metadata could drop a replica.
   */
  readonly mayResize: boolean;
  /** If true, the run ends with a preferred leader election for all partitions instead of only the reassigned ones. */
  readonly electsAllLeaders: boolean;
  /** Returns true if a throttled replica may stem from this run or an interrupted one, so that the run removes it. */
  readonly ownsThrottle: (topic: string, brokerId: number) => boolean;
}
