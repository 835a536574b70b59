/** The base workload of every run: producers and consumers on each partition of the load topic, and the operator. */
import type { SeededRandom } from '@tidelog/core';
import type { Codec } from '@tidelog/protocol';
import { loadTopic as topic, rackOf } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { PartitionHistory } from '../oracle/partition-history.ts';
import { Admin } from './admin.ts';
import { Churn, churnTopic } from './churn.ts';
import { AvailabilityProbe } from './availability-probe.ts';
import { SimClient } from './sim-client.ts';
import { SimConsumer } from './sim-consumer.ts';
import { SimProducer } from './sim-producer.ts';
import { probeTimestamps } from './timestamp-prober.ts';
import { VoterOperator } from './voter-operator.ts';

export class Workload {
  readonly admin: Admin;
  readonly histories = new Map<string, PartitionHistory>();
  readonly #cluster: SimCluster;
  readonly #random: SeededRandom;
  readonly #producers: SimProducer[] = [];
  readonly #consumers: SimConsumer[] = [];
  readonly #voterOperator: VoterOperator | undefined;
  readonly #churn: Churn | undefined;
  #clients = 0;

  constructor(cluster: SimCluster, random: SeededRandom) {
    this.#cluster = cluster;
    this.#random = random;
    this.admin = new Admin(this.#client(), { settings: cluster.settings, topics: [topic] });
    const { partitions, loadClients } = cluster.settings;
    for (let partition = 0; partition < partitions; partition++) {
      const name = `${topic}-${partition}`;
      this.histories.set(name, new PartitionHistory(cluster, topic, partition));
    }
    for (let i = 0; i < loadClients; i++) this.#addProducers(i);
    if (cluster.settings.bulk) this.#addBulkProducer();
    for (let i = 0; i < loadClients; i++) this.#addConsumers(i);
    // With auto-join, the controllers add themselves as voters and need no operator.
    const { quorum } = cluster.settings;
    const needsOperator = quorum === 'dynamic' || quorum === 'upgraded';
    if (needsOperator) this.#voterOperator = new VoterOperator(this.#client(), cluster);
    if (!cluster.settings.churn) return;
    const client = this.#client([churnTopic]);
    const admin = new Admin(client, { settings: Churn.settingsOf(cluster.settings), topics: [churnTopic] });
    this.#churn = new Churn({ cluster, client, admin });
  }

  get acknowledged(): number {
    let sum = 0;
    for (const history of this.histories.values()) sum += history.acknowledgedCount;
    return sum;
  }

  /** Starts creating the topics. The returned function reports whether they exist. */
  createTopics(): () => boolean {
    let done = false;
    this.admin.createTopics(() => (done = true));
    return () => done;
  }

  start(): void {
    for (const client of [...this.#producers, ...this.#consumers]) client.start();
    this.#voterOperator?.start();
    this.#churn?.start();
    if (!this.#cluster.settings.derivedFileFaults && !this.#cluster.settings.tiering) return;
    const client = this.#client();
    client.spawn(() => probeTimestamps(this.#cluster, client));
  }

  /** Returns a function that reports whether every producer has had a new batch acknowledged since this call. */
  progress(): () => boolean {
    const before = this.#producers.map((producer) => producer.acknowledgedBatches);
    return () => this.#producers.every((producer, i) => producer.acknowledgedBatches > (before[i] ?? 0) + 1);
  }

  /** Starts measuring the availability of these partitions of the load topic. */
  probe(partitions: readonly number[]): AvailabilityProbe {
    const histories = new Map(partitions.map((partition) => [partition, this.#historyOf(partition)]));
    return new AvailabilityProbe(this.#client(), histories);
  }

  stopProducing(): void {
    for (const producer of this.#producers) producer.stop();
    for (const consumer of this.#consumers) consumer.settle();
    this.#churn?.stop();
  }

  /** Adds a consumer for each partition that starts at offset 0. `allRead` includes it. */
  readFromBeginning(): void {
    this.#addConsumers(0);
    for (const consumer of this.#consumers.slice(-this.#cluster.settings.partitions)) {
      consumer.settle();
      consumer.start();
    }
  }

  allAcknowledged(): boolean {
    return this.#producers.every((producer) => producer.isIdle) && this.#churn?.isQuiescent !== false;
  }

  async check(): Promise<void> {
    await this.#churn?.check();
  }

  /** Returns true if every consumer has reached its leader's log end offset. */
  allRead(): boolean {
    return this.#consumers.every((consumer) => consumer.position === this.#endOf(consumer.partition));
  }

  #endOf(partition: number): number {
    for (const node of this.#cluster.nodes) {
      const replica = node.node?.broker?.broker.replicas.get(topic, partition);
      if (replica?.role === 'leader') return replica.logEndOffset;
    }
    return -1;
  }

  #addProducers(index: number): void {
    const client = this.#client();
    const codecs: readonly Codec[] = ['none', 'none', 'gzip', 'snappy', 'lz4', 'zstd'];
    const codec = codecs[this.#random.below(codecs.length)] ?? 'none';
    const intervalMs = 120 * 8 ** this.#random.next();
    const { expiry, loadClients } = this.#cluster.settings;
    const maxInFlight = 1 + this.#random.below(5);
    for (let partition = 0; partition < this.#cluster.settings.partitions; partition++) {
      const producer = new SimProducer({
        client,
        topic,
        partition,
        intervalMs,
        maxInFlight,
        codec,
        name: `p${index}-${partition}`,
        history: this.#historyOf(partition),
        // The last producer is non-idempotent with a probability of one half.
        idempotent: !expiry && (index < loadClients - 1 || this.#random.next() < 0.5),
      });
      this.#producers.push(producer);
    }
  }

  /** Adds a producer with large, frequent batches, so that faults hit writes, syncs and fetches in progress. */
  #addBulkProducer(): void {
    const producer = new SimProducer({
      client: this.#client(),
      topic,
      partition: 0,
      intervalMs: 25,
      maxInFlight: 5,
      codec: 'none',
      name: 'bulk',
      history: this.#historyOf(0),
      idempotent: !this.#cluster.settings.expiry,
      largeRecords: 1500,
    });
    this.#producers.push(producer);
  }

  #addConsumers(index: number): void {
    const client = this.#client();
    const { settings } = this.#cluster;
    const rack = rackOf(index, settings);
    const rereads = settings.machineFaults || settings.tiering;
    for (let partition = 0; partition < this.#cluster.settings.partitions; partition++) {
      const toleratesCorruption = (): boolean => this.#cluster.toleratesFetchError();
      const history = this.#historyOf(partition);
      this.#consumers.push(new SimConsumer({ client, topic, partition, history, rack, toleratesCorruption, rereads }));
    }
  }

  #historyOf(partition: number): PartitionHistory {
    const name = `${topic}-${partition}`;
    const history = this.histories.get(name);
    if (history === undefined) throw new Error(`unknown partition ${name}`);
    return history;
  }

  #client(topics: readonly string[] = [topic]): SimClient {
    const { scheduler, network, settings } = this.#cluster;
    return new SimClient({
      scheduler,
      network,
      random: this.#random.fork(),
      id: ++this.#clients,
      brokers: settings.brokers,
      topics,
    });
  }
}
