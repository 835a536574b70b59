/**
 * Checks liveness during a fault, as TigerBeetle's simulator does. Healing all faults would hide a cluster that depends
 * on a half-broken node, so this phase keeps one fault and still requires progress. The safety checks keep running.
 *
 *   all replicas in sync ─▶ inject ─▶ limit downtime and leader changes ─▶ repair ─▶ leadership returns
 */
import type { Millis } from '@tidelog/base';
import { hostIdOf, loadTopic } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { allControllersAreVoters } from '../cluster/voters.ts';
import { inSyncEverywhere } from '../faults/loss-budget.ts';
import type { PartitionView } from '../oracle/partition-views.ts';
import { must } from '../run-steps.ts';
import { Violation } from '../violation.ts';
import type { AvailabilityProbe } from '../workload/availability-probe.ts';
import type { Workload } from '../workload/workload.ts';
import { onHost, type LivenessScenario } from './partial-faults.ts';

/** What happened during a scenario's fault. Each figure is that of the worst partition. */
export interface Availability {
  readonly scenario: string;
  readonly node: number;
  readonly longestOutageMs: Millis;
  /** The sum of the outages. */
  readonly downtimeMs: Millis;
  readonly leaderChanges: number;
  readonly controllerChanges: number;
}

/** Long enough for a node that is readmitted by mistake to cause several outages. */
const faultMs = 60_000;
const settleWithinMs = 300_000;
const pollIntervalMs = 100;
const pollsPerMetadataChange = 50;
const quorum = 'the metadata quorum';

export class LivenessCheck {
  readonly #cluster: SimCluster;
  readonly #workload: Workload;
  readonly #scenario: LivenessScenario;
  /** The successive leaders of each partition and of the quorum since the fault began. */
  readonly #leaders = new Map<string, number[]>();
  /** The latest time at which a node led a partition, by partition and node ID. */
  readonly #ledAt = new Map<string, Millis>();
  #availability: Availability | undefined;

  constructor(cluster: SimCluster, workload: Workload, scenario: LivenessScenario) {
    this.#cluster = cluster;
    this.#workload = workload;
    this.#scenario = scenario;
  }

  get availability(): Availability | undefined {
    return this.#availability;
  }

  async run(): Promise<void> {
    const cluster = this.#cluster;
    // The operator may have raised the minimum so far that a partition needs all its replicas.
    const value = String(cluster.settings.minInsyncReplicas);
    this.#workload.admin.configure(loadTopic, { name: 'min.insync.replicas', value });
    await this.#settle('before the permanent fault');
    await this.#makeTargetLeader();
    const probe = this.#workload.probe(this.#redundantPartitions().map(({ partition }) => partition));
    const isReady = (): boolean => probe.isReady && this.#target() !== undefined;
    await must(cluster, 'the probe gets acknowledgments', isReady, settleWithinMs);
    const node = this.#target();
    if (cluster.violation !== undefined || node === undefined) return;
    cluster.note(`the permanent fault begins: ${this.#scenario.name}, node ${node.id}`);
    const repair = onHost(this.#scenario.inject)(cluster, node);
    if (this.#scenario.promotes === true) this.#promote(node, this.#partitionsOf(node));
    await this.#observe(node, probe);
    if (cluster.violation !== undefined) return;
    cluster.note('the permanent fault is repaired');
    probe.stop();
    repair();
    await this.#settle('after the permanent fault');
  }

  /** Waits until the cluster is fully healthy, and requests preferred leader elections in the meantime. */
  async #settle(when: string): Promise<void> {
    const cluster = this.#cluster;
    let nextCheckAt = 0;
    let result = false;
    // The condition is evaluated after every event, which is too often for these checks.
    const isSettled = (): boolean => {
      if (result || cluster.scheduler.now < nextCheckAt) return result;
      nextCheckAt = cluster.scheduler.now + 1000;
      if (cluster.corruption !== undefined || !inSyncEverywhere(cluster)) return false;
      const isBalanced = this.#redundantPartitions().every(({ leader, replicas }) => leader === replicas[0]);
      if (!isBalanced) this.#workload.admin.electPreferred();
      result = isBalanced && allControllersAreVoters(cluster);
      return result;
    };
    await must(cluster, `all replicas are in sync and the preferred ones lead ${when}`, isSettled, settleWithinMs);
  }

  async #observe(node: SimNode, probe: AvailabilityProbe): Promise<void> {
    const cluster = this.#cluster;
    const { name, maxDowntimeMs, maxLeaderChanges } = this.#scenario;
    const since = cluster.scheduler.now;
    for (let poll = 0; poll < faultMs / pollIntervalMs && cluster.violation === undefined; poll++) {
      this.#recordLeaders();
      if (poll % pollsPerMetadataChange === 0) this.#changeMetadata(poll);
      await cluster.runUntil(() => false, pollIntervalMs);
    }
    const downtimes = probe.downtimes(since);
    const changes = new Map(Array.from(this.#leaders, ([of, leaders]) => [of, leaders.length - 1]));
    const controllerChanges = changes.get(quorum) ?? 0;
    changes.delete(quorum);
    this.#availability = {
      scenario: name,
      node: node.id,
      longestOutageMs: Math.max(0, ...downtimes.map(({ longestMs }) => longestMs)),
      downtimeMs: Math.max(0, ...downtimes.map(({ totalMs }) => totalMs)),
      leaderChanges: Math.max(0, ...changes.values()),
      controllerChanges,
    };
    const during = `during "${name}" (node ${node.id}, from ${since.toFixed(0)} ms)`;
    for (const { partition, totalMs } of downtimes) {
      if (totalMs <= maxDowntimeMs) continue;
      const found = `${loadTopic}-${partition} accepted no writes for ${seconds(totalMs)} ${during}`;
      throw new Violation('unavailable during a fault', `${found}, expected at most ${seconds(maxDowntimeMs)}`);
    }
    for (const [of, leaders] of this.#leaders) {
      if (leaders.length - 1 <= maxLeaderChanges) continue;
      const found = `${of} had the leaders ${leaders.join(', ')} ${during}`;
      throw new Violation('leadership flaps', `${found}, expected at most ${maxLeaderChanges} changes`);
    }
    for (const faulty of cluster.hostOf(node)) this.#checkFormerLeader(faulty, during);
  }

  /** The probe reads the metadata of every broker, but other clients stay with a leader until it returns an error. */
  #checkFormerLeader({ id, node, isPaused }: SimNode, during: string): void {
    if (isPaused) return;
    for (const { partition } of this.#redundantPartitions()) {
      const isReplaced =
        this.#cluster.scheduler.now - (this.#ledAt.get(`${partition} ${id}`) ?? 0) > this.#scenario.maxDowntimeMs;
      if (
        isReplaced &&
        node?.broker?.broker.replicas.get(loadTopic, partition)?.core.mayServe({ leaderOnly: true }) === true
      ) {
        throw new Violation('former leader keeps its clients', `${loadTopic}-${partition} has two leaders ${during}`);
      }
    }
  }

