/**
 * Compares what transactional producers wrote with what read_committed consumers receive, as it happens. Checks that no
 * open or aborted record is read, all consumers read the same records, each producer's records stay in order, and no
 * zombie producer commits.
 */
import type { Millis } from '@tidelog/core';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';
import { copiesTopic } from '../transaction-settings.ts';
import { sourceOf, Transaction, transactionOf, type WriterLife } from './transaction.ts';

export interface ReadRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly value: string;
}

/** The number of records that a consumer has received from each partition. */
export type ReaderProgress = Map<string, number>;

interface Shown {
  readonly records: ReadRecord[];
  /** The transaction of the last record from each transactional ID. */
  readonly last: Map<string, Transaction>;
  /** The source records that have been copied to this partition. */
  readonly sources: Set<string>;
}

/** The longest time that a request can be delayed by the network and by a paused broker. */
const longestUnderWayMs: Millis = 60_000;

export class TransactionHistory {
  readonly transactions = new Map<string, Transaction>();
  readonly #cluster: SimCluster;
  readonly #shown = new Map<string, Shown>();
  readonly #lives = new Map<string, WriterLife[]>();
  /** The records that the auditor group has processed, keyed by partition and offset. */
  readonly #audited = new Set<string>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  /** Records the start of a process that will use the transactional ID. */
  onStart(place: string, life: number, process: WriterLife['process']): WriterLife {
    const { now } = this.#cluster.scheduler;
    const started = { place, life, startedAt: now, establishedAt: undefined, committedAt: -Infinity, process };
    const lives = this.#lives.get(place);
    if (lives === undefined) this.#lives.set(place, [started]);
    else lives.push(started);
    return started;
  }

  /** Records the start of a transaction, which proves that the process has obtained its transactional ID. */
  onBegun(life: WriterLife, number: number): Transaction {
    life.establishedAt ??= this.#cluster.scheduler.now;
    const transaction = new Transaction(life, number);
    this.transactions.set(transaction.name, transaction);
    return transaction;
  }

