/**
 * The per-partition loss budget. With min.insync.replicas=2, a partition survives data loss on one fully replicated
 * replica even while the others lag, hang, are partitioned or are out of the ISR (KIP-966).
 *
 * A replica is *suspect* from its unclean shutdown or data loss until it rejoins the ISR with a newer broker epoch.
 * Until then, the controller has removed it from the ISR and ELR or is about to. A partition's *candidates* are the
 * replicas that could become leader: the ISR, replicas about to join it, the ELR and the last known leader.
 *
 *  - A replica may lose data if no other candidate is suspect and another ISR or ELR member has all committed records.
 *    With min.insync.replicas=1 it never may, because that member could leave the ISR before the loss is detected.
 *  - A process may be killed if no other candidate has lost data. It keeps its data, but the controller must assume a
 *    loss, and elects the last known leader when the ELR is empty.
 *
 * A lasting disk fault may lose data only when it ends, so the node counts as a candidate throughout. Only one voter at
 * a time may lose its metadata log.
 */
import type { ObservedCluster, PartitionView } from '../oracle/partition-views.ts';
import type { SimNode } from '../cluster/sim-node.ts';

interface Harm {
  /** The incarnation and broker epoch in which the failure occurred. */
  readonly life: number;
  readonly epoch: number;
}

export class PartitionLosses {
  readonly #cluster: ObservedCluster;
  /** The most recent unclean shutdown of each node, by node ID. */
  readonly #deaths = new Map<number, Harm>();
  readonly #losses = new Map<number, Harm>();

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster;
  }

  /** True if a replica has lost data and could still be mistaken for a complete one. */
  get isRepairing(): boolean {
    this.#cluster.views.look();
    const { nodes } = this.#cluster;
    return nodes.some((node) => this.#isIll(node) || [...this.#pools(node)].some((view) => this.#hasLost(node, view)));
  }

  mayDie(node: SimNode): boolean {
    this.#cluster.views.look();
    for (const view of this.#pools(node)) {
      if (this.#others(node, view).some((other) => this.#hasLost(other, view))) return false;
    }
    return true;
  }

  /**
   * Returns true and records the loss if it is allowed. With `restarts`, it lasts until the node restarts and rejoins
   * the ISR.
   */
  mayLose(node: SimNode, { restarts }: { readonly restarts: boolean }): boolean {
    this.#cluster.views.look();
    if (this.#isIll(node)) return false;
    const mayBeAlone = this.#cluster.settings.minInsyncReplicas === 1;
    for (const view of this.#pools(node)) {
      if (mayBeAlone) return false;
      const others = this.#others(node, view);
      if (others.some((other) => this.#isHarmed(other, view))) return false;
      const holders = others.filter(({ id }) => view.isr.includes(id) || view.elr.includes(id));
      if (!holders.some((other) => this.#cluster.views.holdsAll(other, view))) return false;
    }
    const { life, id } = node;
    // A node that is not restarted has recovered once it is in the ISR, whatever its broker epoch.
    this.#losses.set(id, { life, epoch: restarts ? this.#cluster.views.brokerEpoch(id) : -1 });
    return true;
  }

  /**
   * Returns true if the voter may lose its metadata log and quorum state, which requires that no other voter may have.
   */
  mayLoseVoter(voter: SimNode): boolean {
    return this.#cluster.nodes.every((other) => {
      const loss = this.#losses.get(other.id);
      if (other === voter || loss === undefined || !other.isVoter) return true;
      return !this.#isIll(other) && other.state === 'up' && other.life > loss.life;
    });
  }

  onEnd(node: SimNode): void {
    const { id, life, stoppedCleanly } = node;
    if (this.#isWhole(node)) this.#losses.delete(id);
    const harm = { life, epoch: this.#cluster.views.brokerEpoch(id) };
    if (!stoppedCleanly) this.#deaths.set(id, harm);
    if (this.#losses.has(id)) this.#losses.set(id, harm);
  }

  /** Returns true if the node has fully recovered from its last data loss. */
  #isWhole(node: SimNode): boolean {
    const loss = this.#losses.get(node.id);
    if (loss === undefined || node.node === undefined || this.#isIll(node)) return false;
    return (
      (loss.epoch < 0 || node.life > loss.life) && ![...this.#pools(node)].some((view) => this.#hasLost(node, view))
    );
  }

  /** Yields the partitions for which the node is a leader candidate. */
  *#pools(node: SimNode): Generator<PartitionView> {
    for (const view of this.#cluster.views.all()) if (this.#isInPool(node, view)) yield view;
  }

  #others(node: SimNode, view: PartitionView): SimNode[] {
    return this.#cluster.nodes.filter((other) => other !== node && this.#isInPool(other, view));
  }

  #isInPool(node: SimNode, { isr, elr, lastKnown, joining, replicas }: PartitionView): boolean {
    const { id } = node;
    if ([isr, elr, lastKnown, joining].some((ids) => ids.includes(id))) return true;
    return this.#isIll(node) && replicas.includes(id);
  }

  /** Returns true if a disk fault is active on the node. */
  #isIll(node: SimNode): boolean {
    return node.excuses > 0 || node.hasFullVolume || node.hasFailedVolume || this.#cluster.rot?.node === node;
  }

  #isHarmed(node: SimNode, view: PartitionView): boolean {
    return node.state === 'stopping' || this.#lasts(this.#deaths, node, view) || this.#hasLost(node, view);
  }

  #hasLost(node: SimNode, view: PartitionView): boolean {
    return this.#lasts(this.#losses, node, view);
  }

  #lasts(harms: ReadonlyMap<number, Harm>, node: SimNode, { isr }: PartitionView): boolean {
    const harm = harms.get(node.id);
    if (harm === undefined) return false;
    const isBack = isr.includes(node.id) && this.#cluster.views.brokerEpoch(node.id) > harm.epoch;
    return !isBack || this.#isIll(node);
  }
}
