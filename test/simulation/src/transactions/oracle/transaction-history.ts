/**
 * What transactional writers did and what readers of committed records are shown, held against each other at once:
 * nothing aborted or open is read, everybody is shown the same, a writer's records stay in order, and nothing is
 * committed that a process wrote after another one had its transactional id.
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

/** Where a reader is in what a partition shows: the number of records that it was given. */
export type ReaderProgress = Map<string, number>;

interface Shown {
  readonly records: ReadRecord[];
  /** The last record of each writer. */
  readonly last: Map<string, Transaction>;
  /** What was copied there already. */
  readonly sources: Set<string>;
}

/** For so long may a request be held up in the network, and by a broker that hangs. */
const longestUnderWayMs: Millis = 60_000;

export class TransactionHistory {
  readonly transactions = new Map<string, Transaction>();
  readonly #cluster: SimCluster;
  readonly #shown = new Map<string, Shown>();
  readonly #lives = new Map<string, WriterLife[]>();
  /** Records that the auditors have handled, by partition and offset. */
  readonly #audited = new Set<string>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  /** A process begins that is going to write under the name of its place. */
  onStart(place: string, life: number, process: WriterLife['process']): WriterLife {
    const { now } = this.#cluster.scheduler;
    const started = { place, life, startedAt: now, establishedAt: undefined, committedAt: -Infinity, process };
    const lives = this.#lives.get(place);
    if (lives === undefined) this.#lives.set(place, [started]);
    else lives.push(started);
    return started;
  }

  /** The coordinator has given the id to the process, now or before: it may write. */
  onBegun(life: WriterLife, number: number): Transaction {
    life.establishedAt ??= this.#cluster.scheduler.now;
    const transaction = new Transaction(life, number);
    this.transactions.set(transaction.name, transaction);
    return transaction;
  }

  /** Before it is sent. */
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

  /** A process was told that another one has its id: there has to be one, or one whose last words came late. */
  onFenced(life: WriterLife, message: string): void {
    const { place, committedAt } = life;
    // No coordinator can tell its own InitProducerId that comes late from the first word of another process.
    const { lostInitAt } = life.process;
    if (lostInitAt !== undefined && committedAt <= lostInitAt + longestUnderWayMs) return;
    const others = (this.#lives.get(place) ?? []).filter((other) => other !== life);
    const isLone = others.every(({ process }) => process.diedAt + longestUnderWayMs < committedAt);
    if (isLone) this.#fail('a lone producer is fenced', `${place}.${life.life}: ${message}`);
  }

  /** A consumer of committed records was given one. */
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
      'readers are shown different records',
      `${name}: ${value} at ${offset}, where others were given ${others}`,
    );
  }

  /** A member of the auditors has handled a record. */
  onAudited(by: string, { topic, partition, offset }: Omit<ReadRecord, 'value'>): void {
    this.#cluster.trace(`${by} has handled ${offset} of ${topic}-${partition}`);
    this.#audited.add(`${topic}-${partition} ${offset}`);
  }

  /** The group has committed this offset: every record below it was handled. */
  onAuditCommitted({ topic, partition, offset }: Omit<ReadRecord, 'value'>): void {
    const missed = this.shownIn(topic, partition).find((record) => record.offset < offset && !this.isAudited(record));
    if (missed === undefined) return;
    const detail = `${topic}-${partition}: ${offset} is committed, and the record at ${missed.offset} was not handled`;
    this.#fail('committed before it was handled', detail);
  }

  /** What readers were shown of a partition, in order. */
  shownIn(topic: string, partition: number): readonly ReadRecord[] {
    return this.#shownOf(`${topic}-${partition}`).records;
  }

  /** How many records of a partition of the ledger have their copy. */
  copiedOf(partition: number): number {
    return this.#shownOf(`${copiesTopic}-${partition}`).sources.size;
  }

  isAudited({ topic, partition, offset }: ReadRecord): boolean {
    return this.#audited.has(`${topic}-${partition} ${offset}`);
  }

  #checkNews(name: string, shown: Shown, { topic, partition, offset, value }: ReadRecord): void {
    const what = `${value} at ${offset} of ${name}`;
    const transaction = this.transactions.get(transactionOf(value));
    if (transaction?.records.get(value) !== name) this.#fail('phantom', `${what}, which nobody wrote there`);
    const { outcome, life, number } = transaction;
    if (outcome === 'open') this.#fail('an open transaction was read', what);
    if (outcome === 'aborted') this.#fail('an aborted transaction was read', what);
    if (transaction.isFenced) this.#failFenced(transaction);
    if (!this.#cluster.replication.isReplicated(topic, partition, offset)) {
      this.#fail('served before commit', `${what} is not on min.insync.replicas replicas`);
    }
    const last = shown.last.get(life.place);
    if (last !== undefined && last.life === life && last.number > number) {
      this.#fail('reordered', `${what} follows a record of ${last.name}`);
    }
    if (last !== undefined && isSuccessor(last.life, life)) this.#failFenced(transaction);
    shown.last.set(life.place, transaction);
    const source = sourceOf(value);
    if (source === undefined) return;
    if (shown.sources.has(source)) this.#fail('copied twice', `${what}: its source was copied before`);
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
    const detail = `${name} is committed, with records written after process ${successor?.life} had the id`;
    return this.#fail('a zombie committed', detail);
  }

  #fail(invariant: string, message: string): never {
    throw new Violation(invariant, message);
  }
}

/** It has asked for the id when the other one had it, and was given it. */
function isSuccessor(one: WriterLife, other: WriterLife): boolean {
  return one.establishedAt !== undefined && one.startedAt > (other.establishedAt ?? Infinity);
}
