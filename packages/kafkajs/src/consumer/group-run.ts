/**
 * Runs a consumer from `run` to `stop`: group membership, handlers and commits. A permanent failure causes what kafkajs
 * calls a crash: the consumer leaves the group and emits CRASH. It then restarts after a delay, unless the error is
 * non-retriable or `restartOnFailure` returns false.
 *
 *   start ─▶ joining ─▶ running ─▶ crashed ─(after a delay)─▶ joining
 *                          └─stop─▶ stopped        └─▶ stopped
 */
import { cooperativeSticky, type Consumer as ClientConsumer, type Kafka, type OffsetToCommit } from '@tidelog/client';
import { partitionIn } from '../check.ts';
import { KafkaJSNumberOfRetriesExceeded } from '../errors.ts';
import type { Events } from '../events.ts';
import type { Logger } from '../logger.ts';
import type { Offsets } from '../producer/transaction.ts';
import { retryOf, type RetryOptions } from '../settings.ts';
import { toKafkaJSError, withKafkaJSErrors } from '../translate-error.ts';
import { assignorsOf, PartitionAssigners } from './assigners.ts';
import { BatchWork } from './batch-work.ts';
import { kafkaBatch } from './batch.ts';
import { Commits } from './commits.ts';
import type { ConsumerConfig, ConsumerRunConfig } from './consumer-config.ts';
import type { ConsumerPayloads } from './consumer-events.ts';
import type { PausedPartitions } from './paused-partitions.ts';
import type { Subscriptions } from './subscriptions.ts';

export interface GroupRunOptions {
  readonly connect: () => Promise<Kafka>;
  readonly config: ConsumerConfig;
  readonly run: ConsumerRunConfig;
  readonly retry: RetryOptions | undefined;
  readonly subscriptions: Subscriptions;
  readonly paused: PausedPartitions;
  readonly events: Events<ConsumerPayloads>;
  readonly logger: Logger;
  /** Called after a crash if the consumer will not restart. */
  readonly onTerminated: () => Promise<void>;
}

export class GroupRun {
  readonly #options: GroupRunOptions;
  readonly #stopping = new AbortController();
  readonly #seeks = new Map<string, number>();
  /**
   * The number of seeks per partition. A seek that has to look up its offset uses the count to detect that a later seek
   * has superseded it.
   */
  readonly #seekCounts = new Map<string, number>();
  #consumer: ClientConsumer | undefined;
  #commits: Commits | undefined;
  #joined = Promise.withResolvers<void>();
  #restart: NodeJS.Timeout | undefined;

  constructor(options: GroupRunOptions) {
    this.#options = options;
  }

