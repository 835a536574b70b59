/** The public consumer API. */
import { errorMessage, sleep, type Millis } from '@tidelog/base';
import { bindCallbacks } from '../async-context.ts';
import { checkAtLeast, checkOptions } from '../check-options.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { hasCode, KafkaError } from '../kafka-error.ts';
import { healthOf, type Health } from '../problem-list.ts';
import type { Producer } from '../producer/producer.ts';
import type { ConsumerGroupMetadata, OffsetToCommit } from '../producer/transaction-manager.ts';
import { checkComparableKeys, checkTypedTopic } from '../table/compacted-topic.ts';
import { defaultMaxBytes } from '../table/options.ts';
import { BatchCollector, batchOptionNames, type BatchOptions } from './handlers/batch-collector.ts';
import { BatchRun, type BatchHandler, type BatchRunOptions } from './handlers/batch-run.ts';
import { ConsumerRuntime, type CommitSource } from './consumer-runtime.ts';
import type { Assignment } from './core/assignment.ts';
import { Interrupted } from './handlers/handler-calls.ts';
import { HandlerRun, type MessageHandler, type RunOptions } from './handlers/handler-run.ts';
import { blockedPartitions, maxTransactionMs } from './health.ts';
import {
  messagesOf,
  ReceivedBatch,
  reportTo,
  type Delivery,
  type BatchOf,
  type MessageBatch,
} from './message-batch.ts';
import { MessageLoop } from './message-loop.ts';
import { ConsumerStream, type MessageStream } from './message-stream.ts';
import { sourceOf, type Message } from './message.ts';
import {
  checkConsumerOptions,
  checkPosition,
  checkTopicPartition,
  checkTopics,
  type ConsumerOptions,
  type SelectorOf,
  type StartPosition,
} from './options.ts';
import type { PartitionBuffer, RecordLease } from './partition-buffer.ts';
import { StateStores } from './transform/state-stores.ts';
import type { State } from './transform/state.ts';
import { isFeedingStream } from './stream-feeding.ts';
import {
  canRetryTransaction,
  commitIntervalMs,
  commitPositions,
  duePositions,
  reloadPositions,
  transformBatches,
  uncommittedPositions,
  type LoopDelivery,
  type StatefulHandler,
  type StatefulOptions,
  type Transform,
  type TransformHandler,
} from './transform/transform.ts';

/** How many records the message iterator takes from a partition's buffer at a time. */
const recordsAtOnce = 100;

/** A partition, and its first unprocessed offset when `transform` received a batch. */
interface BatchStart {
  readonly buffer: PartitionBuffer;
  readonly offset: number | undefined;
}

/** The consumer lag and offsets of one assigned partition. */
export interface PartitionLag {
  /** The topic name. */
  readonly topic: string;
  /** The partition number. */
  readonly partition: number;
  /** The number of records not yet processed. Undefined until the first fetch response. */
  readonly lag: number | undefined;
  /**
   * Milliseconds since the partition's last fetch response. This is normally under a second. It grows while the
   * partition is paused, its buffer is full or its broker is unreachable.
   */
  readonly ageMs: Millis;
  /** The offset of the first unprocessed record. Undefined until the starting position is known. */
  readonly processed: number | undefined;
  /** The group's committed offset, or -1 if there is none. */
  readonly committed: number;
  /**
   * The offset that `commit()` would commit. It equals `processed`, unless the application has explicitly committed a
   * higher offset since the last seek.
   */
  readonly nextCommit: number | undefined;
}

/**
 * Consumes topics, either standalone or as a member of a consumer group. Create one with `kafka.consumer()`.
 *
 * Read with one of these at a time: `for await (const message of consumer)`, {@link batches}, {@link stream},
 * {@link run}, {@link runBatches} or {@link transform}. The consumer connects and joins its group on the first read.
 *
 * Delivery is at least once: by default, an offset is committed only after its message was processed. Group heartbeats
 * run in the background, and the consumer leaves its group while a handler exceeds `processingTimeoutMs`. Retriable
 * errors are retried indefinitely; use {@link health} to observe them.
 *
 * @example
 * ```ts
 * await using consumer = kafka.consumer({ group: 'audit', topics: ['orders'] });
 * for await (const { key, value } of consumer) console.log(String(key), String(value));
 * ```
 */
