/** The public share consumer API (KIP-932). */
import { RateLimitedLog, type Millis, type Timer } from '@tidelog/base';
import { bindCallbacks } from '../async-context.ts';
import { checkInteger, checkOptions } from '../check-options.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { emptyAssignment, type Assignment } from '../consumer/core/assignment.ts';
import { defaultMaxFetchWaitMs } from '../consumer/fetcher.ts';
import { Interrupted } from '../consumer/handlers/handler-calls.ts';
import { bytesOf, recordSourceOf, type Message, type RecordSource } from '../consumer/message.ts';
import { RecordDecoder } from '../consumer/record-decoder.ts';
import { isFeedingStream } from '../consumer/stream-feeding.ts';
import { Subscription } from '../consumer/subscription.ts';
import { TimeSlice } from '../consumer/handlers/time-slice.ts';
import { Wakeup } from '../consumer/wakeup.ts';
import { defaultCloseTimeoutMs } from '../consumer/options.ts';
import { isCausedByClose, KafkaError } from '../kafka-error.ts';
import { notify } from '../notify.ts';
import { healthOf, ProblemList, type Health } from '../problem-list.ts';
import { traceMessage } from '../telemetry/tracing.ts';
import type { PartitionLocks } from './core/partition-locks.ts';
import { checkShareConsumerOptions, type ShareConsumerOptions, type ShareRunOptions } from './options.ts';
import { ShareMember } from './share-member.ts';
import { AcquiredMessage, type Delivery, type ShareMessage } from './share-message.ts';

const defaultMaxMessages = 100;

/**
 * Consumes topics as a member of a share group. Create one with `kafka.shareConsumer()`. Any number of members can read
 * the same partition, and each record is locked for one member at a time and acknowledged on its own.
 *
 * Read with either `for await (const message of consumer)` or {@link run}. The consumer joins its group on the first
 * read. Delivery is at least once and unordered. Retriable errors are retried indefinitely; see {@link health}.
 *
 * A new group starts at the end of each partition unless its share.auto.offset.reset is set.
 *
 * @example
 * ```ts
 * await using consumer = kafka.shareConsumer({ group: 'mailer', topics: ['emails'] });
 * await consumer.run(async ({ value }) => await send(value), { concurrency: 20 });
 * ```
 */
