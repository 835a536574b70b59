/**
 * The kafkajs producer. Internally it uses one `@tidelog/client` producer per `acks` value, and one more for
 * transactions.
 */
import {
  KafkaError,
  untilStalled,
  type Kafka,
  type Producer as ClientProducer,
  type RecordMetadata as ClientRecordMetadata,
  type Topic,
} from '@tidelog/client';
import { partitionIn } from '../check.ts';
import { ClientHandle } from '../client-handle.ts';
import { codecOf } from '../compression.ts';
import { KafkaJSError, KafkaJSNonRetriableError } from '../errors.ts';
import { Events, type Listen } from '../events.ts';
import { numberOf } from '../inputs.ts';
import type { Logger } from '../logger.ts';
import { partitionMetadata, type PartitionMetadata } from '../metadata.ts';
import { networkListener } from '../network-events.ts';
import { operationTimeoutMs, type ClientSettings, type RetryOptions } from '../settings.ts';
import { toKafkaJSError, toWrappedError, withKafkaJSErrors } from '../translate-error.ts';
import { Partitioners, type ICustomPartitioner } from './partitioners.ts';
import { producerEvents, type ProducerEvents, type ProducerPayloads } from './producer-events.ts';
import {
  checkTopicMessages,
  maxRequestBytes,
  metadataOf,
  recordsOf,
  type Message,
  type ProducerBatch,
  type ProducerRecord,
  type RecordMetadata,
  type Sender,
  type TopicMessages,
  type WrittenRecord,
} from './record.ts';
import { SendQueue } from './send-queue.ts';
import { openTransaction, type OpenTransaction, type Transaction } from './transaction.ts';

/** Options for `kafka.producer()`. */
export interface ProducerConfig {
  /**
   * Creates the partitioner.
   * @defaultValue `Partitioners.DefaultPartitioner`
   */
  createPartitioner?: ICustomPartitioner;
  /** Overrides the client's retry options. */
  retry?: RetryOptions;
  /**
   * The interval between metadata refreshes, in milliseconds.
   * @defaultValue 300000
   */
  metadataMaxAge?: number;
  /**
   * Lets the broker create missing topics if auto.create.topics.enable is set.
   * @defaultValue true
   */
  allowAutoTopicCreation?: boolean;
  /**
   * If true, sends with `acks` other than -1 are rejected. If false, the producer requests no producer ID, and retries
   * can create duplicates. If the option is omitted, sends with `acks: -1` are idempotent unless the broker denies the
   * producer ID.
   */
  idempotent?: boolean;
  /** Enables `transaction()` (transactional.id). A new producer fences any older one with the same ID. */
  transactionalId?: string;
  /**
   * Milliseconds after which the coordinator aborts an open transaction.
   * @defaultValue 60000
   */
  transactionTimeout?: number;
  /**
   * The maximum in-flight requests per broker. Values above 5 are treated as 5.
   * @defaultValue 5
   */
  maxInFlightRequests?: number;
}

/** Sends one topic's records through a client producer or transaction. */
type SendAll = (topic: string, records: WrittenRecord[]) => Promise<ClientRecordMetadata[]>;

/**
 * A kafkajs-compatible producer. Create one with `kafka.producer()`. Concurrent sends are batched together and keep
 * their order within each partition, provided that they use the same `acks`.
 *
 * @example
 * ```ts
 * await producer.connect();
 * await producer.send({ topic: 'orders', messages: [{ key: 'o-1', value: 'pizza' }] });
 * ```
 */
export type Producer = Sender & {
  /** The event names for {@link on}. */
  readonly events: ProducerEvents;
  /** Adds an instrumentation listener and returns a function that removes it. Listener errors are logged. */
  on: Listen<ProducerPayloads>;
  /** Returns the logger with the `Producer` namespace. */
  logger(): Logger;
  /** Returns the `idempotent` option. */
  isIdempotent(): boolean;
  /**
   * Connects to the cluster and resolves when a broker has responded.
   *
   * @throws {KafkaJSNumberOfRetriesExceeded} If no broker is reachable.
   * @throws {KafkaJSSASLAuthenticationError} If authentication fails.
   */
  connect(): Promise<void>;
  /**
   * Waits for pending sends and a pending commit until they have made no progress for 20 seconds, then closes the
   * connections. It aborts a transaction that is still active.
   */
  disconnect(): Promise<void>;
  /**
   * Begins a transaction, which must be ended with its `commit()` or `abort()`.
   *
   * @throws {KafkaJSNonRetriableError} If `transactionalId` is not set, a transaction is open, or the producer was
   *   fenced.
   */
  transaction(): Promise<Transaction>;
};

