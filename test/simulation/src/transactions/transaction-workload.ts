/**
 * The transactional workload, which uses `@tidelog/client`. Writers produce to several partitions per transaction,
 * copiers consume, transform and produce, auditors process each record in a group, and readers consume all committed
 * records.
 */
import type { SeededRandom } from '@tidelog/core';
import type { Consumer } from '@tidelog/client';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { Admin } from '../workload/admin.ts';
import { SimClient } from '../workload/sim-client.ts';
import { Application } from './application.ts';
import { copy } from './copier.ts';
import { checkTransactions } from './oracle/decided-log.ts';
import { StableOffsets } from './oracle/stable-offsets.ts';
import { TransactionHistory } from './oracle/transaction-history.ts';
import { createStateTopic } from './state-topic.ts';
import { Place, type PlaceOptions } from './place.ts';
import { audit, everythingOf, inspect, read } from './reader.ts';
import { copiesTopic, ledgerPartitions, ledgerTopic } from './transaction-settings.ts';
import { wearIds } from './worn-ids.ts';
import { write } from './writer.ts';

/** The first host number. It is chosen not to overlap with the IDs of the other workloads. */
const firstApplication = 1000;
const writers = 3;
const copiers = 2;
const auditors = 2;
const readers = 2;

export class TransactionWorkload {
  readonly #cluster: SimCluster;
  readonly #random: SeededRandom;
  readonly #history: TransactionHistory;
  readonly #stableOffsets: StableOffsets;
  readonly #places: Place[] = [];
  readonly #writers: Place[] = [];
  /** The readers' current consumers, by reader name. */
  readonly #consumers = new Map<string, Consumer>();
  readonly #commits = new Map<string, number>();
  readonly #meanMs: number;
  #applications = firstApplication;
  #isStopped = false;
  #isTroubled = true;