export class ShareConsumer<M extends ShareMessage<unknown, unknown> = ShareMessage>
  implements AsyncIterable<M>, AsyncDisposable
{
  readonly #cluster: Cluster;
  readonly #options: ShareConsumerOptions;
  readonly #onClosed: () => void;
  readonly #subscription: Subscription;
  readonly #sources = new WeakMap<PartitionLocks, RecordSource>();
  readonly #decoder: RecordDecoder<Delivery>;
  readonly #problems: ProblemList;
  readonly #log: RateLimitedLog;
  readonly #slice: TimeSlice;
  /** Wakes the reader when records arrive, a handler finishes or the consumer closes. */
  readonly #changed = new Wakeup();
  /** The acquired records that the application has not received yet. */
  readonly #buffer: Delivery[] = [];
  /** The records that wait for an asynchronous deserializer. */
  readonly #decoding = new Set<Delivery>();
  /** Resolves when `close` no longer waits for handlers. */
  readonly #drained = Promise.withResolvers<void>();
  #member: ShareMember | undefined;
  /** The active `for await` loop or `run` call. */
  #reader: { capacity: number } | undefined;
  /** The records whose handlers or loop bodies are running. */
  readonly #running = new Set<Delivery>();
  #failure: { readonly error: unknown } | undefined;
  #closing: Promise<void> | undefined;

  /** @internal */
  constructor(cluster: Cluster, options: ShareConsumerOptions, onClosed: () => void = () => undefined) {
    checkShareConsumerOptions(options);
    this.#cluster = cluster;
    this.#options = bindCallbacks(options);
    this.#onClosed = onClosed;
    this.#subscription = new Subscription(options.topics);
    this.#decoder = new RecordDecoder(cluster, {
      isWanted: ({ lock, channel }) => this.#closing === undefined && channel.holds(lock),
      onDelayed: (deliveries) => this.#keepLocked(deliveries),
    });
    this.#problems = new ProblemList(cluster);
    this.#problems.set('decoder', () => this.#decoder.problems);
    this.#log = new RateLimitedLog(cluster.world, cluster.logger);
    this.#slice = new TimeSlice(cluster.world);
  }

  /**
   * Calls the handler for each message, in no particular order. If the handler throws, the consumer logs the error,
   * releases the message and continues. Resolves when the consumer has closed.
   *
   * @throws {KafkaError} `INVALID_ARGUMENT` if the consumer is already being read, or an error that closes the
   *   consumer: `UNSUPPORTED_VERSION` if the cluster has no share groups, `GROUP_ID_NOT_FOUND` if the group is of
   *   another type, `GROUP_MAX_SIZE_REACHED`, `GROUP_AUTHORIZATION_FAILED`, `TOPIC_AUTHORIZATION_FAILED`, `CLOSED` if
   *   the client or a handler's producer was closed first, `UNSUPPORTED_COMPRESSION_TYPE` if the runtime lacks a
   *   batch's codec, or `INVALID_RECORD` if a record is invalid and `onInvalid` is not set.
   */
  async run(handler: (message: M) => unknown, options: ShareRunOptions = {}): Promise<void> {
    checkOptions('run', options, { concurrency: true });
    checkInteger('concurrency', options.concurrency, 1);
    const { concurrency = 1 } = options;
    const traceScope = { group: this.#options.group, tracing: this.#cluster.tracing };
    const handle = async (delivery: Delivery): Promise<void> => {
      try {
        const decoded = this.#decode(delivery);
        const message = decoded instanceof Promise ? await decoded : decoded;
        if (message === undefined) return;
        await traceMessage(handler, message, traceScope);
        this.#problems.onSucceeded('The handler');
        this.#acknowledgeImplicitly(delivery, 'accept');
      } catch (error) {
        this.#onHandlerFailed(delivery, error);
      } finally {
        this.#onFinished(delivery);
      }
    };
    this.#startReading({ capacity: concurrency });
    while (this.#closing === undefined) {
      if (this.#slice.isOver) await this.#slice.next();
      const delivery = this.#running.size < concurrency ? this.#take() : undefined;
      if (delivery === undefined) await this.#changed.wait();
      else void handle(delivery);
    }
    await this.#closed();
  }

  /**
   * Iterates over messages. The consumer acquires up to `maxMessages` whenever the loop has used up the previous ones.
   * The loop ends when the consumer has closed. After `break`, the remaining records stay locked for the next loop or
   * until {@link close}.
   *
   * @throws {KafkaError} The codes listed for {@link run}. `INVALID_ARGUMENT` if a consumer with implicit
   *   acknowledgement is passed to `pipeline` or `Readable.from`, which request messages before they are processed.
   * @example
   * ```ts
   * for await (const message of consumer) if (!(await deliver(message.value))) await message.release();
   * ```
   */
  [Symbol.asyncIterator](): AsyncIterator<M, void, undefined> {
    if (this.#options.acknowledgement !== 'explicit' && isFeedingStream()) {
      const text = 'Cannot pipe a share consumer into a stream, because messages would be accepted before processing';
      throw new KafkaError('INVALID_ARGUMENT', `${text}. Set acknowledgement: 'explicit' and call accept() on each`);
    }
    return this.#loop();
  }

  /** The partitions currently assigned to this consumer. */
  get assignment(): Assignment {
    return this.#member?.fetcher.assignment ?? emptyAssignment;
  }

  /** @internal Names this part of the client in `Kafka.health`. */
  get description(): string {
    return `Share consumer of group ${this.#options.group}`;
  }

  /** Like `Kafka.health`, but without the client's other consumers, workers and tables. */
  health(): Health {
    return healthOf([...this.#cluster.problems.all, ...this.ownProblems]);
  }

  /** @internal The problems that do not concern the whole client. */
  get ownProblems(): string[] {
    return this.#member?.problems(this.#failure?.error, this.#problems.all) ?? [];
  }

  /**
   * Starts closing the consumer and returns immediately. Use it in a handler or loop body.
   *
   * The consumer stops fetching and waits up to `closeTimeoutMs` for running handlers. It then releases all
   * unacknowledged records, sends the remaining acknowledgements and leaves the group. That step gets the rest of the
   * default 20 seconds and at least 2, or 5 seconds if `closeTimeoutMs` is set. On Tidelog, a record that the
   * application never received keeps its delivery count. Apache Kafka counts every release as a delivery.
   */
  stop(): void {
    void this.close();
  }

  /**
   * Calls {@link stop} and resolves when the consumer has closed. Do not await it in a handler or loop body: it waits
   * for that code, so it blocks for `closeTimeoutMs`.
   */
  async close(): Promise<void> {
    await this.#beginClose();
    this.#onClosed();
  }

  /** Calls {@link close} at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async *#loop(): AsyncGenerator<M, void, undefined> {
    const reader = { capacity: 0 };
    this.#startReading(reader);
    try {
      while (this.#closing === undefined) {
        if (this.#slice.isOver) await this.#slice.next();
        const delivery = this.#take();
        reader.capacity = delivery === undefined ? (this.#options.maxMessages ?? defaultMaxMessages) : 0;
        if (delivery === undefined) {
          this.#member?.fetcher.wake();
          await this.#changed.wait();
          continue;
        }
        let outcome: 'accept' | 'release' = 'release';
        try {
          const message = await this.#decode(delivery);
          if (message === undefined) continue;
          yield message;
          outcome = 'accept';
        } finally {
          this.#acknowledgeImplicitly(delivery, outcome);
          this.#onFinished(delivery);
        }
      }
    } finally {
      this.#reader = undefined;
    }
    await this.#closed();
  }

  #startReading(reader: { capacity: number }): void {
    if (this.#reader !== undefined) {
      const text = 'The share consumer is already being read: only one loop or run can be active at a time';
      throw new KafkaError('INVALID_ARGUMENT', text);
    }
    this.#reader = reader;
    if (this.#closing === undefined) (this.#member ??= this.#join()).fetcher.wake();
  }

  #join(): ShareMember {
    const { group, rack = null, autoRenew = true, maxFetchWaitMs = defaultMaxFetchWaitMs } = this.#options;
    const { onAssigned, onRevoked, onAcknowledgeFailed } = this.#options;
    const { logger } = this.#cluster;
    return new ShareMember({
      cluster: this.#cluster,
      groupId: group,
      topics: this.#subscription.named,
      rackId: rack,
      autoRenew,
      maxFetchWaitMs,
      demand: (heldCount) => {
        const capacity = this.#closing === undefined ? (this.#reader?.capacity ?? 0) : 0;
        return capacity - Math.max(heldCount, this.#running.size + this.#buffer.length);
      },
      onRecords: (locks, channel) => {
        for (const lock of locks) this.#buffer.push({ lock, channel });
        if (this.#closing !== undefined) this.#returnUndelivered();
        this.#slice.restart();
        this.#changed.wake();
      },
      onAssigned: (partitions) => notify(logger, 'onAssigned', () => onAssigned?.(partitions)),
      onRevoked: (partitions) => notify(logger, 'onRevoked', () => onRevoked?.(partitions)),
      onAcknowledgeFailed: (err) => {
        if (onAcknowledgeFailed !== undefined) notify(logger, 'onAcknowledgeFailed', () => onAcknowledgeFailed(err));
        else this.#log.write('warn', 'ack', { group, err }, 'acknowledgement failed; records may be redelivered');
      },
      onFailure: (error) => this.#fail(error),
    });
  }

  /** Takes the next buffered record whose lock is still valid. The caller must call `#onFinished` for it. */
  #take(): Delivery | undefined {
    for (let next = this.#buffer.shift(); next !== undefined; next = this.#buffer.shift()) {
      if (next.channel.holds(next.lock)) {
        this.#running.add(next);
        return next;
      }
      this.#member?.fetcher.wake();
    }
    return undefined;
  }

  #onHandlerFailed({ lock, channel }: Delivery, err: unknown): void {
    const { topic, partition } = lock.partition.id;
    this.#problems.onFailed('The handler', err, { record: `${topic}-${partition} ${lock.record.offset}` });
    if (!channel.holds(lock)) return;
    if (isCausedByClose(err)) {
      // Every delivery would fail in the same way, until the broker discards the record.
      void channel.acknowledge(lock, 'return');
      return this.#fail(err);
    }
    const { group } = this.#options;
    this.#log.write('warn', 'handler', { group, err }, 'message handler failed; releasing the message');
    void channel.acknowledge(lock, 'release');
  }

  #onFinished(delivery: Delivery): void {
    this.#running.delete(delivery);
    if (this.#running.size === 0 && this.#closing !== undefined) this.#drained.resolve();
    this.#member?.fetcher.wake();
    if (this.#buffer.length > 0) this.#changed.wake();
  }

  /** Deserializes a record. Resolves with undefined if it is no longer wanted, or is invalid and acknowledged. */
  #decode(delivery: Delivery): M | Promise<M | undefined> {
    const { partition, record } = delivery.lock;
    let source = this.#sources.get(partition);
    if (source === undefined) {
      source = recordSourceOf(this.#subscription.typed(partition.id.topic), partition.id.partition);
      this.#sources.set(partition, source);
    }
    try {
      const message = this.#decoder.decode(source, record, delivery);
      if (!(message instanceof Promise)) return acquired(message, delivery) as M;
      this.#decoding.add(delivery);
      return message.then(
        (decoded) => (this.#decoding.delete(delivery) ? (acquired(decoded, delivery) as M) : undefined),
        (error: unknown) => (this.#decoding.delete(delivery) ? this.#onInvalid(error, delivery, source) : undefined),
      );
    } catch (error) {
      return this.#onInvalid(error, delivery, source);
    }
  }

  async #onInvalid(error: unknown, delivery: Delivery, source: RecordSource): Promise<undefined> {
    if (error instanceof Interrupted) return undefined;
    const { lock, channel } = delivery;
    const { onInvalid } = this.#options;
    try {
      if (onInvalid === undefined) throw error;
      await onInvalid(error, new AcquiredMessage(bytesOf(source, lock.record), delivery));
      if (channel.holds(lock)) void channel.acknowledge(lock, 'reject');
    } catch (failure) {
      if (channel.holds(lock)) void channel.acknowledge(lock, 'release');
      this.#fail(failure);
    }
    return undefined;
  }

  /**
   * Renews the locks of records whose deserializer is slow or failing, and of the records that wait for them. The
   * application cannot renew them yet, and each expiry would count toward the delivery limit.
   */
  #keepLocked(deliveries: readonly Delivery[]): void {
    if (this.#options.autoRenew !== false) return;
    const now = this.#cluster.world.clock.monotonic();
    for (const { lock, channel } of [...deliveries, ...this.#buffer]) {
      if (channel.holds(lock) && channel.session.needsRenewal(lock, now)) void channel.acknowledge(lock, 'renew');
    }
  }

  #acknowledgeImplicitly({ lock, channel }: Delivery, type: 'accept' | 'release'): void {
    if (this.#options.acknowledgement === 'explicit' || lock.state === 'acknowledged') return;
    void channel.acknowledge(lock, type);
  }

  /** Returns the records that the application has not received to their leaders. */
  #returnUndelivered(): void {
    for (const { lock, channel } of [...this.#decoding, ...this.#buffer.splice(0)]) {
      if (channel.holds(lock)) void channel.acknowledge(lock, 'return');
    }
    this.#decoding.clear();
  }

  #fail(error: unknown): void {
    if (this.#closing !== undefined) return;
    this.#failure = { error };
    // The client reports the failure until the application closes this consumer.
    void this.#beginClose();
  }

  #beginClose(): Promise<void> {
    const { closeTimeoutMs = defaultCloseTimeoutMs } = this.#options;
    const closingSince = this.#cluster.closingSince ?? this.#cluster.world.clock.monotonic();
    let timer: Timer | undefined;
    if (this.#running.size === 0) this.#drained.resolve();
    else if (closeTimeoutMs < Infinity) timer = this.#cluster.world.timers.after(closeTimeoutMs, this.#drained.resolve);
    this.#closing ??= this.#drained.promise.then(() => this.#leave(closingSince));
    this.#returnUndelivered();
    this.#changed.wake();
    return this.#closing.finally(() => timer?.cancel());
  }

  async #leave(closingSince: Millis): Promise<void> {
    if (this.#options.closeTimeoutMs !== undefined) return await this.#member?.close();
    // These handlers may be waiting for a send that the shutdown abandons, which must not use up a delivery.
    const error = new KafkaError('CLOSED', 'The share consumer was closed, so the record will be delivered again');
    for (const { lock, channel } of this.#running) channel.revoke(lock, error);
    return await this.#member?.close(closingSince);
  }

  async #closed(): Promise<void> {
    await this.#closing;
    if (this.#failure !== undefined) throw this.#failure.error;
  }
}

function acquired(message: Message<unknown, unknown>, delivery: Delivery): ShareMessage<unknown, unknown> {
  return new AcquiredMessage(message, delivery);
}
