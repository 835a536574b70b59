/** A group member with random options. Its deliveries and commits are checked against an `AssignmentModel`. */
import { cooperativeSticky, KafkaError, range, type Assignment, type Consumer, type Message } from '@tidelog/client';
import { decodeFinishedRanges } from '@tidelog/client/testing';
import { must, type Millis } from '@tidelog/base';
import { ErrorCode, OffsetCommit, OffsetFetch } from '@tidelog/protocol';
import { heartbeatMs, rebalanceTimeoutMs, sessionTimeoutMs } from '../groups/group-settings.ts';
import { oneOf } from '../random-choice.ts';
import type { Application } from '../workload/application.ts';
import { AssignmentModel, type Commit, type Delivery, type Ordering } from './assignment-model.ts';
import { partitionCounts, type ClientPartition, type ClientTopics } from './client-topics.ts';

export type RebalanceProtocol = 'consumer' | 'cooperative' | 'eager';

/** A `close` that takes longer may have timed out before it could send its commit. */
const promptCloseMs: Millis = 2000;

export class CheckedConsumer {
  readonly application: Application;
  readonly consumer: Consumer;
  readonly #topics: ClientTopics;
  /** The latest assignment of each partition. It outlasts `onRevoked`, because the final commit follows that call. */
  readonly #models = new Map<ClientPartition, AssignmentModel>();
  readonly #assigned = new Set<AssignmentModel>();
  readonly #paused = new Set<ClientPartition>();
  #isClosing = false;

  constructor(application: Application, topics: ClientTopics, protocol: RebalanceProtocol) {
    const { random } = application;
    this.application = application;
    this.#topics = topics;
    this.consumer = application.kafka.consumer({
      group: 'client',
      topics: Object.keys(partitionCounts),
      protocol: protocol === 'consumer' ? 'consumer' : 'classic',
      assignors: [protocol === 'eager' ? range : cooperativeSticky],
      sessionTimeoutMs,
      rebalanceTimeoutMs,
      heartbeatIntervalMs: heartbeatMs,
      // These two limits outlast every pause of the process, so the consumer has no reason to abandon a handler.
      processingTimeoutMs: Infinity,
      closeTimeoutMs: 60_000,
      outOfRange: 'error',
      commitIntervalMs: oneOf(random, [500, 5000]),
      partitionFetchBytes: oneOf(random, [2000, 20_000, undefined]),
      maxBufferedBytes: oneOf(random, [5000, undefined]),
      onAssigned: (assignment) => this.#onAssigned(assignment),
      onRevoked: (assignment) => this.#onRevoked(assignment),
      onLost: (assignment) => this.#onLost(assignment),
    });
    this.#watchOffsets();
  }

