/**
 * Decides, for each partition, whether a fault may destroy a replica's data (see loss-budget.ts). With
 * min.insync.replicas=2, a partition survives data loss on one fully replicated replica even while the other replicas
 * lag, hang, are partitioned or are out of the ISR (KIP-966).
 *
 * A replica is *suspect* from its unclean shutdown or data loss until it rejoins the ISR with a newer broker epoch.
 * During that time, the controller has removed it from the ISR and the eligible leader replicas (ELR), or is about to.
 * A partition's *candidates* are the replicas that could become leader: the ISR, replicas about to join the ISR, the
 * ELR and the last known leader.
 *
 *  - A replica may lose data if no other candidate is suspect and another ISR or ELR member has all committed records.
 *    With min.insync.replicas=1, no replica may lose data, because that other member could leave the ISR before the
 *    loss is detected.
 *  - A process may be killed only if no other candidate has lost data. The killed process keeps its data, but the
 *    controller must assume that it did not, and elects the last known leader when the ELR is empty.
 *
 * Some disk faults destroy data only when they end, so a node counts as a candidate for as long as it has a disk fault.
 * Only one voter at a time may lose its metadata log.
 */
import type { ObservedCluster, PartitionView } from '../oracle/partition-views.ts';
import type { SimNode } from '../cluster/sim-node.ts';

interface Failure {
  /** The incarnation and broker epoch in which the failure occurred. */
  readonly incarnation: number;
  readonly epoch: number;
}

/** A loss with epoch -1, such as a full disk, ends without a restart. */
function awaitsRestart({ incarnation }: SimNode, loss: Failure): boolean {
  return loss.epoch >= 0 && incarnation <= loss.incarnation;
}

export class PartitionLosses {
  readonly #cluster: ObservedCluster;
  /** The most recent unclean shutdown of each node, by node ID. */
  readonly #deaths = new Map<number, Failure>();
  readonly #losses = new Map<number, Failure>();

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster;
  }

  /** True if a replica has lost data and the controller could still treat it as having all committed records. */
  get isRepairing(): boolean {
    this.#cluster.views.poll();
    const { nodes } = this.#cluster;
    return nodes.some(
      (node) => this.#hasDiskFault(node) || [...this.#candidacies(node)].some((view) => this.#hasLost(node, view)),
    );
  }

  mayDie(node: SimNode): boolean {
    this.#cluster.views.poll();
    for (const view of this.#candidacies(node)) {
      if (this.#others(node, view).some((other) => this.#hasLost(other, view))) return false;
    }
    return true;
  }

  /**
   * Returns true if the node may lose acknowledged data, and records the loss. With `restarts`, the loss counts as
   * unrepaired until the node has restarted and rejoined the ISR.
   */
  mayLose(node: SimNode, { restarts }: { readonly restarts: boolean }): boolean {
    this.#cluster.views.poll();
    if (this.#hasDiskFault(node)) return false;
    const mayBeAlone = this.#cluster.settings.minInsyncReplicas === 1;
    for (const view of this.#candidacies(node)) {
      if (mayBeAlone) return false;
      const others = this.#others(node, view);
      if (others.some((other) => this.#isSuspect(other, view))) return false;
      const holders = others.filter(({ id }) => view.isr.includes(id) || view.elr.includes(id));
      if (!holders.some((other) => this.#cluster.views.holdsAll(other, view))) return false;
    }
    const { incarnation, id } = node;
    // If the fault does not restart the node, store epoch -1, so that the node counts as recovered as soon as it is in
    // the ISR with any broker epoch.
    this.#losses.set(id, { incarnation, epoch: restarts ? this.#cluster.views.brokerEpoch(id) : -1 });
    return true;
  }

  /**
   * Returns true if the voter may lose its metadata log and quorum state. This requires that every other voter has
   * recovered from its last data loss.
   */
  mayLoseVoter(voter: SimNode): boolean {
    return this.#cluster.nodes.every((other) => {
      const loss = this.#losses.get(other.id);
      if (other === voter || loss === undefined || !other.isVoter) return true;
      return !this.#hasDiskFault(other) && other.state === 'up' && !awaitsRestart(other, loss);
    });
  }

  onEnd(node: SimNode): void {
    const { id, incarnation, stoppedCleanly } = node;
    if (this.#isRecovered(node)) this.#losses.delete(id);
    const failure = { incarnation, epoch: this.#cluster.views.brokerEpoch(id) };
    if (!stoppedCleanly) this.onUnclean(node);
    if (this.#losses.has(id)) this.#losses.set(id, failure);
  }

  /** Records that a stopped node cannot prove a clean shutdown. */
  onUnclean({ id, incarnation }: SimNode): void {
    this.#deaths.set(id, { incarnation, epoch: this.#cluster.views.brokerEpoch(id) });
  }

  /** Returns true if the node has fully recovered from its last data loss. */
  #isRecovered(node: SimNode): boolean {
    const loss = this.#losses.get(node.id);
    if (loss === undefined || node.node === undefined || this.#hasDiskFault(node)) return false;
    return !awaitsRestart(node, loss) && ![...this.#candidacies(node)].some((view) => this.#hasLost(node, view));
  }

  /** Yields the partitions of which the node could become leader. */
  *#candidacies(node: SimNode): Generator<PartitionView> {
    for (const view of this.#cluster.views.all()) if (this.#isCandidate(node, view)) yield view;
  }

  #others(node: SimNode, view: PartitionView): SimNode[] {
    return this.#cluster.nodes.filter((other) => other !== node && this.#isCandidate(other, view));
  }

  #isCandidate(node: SimNode, { isr, elr, lastKnown, joining, replicas }: PartitionView): boolean {
    const { id } = node;
    if ([isr, elr, lastKnown, joining].some((ids) => ids.includes(id))) return true;
    return this.#hasDiskFault(node) && replicas.includes(id);
  }

  /** Returns true if a disk fault is active on the node. */
  #hasDiskFault(node: SimNode): boolean {
    return (
      node.activeDiskFaults > 0 || node.hasFullVolume || node.hasFailedVolume || this.#cluster.corruption?.node === node
    );
  }

  #isSuspect(node: SimNode, view: PartitionView): boolean {
    return node.state === 'stopping' || this.#isUnrecovered(this.#deaths, node, view) || this.#hasLost(node, view);
  }

  #hasLost(node: SimNode, view: PartitionView): boolean {
    return this.#isUnrecovered(this.#losses, node, view);
  }

  #isUnrecovered(failures: ReadonlyMap<number, Failure>, node: SimNode, { isr }: PartitionView): boolean {
    const failure = failures.get(node.id);
    if (failure === undefined) return false;
    const isBack = isr.includes(node.id) && this.#cluster.views.brokerEpoch(node.id) > failure.epoch;
    return !isBack || this.#hasDiskFault(node);
  }
}
