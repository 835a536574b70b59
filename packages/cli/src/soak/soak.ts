/**
 * The workload of `tidelog debug soak`. It writes numbered records to two topics, one of them with transactions, and
 * checks them twice: as a consumer group receives them, and by reading the topics again at the end.
 *
 *   write and read until the stop signal ─▶ write an end record to each partition ─▶ read up to it ─▶ reread up to it
 *
 * The end records show that a consumer has read everything. End offsets cannot, because a transaction's markers are
 * written after its commit has succeeded.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { must, toError, type Millis } from '@tidelog/base';
import type { Kafka, Message, MessageBatch, Producer } from '@tidelog/client';
import { PauseTracker, type PauseTotals } from './core/pause-tracker.ts';
import { ReadAudit, sumOf, type AuditCounts, type Violation } from './core/read-audit.ts';
import { SendLedger, type Outcome } from './core/send-ledger.ts';

export type Activity = 'writes' | 'transactions' | 'reads';
export type Check = 'group' | 'reread';

export type SoakEvent =
  | { readonly event: 'pause'; readonly activity: Activity; readonly start: Date; readonly durationMs: Millis }
  | ({ readonly event: 'violation'; readonly check: Check; readonly partition: string } & Violation)
  | { readonly event: 'error'; readonly activity: Activity; readonly message: string };

export interface SoakTotals {
  readonly acknowledged: number;
  /** `unchecked` counts the acknowledged records that a check has neither read nor found to be lost. */
  readonly checks: Readonly<Record<Check, AuditCounts & { readonly unchecked: number }>>;
  readonly pauses: Readonly<Record<Activity, PauseTotals>>;
}

export interface SoakOptions {
  /** The name of the group and the transactional ID, and the prefix of the topics. */
  readonly name: string;
  /** The `retention.bytes` of the topics. */
  readonly retentionBytes: number;
  readonly onEvent: (event: SoakEvent) => void;
}

interface Partition {
  readonly topic: string;
  readonly partition: number;
  readonly ledger: SendLedger;
  readonly audits: Readonly<Record<Check, ReadAudit>>;
}

interface NumberedRecord {
  readonly target: Partition;
  readonly number: number;
}

export const partitionsPerTopic = 6;
const recordsPerSend = 5;
const sendIntervalMs: Millis = 100;
const retryDelayMs: Millis = 1000;
const transactionsPerAbort = 5;
const valueLength = 32;
/** The most that a record takes in a log, with its share of the batch header and the transaction marker. */
const maxStoredBytes = 100;
const endValue = 'end';

export class Soak {
  readonly topics: readonly [plain: string, transactional: string];
  readonly #kafka: Kafka;
  readonly #options: SoakOptions;
  readonly #partitions: readonly Partition[];
  readonly #pauses: Readonly<Record<Activity, PauseTracker>>;
  readonly #lastErrors = new Map<Activity, string>();

  constructor(kafka: Kafka, options: SoakOptions) {
    this.#kafka = kafka;
    this.#options = options;
    this.topics = topicsOf(options.name);
    this.#partitions = this.topics.flatMap((topic) =>
      Array.from({ length: partitionsPerTopic }, (_, partition) => this.#newPartition(topic, partition)),
    );
    const now = performance.now();
    this.#pauses = {
      writes: new PauseTracker(partitionsPerTopic, now),
      transactions: new PauseTracker(1, now),
      reads: new PauseTracker(this.#partitions.length, now),
    };
  }

