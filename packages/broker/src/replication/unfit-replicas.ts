/**
 * Replicas that others do better: their disk takes nothing more, or a file of theirs is damaged. The controller
 * hears of one as soon as it shows: it leaves the ISR, so that nobody waits for it, and another in-sync replica
 * leads where it did. The last one in sync stays, and serves what it has. A replica that has caught up again says
 * where it is, as after a start, and may join.
 *
 *   fit ──a write failed, a checksum is wrong──▶ unfit ──has all that is committed──▶ fit
 */
import type { Clock, Millis } from '@tidelog/core';
import { DirectoryId, type MetadataImage, type PartitionImage } from '@tidelog/metadata';
import { isBadNews, type DirectoryAssignments } from './directory-assignments.ts';
import type { Replica } from './replica.ts';
import type { ReplicaIdentity } from './replica-facts.ts';

/** A last in-sync replica that fails on is reported again: others may be in sync by then. */
const retellMs: Millis = 1000;

export class UnfitReplicas {
  readonly #clock: Clock;
  readonly #assignments: DirectoryAssignments;
  /** By topic id and partition: a replica that had no room for its log is made anew when there is. */
  readonly #toldAt = new Map<string, Millis>();
  /** Replicas that begin with nothing in the place of damaged ones. */
  readonly #anew = new Set<string>();

  constructor(clock: Clock, assignments: DirectoryAssignments) {
    this.#clock = clock;
    this.#assignments = assignments;
  }

  onUnfit(replica: Replica): void {
    if (replica.role !== 'leader' || replica.inSyncReplicas.length > 1) this.#tell(replica);
  }

  /**
   * A follower cannot get past the damage, so it will never be in sync. If it has all that is committed, it had better
   * lead: else nothing is committed ever again.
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
   * A damaged replica makes way for a new one, which fetches everything, as soon as the controller counts on others and
   * not on it. Until then it is reported whenever that could be.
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
   * That a replica was unfit may reach the controller behind the news that it is fit again, over a connection that had
   * been given up: then the metadata says so for ever, unless it is told once more. And a full one that is eligible
   * has nobody to catch up with when there is no leader: it has all that is committed, so it had better lead.
   */
  onPlaced(replica: Replica, { replicas, directories, isr, elr }: PartitionImage): void {
    const { topicId, partition, localId } = replica;
    const log = soundLogOf(replica);
    if (log === undefined || !isBadNews(directories[replicas.indexOf(localId)])) return;
    if (isr.length === 0 && elr.includes(localId)) this.#toldAt.delete(keyOf(replica));
    if (this.#toldAt.has(keyOf(replica))) return;
    this.#assignments.report({ topicId, partition, directoryId: log.directoryId });
  }

  /** It begins with nothing, now or when there is room for its log. */
  onReplaced(replica: ReplicaIdentity): void {
    this.#toldAt.set(keyOf(replica), this.#clock.monotonic());
    this.#anew.add(keyOf(replica));
  }

  /**
   * Whether a replica may say where it is as soon as it has a log. The leader still counts what a damaged one had, so
   * the new one would be taken for in sync, and elected with nothing in it: it says so when it has caught up.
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