/** @internal The methods are own properties, as in kafkajs, so that they survive spreading and destructuring. */
export class BatchingProducer implements Producer {
  readonly events: ProducerEvents = producerEvents;
  readonly #config: ProducerConfig;
  readonly #retryTimeoutMs: number;
  readonly #logger: Logger;
  readonly #events: Events<ProducerPayloads>;
  readonly #client: ClientHandle;
  readonly #partition: ReturnType<ICustomPartitioner>;
  readonly #metadata = new WeakMap<Topic, PartitionMetadata[]>();
  readonly #producers = new Map<string, ClientProducer>();
  readonly #queue: SendQueue;
  #kafka: Kafka | undefined;
  #transaction: OpenTransaction | undefined;
  #isDisconnecting = false;

  constructor(config: ProducerConfig, settings: ClientSettings) {
    const { createPartitioner = Partitioners.DefaultPartitioner, idempotent = false, retry } = config;
    if (idempotent && retry?.retries !== undefined && retry.retries < 1) {
      throw new KafkaJSNonRetriableError('Idempotent producer must allow retries to protect against transient errors');
    }
    this.#config = config;
    this.#logger = settings.logger.namespace('Producer');
    this.#events = new Events(producerEvents, this.#logger);
    const watcher = networkListener('producer', this.#events, settings.config.clientId);
    this.#client = new ClientHandle({ ...settings, logger: this.#logger }, [watcher]);
    this.#partition = createPartitioner();
    this.#client.register(this);
    this.#queue = new SendQueue({ create: config.allowAutoTopicCreation ?? true });
    this.#retryTimeoutMs = operationTimeoutMs(settings);
    this.on = this.#events.on;
  }

  readonly on: Listen<ProducerPayloads>;

  readonly logger = (): Logger => this.#logger;

  readonly isIdempotent = (): boolean => this.#config.idempotent ?? false;

  readonly connect = async (): Promise<void> => {
    await this.#client.connect();
    this.#kafka = this.#client.kafka;
    this.#events.emit('producer.connect', null);
  };

  readonly disconnect = async (): Promise<void> => {
    this.#isDisconnecting = true;
    this.#producers.clear();
    try {
      // Queued sends have not reached the underlying client yet, so closing that client would not flush them.
      const cluster = this.#kafka?.cluster;
      if (cluster !== undefined) {
        const closingSince = cluster.beginClose();
        // A commit that waits for its sends has not reached that client either.
        const ended = this.#transaction?.isEnding() === true ? this.#transaction.ended : undefined;
        await untilStalled(cluster.world, Promise.allSettled([this.#queue.drained(), ended]), () => closingSince);
      }
      await withKafkaJSErrors(() => this.#client.disconnect());
    } finally {
      this.#kafka = undefined;
      this.#isDisconnecting = false;
      this.#events.emit('producer.disconnect', null);
    }
  };

  readonly send = async ({ topic, messages, ...settings }: ProducerRecord): Promise<RecordMetadata[]> => {
    return await this.#send({ ...settings, topicMessages: [{ topic, messages }] });
  };

  readonly sendBatch = (batch: ProducerBatch): Promise<RecordMetadata[]> => this.#send(batch);

  readonly transaction = async (): Promise<Transaction> => {
    const { transactionalId, transactionTimeout: transactionTimeoutMs } = this.#config;
    if (!transactionalId) {
      throw new KafkaJSNonRetriableError('Must provide transactional id for transactional producer');
    }
    const kafka = this.#connected();
    if (this.#transaction !== undefined)
      throw new KafkaJSNonRetriableError('This producer already has an open transaction');
    const producer = this.#producer('transactions', () => {
      return kafka.producer({ ...this.#options, transactionalId, transactionTimeoutMs });
    });
    const open = openTransaction(kafka, producer, async (transaction, { topicMessages = [], compression = 0 }) => {
      checkTopicMessages(topicMessages);
      const codec = codecOf(compression);
      return await this.#sendAll(topicMessages, (topic, records) => {
        producer.setCompression(codec);
        return Promise.all(records.map((record) => transaction.send(topic, record)));
      });
    });
    const onEnded = (): void => (this.#transaction = undefined);
    this.#transaction = open;
    open.ended.then(onEnded, onEnded);
    return await open.begun;
  };

  /**
   * Implements `send` and `sendBatch`. Neither public method calls the other, so that tracing libraries that wrap both
   * do not record a send twice.
   */
  async #send(batch: ProducerBatch): Promise<RecordMetadata[]> {
    const { compression = 0 } = batch;
    const acks = numberOf(batch.acks) ?? -1;
    if (this.isIdempotent() && acks !== -1) {
      const text = "Not requiring ack for all messages invalidates the idempotent producer's EoS guarantees";
      throw new KafkaJSNonRetriableError(text);
    }
    checkTopicMessages(batch.topicMessages ?? []);
    const producer = this.#producerFor(this.#connected(), acks);
    const codec = codecOf(compression);
    const sent = await this.#sendAll(batch.topicMessages, (topic, records) => {
      producer.setCompression(codec);
      return producer.send(topic, records);
    });
    return acks === 0 ? [] : sent;
  }

  get #options() {
    const { maxInFlightRequests: wanted, allowAutoTopicCreation } = this.#config;
    // Brokers track only five batches per producer, so more in-flight requests could break ordering.
    const maxInFlight = wanted === undefined ? undefined : Math.min(wanted, 5);
    // As in kafkajs, the buffer is unlimited. Waiting for buffer space could separate the records of one send.
    return {
      allowAutoTopicCreation,
      maxRequestBytes,
      maxInFlight,
      maxBufferedBytes: Infinity,
      deliveryTimeoutMs: Infinity,
      retryTimeoutMs: this.#retryTimeoutMs,
    };
  }

  #connected(): Kafka {
    if (this.#isDisconnecting) {
      const text = "The producer is disconnecting; therefore, it can't safely accept messages anymore";
      throw new KafkaJSNonRetriableError(text);
    }
    if (this.#kafka === undefined) throw new KafkaJSError('The producer is disconnected');
    return this.#kafka;
  }

  #producerFor(kafka: Kafka, acks: number): ClientProducer {
    return this.#producer(`${acks}`, () => {
      const idempotent = this.#config.idempotent === false ? false : undefined;
      const options = { ...this.#options, idempotent, allowDeniedProducerId: !this.isIdempotent() };
      return kafka.producer({ ...options, acks: acks === -1 ? 'all' : (acks as 0 | 1) });
    });
  }

  #producer(key: string, make: () => ClientProducer): ClientProducer {
    let producer = this.#producers.get(key);
    if (producer === undefined) {
      producer = make();
      this.#producers.set(key, producer);
    }
    return producer;
  }

  async #sendAll(topicMessages: readonly TopicMessages[] = [], send: SendAll): Promise<RecordMetadata[]> {
    const { cluster } = this.#connected();
    const byTopic = new Map<string, Message[]>();
    const required = new Map<string, number>();
    for (const { topic, messages } of topicMessages) {
      if (messages.length === 0) continue;
      byTopic.set(topic, (byTopic.get(topic) ?? []).concat(messages));
      // This only triggers a metadata refresh. The partitioner decides what a message's `partition` means.
      const count = messages.reduce((most, { partition }) => Math.max(most, (numberOf(partition) ?? 0) + 1), 0);
      required.set(topic, Math.max(count, required.get(topic) ?? 0));
    }
    let isAppended = false;
    try {
      const sent = await this.#queue.run(cluster, required, (topics) => {
        // Convert all messages first, so that an invalid one leaves nothing written.
        const all = topics.map(
          (topic) => [topic.name, this.#recordsFor(topic, byTopic.get(topic.name) ?? [])] as const,
        );
        isAppended = true;
        return Promise.all(all.map(async ([name, records]) => metadataOf(records, await send(name, records))));
      });
      return sent.flat();
    } catch (error) {
      throw isAppended || !(error instanceof KafkaError) ? toKafkaJSError(error) : toWrappedError(error);
    }
  }

  #recordsFor(topic: Topic, messages: readonly Message[]): WrittenRecord[] {
    const partitions = this.#metadata.get(topic) ?? partitionMetadata(topic);
    this.#metadata.set(topic, partitions);
    const {
      name,
      partitions: { length },
    } = topic;
    return recordsOf(messages, (message) => {
      const chosen: unknown = this.#partition({ topic: name, partitionMetadata: partitions, message });
      const partition = partitionIn(chosen);
      if (partition >= 0 && partition < length) return partition;
      throw new KafkaJSNonRetriableError(
        `Invalid partition ${partition}: topic ${name} has partitions 0 to ${length - 1}`,
      );
    });
  }
}