  get totals(): SoakTotals {
    const acknowledged = this.#partitions.reduce((sum, { ledger }) => sum + ledger.acknowledged, 0);
    const countsOf = (check: Check): SoakTotals['checks'][Check] => {
      const counts = sumOf(this.#partitions.map(({ audits }) => audits[check]));
      return { ...counts, unchecked: Math.max(0, acknowledged - counts.checked - counts.lost) };
    };
    const { writes, transactions, reads } = this.#pauses;
    return {
      acknowledged,
      checks: { group: countsOf('group'), reread: countsOf('reread') },
      pauses: { writes: writes.totals, transactions: transactions.totals, reads: reads.totals },
    };
  }

  /** Returns the duration of the longest current pause, or 0. */
  pausedMs(): Millis {
    return Math.max(...Object.values(this.#pauses).map((pauses) => pauses.pausedMs(performance.now())));
  }

  /**
   * Writes until `stop` aborts, and then completes both checks unless `abandon` aborts. It retries after any error.
   * Resolves to true if no writer was failing at the stop, and both checks have read every partition to its end.
   */
  async run({ stop, abandon }: { readonly stop: AbortSignal; readonly abandon: AbortSignal }): Promise<boolean> {
    const [plain, transactional] = this.topics.map((name) => this.#partitions.filter(({ topic }) => topic === name));
    const plainWriters = must(plain).map((target) => this.#writePlain(target, stop));
    const writers = Promise.all([
      this.#finish('writes', plainWriters),
      this.#finish('transactions', [this.#writeTransactions(must(transactional), stop)]),
    ]);
    await Promise.all([
      writers.then(() => this.#writeEnds(abandon)),
      this.#finish('reads', [this.#read('group', abandon)]),
      this.#trackIdleReads(stop),
    ]);
    await this.#read('reread', abandon);
    const hasReadAll = this.#partitions.every(({ audits }) => audits.reread.counts.checked > 0);
    return (await writers).every(Boolean) && hasReadAll && !abandon.aborted;
  }

  /** Waits for the tasks of an activity, and reports a pause that is still open. Resolves to true if all succeeded. */
  async #finish(activity: Activity, tasks: readonly Promise<boolean>[]): Promise<boolean> {
    const outcomes = await Promise.all(tasks);
    this.#reportPause(activity, this.#pauses[activity].onEnd(performance.now()));
    return outcomes.every(Boolean);
  }

  #newPartition(topic: string, partition: number): Partition {
    const { retentionBytes, onEvent } = this.#options;
    const ledger = new SendLedger();
    const auditOf = (check: Check): ReadAudit =>
      new ReadAudit(ledger, {
        retainedRecords: retentionBytes < 0 ? Infinity : Math.floor(retentionBytes / maxStoredBytes),
        onViolation: (found) => onEvent({ event: 'violation', check, partition: `${topic}-${partition}`, ...found }),
      });
    return { topic, partition, ledger, audits: { group: auditOf('group'), reread: auditOf('reread') } };
  }

  /** Each partition has its own producer, so that an outage of one does not stop the writes to the others. */
  #writePlain(target: Partition, stop: AbortSignal): Promise<boolean> {
    return this.#write('writes', stop, async () => {
      await using producer = this.#kafka.producer();
      do {
        const records = nextRecords([target]);
        let outcome: Outcome = 'unknown';
        try {
          await producer.send(target.topic, records.map(messageOf));
          outcome = 'acknowledged';
        } finally {
          settle(records, outcome);
        }
        this.#onProgress('writes', target.partition);
        await sleep(sendIntervalMs);
      } while (!stop.aborted);
      this.#pauses.writes.onFinished(target.partition);
    });
  }

  #writeTransactions(targets: readonly Partition[], stop: AbortSignal): Promise<boolean> {
    return this.#write('transactions', stop, async () => {
      await using producer = this.#kafka.producer({ transactionalId: this.#options.name });
      for (let count = 1; count === 1 || !stop.aborted; count++) {
        const end = count % transactionsPerAbort === 0 ? 'abort' : 'commit';
        await transact(producer, nextRecords(targets), end);
        this.#onProgress('transactions', 0);
        await sleep(sendIntervalMs);
      }
      this.#pauses.transactions.onFinished(0);
    });
  }

  #writeEnds(abandon: AbortSignal): Promise<boolean> {
    return this.#retry('writes', abandon, async () => {
      await using producer = this.#kafka.producer();
      await Promise.all(
        this.#partitions.map(({ topic, partition }) => producer.send(topic, { partition, value: endValue })),
      );
    });
  }

  /** Reads until the end record of every partition. A new consumer can repeat records, which the audits ignore. */
  #read(check: Check, abandon: AbortSignal): Promise<boolean> {
    const unfinished = new Set(this.#partitions);
    return this.#retry('reads', abandon, async () => {
      const group = check === 'group' ? this.#options.name : undefined;
      await using consumer = this.#kafka.consumer({ group, topics: [...this.topics], from: 'earliest' });
      const onBatch = async (batch: MessageBatch<Message>): Promise<void> => {
        const index = this.topics.indexOf(batch.topic) * partitionsPerTopic + batch.partition;
        const source = must(this.#partitions[index]);
        if (await this.#audit(check, source, batch)) unfinished.delete(source);
        if (check === 'group') this.#onProgress('reads', index);
        if (!unfinished.has(source)) this.#pauses.reads.onFinished(index);
        if (unfinished.size === 0) consumer.stop();
      };
      await consumer.runBatches(onBatch, { signal: abandon });
    });
  }

  /** Resolves to true if the batch has the end record. */
  async #audit(check: Check, source: Partition, { messages }: MessageBatch<Message>): Promise<boolean> {
    const { topic, partition, ledger } = source;
    const audit = source.audits[check];
    if (audit.isBeyondRetention) {
      const starts = await this.#kafka.admin.listOffsets({ [topic]: { [partition]: 'earliest' } });
      const firstNumber = numberOf(String(messages[0]?.value), partition) ?? ledger.sent;
      audit.onLogStart(must(starts[topic]?.[partition]), firstNumber);
    }
    let hasEnded = false;
    for (const { value, offset } of messages) {
      const text = String(value);
      if (text === endValue) audit.onEnd(ledger.sent);
      else audit.onRead({ number: numberOf(text, partition), offset });
      hasEnded ||= text === endValue;
    }
    return hasEnded;
  }

  /** A consumer that has nothing to read is not paused. */
  async #trackIdleReads(stop: AbortSignal): Promise<void> {
    while (!stop.aborted || this.#partitions.some(({ ledger }) => ledger.settled < ledger.sent)) {
      for (const [index, { audits }] of this.#partitions.entries()) {
        if (audits.group.isCaughtUp) this.#onProgress('reads', index);
      }
      await sleep(sendIntervalMs);
    }
  }

  #onProgress(activity: Activity, stream: number): void {
    this.#reportPause(activity, this.#pauses[activity].onProgress(stream, performance.now()));
  }

  #reportPause(activity: Activity, durationMs: Millis): void {
    if (durationMs === 0) return;
    this.#lastErrors.delete(activity);
    this.#options.onEvent({ event: 'pause', activity, start: new Date(Date.now() - durationMs), durationMs });
  }

  /**
   * Runs a writer until the stop. A writer that was failing gets a last attempt, which also aborts its open
   * transaction. Resolves to false if that fails too.
   */
  async #write(activity: Activity, stop: AbortSignal, writer: () => Promise<void>): Promise<boolean> {
    return (await this.#retry(activity, stop, writer)) || (await this.#attempt(activity, writer));
  }

  /** Repeats a task until it succeeds, or resolves to false if the signal aborts first. */
  async #retry(activity: Activity, signal: AbortSignal, task: () => Promise<void>): Promise<boolean> {
    while (!signal.aborted) {
      if (await this.#attempt(activity, task)) return true;
      await sleep(retryDelayMs);
    }
    return false;
  }

  /** Resolves to false if the task fails. An error is reported once while it persists. */
  async #attempt(activity: Activity, task: () => Promise<void>): Promise<boolean> {
    try {
      await task();
      return true;
    } catch (error) {
      // If closing the client fails too, `suppressed` is the original error.
      const { message } = toError((error as Partial<SuppressedError>).suppressed ?? error);
      // A number, such as a producer epoch, can change with each retry.
      const pattern = message.replaceAll(/\d+/g, '0');
      if (this.#lastErrors.get(activity) !== pattern) this.#options.onEvent({ event: 'error', activity, message });
      this.#lastErrors.set(activity, pattern);
      return false;
    }
  }
}

