/**
 * Writes records. `send` gives a promise per call; `enqueue` gives none, for programs that write a great deal, and
 * `flush` says whether all of that arrived. Both go the same way: into batches, which leave together.
 */
import type { Codec } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { untilAborted } from '../cluster/retry-deadline.ts';
import { KafkaError } from '../kafka-error.ts';
import { produceChannel, traceProduce } from '../telemetry/tracing.ts';
import { Accumulator } from './core/accumulator.ts';
import { DeliveryReceipt } from './delivery-receipt.ts';
import type { ProducerOptions } from './options.ts';
import { ProduceSender } from './produce-sender.ts';
import {
  checkTimestamp,
  headerPairs,
  serialize,
  type AnyTopic,
  type RecordMetadata,
  type HeadersInput,
  type RecordFor,
} from './record.ts';
import { settingsOf, type ProducerSettings } from './settings.ts';
import { TopicLane, type PlacedReceipt } from './topic-lane.ts';
import { Transaction } from './transaction.ts';
import { TransactionalId } from './transactional-id.ts';

export interface SendOptions {
  /** Ends the waiting, not the sending: a record that is under way may still arrive. */
  readonly signal?: AbortSignal | undefined;
}

const noHeaders: readonly [] = [];

export class Producer implements AsyncDisposable {
  readonly #cluster: Cluster;
  readonly #onClosed: () => void;
  readonly #settings: ProducerSettings;
  readonly #accumulator: Accumulator;
  readonly #sender: ProduceSender;
  readonly #lanes = new Map<string, TopicLane>();
  readonly #stopListening: () => void;
  readonly #place: TransactionalId | undefined;
  /** Records are taken only while the function of a transaction runs: any other could get into the next one. */
  #transaction: 'none' | 'beginning' | 'working' | 'ending' = 'none';
  #room: PromiseWithResolvers<void> | undefined;
  /** Records from `enqueue` that did not arrive, how many a flush has told of, and the first failure of the rest. */
  readonly #lost = { count: 0, told: 0, first: undefined as Error | undefined };
  #closing: Promise<void> | undefined;

