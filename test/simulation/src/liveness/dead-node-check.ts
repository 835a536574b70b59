/**
 * Requires progress from a majority. One node stays down after the random faults, because its return could end an
 * outage that the others must end themselves. The other nodes on its host, if any, stay down with it.
 *
 *   the node dies as the faults end ─▶ the others serve ──┐
 *                                                         ├─▶ the others restart, with interruptions ─▶ they serve
 *   the cluster recovers ─▶ the node dies ────────────────┘
 */
import { must as defined, type SeededRandom, type TopicPartition } from '@tidelog/base';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { derivedFileFaults } from '../faults/derived-file-faults.ts';
import { pick } from '../faults/fault.ts';
import { endProcess, pickStep, type Ending } from '../faults/interruptions.ts';
import { inSyncEverywhere } from '../faults/loss-budget.ts';
import type { Nemesis } from '../faults/nemesis.ts';
import { minInsyncChange } from '../faults/operator-faults.ts';
import { must } from '../run-steps.ts';
import { churnTopic } from '../workload/churn.ts';
import { Majority, type Partition } from './majority.ts';

export interface DeadNodeSteps {
  /** Ends the random faults and starts all nodes. */
  readonly heal: () => void;
  /** Does the operator's part of a recovery. */
  readonly operate: () => void;
  /** Returns a function that reports whether all clients have since made progress on the served partitions. */
  readonly progress: (isServed: (partition: TopicPartition) => boolean) => () => boolean;
}

const withinMs = 180_000;
/** Covers a heartbeat, with which a broker retries the write of its synced epoch. */
const settleMs = 3000;

export class DeadNodeCheck {
  readonly #cluster: SimCluster;
  readonly #random: SeededRandom;
  readonly #nemeses: readonly Nemesis[];

  constructor(cluster: SimCluster, random: SeededRandom, nemeses: readonly Nemesis[]) {
    this.#cluster = cluster;
    this.#random = random;
    this.#nemeses = nemeses;
  }

  /** The caller must start the dead node afterward. */
  async run({ heal, operate, progress }: DeadNodeSteps): Promise<void> {
    const cluster = this.#cluster;
    const random = this.#random;
    const down = cluster.allNodes.filter(({ state }) => state === 'down');
    const dead = defined(pick(random, down.length > 0 ? down : cluster.allNodes));
    const majority = new Majority(cluster, dead, random);
    const diesNow = (down.length > 0 || !inSyncEverywhere(cluster)) && this.#mayStayDown(dead);
    heal();
    const covered = diesNow ? await this.#dieNow(dead, majority) : await this.#dieLater(dead, majority, operate);
    using _ = majority.watch();
    await this.#interruptRestarts(majority);
    const served = await majority.serve(
      (partition) => covered.some(({ key }) => key === partition.key) || hasEligibleSurvivor(partition, majority),
    );
    const isServed = ({ topic, partition }: TopicPartition): boolean =>
      served.some((one) => one.topic === topic && one.index === partition);
    await must(cluster, 'the clients make progress without the dead node', progress(isServed), withinMs);
    cluster.note(`node ${dead.id} returns; the others have served ${served.length} partitions`);
    for (const node of cluster.hostOf(dead)) node.supervised = true;
  }

  /** Returns the partitions that the majority serves directly after the random faults. */
  async #dieNow(dead: SimNode, majority: Majority): Promise<Partition[]> {
    this.#kill(dead);
    const isCovered = (partition: Partition): boolean =>
      (this.#survivesAnyCrash(partition) && commitsOnSurvivor(partition, majority)) ||
      hasEligibleSurvivor(partition, majority);
    await majority.serve(isCovered);
    await this.#cluster.runUntil(() => false, settleMs);
    return await majority.serve(isCovered);
  }

  /** Kills the node while it is in every ISR. Returns the partitions that must keep another eligible replica. */
  async #dieLater(dead: SimNode, majority: Majority, operate: () => void): Promise<Partition[]> {
    const cluster = this.#cluster;
    const isRecovered = (): boolean =>
      cluster.allNodes.every(({ state }) => state === 'up') &&
      inSyncEverywhere(cluster) &&
      !cluster.budget.isRepairing &&
      this.#mayStayDown(dead);
    let checkAt = 0;
    let passedChecks = 0;
    const isSettled = (): boolean => {
      if (cluster.scheduler.now >= checkAt) {
        checkAt = cluster.scheduler.now + settleMs;
        operate();
        passedChecks = isRecovered() ? passedChecks + 1 : 0;
      }
      return passedChecks >= 2;
    };
    await must(cluster, 'the cluster has recovered from the random faults', isSettled, withinMs);
    this.#kill(dead);
    return majority.partitions().filter((one) => commitsOnSurvivor(one, majority));
  }

  /** Without flush.before.ack, only a clean shutdown keeps a replica eligible. */
  async #interruptRestarts(majority: Majority): Promise<void> {
    const random = this.#random;
    const crashes: Ending[] = this.#cluster.settings.flushBeforeAck ? ['SIGKILL', 'power loss'] : [];
    const ending = (): Ending => defined(pick<Ending>(random, ['SIGTERM', ...crashes]));
    if (random.next() < 0.3) await majority.interruptShutdown(pickStep(random, 'shutdown'), ending());
    else await majority.end(ending());
    const starts = random.below(5);
    for (let start = 0; start < starts; start++) await majority.interruptStart(pickStep(random, 'start'), ending());
  }

  #kill(dead: SimNode): void {
    const { network } = this.#cluster;
    for (const node of this.#cluster.hostOf(dead)) {
      this.#cluster.note(`node ${node.id} stays down`);
      endProcess(node, 'SIGKILL', this.#random);
      // A host without power drops connection attempts instead of rejecting them.
      network.setPower(node.hostName, this.#random.next() < 0.5);
    }
  }

  /** Returns true if the other nodes form a quorum and do not need this one to repair a loss. */
  #mayStayDown(node: SimNode): boolean {
    const { allNodes, budget, corruption } = this.#cluster;
    // Some faults change a node's files once it has stopped.
    const isIntact = (one: SimNode): boolean =>
      one.state !== 'stopping' && one.beforeStart === undefined && !one.isFreshVoter;
    const isDispensable = (one: SimNode): boolean => budget.mayDie(one) && budget.mayLoseVoter(one);
    return corruption === undefined && allNodes.every(isIntact) && this.#cluster.hostOf(node).every(isDispensable);
  }

  /**
   * Returns true if the fault model covers the partition, whichever replicas the controller considers eligible. Lost
   * files and a change of min.insync.replicas end a replica's eligibility, and a new topic can have one ISR member.
   */
  #survivesAnyCrash({ topic, minInsyncReplicas }: Partition): boolean {
    const { settings, budget } = this.#cluster;
    const hasEndedEligibility = [...derivedFileFaults, minInsyncChange].some(({ name }) =>
      this.#nemeses.some(({ injected }) => injected.has(name)),
    );
    const mayBeIneligible = budget.wasUsed || hasEndedEligibility || topic === churnTopic;
    return settings.flushBeforeAck && minInsyncReplicas >= 2 && !mayBeIneligible;
  }
}

function hasEligibleSurvivor({ isr, elr }: Partition, majority: Majority): boolean {
  return [...isr, ...elr].some((id) => !majority.isDead(id));
}

/** Returns true if the dead replicas are too few to have committed a record on their own. */
function commitsOnSurvivor({ replicas, minInsyncReplicas }: Partition, majority: Majority): boolean {
  return replicas.filter((id) => majority.isDead(id)).length < minInsyncReplicas;
}
