/**
 * The loss budget limits which faults may overlap. Without it, the simulator could destroy more data than the cluster's
 * configuration is designed to survive, and then report the loss as a bug.
 *
 * With acks=all and min.insync.replicas=2, one replica at a time may lose acknowledged data. With
 * min.insync.replicas=1, no replica may lose any. If a follower restarted before the loss was detected, the affected
 * replica would be the only ISR member and would become leader again.
 *
 * With flush.before.ack=true, unsynced data is never acknowledged, so any node may lose power at any time. With
 * flush.before.ack=false, a power loss counts as data loss. A replaced disk and a bit flip always count as data loss.
 * While a replica recovers from a loss, no other process may shut down uncleanly, because the controller must assume
 * that this process lost data too (KIP-966).
 *
 * A broker that lags during a quorum recovery may exit when it sees the recovered log, and no budget can prevent that
 * unclean shutdown. No replica may therefore lose data until every broker has fetched from the recovered quorum.
 *
 * Some seeds track the budget per partition (partition-losses.ts). The others track it for the whole cluster, and allow
 * a loss only while all replicas are in sync.
 *
 * The metadata quorum survives the loss of a minority of its voters. In a dynamic quorum, a voter may therefore lose
 * its disk only if both of these conditions hold:
 *
 *  - All controllers are voters under their current directory IDs, so at most one of three voters is lost.
 *  - No RemoveRaftVoter request for a live voter is in flight. If such a request arrived after the disk loss, only two
 *    voters would remain, and one of them would have no data.
 */
import type { Replica } from '@tidelog/broker';
import type { Millis } from '@tidelog/base';
import type { ObservedCluster } from '../oracle/partition-views.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { allControllersAreVoters } from '../cluster/voters.ts';
import { PartitionLosses } from './partition-losses.ts';

/**
 * The longest time that a request can be in flight: on a delayed connection, in a paused process or being forwarded.
 */
const requestLifetimeMs: Millis = 90_000;