  constructor(cluster: Cluster, options: ProducerOptions = {}, onClosed: () => void = () => undefined) {
    this.#cluster = cluster;
    this.#onClosed = onClosed;
    this.#settings = settingsOf(options);
    const { transactionalId, transactionTimeoutMs: timeoutMs } = this.#settings;
    this.#place = transactionalId === null ? undefined : new TransactionalId({ cluster, transactionalId, timeoutMs });
    this.#accumulator = new Accumulator(this.#settings);
    this.#sender = new ProduceSender({
      ...this.#settings,
      cluster,
      accumulator: this.#accumulator,
      place: this.#place,
      onRoom: () => this.#onRoom(),
      onLost: (count, error) => this.#onLost(count, error),
    });
    this.#stopListening = cluster.metadata.onUpdate(() => {
      for (const lane of this.#lanes.values()) lane.refresh();
      this.#sender.wake();
    });
  }

  /** Resolves when the record is written, which says where; rejects with a KafkaError when it was not. */
  send<Topic extends AnyTopic>(topic: Topic, record: RecordFor<Topic>, options?: SendOptions): Promise<RecordMetadata>;
  /** Resolves when all of them are written, in their order here. Rejects with the first failure when all have ended. */
  send<Topic extends AnyTopic>(
    topic: Topic,
    records: readonly RecordFor<Topic>[],
    options?: SendOptions,
  ): Promise<RecordMetadata[]>;
  send<Topic extends AnyTopic>(
    topic: Topic,
    records: RecordFor<Topic> | readonly RecordFor<Topic>[],
    { signal }: SendOptions = {},
  ): Promise<RecordMetadata | RecordMetadata[]> {
    const isList = Array.isArray(records);
    const sent = isList ? this.#sendAll(topic, records) : this.#sendOne(topic, records as RecordFor<Topic>);
    return signal === undefined ? sent : untilAborted<RecordMetadata | RecordMetadata[]>(sent, signal);
  }

  /**
   * Writes records, and commits a group's offsets, as one step: when the function returns everything is committed,
   * when it throws everything is aborted and the error goes on to the caller. One transaction at a time; it needs the
   * option `transactionalId`.
   *
   * @example await producer.transaction(async (tx) => { tx.send(orders, order); tx.send(invoices, invoice); });
   */
  async transaction<Result>(work: (transaction: Transaction) => Result | Promise<Result>): Promise<Result> {
    const place = this.#place;
    if (place === undefined) throw new KafkaError('INVALID_ARGUMENT', 'Make the producer with a transactionalId');
    if (this.#transaction !== 'none') throw new KafkaError('INVALID_ARGUMENT', 'This producer has a transaction open');
    if (this.#sender.fatal !== undefined) throw this.#sender.fatal;
    this.#transaction = 'beginning';
    try {
      this.#sender.adopt(await place.begin());
      const transaction = new Transaction({
        place,
        send: (topic, record, onFailed) => this.#sendOne(topic, record, onFailed),
        flush: () => this.flush(),
      });
      let result: Result;
      try {
        this.#transaction = 'working';
        result = await work(transaction);
        this.#transaction = 'ending';
        await transaction.settled();
      } catch (error) {
        this.#transaction = 'ending';
        transaction.fail(error);
        throw (await this.#abort(place, transaction)) ?? place.explain(error);
      }
      if (place.isUsed) await place.end(true);
      return result;
    } finally {
      this.#transaction = 'none';
    }
  }

  /**
   * Accepts a record and leaves it at that: `flush` says whether it arrived. False when the memory is full now: wait
   * for `ready()` before the next one, which is rejected otherwise.
   */
  enqueue<Topic extends AnyTopic>(topic: Topic, record: RecordFor<Topic>): boolean {
    if (this.#accumulator.isFull) {
      const text = `${this.#settings.maxBufferedBytes} bytes wait to be sent`;
      throw new KafkaError('BUFFER_FULL', `${text}: when enqueue returns false, await ready() before the next record`);
    }
    this.#accept(topic, record, undefined);
    return !this.#accumulator.isFull;
  }

  /** Changes the option `compression`, for records that are sent from now on. */
  setCompression(codec: Codec): void {
    this.#accumulator.codec = codec;
  }

  /** Resolves when there is memory for more. */
  async ready(): Promise<void> {
    // What waits for its topic takes memory, too, which batches that leave do not make free.
    while (this.#accumulator.isFull) await (this.#accumulator.isRoomy ? this.#untilSorted() : this.#untilRoomy());
  }

  /**
   * Sends what waits and resolves when all that was accepted before has come to its end. Rejects when a record given to
   * `enqueue` since the last flush did not arrive.
   */
  async flush(): Promise<void> {
    // Another flush may tell of the same records meanwhile.
    const { told } = this.#lost;
    this.#accumulator.flushing++;
    try {
      for (const passed of Array.from(this.#lanes.values(), (lane) => lane.passed())) {
        if (passed !== undefined) await passed;
      }
      if (!this.#accumulator.isEmpty) {
        const { promise, resolve } = Promise.withResolvers<void>();
        this.#accumulator.whenSettled(resolve);
        this.#sender.wake();
        await promise;
      }
    } finally {
      this.#accumulator.flushing--;
    }
    const count = this.#lost.count - told;
    if (count === 0) return;
    this.#lost.told = this.#lost.count;
    const { first } = this.#lost;
    const code = first instanceof KafkaError ? first.code : 'TIMED_OUT';
    const text = `${count} ${count === 1 ? 'record was' : 'records were'} not delivered: ${first?.message}`;
    throw new KafkaError(code, text, { cause: first });
  }

  /** Flushes, which takes as long as a record may (see `deliveryTimeoutMs`), and takes no more records. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /**
   * What cannot be aborted now is aborted when the next transaction begins, or when its time is over. Resolves with an
   * error when another producer has the transactional id: this one must not take it back.
   */
  async #abort(place: TransactionalId, transaction: Transaction): Promise<KafkaError | undefined> {
    await transaction.settled().catch(() => undefined);
    if (!place.isUsed) return undefined;
    try {
      await place.end(false);
    } catch (error) {
      if (error instanceof KafkaError && error.code === 'PRODUCER_FENCED') {
        this.#sender.stop(error);
        return error;
      }
      this.#cluster.logger.warn({ transactionalId: place.id, err: error }, 'a transaction was not aborted yet');
    }
    return undefined;
  }

  /** With `onFailed` nobody has to listen to the promise. A promise less per record is a tenth of what one costs. */
  #sendOne<Topic extends AnyTopic>(
    topic: Topic,
    record: RecordFor<Topic>,
    onFailed?: (error: unknown) => void,
  ): Promise<RecordMetadata> {
    const { promise, resolve, reject } = Promise.withResolvers<RecordMetadata>();
    const fail = (cause: unknown): void => {
      if (onFailed !== undefined) promise.catch(onFailed);
      reject(cause);
    };
    try {
      this.#accept(topic, record, new DeliveryReceipt(nameOf(topic), resolve, fail));
    } catch (error) {
      fail(error);
    }
    return promise;
  }

  async #sendAll<Topic extends AnyTopic>(
    topic: Topic,
    records: readonly RecordFor<Topic>[],
  ): Promise<RecordMetadata[]> {
    const ends = await Promise.allSettled(records.map((record) => this.#sendOne(topic, record)));
    return ends.map((end) => {
      if (end.status === 'rejected') throw end.reason;
      return end.value;
    });
  }

  #accept<Topic extends AnyTopic>(topic: Topic, record: RecordFor<Topic>, receipt: PlacedReceipt | undefined): void {
    if (!produceChannel.hasSubscribers) return this.#write(topic, record, receipt);
    const unheard = { onDelivered: () => undefined, onFailed: (error: Error) => this.#onLost(1, error) };
    traceProduce(nameOf(topic), receipt ?? unheard, (traced, headers) => this.#write(topic, record, traced, headers));
  }

  #write<Topic extends AnyTopic>(
    topic: Topic,
    record: RecordFor<Topic>,
    receipt: PlacedReceipt | undefined,
    traceHeaders?: HeadersInput,
  ): void {
    if (this.#closing !== undefined) throw new KafkaError('CLOSED', 'The producer was closed');
    if (this.#sender.fatal !== undefined) throw this.#sender.fatal;
    if (this.#place !== undefined) {
      const text = 'A producer with a transactionalId writes in producer.transaction(...)';
      if (this.#transaction !== 'working') throw new KafkaError('INVALID_ARGUMENT', text);
      this.#place.isUsed = true;
    }
    const { key, value, headers, partition, timestamp = this.#cluster.world.clock.wall() } = record;
    if (record.timestamp !== undefined) checkTimestamp(record.timestamp);
    const given = headers === undefined ? noHeaders : headerPairs(headers);
    const own = traceHeaders === undefined ? given : [...headerPairs(traceHeaders), ...given];
    const common = this.#settings.headers;
    this.#laneOf(nameOf(topic)).accept(
      {
        key: serialize(topic, 'key', key),
        value: serialize(topic, 'value', value),
        headers: common === undefined ? own : [...headerPairs(common()), ...own],
        timestamp,
        partition,
      },
      receipt,
    );
  }

  #laneOf(name: string): TopicLane {
    let lane = this.#lanes.get(name);
    if (lane === undefined) {
      lane = new TopicLane(name, {
        ...this.#settings,
        cluster: this.#cluster,
        accumulator: this.#accumulator,
        maxRecordBytes: this.#settings.maxRequestBytes,
        room: () => this.#untilRoomy(),
        onChange: () => this.#sender.wake(),
        onLost: (error) => this.#onLost(1, error),
      });
      this.#lanes.set(name, lane);
    }
    return lane;
  }

  #untilRoomy(): Promise<void> {
    this.#room ??= Promise.withResolvers();
    this.#sender.wake();
    return this.#room.promise;
  }

  /** Resolves when nothing waits on the way into the batches of some topic. */
  async #untilSorted(): Promise<void> {
    await Promise.race(Array.from(this.#lanes.values()).flatMap(({ working }) => working ?? []));
  }

  #onRoom(): void {
    if (this.#room === undefined || !this.#accumulator.isRoomy) return;
    this.#room.resolve();
    this.#room = undefined;
  }

  #onLost(count: number, error: Error): void {
    if (this.#lost.count === this.#lost.told) this.#lost.first = error;
    this.#lost.count += count;
    this.#cluster.logger.error({ err: error, count }, 'records were not delivered');
  }

  async #close(): Promise<void> {
    try {
      await this.flush();
    } finally {
      this.#stopListening();
      this.#sender.stop(new KafkaError('CLOSED', 'The producer was closed'));
      this.#onClosed();
    }
  }
}

function nameOf(topic: AnyTopic): string {
  return typeof topic === 'string' ? topic : topic.name;
}
