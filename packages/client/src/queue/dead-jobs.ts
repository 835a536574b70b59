/**
 * Lists, counts and redrives a queue's dead letters.
 *
 * A single record cannot be removed from a log. A redrive therefore lists the offsets that it has copied in a second
 * topic, in the same transaction as the copies. A job is dead if its dead letter exists and is not listed there.
 *
 * All redrives of a queue use one transactional ID, and each reads the list after it has fenced the previous one. Two
 * redrives therefore never copy the same dead letter.
 */
import { randomUuid, Scheduler, type Uuid } from '@tidelog/core';
import type { Admin } from '../admin/admin.ts';
import type { AdminOptions } from '../admin/items.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Message } from '../consumer/message.ts';
import { KafkaError } from '../kafka-error.ts';
import { Producer } from '../producer/producer.ts';
import type { Transaction } from '../producer/transaction.ts';
import { json } from '../serde/serde.ts';
import { topic, type TypedTopic } from '../serde/topic.ts';
import { nextHeaders } from './core/job-headers.ts';
import { queueTopics, type QueueTopics } from './core/names.ts';
import { OffsetRanges, type OffsetRange } from './core/offset-ranges.ts';
import { parseRedriven, RemainingOffsets, type RedrivenOffsets } from './core/redriven-log.ts';
import { jobProducerOptions } from './job-forwarder.ts';
import { toleratingErrors, type QueueSpec } from './queue-setup.ts';
import { extentOf, readRanges } from './topic-ranges.ts';

/** Options for `Queue.redrive`. */
export interface RedriveOptions extends Pick<AdminOptions, 'timeoutMs' | 'signal'> {
  /**
   * The most jobs to redrive, oldest first within each partition.
   * @defaultValue No limit.
   */
  readonly max?: number | undefined;
  /**
   * The jobs to redrive, as `Queue.dead` returned them. Jobs that are no longer dead are skipped.
   * @defaultValue All dead jobs.
   */
  readonly jobs?: readonly { readonly partition: number; readonly offset: number }[] | undefined;
}

interface DeadOffsets {
  readonly topicId: Uuid;
  /** The offsets of the dead jobs, by partition number. */
  readonly partitions: readonly OffsetRanges[];
  /** True if the `redriven` topic has a record of the transaction that the caller named. */
  readonly hasCommit: boolean;
}

interface RedriveProgress {
  readonly max: number;
  count: number;
  /** The last transaction, until its outcome is known. */
  unconfirmed?: { readonly commitId: Uuid; readonly count: number } | undefined;
}

/** Each transaction copies at most this much, which bounds memory use and keeps it from holding up the workers. */
const maxTransactionJobs = 1000;
const maxTransactionBytes = 8 * 1024 * 1024;
/** A transaction writes less than 200 KB to the `redriven` topic, so a redrive cannot have written a larger batch. */
const maxRedrivenBatchBytes = 2 * 1024 * 1024;
/** The errors with which a transaction fails when another redrive has started. */
const fencingErrors: ReadonlySet<string> = new Set([
  'PRODUCER_FENCED',
  'INVALID_PRODUCER_EPOCH',
  'TRANSACTION_ABORTABLE',
  'INVALID_TXN_STATE',
  'INVALID_PRODUCER_ID_MAPPING',
  'COMMIT_UNKNOWN',
]);

export class DeadJobs {
  readonly #cluster: Cluster;
  readonly #admin: Admin;
  readonly #spec: QueueSpec;
  readonly #topics: QueueTopics;
  readonly #redriven: TypedTopic<Buffer | null, RedrivenOffsets>;

  constructor(spec: QueueSpec) {
    this.#cluster = spec.cluster;
    this.#admin = spec.admin;
    this.#spec = spec;
    this.#topics = queueTopics(spec.name);
    this.#redriven = topic(this.#topics.redriven, { value: json<RedrivenOffsets>() });
  }