  /** Called when the member has received its assignment. */
  onJoined(): void {
    // Resolve in the next event loop iteration, because the underlying client has not applied the assignment yet.
    setImmediate(this.#joined.resolve);
  }

  /** Starts the consumer. Resolves when the member has its assignment or has crashed. */
  async start(): Promise<void> {
    try {
      const kafka = await this.#options.connect();
      if (!this.#stopping.signal.aborted) await this.#join(kafka);
    } catch (error) {
      await this.#crash(toKafkaJSError(error) as Error);
    }
  }

  async #join(kafka: Kafka): Promise<void> {
    this.#joined = Promise.withResolvers();
    const { run, retry, logger } = this.#options;
    const consumer = this.#open(kafka);
    const commits = new Commits(consumer, run);
    this.#consumer = consumer;
    this.#commits = commits;
    const host = {
      logger,
      retry,
      eachMessage: run.eachMessage,
      eachBatch: run.eachBatch,
      eachBatchAutoResolve: run.eachBatchAutoResolve ?? true,
      stopping: this.#stopping.signal,
      isPaused: (topic: string, partition: number) => this.#options.paused.has(topic, partition),
      pause: (topic: string, partition: number) => this.#pause(topic, partition),
      resolved: (count: number) => commits.resolved(count),
      failed: () => commits.soon(),
      commit: (offsets?: Offsets) => (offsets === undefined ? commits.ifNecessary() : this.commit(offsets)),
      uncommittedOffsets: () => commits.uncommitted(),
    };
    const { partitionsConsumedConcurrently: concurrency, eachBatch } = run;
    const maxMessages = eachBatch === undefined ? undefined : Infinity;
    consumer
      .runBatches((batch) => this.#watched(batch, () => new BatchWork(host, batch).run()), { concurrency, maxMessages })
      .catch((error: unknown) => this.#crash(toKafkaJSError(error) as Error))
      .finally(this.#joined.resolve);
    await this.#joined.promise;
  }

  async stop(): Promise<void> {
    clearTimeout(this.#restart);
    this.#stopping.abort();
    await withKafkaJSErrors(() => this.#consumer?.close());
  }

  /** Seeks a partition. If it is not assigned yet, the seek applies once it is. */
  async seek(topic: string, partition: number, offset: number): Promise<void> {
    const key = `${partition} ${topic}`;
    const count = (this.#seekCounts.get(key) ?? 0) + 1;
    this.#seekCounts.set(key, count);
    if (offset >= 0) return this.#seek(topic, partition, offset);
    const { admin } = await this.#options.connect();
    this.#consumer?.pause(topic, partition);
    try {
      // Look up only this partition, because the others may have no leader.
      const specs = { [topic]: { [partition]: offset === -2 ? 'earliest' : 'latest' } } as const;
      const readCommitted = this.#options.config.readUncommitted !== true;
      const found = (await admin.listOffsets(specs, { readCommitted }))[topic]?.[partition] ?? 0;
      if (this.#seekCounts.get(key) === count) this.#seek(topic, partition, found);
    } finally {
      this.applyPauses();
    }
  }

  /** Commits the given offsets, even if they are lower than the current ones. */
  async commit({ topics }: Offsets): Promise<void> {
    const offsets = topics.flatMap(({ topic, partitions }) => {
      return partitions.map(({ partition, offset, metadata }): OffsetToCommit => {
        return { topic, partition: partitionIn(partition), offset: Number(offset), metadata: metadata ?? undefined };
      });
    });
    await withKafkaJSErrors(() => this.#consumer?.commit(offsets));
  }

  /** The assigned partitions and their pause state. */
  get partitions(): { topic: string; partition: number; isPaused: boolean }[] {
    const { paused } = this.#options;
    return Array.from(this.#consumer?.assignment ?? [], ([topic, partitions]) => {
      return partitions.map((partition) => ({ topic, partition, isPaused: paused.has(topic, partition) }));
    }).flat();
  }

  partitionsOf(topic: string): readonly number[] {
    return this.#consumer?.assignment.get(topic) ?? [];
  }

  /** Applies the application's pause state to the underlying consumer. */
  applyPauses(): void {
    const { names, hasPatterns } = this.#options.subscriptions;
    for (const { topic, partition, isPaused } of this.partitions) {
      // Also pause the partitions of topics that this member does not subscribe to. It can be assigned such partitions,
      // because a kafkajs group leader assigns its own topics to every member.
      if (isPaused || !(hasPatterns || names.includes(topic))) this.#consumer?.pause(topic, partition);
      else this.#consumer?.resume(topic, partition);
    }
  }

  #open(kafka: Kafka): ClientConsumer {
    const { config, run, logger, subscriptions } = this.#options;
    const { groupId, partitionAssigners = [PartitionAssigners.roundRobin] } = config;
    return kafka.consumer({
      group: groupId,
      topics: subscriptions.topics,
      from: subscriptions.from,
      protocol: config.groupProtocol === 'consumer' ? 'consumer' : 'classic',
      instanceId: config.groupInstanceId,
      assignors:
        config.groupProtocol === 'cooperative'
          ? [cooperativeSticky]
          : assignorsOf({ kafka, groupId, logger, partitionAssigners }),
      isolation: config.readUncommitted === true ? 'read_uncommitted' : 'read_committed',
      commit: run.autoCommit === false ? 'manual' : 'processed',
      sessionTimeoutMs: config.sessionTimeout ?? 30_000,
      rebalanceTimeoutMs: config.rebalanceTimeout ?? 60_000,
      heartbeatIntervalMs: config.heartbeatInterval,
      rack: config.rackId || undefined,
      minFetchBytes: config.minBytes,
      maxFetchWaitMs: config.maxWaitTimeInMs,
      partitionFetchBytes: config.maxBytesPerPartition,
      onAssigned: () => this.#onAssigned(),
    });
  }

  #onAssigned(): void {
    for (const { topic, partition } of this.partitions) {
      const offset = this.#seeks.get(`${partition} ${topic}`);
      if (offset !== undefined) this.#seek(topic, partition, offset);
    }
    this.applyPauses();
  }

  #seek(topic: string, partition: number, offset: number): void {
    const isHere = this.partitionsOf(topic).includes(partition);
    this.#seeks.delete(`${partition} ${topic}`);
    if (isHere) this.#consumer?.seek(topic, partition, offset);
    else this.#seeks.set(`${partition} ${topic}`, offset);
  }

  #pause(topic: string, partition: number): () => void {
    const { paused } = this.#options;
    const one = { topic, partitions: [partition] };
    paused.pause(one);
    this.applyPauses();
    return () => {
      paused.resume(one, this.partitionsOf(topic));
      this.applyPauses();
    };
  }

  async #watched(batch: Parameters<typeof kafkaBatch>[0], run: () => Promise<void>): Promise<void> {
    const { events } = this.#options;
    const isWatched = events.has('consumer.start_batch_process') || events.has('consumer.end_batch_process');
    if (!isWatched) await run();
    else {
      const { topic, partition, highWatermark, messages, ...about } = kafkaBatch(batch);
      const payload = {
        topic,
        partition,
        highWatermark,
        batchSize: messages.length,
        offsetLag: about.offsetLag(),
        offsetLagLow: about.offsetLagLow(),
        firstOffset: about.firstOffset() ?? '',
        lastOffset: about.lastOffset(),
      };
      const startedAt = Date.now();
      events.emit('consumer.start_batch_process', payload);
      await run();
      events.emit('consumer.end_batch_process', { ...payload, duration: Date.now() - startedAt });
    }
    this.#commits?.soon();
  }

  async #crash(reason: Error): Promise<void> {
    const { config, events, logger, onTerminated } = this.#options;
    const { groupId } = config;
    logger.error(`Crash: ${reason.name}: ${reason.message}`, { groupId, stack: reason.stack });
    await this.#consumer?.close().catch(() => undefined);
    if (this.#stopping.signal.aborted) return;
    const restart = isRestartable(reason) && (await this.#wantsRestart(reason));
    if (!restart) await onTerminated();
    events.emit('consumer.crash', { error: reason, groupId, restart });
    if (!restart || this.#stopping.signal.aborted) return;
    const { retryTime = 0 } = reason as Partial<KafkaJSNumberOfRetriesExceeded>;
    const pauseMs = retryTime || retryOf(this.#options.retry).initialRetryTime;
    logger.error(`Restarting the consumer in ${pauseMs}ms`, { groupId });
    this.#restart = setTimeout(() => void this.start(), pauseMs);
  }

  async #wantsRestart(error: Error): Promise<boolean> {
    const { retry, logger } = this.#options;
    try {
      return (await retry?.restartOnFailure?.(error)) ?? true;
    } catch (thrown) {
      logger.error('restartOnFailure threw an error; restarting the consumer', { error: String(thrown) });
      return true;
    }
  }
}

function isRestartable(error: Error): boolean {
  if (error instanceof KafkaJSNumberOfRetriesExceeded) return true;
  let first: Error = error;
  while (first.cause instanceof Error) first = first.cause;
  return (first as { readonly retriable?: boolean }).retriable === true;
}
