/** The base workload of every run: producers and consumers on each partition of the load topic, and the operator. */
import type { SeededRandom, TopicPartition } from '@tidelog/base';
import type { Codec } from '@tidelog/protocol';
import { loadTopic as topic, rackOf } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { PartitionHistory } from '../oracle/partition-history.ts';
import { Admin } from './admin.ts';
import { Application } from './application.ts';
import { Churn, churnTopic } from './churn.ts';
import { AvailabilityProbe } from './availability-probe.ts';
import { LoadConsumer } from './load-consumer.ts';
import { LoadProducer } from './load-producer.ts';
import { floodTopic, ProducerFlood } from './producer-flood.ts';
import { SimClient } from './sim-client.ts';
import { probeTimestamps } from './timestamp-prober.ts';
import { VoterOperator } from './voter-operator.ts';

export class Workload {
  readonly admin: Admin;
  readonly histories = new Map<string, PartitionHistory>();
  readonly #cluster: SimCluster;
  readonly #random: SeededRandom;
  readonly #producers: LoadProducer[] = [];
  readonly #consumers: LoadConsumer[] = [];
  readonly #voterOperator: VoterOperator | undefined;
  readonly #churn: Churn | undefined;
  readonly #flood: ProducerFlood | undefined;
  #clients = 0;

  constructor(cluster: SimCluster, random: SeededRandom) {
    this.#cluster = cluster;
    this.#random = random;
    this.admin = new Admin(this.#client(), { settings: cluster.settings, topics: [topic] });
    const { partitions } = cluster.settings;
    for (let partition = 0; partition < partitions; partition++) {
      const name = `${topic}-${partition}`;
      this.histories.set(name, new PartitionHistory(cluster, topic, partition));
    }
    // With auto-join, the controllers add themselves as voters and need no operator.
    const { quorum } = cluster.settings;
    const needsOperator = quorum === 'dynamic' || quorum === 'upgraded';
    if (needsOperator) this.#voterOperator = new VoterOperator(this.#client(), cluster);
    if (cluster.settings.maxProducerIds > 0) this.#flood = new ProducerFlood(cluster, this.#client([floodTopic]));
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
    const hasFloodTopic = this.#flood?.createTopic() ?? (() => true);
    return () => done && hasFloodTopic();
  }

  start(): void {
    const { loadClients, bulk } = this.#cluster.settings;
    for (let i = 0; i < loadClients; i++) this.#startProducer(i);
    if (bulk) this.#startBulkProducer();
    for (let i = 0; i < loadClients; i++) this.#startConsumer();
    this.#voterOperator?.start();
    this.#churn?.start();
    this.#flood?.start();
    if (!this.#cluster.settings.derivedFileFaults && !this.#cluster.settings.tiering) return;
    const client = this.#client();
    client.spawn(() => probeTimestamps(this.#cluster, client));
  }

  /** Returns a function that reports whether every producer has had a new batch acknowledged since this call. */
  progress(isServed?: (partition: TopicPartition) => boolean): () => boolean {
    const conditions = this.#producers.map((producer) => producer.progress(isServed));
    return () => conditions.every((holds) => holds());
  }

  /** Starts measuring the availability of these partitions of the load topic. */
  probe(partitions: readonly number[]): AvailabilityProbe {
    const histories = new Map(partitions.map((partition) => [partition, this.#historyOf(partition)]));
    return new AvailabilityProbe(this.#client(), histories);
  }

  heal(): void {
    this.#flood?.heal();
  }

  stopProducing(): void {
    for (const producer of this.#producers) producer.stop();
    for (const consumer of this.#consumers) consumer.settle();
    this.#churn?.stop();
    this.#flood?.stop();
  }

  /** Adds a consumer that starts at offset 0. `allRead` includes it. */
  readFromBeginning(): void {
    this.#startConsumer().settle();
  }

  allAcknowledged(): boolean {
    return this.#producers.every((producer) => producer.isIdle) && this.#churn?.isQuiescent !== false;
  }

  async check(): Promise<void> {
    await this.#churn?.check();
  }

  /** Returns true if every consumer has reached its leader's log end offset. */
  allRead(): boolean {
    return this.#consumers.every((consumer) => consumer.isAtEnd());
  }

  #startProducer(index: number): void {
    const codecs: readonly Codec[] = ['none', 'none', 'gzip', 'snappy', 'lz4', 'zstd'];
    const { expiry, loadClients } = this.#cluster.settings;
    const producer = new LoadProducer({
      application: this.#application(`p${index}`),
      compression: codecs[this.#random.below(codecs.length)],
      intervalMs: 120 * 8 ** this.#random.next(),
      maxInFlight: 1 + this.#random.below(5),
      // The last producer is non-idempotent with a probability of one half.
      idempotent: !expiry && (index < loadClients - 1 || this.#random.next() < 0.5),
    });
    for (const history of this.histories.values()) producer.start(history);
    this.#producers.push(producer);
  }

  /** Starts a producer with large, frequent batches, so that faults hit writes, syncs and fetches in progress. */
  #startBulkProducer(): void {
    const producer = new LoadProducer({
      application: this.#application('bulk'),
      intervalMs: 25,
      idempotent: !this.#cluster.settings.expiry,
      largeRecords: 1500,
    });
    producer.start(this.#historyOf(0));
    this.#producers.push(producer);
  }

  #startConsumer(): LoadConsumer {
    const { settings } = this.#cluster;
    const index = this.#consumers.length;
    const consumer = new LoadConsumer({
      cluster: this.#cluster,
      application: this.#application(`consumer${index}`),
      histories: [...this.histories.values()],
      rack: rackOf(index, settings),
      rereads: settings.machineFaults || settings.tiering,
    });
    consumer.start();
    this.#consumers.push(consumer);
    return consumer;
  }

  #application(name: string): Application {
    return new Application({ cluster: this.#cluster, random: this.#random.fork(), name, number: ++this.#clients });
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
