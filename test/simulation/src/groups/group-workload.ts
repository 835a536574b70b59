/**
 * Runs the consumer groups, the producers of their topic, and an operator that adds partitions and moves the
 * coordinators.
 */
import { offsetsTopic, type SeededRandom } from '@tidelog/base';
import { CreatePartitions, CreateTopics, ErrorCode } from '@tidelog/protocol';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { PartitionHistory } from '../oracle/partition-history.ts';
import { Admin } from '../workload/admin.ts';
import { Application } from '../workload/application.ts';
import { LoadProducer } from '../workload/load-producer.ts';
import { SimClient } from '../workload/sim-client.ts';
import { Coordinators } from './coordinators.ts';
import { ExpiringOffsets } from './expiring-offsets.ts';
import { coordinatorPartitions, maxPartitions, sharedTopic } from './group-settings.ts';
import { SimGroup } from './sim-group.ts';

/** The first client ID. It is chosen not to overlap with the IDs of the other workloads. */
const firstClient = 100;
const firstPartitions = 3;
const meanMs = 9000;

export class GroupWorkload {
  readonly histories = new Map<string, PartitionHistory>();
  readonly #cluster: SimCluster;
  readonly #random: SeededRandom;
  readonly #operator: SimClient;
  readonly #admin: Admin;
  readonly #groups: readonly SimGroup[];
  readonly #expiringOffsets: ExpiringOffsets | undefined;
  #producer: LoadProducer | undefined;
  #clients = 0;
  #injectsFaults = true;
  #isGrowing = false;

