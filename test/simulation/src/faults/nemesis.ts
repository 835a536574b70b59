/**
 * Chooses a run's faults, injects them at random times and heals them at the end. Each seed enables only a random
 * subset of the faults and chooses its own fault rate (swarm testing). Combinations of faults that would otherwise be
 * rare are therefore frequent in some seeds.
 */
import type { SeededRandom } from '@tidelog/base';
import type { ClusterSettings } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { bucketFaults } from '../tiering/bucket-faults.ts';
import type { Admin } from '../workload/admin.ts';
import { balancerFaults } from './balancer-faults.ts';
import { clusterFaults } from './cluster-faults.ts';
import { connectionFaults } from './connection-faults.ts';
import { dedicatedControllerFaults, emptyVoterFaults } from './controller-faults.ts';
import { crashPointFaults } from './crash-point-faults.ts';
import { derivedFileFaults } from './derived-file-faults.ts';
import { diskFaults, repairCorruption } from './disk-faults.ts';
import { pick, type Fault, type FaultContext } from './fault.ts';
import { hostFaults } from './host-faults.ts';
import { interruptionFaults } from './interruptions.ts';
import { lastReplicaFaults } from './last-replica-faults.ts';
import { logDirMoveFaults } from './log-dir-move-faults.ts';
import { machineFaults } from './machine-faults.ts';
import { networkFaults } from './network-faults.ts';
import { operatorFaults } from './operator-faults.ts';
import { outageFaults, processFaults } from './process-faults.ts';
import { targetedFaults } from './targeted-faults.ts';
import { transactionFaults } from './transaction-faults.ts';
import { volumeFaults } from './volume-faults.ts';
import { voterFaults } from './voter-faults.ts';

const baseFaults: readonly Fault[] = [
  ...processFaults,
  ...networkFaults,
  ...diskFaults,
  ...clusterFaults,
  ...targetedFaults,
];

export const allFaults: readonly Fault[] = [
  ...baseFaults,
  ...voterFaults,
  ...volumeFaults,
  ...lastReplicaFaults,
  ...connectionFaults,
  ...machineFaults,
  ...operatorFaults,
  ...transactionFaults,
  ...outageFaults,
  ...derivedFileFaults,
  ...crashPointFaults,
  ...interruptionFaults,
  ...dedicatedControllerFaults,
  ...emptyVoterFaults,
  ...logDirMoveFaults,
  ...bucketFaults,
  ...hostFaults,
  ...balancerFaults,
];

export interface NemesisOptions {
  readonly cluster: SimCluster;
  readonly random: SeededRandom;
  readonly admin: Admin;
  /** The faults to inject. If undefined, the seed chooses them. */
  readonly faults?: readonly Fault[] | undefined;
}

export class Nemesis {
  readonly faults: readonly Fault[];
  /** The number of injections, by fault name. */
  readonly injected = new Map<string, number>();
  readonly #context: FaultContext;
  readonly #meanMs: number;
  #active = false;

  constructor({ cluster, random, admin, faults }: NemesisOptions) {
    this.faults = faults ?? chooseFaults(random, cluster.settings);
    this.#meanMs = 500 * 20 ** random.next();
    this.#context = {
      cluster,
      random,
      admin,
      budget: cluster.budget,
      note: (what) => cluster.note(what),
      isActive: () => this.#active,
      later: (delayMs, run) => {
        cluster.scheduler.after(delayMs, undefined, 'nemesis', () => {
          if (this.#active) run();
        });
      },
    };
  }

  start(): void {
    if (this.faults.length === 0) return;
    this.#active = true;
    this.#next();
  }

  /** Stops injecting faults and cancels the scheduled recoveries. */
  stop(): void {
    this.#active = false;
  }

  /** Stops injecting faults and repairs all their effects. */
  heal(): void {
    this.stop();
    const { cluster } = this.#context;
    cluster.network.heal();
    cluster.objectStore?.heal();
    for (const node of cluster.allNodes) {
      const hadDiskFault = node.activeDiskFaults > 0 || node.startedFull || node.hasFailedVolume;
      for (const volume of node.volumes) volume.heal();
      node.supervised = true;
      node.wall.clockReadMs = 0;
      if (node.isPaused) node.resume();
      if (hadDiskFault) node.kill();
      node.start();
    }
    repairCorruption(cluster);
    for (const node of cluster.nodes) node.activeDiskFaults = 0;
  }

  #next(): void {
    const { random, cluster } = this.#context;
    const delayMs = -Math.log(1 - random.next()) * this.#meanMs;
    this.#context.later(delayMs, () => {
      const fault = pick(random, this.faults);
      if (fault?.inject(this.#context) === true) {
        this.injected.set(fault.name, (this.injected.get(fault.name) ?? 0) + 1);
        cluster.scheduler.mix(fault.name.length);
      }
      this.#next();
    });
  }
}

function chooseFaults(random: SeededRandom, { quorum, dataVolumes, lossesByPartition }: ClusterSettings): Fault[] {
  const share = 0.15 + 0.6 * random.next();
  const isChosen = (): boolean => random.next() < share;
  // Draw random numbers only for the faults that this run's settings enable. Otherwise, adding an optional fault would
  // change the random sequence of seeds that do not use it.
  return [
    ...baseFaults.filter(isChosen),
    ...(quorum === 'static' ? [] : voterFaults.filter(() => random.next() < 0.8)),
    ...(dataVolumes > 1 ? volumeFaults.filter(isChosen) : []),
    ...(lossesByPartition ? lastReplicaFaults.filter(isChosen) : []),
  ];
}

export function chooseSome(random: SeededRandom, faults: readonly Fault[]): Fault[] {
  const share = 0.15 + 0.6 * random.next();
  return faults.filter(() => random.next() < share);
}
