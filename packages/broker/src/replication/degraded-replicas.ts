/**
 * Tracks replicas that are degraded because their disk is full or their log is corrupt, and reports them to the
 * controller. The controller removes such a replica from the ISR so that producers do not wait for it. If the replica
 * was the leader, the controller elects another ISR member. If it is the last ISR member, it stays in the ISR and
 * serves the data that it has.
 *
 * A report replaces the replica's log directory ID with a reserved ID. Once the replica has caught up again, the broker
 * reports the real directory ID, as it does at startup, and the replica may rejoin the ISR.
 *
 *    healthy ──failed write, CRC mismatch──▶ degraded ──reaches the high watermark──▶ healthy
 */
import type { Clock, Millis } from '@tidelog/base';
import { DirectoryId, type MetadataImage, type PartitionImage } from '@tidelog/metadata';
import { isUnhealthyDirectoryId, type DirectoryAssignments } from './directory-assignments.ts';
import type { Replica } from './replica.ts';
import type { ReplicaIdentity } from './replica.ts';

/**
 * The minimum interval between two reports of the same replica. A replica that keeps failing is reported again, because
 * the ISR may since have gained a member that can take over.
 */
const reportIntervalMs: Millis = 1000;

export class DegradedReplicas {
  readonly #clock: Clock;
  readonly #assignments: DirectoryAssignments;
  /** When each replica was last reported. Keyed by topic ID and partition, because a Replica can be recreated. */
  readonly #reportedAt = new Map<string, Millis>();
  /** Replicas whose corrupt log was replaced with an empty one and that have not caught up yet. */
  readonly #replaced = new Set<string>();
  /** For each follower with a hole, the last leader epoch whose leader had none. */
  readonly #intactLeaderEpochs = new WeakMap<Replica, number>();

  constructor(clock: Clock, assignments: DirectoryAssignments) {
    this.#clock = clock;
    this.#assignments = assignments;
  }

  onDegraded(replica: Replica): void {
    if (replica.role !== 'leader' || replica.inSyncReplicas.length > 1) this.#report(replica);
  }

  /**
   * Marks a log that has lost a segment as corrupt once the ISR has another member, so that it is replicated again.
   * Returns true if the replica is elected and must not begin to lead, because consumers would skip the lost records.
   */
  reportLostSegments(replica: Replica, { isr, leader }: PartitionImage): boolean {
    const { log, localId } = replica;
    if (!log?.losses.has('hole')) return false;
    if (isr.every((id) => id === localId)) return false;
    log.losses.markCorrupt();
    // A leader may not have applied this ISR yet, and then `onDegraded` has taken it for the last member.
    this.#report(replica);
    return leader === localId && replica.role !== 'leader';
  }

  /**
   * Handles a follower fetch that failed because the leader's log is corrupt or has lost a segment. That follower can
   * never catch up and join the ISR. If the follower is in the ELR, it has all committed records and should replace the
   * leader, because otherwise the partition could never commit records again.
   */
  onFollowerStuck(replica: Replica, followerId: number, { topics }: MetadataImage): void {
    const isEligible = topics.partition(replica.topicId, replica.partition)?.elr.includes(followerId) === true;
    if (!isEligible) return;
    if (replica.log?.losses.has('hole')) replica.log.losses.markCorrupt();
    if (replica.log?.corruption !== undefined) this.#report(replica);
  }