  constructor(cluster: SimCluster, random: SeededRandom) {
    this.#cluster = cluster;
    this.#random = random;
    this.#operator = this.#newClient();
    const settings = { ...cluster.settings, partitions: firstPartitions };
    this.#admin = new Admin(this.#operator, { settings, topics: [sharedTopic] });
    const coordinators = new Coordinators(cluster);
    this.#groups = cluster.settings.groups.map((kind, i) => {
      return new SimGroup({
        cluster,
        kind,
        coordinators,
        random: random.fork(),
        groupId: `g${i}-${kind}`,
        records: (partition) => this.#historyOf(partition),
        newClient: () => this.#newClient(),
      });
    });
    if (cluster.settings.expiry && this.#groups.length > 0) {
      this.#expiringOffsets = new ExpiringOffsets(cluster, this.#newClient(), coordinators);
    }
  }

  /** Starts creating the topics. The returned function reports whether they exist. */
  createTopics(): () => boolean {
    let missing = 2;
    if (this.#groups.length === 0) return () => true;
    this.#admin.createTopics(() => missing--);
    this.#operator.spawn(async () => {
      await this.#createOffsetsTopic();
      missing--;
    });
    return () => missing === 0;
  }

  start(): void {
    if (this.#groups.length === 0) return;
    this.#startProducer();
    for (const group of this.#groups) group.start();
    this.#expiringOffsets?.start();
    this.#next();
  }

  heal(): void {
    this.#injectsFaults = false;
    for (const group of this.#groups) group.heal();
  }

  stopProducing(): void {
    this.#producer?.stop();
    this.#expiringOffsets?.stop();
  }

  allExpired(): boolean {
    return this.#expiringOffsets?.isDone ?? true;
  }

  allAcknowledged(): boolean {
    return this.#producer?.isIdle ?? true;
  }

  /**
   * Returns true if no partitions are being added, all members are settled, and each partition has one owner per group.
   */
  allAssigned(): boolean {
    return this.#all((group, partitions) => group.isAssigned(partitions));
  }

  /** Returns true if all groups are assigned and the coordinators confirm that no rebalance is pending. */
  allQuiescent(): boolean {
    return this.#all((group, partitions) => group.isQuiescent(partitions));
  }

  /** Returns true if each partition has exactly one owner per group, even during a rebalance. */
  allOwned(): boolean {
    return this.#all((group, partitions) => group.isOwned(partitions));
  }

  /** Returns true if every group has consumed every partition up to the leader's log end offset. */
  allDelivered(): boolean {
    return this.histories.values().every(({ partition, endOffset }) => {
      return this.#groups.every(({ history }) => history.delivery.endOf(partition) === endOffset);
    });
  }

  describe(): string {
    return this.#groups.map((group) => group.describe()).join('\n');
  }

  /** Creates __consumer_offsets, in most seeds with segments so small that they are rolled and compacted constantly. */
  async #createOffsetsTopic(): Promise<void> {
    const segmentBytes = [1_073_741_824, 20_000, 4000][this.#random.below(3)];
    const configs = [
      { name: 'cleanup.policy', value: 'compact' },
      { name: 'internal.segment.bytes', value: String(segmentBytes) },
    ];
    const topic = { name: offsetsTopic, numPartitions: coordinatorPartitions, replicationFactor: 3, assignments: [] };
    for (;;) {
      const response = await this.#operator.call(CreateTopics, { topics: [{ ...topic, configs }], timeoutMs: 4000 });
      const error = response?.topics[0]?.errorCode;
      if (error === ErrorCode.NONE || error === ErrorCode.TOPIC_ALREADY_EXISTS) return;
      await this.#operator.sleep(300);
    }
  }

  #all(holds: (group: SimGroup, partitions: number) => boolean): boolean {
    if (this.#groups.length === 0) return true;
    if (this.#isGrowing) return false;
    const partitions = this.#partitions();
    return partitions === this.histories.size && this.#groups.every((group) => holds(group, partitions));
  }

  #partitions(): number {
    let max = 0;
    for (const node of this.#cluster.nodes) {
      const topic = node.node?.broker?.broker.replicas.image.topics.get(sharedTopic);
      max = Math.max(max, topic?.partitions.size ?? 0);
    }
    return max;
  }

  #next(): void {
    const { scheduler } = this.#cluster;
    scheduler.after(-Math.log(1 - this.#random.next()) * meanMs, undefined, 'group', () => {
      if (!this.#injectsFaults) return;
      const draw = this.#random.next();
      if (draw < 0.35) this.#grow();
      else if (draw < 0.8) this.#moveCoordinator();
      else this.#admin.electPreferred();
      this.#next();
    });
  }

  #grow(): void {
    const count = this.#partitions() + 1;
    // Do nothing unless the new count exceeds the initial partition count. The current count comes from the running
    // nodes' metadata, so it is too low while all nodes are down.
    if (this.#isGrowing || count <= firstPartitions || count > maxPartitions) return;
    this.#isGrowing = true;
    this.#cluster.note(`the topic "${sharedTopic}" grows to ${count} partitions`);
    this.#operator.spawn(async () => {
      const topics = [{ name: sharedTopic, count, assignments: null }];
      for (;;) {
        const response = await this.#operator.call(CreatePartitions, { topics, timeoutMs: 4000, validateOnly: false });
        const error = response?.results[0]?.errorCode;
        // Treat INVALID_PARTITIONS as success, because it is the response to a retry of a request that already
        // succeeded.
        if (error === ErrorCode.NONE || error === ErrorCode.INVALID_PARTITIONS) break;
        if (error === ErrorCode.INVALID_REPLICATION_FACTOR && !this.#injectsFaults && this.#lacksBrokers()) break;
        await this.#operator.sleep(300);
      }
      this.#isGrowing = false;
    });
  }

  /** Returns true if a drain has left too few brokers for the topic's raised replication factor. */
  #lacksBrokers(): boolean {
    const { nodes, upNodes } = this.#cluster;
    const image = upNodes[0]?.node?.broker?.broker.replicas.image;
    const uncordoned = nodes.filter(({ id }) => image?.configs.broker(id).has('cordoned.log.dirs') !== true);
    const first = image?.topics.get(sharedTopic)?.partitions.get(0);
    return first !== undefined && uncordoned.length < first.replicas.length - first.removingReplicas.length;
  }

  /**
   * Reassigns a partition of __consumer_offsets and triggers a preferred leader election, which moves the coordinator.
   */
  #moveCoordinator(): void {
    const ids = this.#cluster.nodes.map(({ id }) => id);
    const first = this.#random.below(ids.length);
    const replicas = [...ids.slice(first), ...ids.slice(0, first)].slice(0, 3);
    const partition = this.#random.below(coordinatorPartitions);
    this.#cluster.note(`${offsetsTopic}-${partition} is reassigned to nodes ${replicas.join(', ')}`);
    this.#admin.reassign({ topic: offsetsTopic, partition, replicas });
    this.#cluster.scheduler.after(1000 + 2000 * this.#random.next(), undefined, 'group', () => {
      this.#admin.electPreferred();
    });
  }

  /** Starts a producer that writes to each partition as soon as it exists. */
  #startProducer(): void {
    const cluster = this.#cluster;
    const number = firstClient + this.#clients++;
    const application = new Application({ cluster, random: this.#random.fork(), name: 's', number });
    const producer = new LoadProducer({ application, idempotent: !cluster.settings.expiry, intervalMs: 700 });
    this.#producer = producer;
    application.spawn(async () => {
      for (let partition = 0; partition < maxPartitions; partition++) {
        while (partition >= this.#partitions()) await application.sleep(500);
        const history = new PartitionHistory(cluster, sharedTopic, partition);
        this.histories.set(history.name, history);
        producer.start(history);
      }
    });
  }

  #historyOf(partition: number): PartitionHistory | undefined {
    return this.histories.get(`${sharedTopic}-${partition}`);
  }

  #newClient(): SimClient {
    const { scheduler, network, settings } = this.#cluster;
    return new SimClient({
      scheduler,
      network,
      random: this.#random.fork(),
      id: firstClient + this.#clients++,
      brokers: settings.brokers,
      topics: [sharedTopic],
    });
  }
}