  constructor(cluster: SimCluster, random: SeededRandom) {
    this.#cluster = cluster;
    this.#random = random;
    this.#history = new TransactionHistory(cluster);
    this.#stableOffsets = new StableOffsets(cluster);
    this.#meanMs = 1000 * 6 ** random.next();
    if (!this.isPresent) return;
    this.#addWriters();
    const protocol = random.next() < 0.7 ? 'consumer' : 'classic';
    const history = this.#history;
    for (let i = 0; i < copiers; i++) {
      this.#add(`copier${i}`, (application, life) => {
        return copy({ application, history, protocol, life: history.onStart(`copier${i}`, life, application) });
      });
    }
    for (let i = 0; i < auditors; i++) this.#add(`auditor${i}`, (application) => audit(application, history, protocol));
    for (let i = 0; i < readers; i++) this.#addReader(`reader${i}`);
  }

  get isPresent(): boolean {
    return this.#cluster.settings.transactions !== 'none';
  }

  /** Starts creating the topics. The returned function reports whether they are ready. */
  createTopics(): () => boolean {
    if (!this.isPresent) return () => true;
    const { scheduler, fabric, settings } = this.#cluster;
    const topics = [ledgerTopic, copiesTopic];
    const random = this.#random.fork();
    const id = firstApplication - 1;
    const client = new SimClient({ scheduler, fabric, random, id, brokers: settings.brokers, topics });
    let missing = 2;
    new Admin(client, { settings: { ...settings, partitions: ledgerPartitions }, topics }).createTopics(
      () => missing--,
    );
    client.spawn(async () => {
      await createStateTopic(client, [1_073_741_824, 20_000, 4000][random.below(3)] ?? 4000);
      missing--;
    });
    let worn: (() => boolean) | undefined;
    return () => {
      if (missing > 0) return false;
      if (!settings.wornIds) return true;
      const ids = this.#places.map(({ name }) => name);
      worn ??= wearIds({ cluster: this.#cluster, random, ids, number: this.#applications++ });
      return worn();
    };
  }

  start(): void {
    for (const place of this.#places) place.start();
    if (!this.isPresent) return;
    this.#next();
    const number = this.#applications++;
    const random = this.#random.fork();
    const inspector = new Application({ cluster: this.#cluster, random, name: 'inspector', number });
    inspector.run(
      () => inspect(inspector, this.#history),
      (error) => this.#cluster.fail(error),
    );
  }

  heal(): void {
    this.#isTroubled = false;
    for (const place of this.#places) place.heal();
    if (this.isPresent) this.#stableOffsets.watch();
  }

  /** Returns a function that reports whether every writer has committed a new transaction since this call. */
  progress(): () => boolean {
    const before = new Map(this.#commits);
    return () => this.#writers.every(({ name }) => this.#commitsOf(name) > (before.get(name) ?? 0) + 1);
  }

  stopProducing(): void {
    this.#isStopped = true;
  }

  /** Returns true if the writers are done, no transaction is open, and all records are read, copied and processed. */
  allAtRest(): boolean {
    if (!this.isPresent) return true;
    return (
      this.#writers.every(({ isDone }) => isDone) && this.#stableOffsets.areAtTheEnd() && this.#unread().length === 0
    );
  }

  async check(): Promise<void> {
    if (this.isPresent) await checkTransactions(this.#cluster, this.#history);
  }

  describe(): string {
    if (!this.isPresent) return '';
    const places = this.#places.map((place) => place.describe()).join(', ');
    const unread = this.#unread().join(', ') || 'all records are read';
    return `transactions: ${this.#stableOffsets.describe()}; ${unread}; ${places}`;
  }

  /** Describes the records that have not been read, copied or processed yet. */
  #unread(): string[] {
    const unread: string[] = [];
    for (const [name, consumer] of this.#consumers) {
      const lags = consumer.lag();
      const behind = lags.filter(({ lag }) => lag !== 0);
      if (lags.length < 2 * ledgerPartitions) unread.push(`${name} has ${lags.length} partitions`);
      for (const { topic, partition, lag } of behind) unread.push(`${name} has lag ${lag} in ${topic}-${partition}`);
    }
    for (let partition = 0; partition < ledgerPartitions; partition++) {
      const written = this.#history.shownIn(ledgerTopic, partition);
      const copied = this.#history.copiedOf(partition);
      const next = written.find((record) => !this.#history.isAudited(record));
      const name = `${ledgerTopic}-${partition}`;
      if (next !== undefined) unread.push(`offset ${next.offset} of ${name} is not processed`);
      if (copied < written.length) unread.push(`${copied} of ${written.length} records of ${name} are copied`);
    }
    return unread;
  }

  #commitsOf(name: string): number {
    return this.#commits.get(name) ?? 0;
  }

  #addWriters(): void {
    const { transactions: kind } = this.#cluster.settings;
    const history = this.#history;
    for (let i = 0; i < writers; i++) {
      const name = `writer${i}`;
      const place = this.#add(name, (application, life) => {
        return write({
          application,
          history,
          life: history.onStart(name, life, application),
          isOld: kind === 'old' || (kind === 'mixed' && application.random.next() < 0.5),
          isStopped: () => this.#isStopped,
          onCommitted: () => this.#commits.set(name, this.#commitsOf(name) + 1),
        });
      });
      this.#writers.push(place);
    }
  }

  #addReader(name: string): void {
    this.#add(name, (application) => {
      const consumer = everythingOf(application);
      this.#consumers.set(name, consumer);
      return read(consumer, this.#history);
    });
  }

  #add(name: string, program: PlaceOptions['program']): Place {
    const random = this.#random.fork();
    const place = new Place({ cluster: this.#cluster, random, name, program, nextNumber: () => this.#applications++ });
    this.#places.push(place);
    return place;
  }

  #next(): void {
    const delayMs = -Math.log(1 - this.#random.next()) * this.#meanMs;
    this.#cluster.scheduler.after(delayMs, undefined, 'application', () => {
      if (!this.#isTroubled) return;
      this.#places[this.#random.below(this.#places.length)]?.trouble();
      this.#next();
    });
  }
}
