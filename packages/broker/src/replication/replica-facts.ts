/** What is known of one replica at any moment: its place in the cluster and where its log stands. Changes nothing. */
import type { PartitionLog } from '@tidelog/log';
import { ErrorCode, errorName } from '@tidelog/protocol';
import { isInternalTopic } from '../internal-topics.ts';
import type { LeaderOptions } from './core/leader-state.ts';
import { PartitionCore, type PartitionRole } from './core/partition-core.ts';

export interface ReplicaIdentity {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
}

export type ReadBound = 'highWatermark' | 'lastStableOffset' | 'logEnd';

export class ReplicaFacts implements ReplicaIdentity {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly localId: number;
  readonly core: PartitionCore;
  readonly #log: PartitionLog | undefined;

  constructor({ topic, topicId, partition }: ReplicaIdentity, log: PartitionLog | undefined, core: LeaderOptions) {
    this.topic = topic;
    this.topicId = topicId;
    this.partition = partition;
    this.localId = core.localId;
    this.core = new PartitionCore(core);
    this.#log = log;
  }

  /** The replica's log, or undefined if the log or its directory is offline. */
  get log(): PartitionLog | undefined {
    return this.#log?.offline === undefined ? this.#log : undefined;
  }

  get role(): PartitionRole {
    return this.core.role;
  }

  get leaderId(): number {
    return this.core.assignment?.leader ?? -1;
  }

  get leaderEpoch(): number {
    return this.core.leaderEpoch;
  }

  get inSyncReplicas(): readonly number[] {
    return this.core.leader?.inSync.committed ?? this.core.assignment?.isr ?? [];
  }

  get highWatermark(): number {
    return this.#log?.highWatermark ?? -1;
  }

  get lastStableOffset(): number {
    return this.#log?.lastStableOffset ?? -1;
  }

  get logStartOffset(): number {
    return this.#log?.logStartOffset ?? -1;
  }

  get logEndOffset(): number {
    return this.#log?.logEndOffset ?? -1;
  }

  /** The offset of the next append. It is greater than `logEndOffset` while writes are pending. */
  get nextOffset(): number {
    return this.log?.nextOffset ?? this.logEndOffset;
  }

  /**
   * The offset below which this replica may acknowledge records: they are written and, with flush.before.ack, synced.
   */
  get vouchedEndOffset(): number {
    const log = this.#log;
    return log?.config.flushBeforeAck === true ? Math.min(log.recoveryPoint, log.logEndOffset) : this.logEndOffset;
  }

  /**
   * True if the disk has enough free space for client records (log.min.free.space). A follower keeps accepting them
   * somewhat longer than a leader, so that replicas stay in sync when all disks fill at the same rate. The remaining
   * space is reserved for internal topics.
   */
  get hasRoom(): boolean {
    const room = this.#log?.freeSpace ?? 'normal';
    return room === 'normal' || (room === 'low' && this.role !== 'leader') || isInternalTopic(this.topic);
  }

  /** Returns the offset that a read bound currently stands for. */
  endOf(bound: ReadBound): number {
    if (bound === 'logEnd') return this.logEndOffset;
    return bound === 'highWatermark' ? this.highWatermark : this.lastStableOffset;
  }

  /** Returns NONE if this replica can serve a request with the given leader epoch (-1 if absent), or else the error. */
  checkEpoch(currentLeaderEpoch: number, { leaderOnly }: { readonly leaderOnly: boolean }): ErrorCode {
    if (this.log === undefined) return ErrorCode.KAFKA_STORAGE_ERROR;
    const error = this.core.checkEpoch(currentLeaderEpoch);
    if (error !== ErrorCode.NONE) return error;
    return this.core.mayServe({ leaderOnly }) ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }

  /** Returns the error message for an append that was rejected with `error`. */
  explain(error: ErrorCode, acks: number): string {
    const name = `${this.topic}-${this.partition}`;
    if (error === ErrorCode.NOT_ENOUGH_REPLICAS) {
      const minimum = this.core.leader?.effectiveMinInsyncReplicas ?? 0;
      const count = this.inSyncReplicas.length;
      return `acks=${acks} requires ${minimum} in-sync replicas of ${name} (min.insync.replicas), but the ISR has ${count}`;
    }
    if (error === ErrorCode.KAFKA_STORAGE_ERROR && !this.hasRoom) {
      const what = `the disk of broker ${this.localId} is nearly full (log.min.free.space)`;
      return `${what}: writes to ${name} are rejected until space is freed`;
    }
    return `${name}: ${errorName(error)}, leader is ${this.leaderId} in epoch ${this.leaderEpoch}`;
  }
}