  async count(options: AdminOptions): Promise<number> {
    return sizeOf(await this.#offsets(options));
  }

  async *list(options: AdminOptions): AsyncGenerator<Message, void, undefined> {
    yield* this.#read(await this.#offsets(options), options);
  }

  async redrive({ max = Infinity, jobs, ...options }: RedriveOptions): Promise<number> {
    // Select the jobs once. Otherwise a job that fails again immediately would be redriven endlessly.
    let selected = await this.#offsets(options);
    if (selected !== undefined && jobs !== undefined) {
      const offsetsOf = (partition: number) =>
        jobs.filter((job) => job.partition === partition).map((job) => job.offset);
      selected = restrict(selected, (partition) => OffsetRanges.of(offsetsOf(partition)));
    }
    if (selected === undefined || sizeOf(selected) === 0 || max === 0) return 0;
    await this.#createRedrivenTopic(options);
    const progress: RedriveProgress = { max, count: 0 };
    let deadline = this.#cluster.retryDeadline(options);
    for (;;) {
      const before = progress.count;
      try {
        await this.#copy(selected, progress, options);
        return progress.count;
      } catch (error) {
        if (!(error instanceof KafkaError && fencingErrors.has(error.code))) throw error;
        if (progress.count > before) deadline = this.#cluster.retryDeadline(options);
        deadline.recordFailure(error);
        if (!(await deadline.backOff())) throw deadline.timedOut(`Redriving queue ${this.#spec.name}`);
      }
    }
  }

  /** Copies those of the selected jobs that are still dead, until another redrive fences this one. */
  async #copy(selected: DeadOffsets, progress: RedriveProgress, options: AdminOptions): Promise<void> {
    const transactionalId = `${this.#spec.name}.redrive`;
    await using producer = new Producer(this.#cluster, { ...jobProducerOptions, transactionalId });
    // The first transaction fences earlier redrives and waits until their transactions have ended.
    await producer.transaction(() => undefined);
    const { unconfirmed } = progress;
    const current = await this.#offsets(options, { isRedrivenKnown: true, commitId: unconfirmed?.commitId });
    if (current?.topicId !== selected.topicId) return;
    if (unconfirmed !== undefined && current.hasCommit) progress.count += unconfirmed.count;
    progress.unconfirmed = undefined;
    const letters = this.#read(
      restrict(selected, (partition) => current.partitions[partition]),
      options,
    );
    for await (const chunk of chunksOf(letters, progress.max - progress.count)) {
      const ids = { commitId: randomUuid(this.#cluster.world.random), topicId: selected.topicId };
      progress.unconfirmed = { commitId: ids.commitId, count: chunk.length };
      await producer.transaction((transaction) => this.#write(transaction, chunk, ids));
      progress.unconfirmed = undefined;
      progress.count += chunk.length;
    }
    await this.#awaitMarkers(transactionalId, options);
  }

  #write(
    transaction: Transaction,
    letters: readonly Message[],
    ids: Pick<RedrivenOffsets, 'commitId' | 'topicId'>,
  ): void {
    for (const letter of letters) {
      const { key, value } = letter;
      void transaction.send(this.#topics.jobs, { key, value, headers: nextHeaders(letter, 1, undefined) });
    }
    for (const [partition, some] of Map.groupBy(letters, (letter) => letter.partition)) {
      const { ranges } = OffsetRanges.of(some.map(({ offset }) => offset));
      void transaction.send(this.#redriven, { value: { ...ids, partition, ranges }, partition: 0 });
    }
  }

  /** A commit is confirmed before its markers are written. Waits for them, so that the next count includes it. */
  async #awaitMarkers(transactionalId: string, options: AdminOptions): Promise<void> {
    const deadline = this.#cluster.retryDeadline(options);
    do {
      const described = await this.#admin.describeTransactions([transactionalId], options);
      if (described[transactionalId]?.state !== 'PrepareCommit') return;
    } while (await deadline.backOff());
  }

  async #createRedrivenTopic(options: AdminOptions): Promise<void> {
    const { redriven, dead } = this.#topics;
    if ((await extentOf(this.#admin, redriven, options)) !== undefined) return;
    const { partitions } = await this.#cluster.topicMetadata(dead, options);
    const config = { 'cleanup.policy': 'delete', 'retention.ms': -1, 'retention.bytes': -1 };
    const replicationFactor = partitions[0]?.replicas.length;
    const creating = this.#admin.createTopics({ [redriven]: { partitions: 1, replicationFactor, config } }, options);
    await toleratingErrors(['TOPIC_ALREADY_EXISTS'], creating);
  }

  /** Returns undefined if the dead-letter topic does not exist. */
  async #offsets(
    options: AdminOptions,
    { isRedrivenKnown = false, commitId }: { isRedrivenKnown?: boolean; commitId?: Uuid | undefined } = {},
  ): Promise<DeadOffsets | undefined> {
    const { dead, redriven } = this.#topics;
    const extent = await extentOf(this.#admin, dead, options);
    if (extent === undefined) return undefined;
    const remaining = extent.partitions.map((range) => new RemainingOffsets(range));
    const scheduler = Scheduler.of(this.#cluster.world);
    let hasCommit = false;
    // If the `redriven` topic is known to exist, skip the lookup. A broker with stale metadata could report the topic
    // as missing, and the redriven jobs would then appear dead again.
    const exists = isRedrivenKnown || (await extentOf(this.#admin, redriven, options)) !== undefined;
    const all: OffsetRange[] = exists ? [[0, Infinity]] : [];
    const source = { topic: redriven, partition: 0, maxDecompressedBytes: maxRedrivenBatchBytes };
    for await (const { value } of readRanges(this.#cluster, source, all, options)) {
      if (scheduler.mustYield) await scheduler.yield();
      const record = parseRedriven(value);
      if (record === undefined) continue;
      hasCommit ||= record.commitId === commitId;
      if (record.topicId === extent.topicId) remaining[record.partition]?.remove(record.ranges);
    }
    return { topicId: extent.topicId, partitions: remaining.map((offsets) => offsets.toRanges()), hasCommit };
  }

  async *#read(offsets: DeadOffsets | undefined, options: AdminOptions): AsyncGenerator<Message, void, undefined> {
    for (const [partition, { ranges }] of offsets?.partitions.entries() ?? []) {
      yield* readRanges(this.#cluster, { topic: this.#topics.dead, partition }, ranges, options);
    }
  }
}

function sizeOf(offsets: DeadOffsets | undefined): number {
  return offsets?.partitions.reduce((sum, { size }) => sum + size, 0) ?? 0;
}

function restrict(offsets: DeadOffsets, allowed: (partition: number) => OffsetRanges | undefined): DeadOffsets {
  const partitions = offsets.partitions.map((one, partition) =>
    one.intersection(allowed(partition) ?? OffsetRanges.of([])),
  );
  return { ...offsets, partitions };
}

/** Splits the first `max` letters into the contents of successive transactions. */
async function* chunksOf(letters: AsyncIterable<Message>, max: number): AsyncGenerator<Message[], void, undefined> {
  let chunk: Message[] = [];
  let bytes = 0;
  let count = 0;
  for await (const letter of letters) {
    if (count++ === max) break;
    chunk.push(letter);
    bytes += letter.value?.length ?? 0;
    if (chunk.length < maxTransactionJobs && bytes < maxTransactionBytes) continue;
    yield chunk;
    [chunk, bytes] = [[], 0];
  }
  if (chunk.length > 0) yield chunk;
}