  /** Moves a leadership to the target if it has none, because many faults do not affect a follower. */
  async #makeTargetLeader(): Promise<void> {
    const node = this.#target();
    if (node === undefined) return;
    const partitions = this.#partitionsOf(node);
    if (partitions.some(({ leader }) => leader === node.id)) return;
    this.#promote(node, partitions.slice(0, 1));
    await this.#cluster.runUntil(() => false, 2000);
    await this.#settle('after the reassignment');
  }

  /** Makes the node the preferred leader of these partitions, and requests an election a second later. */
  #promote({ id }: SimNode, partitions: readonly PartitionView[]): void {
    const { admin } = this.#workload;
    for (const { partition, replicas } of partitions) {
      admin.reassign({ topic: loadTopic, partition, replicas: [id, ...replicas.filter((other) => other !== id)] });
    }
    this.#cluster.scheduler.after(1000, undefined, 'nemesis', () => admin.electPreferred());
  }

  /** Changes a setting that has no effect on the run. An idle metadata log would hide the faults that affect it. */
  #changeMetadata(sequence: number): void {
    this.#workload.admin.configure(loadTopic, { name: 'max.message.bytes', value: String(2_000_000 + sequence) });
  }

  #recordLeaders(): void {
    const record = (of: string, leader = -1): void => {
      const leaders = this.#leaders.get(of) ?? [];
      if (leader >= 0 && leader !== leaders.at(-1)) this.#leaders.set(of, [...leaders, leader]);
    };
    record(quorum, this.#activeController()?.id);
    for (const { partition, leader } of this.#redundantPartitions()) {
      record(`${loadTopic}-${partition}`, leader);
      this.#ledAt.set(`${partition} ${leader}`, this.#cluster.scheduler.now);
    }
  }

  /** Returns the partitions of the load topic that are designed to accept writes without any one host. */
  #redundantPartitions(): PartitionView[] {
    const { views, settings } = this.#cluster;
    const minReplicas = Math.max(2, settings.minInsyncReplicas);
    return views.ofTopic(loadTopic).filter(({ replicas }) => {
      const hostIds = replicas.map((id) => hostIdOf(id, settings));
      const survives = (lost: number): boolean => hostIds.filter((id) => id !== lost).length >= minReplicas;
      return new Set(hostIds).size >= 3 && hostIds.every(survives);
    });
  }

  #partitionsOf({ id }: SimNode): PartitionView[] {
    return this.#redundantPartitions().filter(({ replicas }) => replicas.includes(id));
  }

  /** Returns the faulty node. Of the brokers, it prefers one that leads a partition. */
  #target(): SimNode | undefined {
    const controller = this.#activeController();
    if (controller === undefined || this.#scenario.target === 'controller') return controller;
    const brokers = this.#cluster.nodes.filter(({ hostId }) => hostId !== controller.hostId);
    const leaders = this.#redundantPartitions().map(({ leader }) => leader);
    return brokers.find(({ id }) => leaders.includes(id)) ?? brokers[0];
  }

  /** Returns the quorum leader with the highest epoch. A deposed leader may not know that it has been replaced. */
  #activeController(): SimNode | undefined {
    const epochOf = ({ node }: SimNode): number => node?.raft.state().leaderEpoch ?? -1;
    const leaders = this.#cluster.allNodes.filter(({ node }) => node?.raft.state().role === 'leader');
    return leaders.toSorted((a, b) => epochOf(b) - epochOf(a))[0];
  }
}

export function describeAvailability(availability: Availability): string {
  const { scenario, node, longestOutageMs, downtimeMs, leaderChanges, controllerChanges } = availability;
  return (
    `liveness: ${scenario} (node ${node}): longest outage ${seconds(longestOutageMs)}, downtime ` +
    `${seconds(downtimeMs)}, ${leaderChanges} leader changes, ${controllerChanges} controller changes`
  );
}

function seconds(ms: Millis): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