  get assigned(): AssignmentModel[] {
    return [...this.#assigned];
  }

  get isClosing(): boolean {
    return this.#isClosing;
  }

  /** Checks the messages of one handler call. */
  onDelivered(messages: readonly Message[], ordering: Ordering): Delivery[] {
    const first = must(messages[0]);
    const partition = this.#topics.get(first);
    const model = this.#models.get(partition);
    const detail = `received offset ${first.offset} of ${partition.history.name}`;
    if (model === undefined || !this.#assigned.has(model)) this.application.fail('delivered while unassigned', detail);
    // A pause does not stop the retries of a failed handler.
    if (this.#paused.has(partition) && !model.wasDelivered(first.offset)) {
      this.application.fail('delivered while paused', detail);
    }
    return messages.map((message, index) => model.onDelivered(message, ordering, index));
  }

  /** Compares the consumer's progress with the model. Call it at the start of an event, when the two must agree. */
  checkProgress(): void {
    for (const { nextCommit, ...partition } of this.consumer.lag()) {
      if (nextCommit !== undefined) this.#models.get(this.#topics.get(partition))?.checkNextCommit(nextCommit);
    }
  }

  /** Seeks in a random partition, but never past a record that the group has yet to process. */
  seek(): void {
    if (this.#assigned.size === 0) return;
    const { random } = this.application;
    const model = oneOf(random, this.assigned);
    const { history, firstUnprocessed } = model.partition;
    const offset = Math.max(0, firstUnprocessed - random.below(30));
    model.onSeek(offset);
    // A second seek must override the lookup that the first one has started.
    if (random.next() < 0.2) this.consumer.seek(history.topic, history.partition, 'latest');
    this.consumer.seek(history.topic, history.partition, offset === 0 ? 'earliest' : offset);
  }

  /** Pauses and later resumes a random partition or its whole topic, whether or not it is assigned. */
  async pause(): Promise<void> {
    const { random } = this.application;
    const all = [...this.#topics.partitions.values()];
    const { topic, partition } = oneOf(random, all).history;
    const only = random.next() < 0.7 ? partition : undefined;
    const affected =
      only === undefined
        ? all.filter(({ history }) => history.topic === topic)
        : [this.#topics.get({ topic, partition })];
    for (const one of affected) this.#paused.add(one);
    this.consumer.pause(topic, only);
    await this.application.sleep(2000 * random.next() ** 2);
    for (const one of affected) this.#paused.delete(one);
    this.consumer.resume(topic, only);
  }

  async commit(): Promise<void> {
    const checks = new Map(this.assigned.map((model) => [model, model.expectCommit()]));
    try {
      await this.consumer.commit();
    } catch (error) {
      if (error instanceof KafkaError) return;
      throw error;
    }
    for (const [model, check] of checks) if (this.#assigned.has(model)) check();
  }

  async close(): Promise<void> {
    if (this.#isClosing) return await this.consumer.close();
    this.#isClosing = true;
    const { assigned } = this;
    const startedAt = this.application.now;
    await this.consumer.close();
    if (this.application.now - startedAt > promptCloseMs) return this.application.exempt('slow close');
    for (const model of assigned) if (this.#models.get(model.partition) === model) model.checkFinalCommit();
  }

  #onAssigned(assignment: Assignment): void {
    for (const partition of this.#partitionsOf(assignment)) {
      if (this.assigned.some((model) => model.partition === partition)) {
        this.application.fail('assigned twice', `${partition.history.name} was neither revoked nor lost`);
      }
      const model = new AssignmentModel(this.application, partition);
      this.#models.set(partition, model);
      this.#assigned.add(model);
    }
    if (this.application.random.next() < 0.15) this.seek();
  }

  #onRevoked(assignment: Assignment): void {
    for (const model of this.#modelsOf(assignment)) {
      model.checkIdle();
      this.#assigned.delete(model);
    }
  }

  #onLost(assignment: Assignment): void {
    for (const model of this.#modelsOf(assignment)) {
      this.#assigned.delete(model);
      this.#models.delete(model.partition);
    }
  }

  #modelsOf(assignment: Assignment): AssignmentModel[] {
    return this.#partitionsOf(assignment).flatMap((partition) => this.#models.get(partition) ?? []);
  }

  #partitionsOf(assignment: Assignment): ClientPartition[] {
    return [...assignment].flatMap(([topic, indexes]) =>
      indexes.map((partition) => this.#topics.get({ topic, partition })),
    );
  }

  #watchOffsets(): void {
    this.application.intercept(OffsetFetch, async ({ send }) => {
      const response = await send();
      for (const [partition, entry] of this.#entriesOf(response.groups[0]?.topics ?? [])) {
        if (entry.errorCode !== ErrorCode.NONE) continue;
        this.#models.get(partition)?.onOffsetFetched(this.#commitOf(partition, entry, entry.metadata));
      }
      return response;
    });
    this.application.intercept(OffsetCommit, async ({ request, send }) => {
      const commits = new Map<ClientPartition, Commit>();
      for (const [partition, entry] of this.#entriesOf(request.topics)) {
        const commit = this.#commitOf(partition, entry, entry.committedMetadata);
        commits.set(partition, commit);
        this.#models.get(partition)?.onCommitSent(commit);
        this.#checkProcessed(partition, commit);
      }
      const response = await send();
      for (const [partition, { errorCode }] of this.#entriesOf(response.topics)) {
        if (errorCode === ErrorCode.NONE) this.#models.get(partition)?.onCommitted(must(commits.get(partition)));
      }
      return response;
    });
  }

  #commitOf(
    { history }: ClientPartition,
    entry: { readonly committedOffset: number; readonly committedLeaderEpoch?: number | undefined },
    metadata: string | null | undefined,
  ): Commit {
    const { committedOffset: offset, committedLeaderEpoch: leaderEpoch = -1 } = entry;
    const topicId = this.application.kafka.cluster.metadata.image.topics.get(history.topic)?.topicId;
    const unfinished = decodeFinishedRanges({ topicId, offset, leaderEpoch }, metadata ?? '');
    const covered = Array.from({ length: (unfinished.at(-1) ?? offset) - offset }, (_, index) => offset + index);
    const finished = new Set(covered);
    for (const each of unfinished) finished.delete(each);
    return { offset, finished };
  }

  #checkProcessed(partition: ClientPartition, { offset, finished }: Commit): void {
    const { firstUnprocessed, history } = partition;
    const skipped =
      offset > firstUnprocessed ? firstUnprocessed : finished.values().find((one) => !partition.isProcessed(one));
    if (skipped === undefined) return;
    const detail = `the commit of ${offset} covers ${skipped}, which no member has processed`;
    this.application.fail('offset committed before processing', `${history.name}: ${detail}`);
  }

  /** Indexes the partition entries of a request or response. */
  #entriesOf<Entry extends { readonly partitionIndex: number }>(
    topics: readonly { name?: string | undefined; topicId?: string | undefined; partitions: readonly Entry[] }[],
  ): Map<ClientPartition, Entry> {
    const entries = new Map<ClientPartition, Entry>();
    for (const { name = '', topicId = '', partitions } of topics) {
      const topic = name === '' ? this.application.kafka.cluster.metadata.image.nameOf(topicId) : name;
      if (topic === undefined) continue;
      for (const entry of partitions) entries.set(this.#topics.get({ topic, partition: entry.partitionIndex }), entry);
    }
    return entries;
  }
}
