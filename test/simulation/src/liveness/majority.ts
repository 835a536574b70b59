/** The nodes outside one dead host. Restarts them together, and checks that they lose and strand nothing. */
import { must as defined, offsetsTopic, shareStateTopic, transactionTopic, type SeededRandom } from '@tidelog/base';
import { LeaderRecoveryState, type MetadataImage, type PartitionImage } from '@tidelog/metadata';
import { ErrorCode, Metadata } from '@tidelog/protocol';
import { minInsyncReplicasOf } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { atStep, endProcess, type Ending, type Step } from '../faults/interruptions.ts';
import { must } from '../run-steps.ts';
import { Violation } from '../violation.ts';
import { onlyNetworkErrors, SimClient } from '../workload/sim-client.ts';

export interface Partition extends PartitionImage {
  readonly topic: string;
  readonly index: number;
  /** Identifies the partition even if its topic is recreated. */
  readonly key: string;
  readonly minInsyncReplicas: number;
}

const withinMs = 90_000;
const pollIntervalMs = 100;
const probeClientId = 9000;

export class Majority {
  readonly nodes: readonly SimNode[];
  readonly #brokers: readonly SimNode[];
  readonly #cluster: SimCluster;
  readonly #deadIds: readonly number[];
  readonly #random: SeededRandom;

  constructor(cluster: SimCluster, dead: SimNode, random: SeededRandom) {
    this.#deadIds = cluster.hostOf(dead).map(({ id }) => id);
    this.nodes = cluster.allNodes.filter(({ id }) => !this.isDead(id));
    this.#brokers = cluster.nodes.filter(({ id }) => !this.isDead(id));
    this.#cluster = cluster;
    this.#random = random;
  }

  isDead(nodeId: number): boolean {
    return this.#deadIds.includes(nodeId);
  }

