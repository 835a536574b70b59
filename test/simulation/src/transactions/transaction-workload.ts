/**
 * The transactional workload, which uses `@tidelog/client`. It runs four kinds of applications:
 *
 *  - Writers produce to several partitions per transaction.
 *  - Copiers run an exactly-once consume-transform-produce loop.
 *  - Auditors process each record as members of a consumer group.
 *  - Readers consume all committed records.
 */
import type { Consumer } from '@tidelog/client';
import { coordinatorPartition, type SeededRandom, type TopicPartition } from '@tidelog/base';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { Admin } from '../workload/admin.ts';
import { Application } from '../workload/application.ts';
import { auditWithDifficulties } from '../workload/difficult-handlers.ts';
import { SimClient } from '../workload/sim-client.ts';
import { injectApplicationFaults, Slot, type SlotOptions } from '../workload/slot.ts';
import { CleanedTopics } from './cleaned-topics.ts';
import { copy } from './copier.ts';
import { ageTransactionalIds } from './epoch-overflow.ts';
import { checkTransactions } from './oracle/decided-log.ts';
import { StableOffsets } from './oracle/stable-offsets.ts';
import { TransactionHistory } from './oracle/transaction-history.ts';
import { audit, everythingOf, inspect, read } from './reader.ts';
import { createStateTopic, statePartitions, stateTopic } from './state-topic.ts';
import {
  copiesTopic,
  countsTopic,
  ledgerPartitions,
  ledgerTopic,
  tableTopic,
  windowBytes,
  windowTopic,
} from './transaction-settings.ts';
import { write, type WriterOptions } from './writer.ts';

/** The first host number. It is chosen not to overlap with the IDs of the other workloads. */
const firstApplication = 1000;
const writers = 3;
const copiers = 2;
const auditors = 2;
const readers = 2;
const wholeLedger = Array.from({ length: ledgerPartitions }, (_, partition) => partition);

export class TransactionWorkload {
  readonly #cluster: SimCluster;
  readonly #random: SeededRandom;
  readonly #history: TransactionHistory;
  readonly #stableOffsets: StableOffsets;
  readonly #slots: Slot[] = [];
  readonly #writers: Slot[] = [];
  /** The readers' current consumers, by reader name. */
  readonly #consumers = new Map<string, Consumer>();
  readonly #commits = new Map<string, number>();
  readonly #meanMs: number;
  #cleanedTopics: CleanedTopics | undefined;
  #applications = firstApplication;
  #isStopped = false;
  #stopFaults: (() => void) | undefined;

