/**
 * Verifies each high watermark against the replicas' logs instead of trusting the leader. Whenever a leader's high
 * watermark reaches a new maximum, these conditions must hold:
 *
 *  - Every member of the leader's maximal ISR (KIP-497) has the records.
 *  - With flush.before.ack, the records are on stable storage.
 *  - The ISR has at least min.insync.replicas members (KIP-966).
 *
 * Records may be served, or acknowledged with acks=all, only below a verified high watermark.
 *
 * The check uses the leader's view of the ISR, even though the controller may have changed the ISR since. This is safe
 * because the controller can only shrink the ISR, add a replica that this leader proposed, or elect another ISR member.
 * In each case, the resulting members had the records.
 *
 * A follower may have restarted since its last fetch. The check then uses the log end offset that the follower had when
 * its previous process exited.
 */
import type { Replica } from '@tidelog/broker';
import type { Millis } from '@tidelog/base';
import { minInsyncReplicasOf } from '../cluster/settings.ts';
import { headersOf } from './deleted-records.ts';
import type { ObservedCluster } from './partition-views.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { quorumLeader } from '../cluster/voters.ts';
import { Violation } from '../violation.ts';
import { segmentReaderOf } from '../world/journal-files.ts';

interface Replication {
  readonly topic: string;
  readonly partition: number;
  /** The highest high watermark that was verified against the replicas' logs. */
  committedEnd: number;
  /** The last observed log end offset on each node, by node ID. Entries are kept while a node is down. */
  readonly ends: Map<number, number>;
  /** The highest offset that at least min.insync.replicas replicas had reached at the same time. */
  replicatedEnd: number;
  /**
   * The last time at which the partition may have been led by a node that was still starting up. The simulator cannot
   * inspect such a node, so it may have missed advances of the high watermark.
   */
  hiddenAt: Millis;
}

/** The longest time that a leader's response can be in flight. */
const maxResponseDelayMs: Millis = 10_000;

