/**
 * Tracks replicas that are degraded because their disk is full or their log is corrupt, and reports them to the
 * controller immediately. The controller removes such a replica from the ISR, so that producers do not wait for it, and
 * elects another ISR member if it was the leader. The last ISR member stays and serves the data that it has.
 *
 * Once the replica has caught up again, it reports its real log directory, as it does at startup, and may rejoin the
 * ISR.
 *
 *    healthy ──write failure or CRC mismatch──▶ degraded ──reaches the high watermark──▶ healthy
 */
import type { Clock, Millis } from '@tidelog/core';
import { DirectoryId, type MetadataImage, type PartitionImage } from '@tidelog/metadata';
import { isBadNews, type DirectoryAssignments } from './directory-assignments.ts';
import type { Replica } from './replica.ts';
import type { ReplicaIdentity } from './replica-facts.ts';

/** Minimum interval between reports. A replica that keeps failing is reported again, as the ISR may have grown. */
const retellMs: Millis = 1000;

export class UnfitReplicas {
  readonly #clock: Clock;
  readonly #assignments: DirectoryAssignments;
  /** When each replica was last reported. Keyed by topic ID and partition, because a Replica can be recreated. */
  readonly #toldAt = new Map<string, Millis>();
  /** Replicas whose corrupt log was replaced with an empty one and that have not caught up yet. */
  readonly #anew = new Set<string>();

  constructor(clock: Clock, assignments: DirectoryAssignments) {
    this.#clock = clock;
    this.#assignments = assignments;
  }

  onUnfit(replica: Replica): void {
    if (replica.role !== 'leader' || replica.inSyncReplicas.length > 1) this.#tell(replica);
  }

  /**
   * Handles a follower fetch that failed on the leader's corrupt log. That follower can never join the ISR. If it is in
   * the ELR, it has all committed records and should take over; otherwise the partition could never commit again.
   */
  onFollowerStuck(replica: Replica, followerId: number, { topics }: MetadataImage): void {
    const isEligible = topics.partition(replica.topicId, replica.partition)?.elr.includes(followerId) === true;
    if (isEligible && replica.log?.corruption !== undefined) this.#tell(replica);
  }

  #tell(replica: Replica): void {
    const now = this.#clock.monotonic();
    const key = keyOf(replica);
    if (now - (this.#toldAt.get(key) ?? -Infinity) < retellMs) return;
    this.#toldAt.set(key, now);
    const { topicId, partition } = replica;
    const directoryId = soundLogOf(replica) === undefined ? DirectoryId.DEGRADED : DirectoryId.FULL;
    this.#assignments.report({ topicId, partition, directoryId });
  }

  /**
   * Returns true if a corrupt replica can be replaced with an empty one. This is safe only after the controller has
   * marked it as degraded and the ISR consists of other replicas. Until then, the replica is reported again on each
   * partition change.
   */
  mustMakeWay(replica: Replica, { isr, replicas, directories }: PartitionImage): boolean {
    if (replica.log?.corruption === undefined) return false;
    const { localId } = replica;
    const isCountedOn = isr.includes(localId) || directories[replicas.indexOf(localId)] !== DirectoryId.DEGRADED;
    if (!isCountedOn && isr.length > 0) return true;
    this.forget(replica);
    this.onUnfit(replica);
    return false;
  }

  /**
   * Reports the real directory of a healthy replica that the metadata marks as degraded, full or lost. This covers two
   * cases:
   *
   * - A failure report on an abandoned connection reached the controller after the recovery report. Without another
   *   report, the metadata would stay wrong permanently.
   * - A replica with a full disk is in the ELR and the ISR is empty. It has no leader to catch up with, but it has all
   *   committed records, so it should be elected.
   */
  onPlaced(replica: Replica, { replicas, directories, isr, elr }: PartitionImage): void {
    const { topicId, partition, localId } = replica;
    const log = soundLogOf(replica);
    if (log === undefined || !isBadNews(directories[replicas.indexOf(localId)])) return;
    if (isr.length === 0 && elr.includes(localId)) this.#toldAt.delete(keyOf(replica));
    if (this.#toldAt.has(keyOf(replica))) return;
    this.#assignments.report({ topicId, partition, directoryId: log.directoryId });
  }

  /** Records that the replica's corrupt log is being replaced with an empty one. */
  onReplaced(replica: ReplicaIdentity): void {
    this.#toldAt.set(keyOf(replica), this.#clock.monotonic());
    this.#anew.add(keyOf(replica));
  }

  /**
   * Returns whether a replica may report its directory as soon as its log is open. A replacement must wait until it has
   * caught up. The leader still has the corrupt replica's offsets, so it would add the empty replica to the ISR, from
   * where it could be elected.
   */
  mayJoin(replica: ReplicaIdentity): boolean {
    return !this.#anew.has(keyOf(replica));
  }

  onCaughtUp(replica: Replica): void {
    if (this.#toldAt.size === 0) return;
    const { topicId, partition, log } = replica;
    if (log === undefined || log.corruption !== undefined || !this.#toldAt.delete(keyOf(replica))) return;
    this.#anew.delete(keyOf(replica));
    this.#assignments.report({ topicId, partition, directoryId: log.directoryId });
  }

  forget(replica: ReplicaIdentity): void {
    this.#toldAt.delete(keyOf(replica));
    this.#anew.delete(keyOf(replica));
  }
}

function soundLogOf({ log }: Replica): Replica['log'] {
  return (log?.offline ?? log?.corruption) === undefined ? log : undefined;
}

function keyOf({ topicId, partition }: ReplicaIdentity): string {
  return `${topicId}:${partition}`;
}
