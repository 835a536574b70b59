/** The input and the result of `planMoves`. */
import type { Uuid } from '@tidelog/base';
import type { MoveCause, Obstacle } from '@tidelog/protocol';

/** A file system. All log directories on it share one object, even if they belong to different brokers. */
export interface Volume {
  readonly totalBytes: number;
  /** The usage after the reassignments in progress have completed, and the deleted logs are removed. */
  readonly usedBytes: number;
  /** The usage if the reassignments in progress complete before anything is removed. */
  readonly peakBytes: number;
  /** True if an earlier plan has begun to move replicas off the volume. That continues down to `DiskLimits.fill`. */
  readonly isShedding?: boolean;
}

export interface PlanDirectory {
  readonly id: Uuid;
  readonly volume: Volume;
  readonly isCordoned: boolean;
}

/**
 * - `available`: receives replicas.
 * - `unavailable`: will probably receive replicas again, so a move waits for it instead of using a worse rack.
 * - `cordoned`: keeps its replicas, and receives none.
 * - `draining` and `lost`: its replicas must move.
 */
export type PlanBrokerState = 'available' | 'unavailable' | 'cordoned' | 'draining' | 'lost';

export interface PlanBroker {
  readonly id: number;
  readonly rack: string | null;
  /** The rack that a broker without one is assumed to be in. By default, it is a rack of its own. */
  readonly inferredRack?: string | undefined;
  readonly state: PlanBrokerState;
  /** Defaults to one directory of unlimited size. */
  readonly directories?: readonly PlanDirectory[];
}

export interface PlanPartition {
  readonly topic: string;
  readonly partition: number;
  /** The replicas after any reassignment in progress. Each must be on one of the plan's brokers. */
  readonly replicas: readonly number[];
  /** The log directory of each replica, where it is known. */
  readonly directories?: readonly Uuid[];
  /** The size of one replica. */
  readonly bytes: number;
  /** The leader, or -1 if no replica can be copied. Such a partition keeps its assignment. */
  readonly leader: number;
  readonly isr: readonly number[];
  /** Defaults to the current number of replicas. */
  readonly replicationFactor?: number | undefined;
  readonly isManual?: boolean | undefined;
  /**
   * The origin of the reassignment in progress. The plan redirects the balancer's own for a draining or lost broker,
   * and never changes a client's.
   */
  readonly reassignedBy?: 'balancer' | 'client' | undefined;
  /** True if this rebalance has already moved the partition. It can then change only the order of its replicas. */
  readonly isRebalanced?: boolean;
}

export interface PlanInput<P extends PlanPartition> {
  readonly brokers: readonly PlanBroker[];
  readonly partitions: readonly P[];
  /** Evens out the brokers. Only a `requested` rebalance changes manual assignments. */
  readonly rebalance?: 'automatic' | 'requested' | undefined;
  /**
   * Set it if the caller starts only some moves and then plans again. The plan then corrects the other brokers only
   * after the underloaded ones have their share, because each plan would correct them with different moves.
   */
  readonly isIncremental?: boolean;
  /** If true, replicas leave the volumes that are above `diskLimits.shed`. */
  readonly shedsReplicas?: boolean;
  /** Defaults to `diskLimitsOf(90)`. */
  readonly diskLimits?: DiskLimits;
  /** Defaults to no limit. */
  readonly maxReplicasPerBroker?: number;
}

/** Fractions of a volume, in ascending order. */
export interface DiskLimits {
  /** An optional move fills a volume up to this usage. */
  readonly fill: number;
  /** Replicas leave a volume above this usage. */
  readonly shed: number;
  /** No move starts that would exceed this usage. The gap to `cancel` is for indexes and the writes during the move. */
  readonly admit: number;
  /** A move to a volume with this usage is canceled. */
  readonly cancel: number;
}

/** Derives the limits from balancer.max.disk.usage.percent. For -1, no usage reaches them. */
export function diskLimitsOf(maxPercent: number): DiskLimits {
  const below = (points: number): number => (maxPercent < 0 ? Infinity : (maxPercent - points) / 100);
  return { fill: below(10), shed: below(5), admit: below(1), cancel: below(0) };
}

export interface Move<P> {
  readonly partition: P;
  readonly cause: MoveCause;
  /** The new assignment, with the preferred leader first. It can be the current one in another order. */
  readonly replicas: readonly number[];
  /** The log directory of each new replica, by broker ID. */
  readonly newReplicas: ReadonlyMap<number, Uuid>;
}

export interface FillingDisk {
  /** What takes most of the used space. */
  readonly filledBy: 'replicas' | 'other-files';
  /** True if the broker has a log directory on a disk with space. */
  readonly hasSpareDirectory: boolean;
  /** True if the broker is alone in its rack or on its host, and another one has several brokers and free space. */
  readonly isHeldByRack: boolean;
}

export interface Blocked {
  readonly obstacle: Obstacle;
  /** The broker that is unavailable or lacks capacity, or else the one that the replica must leave. */
  readonly brokerId?: number;
  /** Present if a volume stays above `DiskLimits.shed`. */
  readonly disk?: FillingDisk;
}

export interface Wait<P> extends Blocked {
  readonly cause: MoveCause;
  /** Absent if the wait is about a whole broker. */
  readonly partition?: P;
}

export interface Plan<P> {
  /** The most urgent moves come first. They fit on the disks in any order. */
  readonly moves: readonly Move<P>[];
  readonly waits: readonly Wait<P>[];
}