export class Consumer<M extends Message<unknown, unknown> = Message> implements AsyncIterable<M>, AsyncDisposable {
  readonly #cluster: Cluster;
  readonly #runtime: ConsumerRuntime;
  readonly #onClosed: () => void;
  #isRead = false;
  /** Set while `transform` runs with state. */
  #stores: StateStores | undefined;

  /** @internal */
  constructor(cluster: Cluster, options: ConsumerOptions, onClosed: () => void) {
    checkConsumerOptions(options);
    this.#cluster = cluster;
    const assignors = options.assignors?.map((assignor) => bindCallbacks(assignor));
    const rawAssignors = options.rawAssignors?.map((assignor) => bindCallbacks(assignor));
    this.#runtime = new ConsumerRuntime(cluster, bindCallbacks(options, { assignors, rawAssignors }));
    this.#onClosed = onClosed;
    const { problems, buffers } = this.#runtime;
    problems.set('transactions', () => blockedPartitions(buffers.all, maxTransactionMs));
    problems.set('state', () => this.#stores?.problems ?? []);
  }

  /**
   * Calls the handler for each message, in order within each partition unless `orderBy` says otherwise. A message
   * counts as processed when its handler returns or its promise resolves. A message that waits for a retry delays only
   * the later ones of its partition or key.
   *
   * Resolves when the consumer is closed, the signal aborts or `stopAtEnd` is reached, after running handlers have
   * finished.
   *
   * @throws The handler's error once its retries are exhausted, unless `onFailed` or `deadLetter` is set.
   * @throws {KafkaError} `INVALID_RECORD` if a record is invalid and no callback or dead-letter topic handles it;
   *   `INVALID_ARGUMENT` if the consumer is already being read; `CLOSED` if the client was closed before the first
   *   read; `UNKNOWN_TOPIC_OR_PARTITION` for a missing topic, unless a group member can wait for it; or an error that
   *   stops the consumer, such as `TOPIC_AUTHORIZATION_FAILED`, `GROUP_AUTHORIZATION_FAILED`, `FENCED_INSTANCE_ID`,
   *   `CORRUPT_MESSAGE` or, with the `outOfRange` option, `OFFSET_OUT_OF_RANGE`.
   * @example
   * ```ts
   * await consumer.run(async ({ value }) => await save(value), { concurrency: 8, orderBy: 'key', attempts: 4 });
   * ```
   */
  async run(handler: MessageHandler<M>, options: RunOptions = {}): Promise<void> {
    await this.#readExclusively(() => new HandlerRun(this.#cluster, this.#runtime, handler, options).run());
  }

  /**
   * Calls the handler with batches of messages from one partition. A partition's batches are processed in order, one at
   * a time. Resolves under the same conditions as {@link run}.
   *
   * A retry repeats the batch's unprocessed messages. If the batch still fails and `deadLetter` or `onFailed` is set,
   * the handler receives each of those messages once more on its own, and only the failing ones are set aside.
   *
   * @throws The same errors as {@link run}.
   * @example
   * ```ts
   * await consumer.runBatches(async ({ messages }) => await insertAll(messages), { maxMessages: 1000, maxWaitMs: 200
   * });
   * ```
   */
  async runBatches(handler: BatchHandler<M>, options: BatchRunOptions = {}): Promise<void> {
    await this.#readExclusively(() => new BatchRun(this.#cluster, this.#runtime, handler, options).run());
  }

  /**
   * Iterates over messages. A message counts as processed when the loop requests the next one. If the loop exits
   * through `break` or an exception, the current message is redelivered. The loop ends when the consumer is closed or
   * `stopAtEnd` is reached.
   *
   * @throws {KafkaError} The codes listed for {@link run}. `INVALID_ARGUMENT` if a consumer that auto-commits is passed
   *   to `pipeline` or `Readable.from`, which request messages before they are processed. Use {@link stream} instead.
   */
  [Symbol.asyncIterator](): AsyncIterator<M, void, undefined> {
    this.#rejectPiping();
    const deliveries = this.#read({ maxMessages: recordsAtOnce });
    return new MessageLoop<M>(deliveries, this.#runtime, (error) => this.#onReadFailed(error));
  }

  /**
   * Iterates over batches of messages, each from one partition. A batch counts as processed when the loop requests the
   * next one. If the loop exits through `break` or an exception, the current batch is redelivered.
   *
   * @throws {KafkaError} The codes listed for {@link run}.
   * @example
   * ```ts
   * for await (const { messages } of consumer.batches({ maxMessages: 100 })) await insertAll(messages);
   * ```
   */
  async *batches(options: BatchOptions = {}): AsyncGenerator<BatchOf<M>, void, undefined> {
    this.#rejectPiping();
    const {
      slice,
      options: { onInvalid },
    } = this.#runtime;
    checkOptions('batches', options, batchOptionNames);
    for await (const delivery of this.#read(options)) {
      const { lease, call } = delivery;
      let messages: M[];
      try {
        messages = (await messagesOf(delivery, slice, reportTo(onInvalid, lease))) as M[];
      } catch (error) {
        if (error instanceof Interrupted) continue;
        this.#onReadFailed(error);
        throw error;
      }
      if (lease.isStale) continue;
      if (messages.length > 0) yield new ReceivedBatch(call, lease, messages) as MessageBatch<M> as BatchOf<M>;
      lease.markProcessed();
    }
  }

  /**
   * Returns the messages as a Node.js stream. A message counts as processed only when the application calls its `ack()`
   * or passes it to {@link commit}. If the stream is destroyed, its unacknowledged messages are redelivered.
   *
   * The stream ends when the consumer is closed or `stopAtEnd` is reached, and emits the errors listed for {@link run}.
   * It stops delivering while unacknowledged messages hold more than `maxBufferedBytes`.
   *
   * @throws {KafkaError} `INVALID_ARGUMENT` if the consumer is already being read, or `CLOSED`.
   * @example
   * ```ts
   * const write = ({ value, ack }, _, done) => save(value).then(ack).then(done, done);
   * await pipeline(consumer.stream(), new Writable({ objectMode: true, write }));
   * ```
   */
  stream(): MessageStream<M> {
    this.#take('processed');
    const onFailed = (error: unknown): void => this.#onReadFailed(error);
    return new ConsumerStream(this.#runtime, () => (this.#isRead = false), onFailed);
  }

  #rejectPiping(): void {
    const { group, commit } = this.#runtime.options;
    if (group !== undefined && commit !== 'manual' && isFeedingStream()) {
      const text =
        'Cannot pipe a consumer into a stream, because messages would be committed before they are processed';
      throw new KafkaError('INVALID_ARGUMENT', `${text}. Use consumer.stream() and call ack() on each message`);
    }
  }

  /**
   * Yields the buffered records a few at a time, each group wrapped in a `RecordLease` that tracks which of them are
   * processed. Records that are still unprocessed when the caller resumes or exits the generator are redelivered.
   */
  async *#read(options: BatchOptions, transform?: Transform<M>): AsyncGenerator<LoopDelivery, void, undefined> {
    const { buffers, handlers } = this.#runtime;
    const { signal } = options;
    const collector = new BatchCollector(this.#cluster.world, this.#runtime, options);
    this.#take(transform === undefined ? 'processed' : 'transaction');
    const decoder = this.#runtime.createDecoder(() => signal?.aborted === true);
    const stop = (): void => buffers.filled.wake();
    signal?.addEventListener('abort', stop, { once: true });
    const held: Delivery[] = [];
    const hold = (lease: RecordLease | undefined): LoopDelivery | undefined => {
      const delivery = lease && { lease, call: handlers.begin(lease), decoder, takeAnother };
      if (delivery !== undefined) held.push(delivery);
      return delivery;
    };
    const takeAnother: LoopDelivery['takeAnother'] = (isFree) => hold(collector.takeNow(isFree));
    try {
      const next = () => this.#next(collector, signal, transform);
      for (let delivery = hold(await next()); delivery; delivery = hold(await next())) {
        try {
          yield delivery;
        } finally {
          for (const { lease, call } of held.splice(0)) {
            call.end();
            lease.release();
            buffers.rewind(lease.buffer);
          }
        }
      }
    } catch (error) {
      // `transform` reports only the errors that it does not retry.
      if (transform === undefined) this.#onReadFailed(error);
      throw error;
    } finally {
      signal?.removeEventListener('abort', stop);
      collector.stop();
      this.#isRead = false;
    }
  }

  // This overload must come first. TypeScript would otherwise infer no types for a handler with three parameters.
  /**
   * Runs an exactly-once loop with key-value state for each partition. The state's changes are written to a changelog
   * topic in the batch's transaction. A newly assigned partition delivers messages once its state has been restored
   * from that topic. {@link seek}, {@link commit} and {@link subscribe} are rejected during the loop.
   *
   * @throws {KafkaError} `INVALID_ARGUMENT` unless the consumer has exactly one topic, and the changelog has the same
   *   partition count and cleanup.policy=compact; `STATE_TOO_LARGE` above `maxBytes`; `STATE_LOST` if the changelog
   *   does not match the group's offsets, either topic was truncated or recreated, or partitions were added to the
   *   input; `OFFSET_OUT_OF_RANGE` if unread input was deleted, unless `outOfRange` is `'reset'`; or an error of
   *   `transform` without state.
   * @example
   * ```ts
   * const counts = topic('counts', { key: string, value: double });
   * await consumer.transform(producer, (batch, transaction, state) => {
   *   for (const { key } of batch) state.set(key, (state.get(key) ?? 0) + 1);
   * }, { state: counts });
   * ```
   */
  transform<Key, Value, KeyInput = Key, ValueInput = Value>(
    producer: Producer,
    handler: StatefulHandler<M, State<Key, Value, KeyInput, ValueInput>>,
    options: StatefulOptions<Key, Value, KeyInput, ValueInput>,
  ): Promise<void>;
  /**
   * Runs an exactly-once consume-transform-produce loop. The handler receives one batch at a time. The batches that are
   * ready, at most one per partition, share a transaction that commits their output together with the consumed offsets.
   * After an abortable or retriable `KafkaError`, each batch is redelivered unless its transaction committed, and
   * {@link health} reports the error until it does. Resolves under the same conditions as {@link run}.
   *
   * @throws The handler's own error, after aborting the transaction.
   * @throws {KafkaError} `INVALID_ARGUMENT` if the consumer has no `group` or the producer has no `transactionalId`;
   *   `PRODUCER_FENCED` if another producer took over the transactional ID; `MESSAGE_TOO_LARGE`,
   *   `RECORD_LIST_TOO_LARGE` or an authorization error if the broker rejects the output; `COMMIT_UNKNOWN` if the
   *   call is stopped before an unconfirmed commit is resolved; `CLOSED` if closing the producer aborts a batch; or
   *   the codes listed for {@link run}.
   * @example
   * ```ts
   * const producer = kafka.producer({ transactionalId: 'invoicer-1' });
   * await consumer.transform(producer, (batch, transaction) => {
   *   for (const { key, value } of batch) transaction.send('invoices', { key, value });
   * });
   * ```
   */
  transform(producer: Producer, handler: TransformHandler<M>, options?: BatchOptions): Promise<void>;
  async transform(
    producer: Producer,
    handler: StatefulHandler<M, never>,
    options: Partial<StatefulOptions<unknown, unknown>> = {},
  ): Promise<void> {
    checkOptions('transform', options, { ...batchOptionNames, state: true, maxBytes: true });
    const { state, signal, maxBytes = defaultMaxBytes, maxWaitMs = commitIntervalMs } = options;
    checkAtLeast('maxBytes', maxBytes, 1);
    if (state !== undefined) checkTypedTopic('state', state);
    if (state !== undefined) checkComparableKeys(state, 'use a serde such as string or json() for state');
    this.#checkNotRead();
    const { group: groupId } = this.#runtime.options;
    if (groupId === undefined)
      throw new KafkaError('INVALID_ARGUMENT', 'transform() requires a consumer with the group option');
    const stores = state && new StateStores(this.#cluster, this.#runtime, { changelog: state, maxBytes });
    const common = {
      cluster: this.#cluster,
      runtime: this.#runtime,
      groupId,
      producer,
      stores,
      signal,
      failed: new WeakSet(),
    };
    this.#stores = stores;
    if (stores !== undefined) this.#runtime.onStatefulTransform();
    try {
      await this.#transform({ ...common, handler: handler as Transform<M>['handler'] }, { ...options, maxWaitMs });
    } catch (error) {
      this.#onReadFailed(error);
      throw error;
    } finally {
      stores?.close();
      this.#stores = undefined;
      this.#runtime.problems.delete('positions');
    }
  }

  async #transform(transform: Transform<M>, options: BatchOptions): Promise<void> {
    const { producer, stores } = transform;
    let isOpen = false;
    let unknownCommit: unknown;
    const wasEnded = this.#runtime.isEnded;
    for (;;) {
      let batch: BatchStart | undefined;
      // When stopping, make one last attempt to end an open transaction instead of retrying indefinitely.
      const isLast = this.#runtime.isEnded || options.signal?.aborted === true;
      try {
        // End any transaction left open by an earlier process or attempt, so that the group's offsets are stable.
        await producer
          .transaction(() => undefined)
          .catch((error: unknown) => {
            this.#runtime.problems.set('read', () => `Cannot begin a transaction: ${errorMessage(error)} (retrying)`);
            throw error;
          });
        unknownCommit = undefined;
        if (!isLast && !isOpen) {
          await stores?.open();
          // A commit of an earlier loop could otherwise overwrite the offset of a batch.
          await this.#runtime.awaitCommits();
          // Another loop may have started meanwhile. Leave its positions alone.
          this.#checkNotRead({ isOwnTransform: stores !== undefined });
          reloadPositions(transform);
          isOpen = true;
        }
        for await (const delivery of this.#read(options, transform)) {
          batch = { buffer: delivery.lease.buffer, offset: delivery.lease.buffer.committable };
          await transformBatches(transform, delivery);
          batch = undefined;
        }
        return;
      } catch (error) {
        if (error instanceof Interrupted) continue;
        // Closing the client does not wait for a `transform` that is starting, idle or about to retry.
        const isClosing = !wasEnded && this.#runtime.isEnded && this.#runtime.failure === undefined;
        if (isClosing && batch === undefined && hasCode(error, 'CLOSED')) {
          if (unknownCommit !== undefined) throw unknownCommit;
          return;
        }
        if (hasCode(error, 'COMMIT_UNKNOWN')) unknownCommit = error;
        if (isLast || hasCode(error, 'CLOSED')) throw unknownCommit ?? error;
        if (!canRetryTransaction(error)) throw error;
        if (batch !== undefined) this.#onTransformFailed(batch, error);
        this.#cluster.logger.warn(
          { err: error },
          'transaction failed; its messages will be redelivered unless it was committed',
        );
        await sleep(this.#cluster.world, this.#cluster.backoff.baseMs);
      }
    }
  }

  /**
   * Commits offsets. A call has the same meaning inside and outside a handler. Commits are sent one at a time, in call
   * order.
   *
   * - Without an argument, commits the processed offsets of all assigned partitions. A message whose handler or loop
   *   body is still running is not processed yet.
   * - With a message or a batch, first marks exactly those messages as processed. The commit never passes an
   *   unprocessed message, so it does not cover them while an earlier message of the partition is unfinished. Messages
   *   that were delivered before a seek are ignored.
   * - With a list, commits exactly those offsets.
   *
   * @throws {KafkaError} `INVALID_ARGUMENT` if the consumer has no group, an offset is invalid, a partition is not
   *   assigned, or the message or batch is a copy or comes from another consumer or an earlier assignment;
   *   `UNKNOWN_MEMBER_ID`, `ILLEGAL_GENERATION`, `STALE_MEMBER_EPOCH` or `REBALANCE_IN_PROGRESS` after a rebalance;
   *   `CLOSED` if the consumer has stopped and left processed offsets uncommitted; `GROUP_AUTHORIZATION_FAILED`; or
   *   `TIMED_OUT`.
   * @example
   * ```ts
   * for await (const message of consumer) {
   *   await save(message);
   *   await consumer.commit(message);
   * }
   * ```
   */
  async commit(
    target?: Message<unknown, unknown> | MessageBatch<Message<unknown, unknown>> | readonly OffsetToCommit[],
  ): Promise<void> {
    this.#checkStateless('commit');
    if (target === undefined) return await this.#runtime.commit();
    if (isList(target)) {
      // A message has the fields of an `OffsetToCommit`, but its offset could be past an unprocessed message.
      if (target.every((entry) => sourceOf(entry) === undefined)) return await this.#runtime.commit(target);
      throw new KafkaError('INVALID_ARGUMENT', 'Cannot commit a list of messages: pass their batch or each message');
    }
    if (this.#runtime.commitSource === 'transaction' && this.#isRead)
      throw new KafkaError('INVALID_ARGUMENT', 'Cannot commit a message during transform(): its transaction does that');
    // A copy of a batch could leave out messages, or mix those of several partitions.
    this.#runtime.markProcessed(target instanceof ReceivedBatch ? target.messages : [target as M]);
    await this.#runtime.commit();
  }

  /** @internal Like {@link commit}, but also commits partitions that are not assigned to this consumer. */
  commitAny(offsets: readonly OffsetToCommit[]): Promise<void> {
    return this.#runtime.commit(offsets, { allowUnassigned: true });
  }

  /**
   * Moves an assigned partition to an offset, to `'earliest'` or `'latest'`, or to a time. Discards its buffered
   * messages. Call it from `onAssigned` to choose a starting position. Anything but an offset is looked up in the
   * background, before the partition's next message is delivered.
   *
   * @throws {KafkaError} `INVALID_ARGUMENT` if the partition is not assigned or the position is invalid.
   * @example
   * ```ts
   * consumer.seek('orders', 0, new Date('2026-01-01'));
   * ```
   */
  seek(topic: string, partition: number, position: number | StartPosition): void {
    const { buffers, positions } = this.#runtime;
    checkTopicPartition('seek', topic, partition);
    this.#checkStateless('seek');
    const isOffset = typeof position === 'number';
    if (!isOffset) checkPosition('position', position);
    const buffer = buffers.getAssigned({ topic, partition, offset: isOffset ? position : 0 });
    positions.seek(buffer, position);
    buffer.commits.onApplicationSeek();
    buffers.onFetchable();
  }

  /**
   * Replaces the subscription, even while the consumer is being read. Resolves once the new topics have been looked up.
   * The assignment then changes as in any rebalance, so messages of removed topics can still arrive until `onRevoked`.
   *
   * @throws {KafkaError} `INVALID_ARGUMENT` if `topics` is not an array; `CLOSED`; or `UNKNOWN_TOPIC_OR_PARTITION` for
   *   a missing topic, unless a group member can wait for it. In that last case the subscription has still changed.
   * @example
   * ```ts
   * await consumer.subscribe(['orders', /^audit-/]);
   * ```
   */
  // Using `M` directly would keep this consumer from being assignable to one of a wider message type.
  async subscribe<Read extends M = M>(topics: readonly SelectorOf<Read>[]): Promise<void> {
    checkTopics(topics, { mayBeEmpty: true });
    this.#checkStateless('subscribe');
    await this.#runtime.subscribe(topics);
  }

  /**
   * Stops fetching and delivering messages from a topic, or from one partition, until {@link resume}. The consumer
   * stays in its group, and the pause persists across rebalances.
   *
   * @throws {KafkaError} `INVALID_ARGUMENT` if `topic` is not a string or `partition` is not a partition number.
   */
  pause(topic: string, partition?: number): void {
    checkTopicPartition('pause', topic, partition);
    this.#runtime.buffers.setPaused(true, topic, partition);
  }

  /** Resumes a topic, or one partition, after {@link pause}. */
  resume(topic: string, partition?: number): void {
    checkTopicPartition('resume', topic, partition);
    this.#runtime.buffers.setPaused(false, topic, partition);
  }

  /** The partitions currently assigned to this consumer. */
  get assignment(): Assignment {
    return this.#runtime.buffers.assignment;
  }

  /**
   * The member ID and epoch to pass to `Transaction.commitOffsets`, so that the coordinator can fence this member.
   * Undefined until the consumer has joined its group, and with manual assignment.
   */
  get groupMetadata(): ConsumerGroupMetadata | undefined {
    return this.#runtime.groupMetadata;
  }

  /** Returns the consumer lag of each assigned partition as of the last fetch. Sends no request. */
  lag(): PartitionLag[] {
    const now = this.#cluster.world.clock.monotonic();
    return this.#runtime.buffers.all.map((buffer) => {
      const { topic, partition, lag, committable: processed, nextCommit, fetch, commits } = buffer;
      const ageMs = now - fetch.lastResponseAt;
      return { topic: topic.name, partition, lag, ageMs, processed, committed: commits.offset, nextCommit };
    });
  }

  /**
   * @internal Returns the offsets that are processed but not committed, without visiting idle partitions. `resolved`
   * can replace the processed offset of a `<topic>-<partition>` whose handler is running.
   */
  uncommittedOffsets(resolved?: (name: string) => number | undefined): (OffsetToCommit & { committed: number })[] {
    const offsets = [...this.#runtime.buffers.uncommitted].flatMap((buffer) => {
      const { topic, partition, name, nextCommit, commits } = buffer;
      const offset = resolved?.(name) ?? nextCommit;
      if (offset === undefined || offset === commits.offset) return [];
      return { topic: topic.name, partition, offset, committed: commits.offset };
    });
    return offsets.sort((one, other) => one.partition - other.partition);
  }

