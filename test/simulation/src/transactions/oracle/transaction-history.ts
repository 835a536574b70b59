/**
 * Compares what transactional producers wrote with what read_committed consumers receive, as it happens. Checks that no
 * open or aborted record is read, all consumers read the same records, each producer's records stay in order, and no
 * zombie producer commits.
 */
import type { Millis } from '@tidelog/base';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';
import { copiesTopic } from '../transaction-settings.ts';
import { sourceOf, Transaction, transactionOf, type WriterIncarnation } from './transaction.ts';

export interface ReadRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly value: string;
}

/** The number of records that a consumer has received from each partition. */
export type ReaderProgress = Map<string, number>;

interface Consumed {
  readonly records: ReadRecord[];
  /** The transaction of the last record from each transactional ID. */
  readonly last: Map<string, Transaction>;
  /** The source records that have been copied to this partition. */
  readonly sources: Set<string>;
}

/** The longest time that a request can be delayed by the network and by a paused broker. */
const maxInFlightMs: Millis = 60_000;

export class TransactionHistory {
  readonly transactions = new Map<string, Transaction>();
  readonly #cluster: SimCluster;
  readonly #consumed = new Map<string, Consumed>();
  readonly #incarnations = new Map<string, WriterIncarnation[]>();
  /** The records that the auditor group has processed, keyed by partition and offset. */
  readonly #audited = new Set<string>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  /** Records the start of a process that will use the transactional ID. */
  onStart(transactionalId: string, incarnation: number, process: WriterIncarnation['process']): WriterIncarnation {
    const { now } = this.#cluster.scheduler;
    const started = {
      transactionalId,
      incarnation,
      startedAt: now,
      establishedAt: undefined,
      committedAt: -Infinity,
      process,
    };
    const incarnations = this.#incarnations.get(transactionalId);
    if (incarnations === undefined) this.#incarnations.set(transactionalId, [started]);
    else incarnations.push(started);
    return started;
  }

  /** Records the start of a transaction, which proves that the process has obtained its transactional ID. */
  onBegun(incarnation: WriterIncarnation, number: number): Transaction {
    incarnation.establishedAt ??= this.#cluster.scheduler.now;
    const transaction = new Transaction(incarnation, number);
    this.transactions.set(transaction.name, transaction);
    return transaction;
  }