export function topicsOf(name: string): [plain: string, transactional: string] {
  return [`${name}-plain`, `${name}-transactional`];
}

/** Writes the records before it ends the transaction, so that an abort has something to hide. */
async function transact(
  producer: Producer,
  records: readonly NumberedRecord[],
  end: 'commit' | 'abort',
): Promise<void> {
  const plannedAbort = new Error('a planned abort');
  let outcome: Outcome = 'aborted';
  try {
    await producer.transaction(async (transaction) => {
      await transaction.send(must(records[0]).target.topic, records.map(messageOf));
      if (end === 'abort') throw plannedAbort;
      outcome = 'unknown';
    });
    outcome = 'acknowledged';
  } catch (error) {
    if (error !== plannedAbort) throw error;
  } finally {
    settle(records, outcome);
  }
}

function nextRecords(targets: readonly Partition[]): NumberedRecord[] {
  return targets.flatMap((target) =>
    Array.from({ length: recordsPerSend }, () => ({ target, number: target.ledger.next() })),
  );
}

function settle(records: readonly NumberedRecord[], outcome: Outcome): void {
  for (const { target, number } of records) target.ledger.settle(number, outcome);
}

function messageOf({ target: { partition }, number }: NumberedRecord): { partition: number; value: string } {
  return { partition, value: valueOf(number, partition) };
}

function valueOf(number: number, partition: number): string {
  return `${number} in partition ${partition}`.padEnd(valueLength, '.');
}

function numberOf(value: string, partition: number): number | undefined {
  const number = Number.parseInt(value, 10);
  return number >= 0 && value === valueOf(number, partition) ? number : undefined;
}