export class LossBudget {
  readonly #cluster: ObservedCluster;
  readonly #partitions: PartitionLosses | undefined;
  #affectedNode: SimNode | undefined;
  #wasUsed = false;
  #lastRemoval: Millis = -Infinity;
  /** The brokers that may not have fetched from the recovered quorum yet, and the last epoch before that recovery. */
  #quorumRecovery: { behind: readonly SimNode[]; readonly epoch: number } | undefined;

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster;
    const { lossesByPartition, minInsyncReplicas } = cluster.settings;
    // Always track losses per partition with min.insync.replicas=1. A record may then exist on only one replica, so the
    // cluster-wide rule that allows a loss while all replicas are in sync would be unsafe.
    this.#partitions = lossesByPartition || minInsyncReplicas === 1 ? new PartitionLosses(cluster) : undefined;
  }

  /** True if a fault has been allowed to destroy a replica's data or the metadata quorum. */
  get wasUsed(): boolean {
    return this.#wasUsed || this.#quorumRecovery !== undefined;
  }

  get isRepairing(): boolean {
    if (this.#partitions !== undefined) return this.#partitions.isRepairing;
    // Treat an active disk fault as unrepaired data loss, even if all replicas appear to be in sync, because some disk
    // faults destroy data only when they end.
    const affectedNode = this.#affectedNode;
    const hasDiskFault =
      affectedNode === undefined ||
      affectedNode.activeDiskFaults > 0 ||
      affectedNode.hasFullVolume ||
      affectedNode.hasFailedVolume;
    const isOver = !hasDiskFault && this.#cluster.corruption === undefined;
    if (isOver && this.#allInSync()) this.#affectedNode = undefined;
    return this.#affectedNode !== undefined;
  }

  /** Returns true if the process may shut down uncleanly. */
  mayDie(node: SimNode): boolean {
    return this.#partitions?.mayDie(node) ?? (!this.isRepairing || this.#affectedNode === node);
  }

  /**
   * Returns true if the node may lose its unsynced data. If the cluster's settings make this a loss of acknowledged
   * data, the method also records the loss, so that no other loss is allowed until the node has recovered.
   */
  mayLoseUnsynced(node: SimNode): boolean {
    return this.#cluster.settings.flushBeforeAck ? this.mayDie(node) : this.mayLose(node);
  }

  /**
   * Returns true if the node may lose acknowledged data, and records the loss. Pass `restarts: false` if the fault does
   * not restart the node; the loss then counts as repaired as soon as the node is back in the ISR.
   */
  mayLose(node: SimNode, { restarts = true }: { readonly restarts?: boolean } = {}): boolean {
    if (this.#hasBrokerBehindRecovery()) return false;
    const isAllowed = this.#partitions?.mayLose(node, { restarts }) ?? (!this.isRepairing && this.#allInSync());
    if (!isAllowed) return false;
    this.#affectedNode = node;
    this.#wasUsed = true;
    return true;
  }

  /**
   * Returns true if the simulator may corrupt a file of the replica, and records the corruption as data loss.
   *
   * Returns false while a reassignment is removing all other replicas. A broker detects corruption only when it reads
   * the data, so the reassignment could complete and leave the corrupt replica as the only copy.
   */
  mayCorrupt(node: SimNode, { topicId, partition }: Replica): boolean {
    const placed = node.node?.broker?.broker.replicas.image.topics.partition(topicId, partition);
    const mayBeLast = placed !== undefined && placed.replicas.length - placed.removingReplicas.length === 1;
    return !mayBeLast && this.mayLose(node);
  }

  /** Returns true if the node may lose the disk that holds its metadata log and quorum state. */
  mayLoseVoter(node: SimNode): boolean {
    const { settings, scheduler } = this.#cluster;
    if (!node.isVoter) return true;
    if (this.#partitions?.mayLoseVoter(node) === false) return false;
    // A voter in a static quorum can rejoin with an empty disk (see fresh-voter.ts), but two such voters are a lost
    // majority.
    if (settings.quorum === 'static') return !this.#cluster.nodes.some((other) => other !== node && other.isFreshVoter);
    return allControllersAreVoters(this.#cluster) && scheduler.now - this.#lastRemoval > requestLifetimeMs;
  }

  /** Records that the operator is removing a live voter. */
  onVoterRemoval(): void {
    this.#lastRemoval = this.#cluster.scheduler.now;
  }

  /** Records that the operator is about to recover the quorum, whose last epoch is `epoch`. */
  onQuorumRecovery(epoch: number): void {
    this.#quorumRecovery = { behind: this.#cluster.nodes.filter(({ isVoter }) => !isVoter), epoch };
  }

  /** Called when a process ends, for any reason. */
  onEnd(node: SimNode): void {
    this.#partitions?.onEnd(node);
  }

  /** Records that a stopped node cannot prove a clean shutdown, so that the controller must assume a loss. */
  onUnclean(node: SimNode): void {
    this.#partitions?.onUnclean(node);
  }

  #hasBrokerBehindRecovery(): boolean {
    const recovery = this.#quorumRecovery;
    if (recovery === undefined) return false;
    recovery.behind = recovery.behind.filter(
      ({ node }) => (node?.raft.inspect()?.log.lastEpoch ?? 0) <= recovery.epoch,
    );
    return recovery.behind.length > 0;
  }

  /** Returns true if every node is running and its metadata image shows all replicas in the ISR. */
  #allInSync(): boolean {
    const { nodes } = this.#cluster;
    return nodes.every((node) => node.state === 'up' && !node.isPaused) && inSyncEverywhere(this.#cluster);
  }
}

/** Returns true if all nodes have the same partition epochs, and every partition has a leader and a full ISR. */
export function inSyncEverywhere(cluster: ObservedCluster): boolean {
  const epochs = new Set<string>();
  for (const node of cluster.nodes) {
    const image = node.node?.broker?.broker.replicas.image;
    if (image === undefined) return false;
    const seen: string[] = [];
    for (const topic of image.topics.byName.values()) {
      for (const [id, { isr, replicas, leader, partitionEpoch }] of topic.partitions) {
        if (isr.length !== replicas.length || leader < 0) return false;
        seen.push(`${topic.id}-${id}:${partitionEpoch}`);
      }
    }
    epochs.add(seen.toSorted().join());
  }
  return epochs.size === 1;
}