  /**
   * @internal Returns a value that changes when a partition is repositioned or assigned again. Undefined if the
   * partition is not assigned.
   */
  sourceOf(topic: string, partition: number): object | undefined {
    return this.#runtime.buffers.get(topic, partition)?.source;
  }

  /** @internal Returns true if the lag is 0 in all partitions that `isRead` selects, without visiting idle ones. */
  isCaughtUp(isRead: (topic: string, partition: number) => boolean): boolean {
    for (const { topic, partition } of this.#runtime.buffers.lagging) if (isRead(topic.name, partition)) return false;
    return true;
  }

  /** @internal Names this part of the client in `Kafka.health`. */
  get description(): string {
    const { group } = this.#runtime.options;
    return group === undefined ? 'Consumer without a group' : `Consumer of group ${group}`;
  }

  /** Like `Kafka.health`, but without the client's other consumers, workers and tables. */
  health(): Health {
    return healthOf([...this.#cluster.problems.all, ...this.ownProblems]);
  }

  /** @internal The problems that do not concern the whole client. */
  get ownProblems(): string[] {
    return this.#runtime.ownProblems;
  }

  /**
   * Starts closing the consumer and returns immediately. Use it in a handler, a loop body or a rebalance listener.
   *
   * The consumer delivers no more messages, aborts the handlers' signals and waits up to `closeTimeoutMs` for the
   * handlers. A handler that returns normally has processed its message. The consumer then commits processed offsets
   * unless `commit` is `'manual'`, and leaves the group. A static member keeps its assignment until its session times
   * out.
   *
   * @example
   * ```ts
   * await consumer.run(({ value }) => (value === null ? consumer.stop() : save(value)));
   * await consumer.close(); // waits for the final commit
   * ```
   */
  stop(): void {
    this.#runtime.stop();
    void this.#runtime.closed.then(this.#onClosed);
  }

  /**
   * Calls {@link stop} and resolves when the consumer has closed. Do not await it in a handler or loop body: it waits
   * for that code, so it blocks for `closeTimeoutMs`.
   */
  async close(): Promise<void> {
    this.stop();
    await this.#runtime.closed;
  }

  /** @internal Like {@link close}, as the last step of a shutdown that began at this monotonic time. */
  finishClose(closingSince: Millis): Promise<void> {
    this.#runtime.stop(closingSince);
    return this.close();
  }

  /** Calls {@link close} at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Waits for buffered records from any one partition. Returns undefined when the consumer or the loop has ended. */
  async #next(
    collector: BatchCollector,
    signal: AbortSignal | undefined,
    transform: Transform<M> | undefined,
  ): Promise<RecordLease | undefined> {
    const { buffers, slice } = this.#runtime;
    for (;;) {
      if (slice.isOver) await slice.next();
      if (this.#runtime.failure !== undefined) throw this.#runtime.failure;
      if (this.#runtime.isEnded || signal?.aborted === true) return undefined;
      this.#stores?.update();
      if (transform !== undefined && duePositions(transform).length > 0) {
        await commitPositions(transform).catch((error: unknown) => {
          const text = `Cannot commit the consumer's positions: ${errorMessage(error)} (retrying)`;
          this.#runtime.problems.set('positions', () => text);
          throw error;
        });
        continue;
      }
      this.#runtime.problems.delete('positions');
      const lease = collector.take((buffer) => this.#stores?.isReady(buffer) ?? true);
      if (lease !== undefined) return lease;
      // A position is committed only after its partition's restore, so `stopAtEnd` waits for that.
      const awaitsRestore = transform !== undefined && uncommittedPositions(transform).length > 0;
      if (this.#runtime.isDone && !awaitsRestore) return undefined;
      await buffers.filled.wait();
    }
  }

  /** A `transform` with state also occupies the consumer between its attempts. */
  #checkNotRead({ isOwnTransform = false } = {}): void {
    if (this.#isRead || (this.#stores !== undefined && !isOwnTransform))
      throw new KafkaError(
        'INVALID_ARGUMENT',
        'The consumer is already being read: only one loop or run can be active at a time',
      );
  }

  #checkStateless(method: string): void {
    if (this.#stores === undefined) return;
    const text = `Cannot call ${method}() during transform() with state: the state would no longer match the offsets`;
    throw new KafkaError('INVALID_ARGUMENT', text);
  }

  #take(commits: CommitSource): void {
    this.#checkNotRead({ isOwnTransform: commits === 'transaction' });
    // Redeliver the messages that an earlier stream left unacknowledged.
    const { buffers, handlers } = this.#runtime;
    handlers.releaseDetached();
    for (const buffer of buffers.all) buffers.rewind(buffer);
    this.#runtime.commitSource = commits;
    this.#runtime.start();
    this.#isRead = true;
    this.#runtime.problems.delete('read');
  }

  async #readExclusively(read: () => Promise<void>): Promise<void> {
    this.#take('processed');
    try {
      await read();
    } catch (error) {
      this.#onReadFailed(error);
      throw error;
    } finally {
      this.#isRead = false;
    }
  }

  /** The consumer keeps its partitions, so that the application can commit, seek or read again. */
  #onReadFailed(error: unknown): void {
    const text = `The consumer is not being read after an error: ${errorMessage(error)}. Read again or close it`;
    if (this.#runtime.isEnded) this.#runtime.problems.delete('read');
    else this.#runtime.problems.set('read', () => text);
  }

  /** Reports the batch until its partition has advanced or is no longer assigned. */
  #onTransformFailed({ buffer, offset }: BatchStart, error: unknown): void {
    const { problems, buffers } = this.#runtime;
    const text = `Cannot transform the batch at offset ${offset} of ${buffer.name}: ${errorMessage(error)} (retrying)`;
    problems.set('transform', () => (buffers.has(buffer) && buffer.committable === offset ? text : []));
  }
}

function isList(target: object): target is readonly OffsetToCommit[] {
  return Array.isArray(target);
}
