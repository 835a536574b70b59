/** An immutable snapshot of the cluster. The page draws it, the timeline compares two, and lessons wait for one. */
import type { GroupName, ProducerSettings, TopicSettings } from './settings.ts';

export interface View {
  /** The ID of the active controller, or undefined if there is none. */
  readonly controller: number | undefined;
  readonly brokers: readonly BrokerView[];
  readonly topic: TopicSettings;
  readonly partitions: readonly PartitionView[];
  readonly producer: ProducerView;
  readonly groups: readonly GroupView[];
  readonly counters: Counters;
}

export type ProcessState = 'starting' | 'running' | 'killed' | 'unpowered';

export interface BrokerView {
  readonly id: number;
  readonly state: ProcessState;
  /** True if the links to the other brokers are cut. Clients can still reach the broker. */
  readonly isIsolated: boolean;
  readonly isFenced: boolean;
  /** The node's role in the controller quorum. Undefined unless it is running. */
  readonly quorumRole: 'active' | 'standby' | 'electing' | undefined;
}

/** A partition according to the newest metadata, with each replica according to its own broker. */
export interface PartitionView {
  readonly index: number;
  readonly leader: number | undefined;
  readonly isr: readonly number[];
  readonly replicas: readonly ReplicaView[];
}

export interface ReplicaView {
  readonly brokerId: number;
  /** A `stale-leader` has been replaced and does not know it. An `offline` replica has its last known log. */
  readonly role: 'leader' | 'stale-leader' | 'follower' | 'offline';
  readonly log: LogView;
}

export interface LogView {
  readonly startOffset: number;
  readonly highWatermark: number;
  readonly endOffset: number;
  readonly records: readonly StoredRecord[];
}

export interface StoredRecord {
  readonly key: string | undefined;
  /** A unique label, such as A2 for the second record with the key `ada`. */
  readonly value: string;
  readonly offset: number;
  /** The base offset of the record's batch. */
  readonly batch: number;
  /** The base offset of the record's segment. */
  readonly segment: number;
}

export interface ProducerView extends ProducerSettings {
  readonly isContinuous: boolean;
  /** The values of the records that wait for an acknowledgment. */
  readonly pending: readonly string[];
}

export interface GroupView {
  readonly name: GroupName;
  readonly consumers: readonly ConsumerView[];
  /** The group's progress in each partition. */
  readonly offsets: readonly GroupOffset[];
}

export interface GroupOffset {
  /** Undefined while the group has no coordinator. */
  readonly committed: number | 'none' | undefined;
  /** Undefined while the group has no coordinator or the partition has no leader. */
  readonly lag: number | undefined;
}

export interface ConsumerView {
  readonly name: string;
  readonly hasJoined: boolean;
  readonly partitions: readonly number[];
  /** The values of the records that the consumer read last, oldest first. */
  readonly recent: readonly string[];
}

export interface Counters {
  readonly sent: number;
  readonly acknowledged: number;
  /** The records for which the producer reported an error. */
  readonly failed: number;
  /** The records that were acknowledged, or sent with `acks=0`, and are missing from the leader's log. */
  readonly lost: number;
  /** The additional copies of records in the leader's log. */
  readonly duplicated: number;
}

/** Returns the log of the partition's current leader, or undefined if no leader is running. */
export function leaderLog({ replicas }: PartitionView): LogView | undefined {
  return replicas.find(({ role }) => role === 'leader')?.log;
}

export function replicaOn({ replicas }: PartitionView, id: number): ReplicaView | undefined {
  return replicas.find(({ brokerId }) => brokerId === id);
}

export function isDown({ state }: { readonly state: ProcessState }): boolean {
  return state === 'killed' || state === 'unpowered';
}