  /** Adds a record to the transaction. Must be called before the record is sent. */
  onWrite(transaction: Transaction, partition: string, value: string): void {
    transaction.records.set(value, partition);
    if (this.#isFenced(transaction.incarnation)) transaction.isFenced = true;
  }

  onCommitted(transaction: Transaction): void {
    transaction.outcome = 'committed';
    transaction.incarnation.committedAt = this.#cluster.scheduler.now;
    this.#cluster.trace(`${transaction.name} is committed`);
    if (transaction.isFenced) this.#failFenced(transaction);
  }

  /** Records that the client reported the commit as definitely failed. No record of it may ever be visible. */
  onCommitFailed(transaction: Transaction, message: string): void {
    transaction.outcome = 'failed';
    this.#cluster.trace(`the commit of ${transaction.name} failed: ${message}`);
  }

  onAborted(transaction: Transaction): void {
    transaction.outcome = 'aborted';
    this.#cluster.trace(`${transaction.name} is aborted`);
  }

  /**
   * Checks that this producer was fenced for a reason. Another process with the same transactional ID must be alive, or
   * must have died so recently that one of its requests could still have been in flight.
   */
  onFenced(incarnation: WriterIncarnation, message: string): void {
    const { transactionalId, committedAt } = incarnation;
    const others = (this.#incarnations.get(transactionalId) ?? []).filter((other) => other !== incarnation);
    if (others.some(({ process }) => process.diedAt + maxInFlightMs >= committedAt)) return;
    // The coordinator cannot distinguish the producer's own delayed InitProducerId from that of a new process.
    const { lostInitAt } = incarnation.process;
    if (lostInitAt !== undefined && committedAt <= lostInitAt + maxInFlightMs) {
      return this.#cluster.exempt('delayed InitProducerId');
    }
    this.#fail('producer fenced without a successor', `${transactionalId}.${incarnation.incarnation}: ${message}`);
  }

  /** Checks a record that a read_committed consumer received. */
  onRead(progress: ReaderProgress, record: ReadRecord): void {
    const { topic, partition, offset, value } = record;
    const name = `${topic}-${partition}`;
    const consumed = this.#consumedOf(name);
    const index = progress.get(name) ?? 0;
    progress.set(name, index + 1);
    const before = consumed.records[index];
    if (before === undefined) {
      consumed.records.push(record);
      return this.#checkNewRecord(name, consumed, record);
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
    const missed = this.consumedFrom(topic, partition).find(
      (record) => record.offset < offset && !this.isAudited(record),
    );
    if (missed === undefined) return;
    const detail = `${topic}-${partition}: ${offset} is committed, but ${missed.offset} was not processed`;
    this.#fail('offset committed before processing', detail);
  }

  /** Returns the records that consumers have received from the partition, in order. */
  consumedFrom(topic: string, partition: number): readonly ReadRecord[] {
    return this.#consumedOf(`${topic}-${partition}`).records;
  }

  /** Returns the number of records of a ledger partition whose copies have been consumed. */
  copiedOf(partition: number): number {
    return this.#consumedOf(`${copiesTopic}-${partition}`).sources.size;
  }

  isAudited({ topic, partition, offset }: ReadRecord): boolean {
    return this.#audited.has(`${topic}-${partition} ${offset}`);
  }

  #checkNewRecord(name: string, consumed: Consumed, { topic, partition, offset, value }: ReadRecord): void {
    const what = `${value} at ${offset} of ${name}`;
    const transaction = this.transactions.get(transactionOf(value));
    if (transaction?.records.get(value) !== name)
      this.#fail('phantom record', `${what} was never sent to that partition`);
    const { outcome, incarnation, number } = transaction;
    if (outcome === 'open') this.#fail('open transaction read', what);
    if (outcome === 'aborted') this.#fail('aborted transaction read', what);
    if (outcome === 'failed') this.#fail('failed commit is visible', what);
    if (transaction.isFenced) this.#failFenced(transaction);
    if (!this.#cluster.replication.isReplicated(topic, partition, offset)) {
      this.#fail('served before commit', `${what} is not fully replicated`);
    }
    const last = consumed.last.get(incarnation.transactionalId);
    if (last !== undefined && last.incarnation === incarnation && last.number > number) {
      this.#fail('reordered', `${what} follows a record of ${last.name}`);
    }
    if (last !== undefined && isSuccessor(last.incarnation, incarnation)) this.#failFenced(transaction);
    consumed.last.set(incarnation.transactionalId, transaction);
    const source = sourceOf(value);
    if (source === undefined) return;
    if (consumed.sources.has(source)) this.#fail('copied twice', `${what}: its source record was already copied`);
    consumed.sources.add(source);
  }

  #isFenced(incarnation: WriterIncarnation): boolean {
    const incarnations = this.#incarnations.get(incarnation.transactionalId) ?? [];
    return incarnations.some((other) => isSuccessor(other, incarnation));
  }

  #consumedOf(name: string): Consumed {
    let consumed = this.#consumed.get(name);
    if (consumed === undefined) {
      consumed = { records: [], last: new Map(), sources: new Set() };
      this.#consumed.set(name, consumed);
    }
    return consumed;
  }

  #failFenced({ name, incarnation }: Transaction): never {
    const successor = this.#incarnations
      .get(incarnation.transactionalId)
      ?.findLast(({ establishedAt }) => establishedAt !== undefined);
    const detail = `${name} committed records written after process ${successor?.incarnation} took over the ID`;
    return this.#fail('zombie producer committed', detail);
  }

  #fail(invariant: string, message: string): never {
    throw new Violation(invariant, message);
  }
}

/**
 * Returns true if `one` certainly took over the transactional ID from `other`. This requires that `one` started after
 * `other` had obtained the ID, and that `one` has since obtained the ID too.
 */
function isSuccessor(one: WriterIncarnation, other: WriterIncarnation): boolean {
  return one.establishedAt !== undefined && one.startedAt > (other.establishedAt ?? Infinity);
}