  constructor(cluster: SimCluster, random: SeededRandom) {
    this.#cluster = cluster;
    this.#random = random;
    this.#history = new TransactionHistory(cluster);
    this.#stableOffsets = new StableOffsets(cluster);
    this.#meanMs = 1000 * 6 ** random.next();
    if (!this.isPresent) return;
    for (let i = 0; i < writers; i++) this.#addWriter(`writer${i}`);
    const protocol = random.next() < 0.7 ? 'consumer' : 'classic';
    const history = this.#history;
    for (let i = 0; i < copiers; i++) {
      this.#add(`copier${i}`, (application, incarnation) => {
        return copy({
          application,
          history,
          protocol,
          isStateful: cluster.settings.statefulCopiers,
          incarnation: history.onStart(`copier${i}`, incarnation, application),
        });
      });
    }
    for (let i = 0; i < auditors; i++) {
      this.#add(`auditor${i}`, (application) => {
        if (!cluster.settings.difficultHandlers) return audit(application, history, protocol);
        // One auditor never hangs, so that the group can always finish.
        return auditWithDifficulties({ cluster, application, history, protocol, mayHang: i > 0 });
      });
    }
    for (let i = 0; i < readers; i++) this.#addReader(`reader${i}`);
  }

  get isPresent(): boolean {
    return this.#cluster.settings.transactions !== 'none';
  }

  /** Starts creating the topics. The returned function reports whether they are ready. */
  createTopics(): () => boolean {
    if (!this.isPresent) return () => true;
    const { scheduler, network, settings } = this.#cluster;
    const topics = [ledgerTopic, copiesTopic, ...(settings.statefulCopiers ? [countsTopic] : [])];
    const random = this.#random.fork();
    const id = firstApplication - 1;
    const cleaned = settings.cleanedTopics ? [tableTopic, windowTopic] : [];
    const known = [...topics, ...cleaned];
    const client = new SimClient({ scheduler, network, random, id, brokers: settings.brokers, topics: known });
    let missing = 2 + cleaned.length;
    for (const topic of cleaned) {
      const segmentBytes = topic === windowTopic ? windowBytes / 2 : 20_000;
      const own = { ...settings, partitions: 1, segmentMs: 1000, segmentBytes, bulk: false };
      new Admin(client, { settings: own, topics: [topic] }).createTopics(() => missing--);
    }
    if (settings.cleanedTopics) this.#cleanedTopics = new CleanedTopics(this.#cluster, client);
    new Admin(client, { settings: { ...settings, partitions: ledgerPartitions }, topics }).createTopics(
      () => missing--,
    );
    client.spawn(async () => {
      await createStateTopic(client, [1_073_741_824, 20_000, 4000][random.below(3)] ?? 4000);
      missing--;
    });
    let isAged: (() => boolean) | undefined;
    return () => {
      if (missing > 0) return false;
      if (!settings.epochOverflow) return true;
      const ids = this.#slots.map(({ name }) => name);
      isAged ??= ageTransactionalIds({ cluster: this.#cluster, random, ids, number: this.#applications++ });
      return isAged();
    };
  }

  start(): void {
    for (const slot of this.#slots) slot.start();
    if (!this.isPresent) return;
    this.#cleanedTopics?.start();
    this.#stopFaults = injectApplicationFaults(this.#cluster, this.#random, this.#slots, this.#meanMs);
    const number = this.#applications++;
    const random = this.#random.fork();
    const inspector = new Application({ cluster: this.#cluster, random, name: 'inspector', number });
    inspector.run(
      () => inspect(inspector, this.#history),
      (error) => this.#cluster.fail(error),
    );
  }

  /** Stops injecting faults into the applications, and restarts those that have crashed. */
  endApplicationFaults(): void {
    this.#stopFaults?.();
    for (const slot of this.#slots) slot.heal();
  }

  heal(): void {
    this.endApplicationFaults();
    if (this.isPresent) this.#stableOffsets.watch();
  }

  /** Returns a function that reports whether every writer has committed a new transaction since this call. */
  progress(slots: readonly Slot[] = this.#writers): () => boolean {
    const before = new Map(this.#commits);
    return () => slots.every(({ name }) => this.#commitsOf(name) > (before.get(name) ?? 0) + 1);
  }

  /**
   * Like `progress`, while some partitions are unavailable. A transaction that includes one cannot end, and blocks its
   * writer. New writers then take the place of the blocked ones, and use only the served partitions.
   */
  progressOn(isServed: (partition: TopicPartition) => boolean): () => boolean {
    if (!this.isPresent) return () => true;
    const hasCoordinator = (name: string): boolean =>
      isServed({ topic: stateTopic, partition: coordinatorPartition(name, statePartitions) });
    const partitions = wholeLedger.filter((partition) => isServed({ topic: ledgerTopic, partition }));
    const cleaned = this.#cleanedTopics === undefined ? [] : [tableTopic, windowTopic];
    const servesAll =
      partitions.length === ledgerPartitions && cleaned.every((topic) => isServed({ topic, partition: 0 }));
    const required = [...this.#writers].flatMap((writer) => {
      if (servesAll && hasCoordinator(writer.name)) return writer;
      this.#cluster.exempt('writer of an unavailable partition');
      const name = `spare${writer.name}`;
      if (partitions.length === 0 || !hasCoordinator(name)) return [];
      const spare = this.#addWriter(name, { partitions, cleanedTopics: undefined });
      spare.start();
      return spare;
    });
    return this.progress(required);
  }

  stopProducing(): void {
    this.#isStopped = true;
  }

  /** Returns true if the writers are done, no transaction is open, and all records are read, copied and processed. */
  allQuiescent(): boolean {
    if (!this.isPresent) return true;
    return (
      this.#writers.every(({ isDone }) => isDone) && this.#stableOffsets.areAtLogEnd() && this.#unread().length === 0
    );
  }

  /** Starts the final scans of the cleaned topics. The returned function reports whether they are complete. */
  scanReplicas(): () => boolean {
    return this.#cleanedTopics?.finish() ?? (() => true);
  }

  async check(): Promise<void> {
    if (!this.isPresent) return;
    const committed = await checkTransactions(this.#cluster, this.#history);
    this.#cleanedTopics?.check((transaction) => committed.has(transaction));
  }

  describe(): string {
    if (!this.isPresent) return '';
    const slots = this.#slots.map((slot) => slot.describe()).join(', ');
    const unread = this.#unread().join(', ') || 'all records are read';
    return `transactions: ${this.#stableOffsets.describe()}; ${unread}; ${slots}`;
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
      const written = this.#history.consumedFrom(ledgerTopic, partition);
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

  #addWriter(name: string, limits?: Pick<WriterOptions, 'partitions' | 'cleanedTopics'>): Slot {
    const { transactions: kind } = this.#cluster.settings;
    const history = this.#history;
    const slot = this.#add(name, (application, incarnation) => {
      return write({
        application,
        history,
        incarnation: history.onStart(name, incarnation, application),
        isOld: kind === 'old' || (kind === 'mixed' && application.random.next() < 0.5),
        partitions: wholeLedger,
        cleanedTopics: this.#cleanedTopics,
        ...limits,
        isStopped: () => this.#isStopped,
        onCommitted: () => this.#commits.set(name, this.#commitsOf(name) + 1),
      });
    });
    this.#writers.push(slot);
    return slot;
  }

  #addReader(name: string): void {
    this.#add(name, (application) => {
      const consumer = everythingOf(application);
      this.#consumers.set(name, consumer);
      return read(consumer, this.#history);
    });
  }

  #add(name: string, program: SlotOptions['program']): Slot {
    const random = this.#random.fork();
    const slot = new Slot({ cluster: this.#cluster, random, name, program, nextNumber: () => this.#applications++ });
    this.#slots.push(slot);
    return slot;
  }
}