  /** Adds a record to the transaction. Must be called before the record is sent. */
  onWrite(transaction: Transaction, partition: string, value: string): void {
    transaction.records.set(value, partition);
    if (this.#isFenced(transaction.life)) transaction.isFenced = true;
  }

  onCommitted(transaction: Transaction): void {
    transaction.outcome = 'committed';
    transaction.life.committedAt = this.#cluster.scheduler.now;
    this.#cluster.trace(`${transaction.name} is committed`);
    if (transaction.isFenced) this.#failFenced(transaction);
  }

  onAborted(transaction: Transaction): void {
    transaction.outcome = 'aborted';
    this.#cluster.trace(`${transaction.name} is aborted`);
  }

  /**
   * Checks that a fenced producer really has a competitor: a live process, or one whose request may have arrived late.
   */
  onFenced(life: WriterLife, message: string): void {
    const { place, committedAt } = life;
    // The coordinator cannot distinguish the producer's own delayed InitProducerId from that of a new process.
    const { lostInitAt } = life.process;
    if (lostInitAt !== undefined && committedAt <= lostInitAt + longestUnderWayMs) return;
    const others = (this.#lives.get(place) ?? []).filter((other) => other !== life);
    const isLone = others.every(({ process }) => process.diedAt + longestUnderWayMs < committedAt);
    if (isLone) this.#fail('producer fenced without a successor', `${place}.${life.life}: ${message}`);
  }

  /** Checks a record that a read_committed consumer received. */
  onRead(progress: ReaderProgress, record: ReadRecord): void {
    const { topic, partition, offset, value } = record;
    const name = `${topic}-${partition}`;
    const shown = this.#shownOf(name);
    const index = progress.get(name) ?? 0;
    progress.set(name, index + 1);
    const before = shown.records[index];
    if (before === undefined) {
      shown.records.push(record);
      return this.#checkNews(name, shown, record);
    }
    if (before.offset === offset && before.value === value) return;
    const others = `${before.value} at ${before.offset}`;
    this.#fail(
      'consumers read different records',
      `${name}: received ${value} at ${offset}, but other consumers received ${others}`,
    );
  }

  /** Records that a member of the auditor group has processed a record. */
  onAudited(by: string, { topic, partition, offset }: Omit<ReadRecord, 'value'>): void {
    this.#cluster.trace(`${by} processed offset ${offset} of ${topic}-${partition}`);
    this.#audited.add(`${topic}-${partition} ${offset}`);
  }

  /** Checks that the auditor group has processed every record below an offset that it committed. */
  onAuditCommitted({ topic, partition, offset }: Omit<ReadRecord, 'value'>): void {
    const missed = this.shownIn(topic, partition).find((record) => record.offset < offset && !this.isAudited(record));
    if (missed === undefined) return;
    const detail = `${topic}-${partition}: offset ${offset} is committed, but offset ${missed.offset} was not processed`;
    this.#fail('offset committed before processing', detail);
  }

  /** Returns the records that consumers have received from the partition, in order. */
  shownIn(topic: string, partition: number): readonly ReadRecord[] {
    return this.#shownOf(`${topic}-${partition}`).records;
  }

  /** Returns the number of records of a ledger partition whose copies have been consumed. */
  copiedOf(partition: number): number {
    return this.#shownOf(`${copiesTopic}-${partition}`).sources.size;
  }

  isAudited({ topic, partition, offset }: ReadRecord): boolean {
    return this.#audited.has(`${topic}-${partition} ${offset}`);
  }

  #checkNews(name: string, shown: Shown, { topic, partition, offset, value }: ReadRecord): void {
    const what = `${value} at ${offset} of ${name}`;
    const transaction = this.transactions.get(transactionOf(value));
    if (transaction?.records.get(value) !== name) this.#fail('phantom record', `${what} was never sent to that partition`);
    const { outcome, life, number } = transaction;
    if (outcome === 'open') this.#fail('open transaction read', what);
    if (outcome === 'aborted') this.#fail('aborted transaction read', what);
    if (transaction.isFenced) this.#failFenced(transaction);
    if (!this.#cluster.replication.isReplicated(topic, partition, offset)) {
      this.#fail('served before commit', `${what} is not fully replicated`);
    }
    const last = shown.last.get(life.place);
    if (last !== undefined && last.life === life && last.number > number) {
      this.#fail('reordered', `${what} follows a record of ${last.name}`);
    }
    if (last !== undefined && isSuccessor(last.life, life)) this.#failFenced(transaction);
    shown.last.set(life.place, transaction);
    const source = sourceOf(value);
    if (source === undefined) return;
    if (shown.sources.has(source)) this.#fail('copied twice', `${what}: its source record was already copied`);
    shown.sources.add(source);
  }

  #isFenced(life: WriterLife): boolean {
    const lives = this.#lives.get(life.place) ?? [];
    return lives.some((other) => isSuccessor(other, life));
  }

  #shownOf(name: string): Shown {
    let shown = this.#shown.get(name);
    if (shown === undefined) {
      shown = { records: [], last: new Map(), sources: new Set() };
      this.#shown.set(name, shown);
    }
    return shown;
  }

  #failFenced({ name, life }: Transaction): never {
    const successor = this.#lives.get(life.place)?.findLast(({ establishedAt }) => establishedAt !== undefined);
    const detail = `${name} committed records written after process ${successor?.life} took over the transactional ID`;
    return this.#fail('zombie producer committed', detail);
  }

  #fail(invariant: string, message: string): never {
    throw new Violation(invariant, message);
  }
}

/** Returns true if `one` started after `other` had obtained the transactional ID, and then obtained the ID itself. */
function isSuccessor(one: WriterLife, other: WriterLife): boolean {
  return one.establishedAt !== undefined && one.startedAt > (other.establishedAt ?? Infinity);
}