  /** Records that the follower's current leader has no hole. Returns false if that was already known. */
  onLeaderIntact(replica: Replica): boolean {
    if (this.#intactLeaderEpochs.get(replica) === replica.leaderEpoch) return false;
    this.#intactLeaderEpochs.set(replica, replica.leaderEpoch);
    return true;
  }

  #report(replica: Replica): void {
    const now = this.#clock.monotonic();
    const key = keyOf(replica);
    if (now - (this.#reportedAt.get(key) ?? -Infinity) < reportIntervalMs) return;
    this.#reportedAt.set(key, now);
    const { topicId, partition } = replica;
    const directoryId = healthyLogOf(replica) === undefined ? DirectoryId.DEGRADED : DirectoryId.FULL;
    this.#assignments.report({ topicId, partition, directoryId });
  }

  /**
   * Returns true if a corrupt replica can be replaced with an empty one. This is safe only after the controller has
   * marked the replica as degraded and the ISR consists of other replicas. Until then, each call reports the replica to
   * the controller again. A log with a hole also waits for an intact leader, because the leader may have lost more.
   */
  shouldReplace(replica: Replica, { isr, replicas, directories, leaderEpoch }: PartitionImage): boolean {
    if (replica.log?.corruption === undefined) return false;
    const { localId } = replica;
    const isReliedOn = isr.includes(localId) || directories[replicas.indexOf(localId)] !== DirectoryId.DEGRADED;
    if (!isReliedOn && isr.length > 0)
      return !replica.log.losses.has('hole') || this.#intactLeaderEpochs.get(replica) === leaderEpoch;
    this.forget(replica);
    this.onDegraded(replica);
    return false;
  }

  /**
   * Reports the real directory of a healthy replica that the metadata marks as unhealthy. This covers three cases:
   *
   * - A failure report on an abandoned connection reached the controller after the recovery report. Without another
   *   report, the metadata would stay wrong permanently.
   * - A replica with a full disk is in the ELR and the ISR is empty. It has no leader to catch up with, but it has all
   *   committed records, so it should be elected.
   * - An empty replica had to wait until the partition had a leader. If an operator has elected the empty replica
   *   itself, its directory may be unassigned.
   */
  onAssigned(replica: Replica, { replicas, directories, leader, isr, elr }: PartitionImage): void {
    const { topicId, partition, localId } = replica;
    const log = healthyLogOf(replica);
    const assigned = directories[replicas.indexOf(localId)];
    const isUnassignedLeader = leader === localId && assigned === DirectoryId.UNASSIGNED;
    if (log === undefined || !(isUnhealthyDirectoryId(assigned) || isUnassignedLeader)) return;
    if (isr.length === 0 && elr.includes(localId)) this.#reportedAt.delete(keyOf(replica));
    if (this.#reportedAt.has(keyOf(replica))) return;
    this.#assignments.report({ topicId, partition, directoryId: log.directoryId });
  }

  /** Records that the replica's corrupt log is being replaced with an empty one. */
  onReplaced(replica: ReplicaIdentity): void {
    this.#reportedAt.set(keyOf(replica), this.#clock.monotonic());
    this.#replaced.add(keyOf(replica));
  }

  /**
   * Returns true if a replica may report its directory as soon as its log is open. That report allows it to join the
   * ISR, so an empty replacement for a corrupt log must first catch up. Otherwise the leader, which still remembers the
   * corrupt replica's offsets, would add the empty replica to the ISR and make it eligible for election.
   */
  mayJoin(replica: ReplicaIdentity): boolean {
    return !this.#replaced.has(keyOf(replica));
  }

  onCaughtUp(replica: Replica): void {
    if (this.#reportedAt.size === 0) return;
    const { topicId, partition, log } = replica;
    if (log === undefined || log.corruption !== undefined || !this.#reportedAt.delete(keyOf(replica))) return;
    this.#replaced.delete(keyOf(replica));
    this.#assignments.report({ topicId, partition, directoryId: log.directoryId });
  }

  forget(replica: ReplicaIdentity): void {
    this.#reportedAt.delete(keyOf(replica));
    this.#replaced.delete(keyOf(replica));
  }
}

/**
 * Returns true if a log that is being replaced lacks only its oldest segments, and the leader has not lost any of its
 * records. Operators remove those segments to free space, so a stray directory beside the new log could fill the disk.
 */
export function needsNoStrayCopy({ log, topicId, partition }: Replica, { acceptedLosses }: MetadataImage): boolean {
  const accepted = acceptedLosses.get(topicId)?.objects.filter((loss) => loss.partition === partition) ?? [];
  const hole = log?.losses.range('hole');
  return (
    log !== undefined && hole !== undefined && [hole, ...accepted].every(({ to }) => to <= log.localLogStartOffset)
  );
}

function healthyLogOf({ log }: Replica): Replica['log'] {
  return (log?.offline ?? log?.corruption) === undefined ? log : undefined;
}

function keyOf({ topicId, partition }: ReplicaIdentity): string {
  return `${topicId}:${partition}`;
}