export class ReplicationWatch {
  readonly #cluster: ObservedCluster;
  readonly #partitions = new Map<string, Replication>();
  readonly #watched = new WeakSet<Replica>();
  /** The log end offset that each replica had when its process exited, keyed by partition, node ID and broker epoch. */
  readonly #lastEnds = new Map<string, number>();

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster;
  }

  /**
   * Starts tracking a partition. Call this before the first record is produced, so that the log end offset is recorded
   * whenever a node exits.
   */
  watch(topic: string, partition: number): void {
    this.#of(topic, partition);
  }

  /** Starts watching the current and future leader replicas of a node that has finished starting. */
  onUp({ id, node }: SimNode): void {
    const replicas = node?.broker?.broker.replicas;
    if (replicas === undefined) return;
    replicas.addLeadershipListener({
      onElected: ({ topicId, partition }) => this.#watchReplica(id, replicas.getById(topicId, partition)),
      onResigned: () => undefined,
    });
    for (const replica of replicas.all()) if (replica.role === 'leader') this.#watchReplica(id, replica);
  }

  onEnd({ id, node }: SimNode): void {
    this.poll();
    const replicas = node?.broker?.broker.replicas;
    const epoch = replicas?.image.cluster.brokerEpoch(id) ?? -1;
    for (const replica of replicas?.all() ?? []) {
      for (const one of [epoch, 'previous'] as const)
        this.#lastEnds.set(keyOf(replica, id, one), this.#promisedEndOf(replica));
    }
  }

  /** Returns true if all records up to and including the offset have been committed. */
  isReplicated(topic: string, partition: number, offset: number): boolean {
    const known = this.#of(topic, partition);
    if (offset < known.committedEnd) return true;
    this.#poll(known);
    if (offset < known.committedEnd) return true;
    if (this.#cluster.scheduler.now - known.hiddenAt >= maxResponseDelayMs) return false;
    // The leader may have committed the record while it was starting up and could not be inspected. Check instead that
    // min.insync.replicas replicas have had the record. If that minimum is 1, the leader alone is enough.
    if (offset >= known.replicatedEnd) this.#readStartingNodes(known);
    if (minInsyncReplicasOf(topic, this.#cluster.settings) > 1 && offset >= known.replicatedEnd) return false;
    this.#cluster.exempt('commit by a starting leader');
    return true;
  }

  /** Samples all partitions. Called periodically and before a node ends. */
  poll(): void {
    for (const known of this.#partitions.values()) this.#poll(known);
  }

  #watchReplica(id: number, replica: Replica | undefined): void {
    if (replica === undefined) return;
    // Skip the ISR size check for the current high watermark. It advanced before this call, so the ISR at that time is
    // unknown.
    this.#onHighWatermark(id, replica, { rises: false });
    if (this.#watched.has(replica)) return;
    this.#watched.add(replica);
    replica.watch({
      onReplicaChanged: (change) => {
        if (change === 'highWatermark') this.#onHighWatermark(id, replica, { rises: true });
      },
    });
  }

  #onHighWatermark(id: number, replica: Replica, { rises }: { readonly rises: boolean }): void {
    const { topic, partition, core } = replica;
    const { leader } = core;
    const known = this.#of(topic, partition);
    if (leader === undefined || leader.highWatermark <= known.committedEnd) return;
    const { highWatermark, inSync, followers, partitionEpoch } = leader;
    const replicationFactor = followers.size + 1 - (core.assignment?.addingReplicas?.length ?? 0);
    const min = Math.min(minInsyncReplicasOf(topic, this.#cluster.settings), replicationFactor);
    const decided = this.#decidedIsr(id, replica, partitionEpoch) ?? inSync.committed;
    const proposed = inSync.pending?.isr.map(({ brokerId }) => brokerId) ?? [];
    const waitsFor = new Set([...inSync.maximal, ...decided, ...proposed]);
    const isInherited = !rises && highWatermark <= leader.epochStartOffset;
    const ownEnd = isInherited ? this.#recoveredEndOf(id, replica) : this.#promisedEndOf(replica);
    const ends = Array.from(waitsFor, (other) => ({
      other,
      end: other === id ? ownEnd : this.#endOf(other, replica, followers.get(other)?.brokerEpoch ?? -1),
    }));
    known.committedEnd = highWatermark;
    const lacking = ends.filter(({ end }) => end < highWatermark);
    const isEnough = !rises || decided.length >= min;
    if (isEnough && lacking.every(({ other }) => this.#isOut(other, replica))) {
      if (decided.length < min) this.#cluster.exempt('commit by an unknown ISR');
      const isUnverified = lacking.length > 0 || ends.some(({ end }) => end === Infinity);
      if (isUnverified) this.#cluster.exempt('follower outside the ISR');
      return;
    }
    const described = ends.map(({ other, end }) => `${other} ends at ${end}`).join(', ');
    const detail =
      `${topic}-${partition}: leader ${id} in epoch ${core.leaderEpoch}/${partitionEpoch} has high watermark ` +
      `${highWatermark}; ISR ${decided.join(', ')}, proposed ${proposed.join(', ')}: ${described}`;
    this.#cluster.fail(new Violation('committed before replicated', detail));
  }

  /**
   * Returns the offset up to which a replica counts as having the records. This is its synced offset with
   * flush.before.ack, and its log end offset otherwise.
   */
  #promisedEndOf({ logEndOffset, ackableEndOffset }: Replica): number {
    return this.#cluster.settings.flushBeforeAck ? ackableEndOffset : logEndOffset;
  }

  /**
   * Also counts the records that the previous process had synced and that are still in the log. After a crash, the
   * recovery point starts at its last checkpoint.
   */
  #recoveredEndOf(id: number, replica: Replica): number {
    const previous = this.#lastEnds.get(keyOf(replica, id, 'previous')) ?? 0;
    return Math.max(this.#promisedEndOf(replica), Math.min(previous, replica.logEndOffset));
  }

  /**
   * Returns true if the controller has removed the replica from the ISR but the leader does not know that yet. The
   * caller must not expect such a replica to have the records, because it may have discarded a corrupt log.
   */
  #isOut(id: number, replica: Replica): boolean {
    const { views } = this.#cluster;
    views.poll();
    const newest = views.of(replica);
    const known = replica.core.leader?.partitionEpoch ?? Infinity;
    return newest !== undefined && newest.partitionEpoch > known && !newest.isr.includes(id);
  }

  /** Returns the ISR from the node's metadata image, or undefined if the image has a different partition epoch. */
  #decidedIsr(id: number, { topicId, partition }: Replica, partitionEpoch: number): readonly number[] | undefined {
    const image = this.#cluster.nodes[id - 1]?.node?.broker?.broker.replicas.image.topics.partition(topicId, partition);
    return image?.partitionEpoch === partitionEpoch ? image.isr : undefined;
  }

  /**
   * Returns the log end offset of the follower process that had this broker epoch, or Infinity if the offset is
   * unknown.
   */
  #endOf(id: number, replica: Replica, brokerEpoch: number): number {
    const replicas = this.#cluster.nodes[id - 1]?.node?.broker?.broker.replicas;
    const known = this.#lastEnds.get(keyOf(replica, id, brokerEpoch));
    if (replicas?.image.cluster.brokerEpoch(id) !== brokerEpoch) return known ?? Infinity;
    const follower = replicas.getById(replica.topicId, replica.partition);
    if (follower === undefined) return known ?? Infinity;
    // If the follower is already in a later leader epoch, use its log end offset instead of its synced offset.
    // Truncating for the new leader lowers the recovery point, so it no longer shows how much was synced at the time of
    // the fetch.
    return follower.core.leaderEpoch > replica.core.leaderEpoch ? follower.logEndOffset : this.#promisedEndOf(follower);
  }

  #poll(known: Replication): void {
    const { topic, partition, ends } = known;
    const { nodes, scheduler } = this.#cluster;
    let leader = -1;
    const seen = new Map<number, number>();
    // Keep the maximum, because a deposed leader has older follower offsets than its successor.
    const onEnd = (id: number, end: number): void => void seen.set(id, Math.max(end, seen.get(id) ?? 0));
    for (const { id, node } of nodes) {
      const replica = node?.broker?.broker.replicas.get(topic, partition);
      if (replica === undefined) continue;
      if (replica.role === 'leader') this.#watchReplica(id, replica);
      if (replica.logEndOffset >= 0) onEnd(id, replica.logEndOffset);
      // A node that is starting up already fetches but cannot be inspected yet, so use the log end offset that the
      // leader has recorded for it.
      for (const { brokerId, logEndOffset } of replica.core.leader?.followers.values() ?? []) {
        if (nodes[brokerId - 1]?.isStarting === true) onEnd(brokerId, logEndOffset);
      }
      leader = replica.core.assignment?.leader ?? -1;
      if (leader < 0 || nodes[leader - 1]?.isStarting !== true) continue;
      known.hiddenAt = scheduler.now;
      // A leader has every record that its follower has.
      onEnd(leader, Math.max(ends.get(leader) ?? 0, replica.logEndOffset));
    }
    if (nodes.some(({ isStarting }) => isStarting)) {
      // Also assume an unobserved leader if no running node leads the metadata quorum. A node that is still starting up
      // may be the active controller, and may have elected a partition leader that no other node knows of yet (seed
      // 25002064).
      if (leader < 0 || quorumLeader(this.#cluster) === undefined) known.hiddenAt = scheduler.now;
    }
    this.#updateEnds(known, seen);
  }

  /** If the leader and its followers are all starting, only their disks show what they have replicated. */
  #readStartingNodes(known: Replication): void {
    const starting = this.#cluster.nodes.filter(({ isStarting }) => isStarting);
    this.#updateEnds(known, new Map(starting.map((node) => [node.id, storedEndOf(node, known)])));
  }

  #updateEnds(known: Replication, seen: ReadonlyMap<number, number>): void {
    const { topic, ends } = known;
    const { settings } = this.#cluster;
    const news = [...seen].filter(([id, end]) => ends.get(id) !== end);
    if (news.length === 0) return;
    for (const [id, end] of news) ends.set(id, end);
    const end = [...ends.values()].toSorted((a, b) => b - a)[minInsyncReplicasOf(topic, settings) - 1] ?? 0;
    known.replicatedEnd = Math.max(known.replicatedEnd, end);
  }

  #of(topic: string, partition: number): Replication {
    const key = `${topic}-${partition}`;
    let replication = this.#partitions.get(key);
    if (replication === undefined) {
      replication = { topic, partition, ends: new Map(), committedEnd: 0, replicatedEnd: 0, hiddenAt: -Infinity };
      this.#partitions.set(key, replication);
    }
    return replication;
  }
}

/** Returns the end offset of the last batch in a node's segments and journals, or 0 if there is none. */
function storedEndOf({ dataVolumes }: SimNode, { topic, partition }: Replication): number {
  const ends = dataVolumes.flatMap((volume) => {
    const { disk, mountPoint } = volume;
    const directory = `${mountPoint}/${topic}-${partition}`;
    if (disk.stat(directory) === undefined) return [];
    const segments = disk.list(directory).filter((name) => name.endsWith('.log'));
    const read = segmentReaderOf(volume);
    return segments.map((name) => headersOf(read(`${directory}/${name}`)).at(-1)?.nextOffset ?? 0);
  });
  return Math.max(0, ...ends);
}

function keyOf({ topicId, partition }: Replica, node: number, brokerEpoch: number | 'previous'): string {
  return `${topicId}-${partition}:${node}:${brokerEpoch}`;
}