  /** Returns all partitions in the newest metadata. At least one broker must be up. */
  partitions(): Partition[] {
    const images = this.#brokers.flatMap(({ node }) => node?.broker?.broker.replicas.image ?? []);
    const image: MetadataImage = defined(images.toSorted((a, b) => b.offset - a.offset)[0]);
    return [...image.topics].flatMap(({ id, name: topic, partitions }) => {
      const configured = image.configs.topic(topic).get('min.insync.replicas');
      const minimum = Number(configured ?? minInsyncReplicasOf(topic, this.#cluster.settings));
      return Array.from(partitions, ([index, partition]) => {
        const minInsyncReplicas = Math.min(minimum, partition.replicas.length - partition.addingReplicas.length);
        return { ...partition, topic, index, key: `${id}-${index}`, minInsyncReplicas };
      });
    });
  }

  /** Ends all processes at the same moment, and waits until they have exited. */
  async end(ending: Ending): Promise<void> {
    this.#signal(ending);
    await must(this.#cluster, 'the majority is down', () => this.#areAll('down'), withinMs);
  }

  /** Starts all nodes, and ends them when the first reaches the step. Returns false if all were up before that. */
  async interruptStart(step: Step, ending: Ending): Promise<boolean> {
    for (const node of this.nodes) node.start();
    return await this.#interrupt(step, ending, 'up');
  }

  /** Stops all nodes, and ends them when the first reaches the step. Returns false if all were down before that. */
  async interruptShutdown(step: Step, ending: Ending): Promise<boolean> {
    this.#signal('SIGTERM');
    return await this.#interrupt(step, ending, 'down');
  }

  /**
   * Starts all nodes, and waits until they serve the covered partitions that have enough replicas among them.
   * Returns those partitions.
   */
  async serve(isCovered: (partition: Partition) => boolean): Promise<Partition[]> {
    const cluster = this.#cluster;
    const deadline = cluster.scheduler.now + withinMs;
    const ends = new Map<string, number>();
    let problems = ['not all nodes have started'];
    while (cluster.scheduler.now < deadline && cluster.violation === undefined) {
      for (const node of this.nodes) {
        node.supervised = true;
        node.start();
      }
      await cluster.runUntil(() => false, pollIntervalMs);
      if (!this.#areAll('up')) continue;
      const all = this.partitions();
      const covered = all.filter((one) => this.#hasEnoughReplicas(one) && isCovered(one));
      const lacksCoordinator = all.some((one) => one.topic === transactionTopic && one.leader < 0 && !isCovered(one));
      const required = lacksCoordinator ? covered.filter((one) => !this.#needsCoordinators(one)) : covered;
      problems = required.filter((one) => !this.#serves(one, ends)).map(describe);
      if (problems.length > 0) continue;
      if (required.length < covered.length) cluster.exempt('recovery without a coordinator');
      for (const one of all) {
        if (!this.#hasEnoughReplicas(one)) cluster.exempt('partition without enough replicas');
        else if (!isCovered(one)) cluster.exempt('partition without an eligible replica');
      }
      return required;
    }
    throw new Violation('majority does not serve', `without node ${this.#deadIds.join()}: ${problems.join('; ')}`);
  }

  /** Until the result is disposed, no node may report a loss or direct its clients only to the dead node. */
  watch(): Disposable {
    const cluster = this.#cluster;
    const { scheduler, network, settings } = cluster;
    const { brokers } = settings;
    const client = new SimClient({ scheduler, network, random: this.#random, id: probeClientId, brokers, topics: [] });
    for (const { id } of this.#brokers) client.spawn(() => this.#probeMetadata(client, id));
    const unwatch = cluster.watchLog(({ node, message }) => {
      if (message.includes('may have lost'))
        cluster.fail(new Violation('false loss reported', `node ${node}: ${message}`));
    });
    return {
      [Symbol.dispose]() {
        unwatch();
        client.owner.dead = true;
        network.abandon(client.owner, true);
      },
    };
  }

  async #probeMetadata(client: SimClient, nodeId: number): Promise<void> {
    while (!client.owner.dead) {
      const response = await client.send({ nodeId, channel: 'any' }, Metadata, { topics: [] }).catch(onlyNetworkErrors);
      if (response?.brokers.every((broker) => this.isDead(broker.nodeId)) === true)
        this.#cluster.fail(new Violation('client stranded', `the metadata of node ${nodeId} lists no running broker`));
      await client.sleep(pollIntervalMs);
    }
  }

  async #interrupt(step: Step, ending: Ending, goal: 'up' | 'down'): Promise<boolean> {
    let hasEnded = false;
    const end = (): void => {
      if (!hasEnded) this.#signal(ending);
      hasEnded = true;
    };
    for (const node of this.nodes) atStep(this.#cluster, node, step, end);
    await must(this.#cluster, `the majority is ${goal} or interrupted`, () => hasEnded || this.#areAll(goal), withinMs);
    const isInterrupted = hasEnded;
    end();
    await must(this.#cluster, 'the majority is down', () => this.#areAll('down'), withinMs);
    return isInterrupted;
  }

  #signal(ending: Ending): void {
    this.#cluster.note(`${ending} of ${this.nodes.map(({ id, state }) => `node ${id} (${state})`).join(', ')}`);
    for (const node of this.nodes) endProcess(node, ending, this.#random);
  }

  #areAll(wanted: SimNode['state']): boolean {
    return this.nodes.every(({ state }) => state === wanted);
  }

  #hasEnoughReplicas({ replicas, minInsyncReplicas }: Partition): boolean {
    return replicas.filter((id) => !this.isDead(id)).length >= minInsyncReplicas;
  }

  /** Returns true if the leader is still recovering its lost end, for which it needs the transaction coordinators. */
  #needsCoordinators({ topic, index, leader, leaderRecoveryState }: Partition): boolean {
    if (leaderRecoveryState !== LeaderRecoveryState.RECOVERING || topic === transactionTopic) return false;
    const tiering = this.#brokers.find(({ id }) => id === leader)?.node?.broker?.broker.tiering;
    return tiering?.pendingLeaders.some((one) => one.topic === topic && one.partition === index) === true;
  }

  /** `ends` has the log end offset of each leadership when it was first seen. The leader must commit that much. */
  #serves({ topic, index, key, leader, leaderEpoch, isr }: Partition, ends: Map<string, number>): boolean {
    const broker = this.#brokers.find(({ id }) => id === leader)?.node?.broker?.broker;
    const replica = broker?.replicas.get(topic, index);
    if (broker === undefined || replica === undefined || isr.some((id) => this.isDead(id))) return false;
    if (replica.core.checkAppend(-1) !== ErrorCode.NONE) return false;
    const end = ends.get(`${key}:${leaderEpoch}`) ?? replica.logEndOffset;
    ends.set(`${key}:${leaderEpoch}`, end);
    if (replica.highWatermark < end) return false;
    if (topic === offsetsTopic) return broker.groups.serves(index);
    if (topic === transactionTopic) return broker.transactions.serves(index);
    return topic !== shareStateTopic || broker.shareState.coordinator.serves(index);
  }
}

function describe({ topic, index, leader, isr, elr }: Partition): string {
  return `${topic}-${index} has leader ${leader}, ISR [${isr.join()}] and ELR [${elr.join()}]`;
}
