import { describeGroups, type GroupDescription } from '../admin/groups.ts';
import { partitionIn } from '../check.ts';
import { ClientHandle } from '../client-handle.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { Events, type Listen } from '../events.ts';
import type { Logger } from '../logger.ts';
import { networkListener } from '../network-events.ts';
import type { ClientSettings } from '../settings.ts';
import { withKafkaJSErrors } from '../translate-error.ts';
import type { ConsumerConfig, ConsumerRunConfig } from './consumer-config.ts';
import { consumerEvents, type ConsumerEvents, type ConsumerPayloads } from './consumer-events.ts';
import { GroupRun } from './group-run.ts';
import { GroupWatcher } from './group-watcher.ts';
import { checkOffset, type TopicPartitionOffset, type TopicPartitionOffsetAndMetadata } from './offsets.ts';
import { checkPauses, PausedPartitions, type PauseOf, type TopicPartitions } from './paused-partitions.ts';
import { Subscriptions, type ConsumerSubscribeTopic, type ConsumerSubscribeTopics } from './subscriptions.ts';

/**
 * A kafkajs-compatible consumer. Create one with `kafka.consumer()`.
 *
 * @example
 * ```ts
 * const consumer = kafka.consumer({ groupId: 'billing' });
 * await consumer.connect();
 * await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
 * await consumer.run({ eachMessage: async ({ message }) => console.log(String(message.value)) });
 * ```
 */
export class Consumer {
  /** The event names for {@link on}. */
  readonly events: ConsumerEvents = consumerEvents;
  /** Adds an instrumentation listener and returns a function that removes it. Listener errors are logged. */
  readonly on: Listen<ConsumerPayloads>;
  readonly #config: ConsumerConfig;
  readonly #settings: ClientSettings;
  readonly #logger: Logger;
  readonly #events: Events<ConsumerPayloads>;
  readonly #client: ClientHandle;
  readonly #subscriptions = new Subscriptions();
  readonly #paused = new PausedPartitions();
  #run: GroupRun | undefined;

  /** Applications call `kafka.consumer()` instead. */
  constructor(config: ConsumerConfig, settings: ClientSettings) {
    const { groupId, sessionTimeout = 30_000, heartbeatInterval = 3000 } = config;
    if (!groupId) throw new KafkaJSNonRetriableError('Consumer groupId must be a non-empty string.');
    if (heartbeatInterval >= sessionTimeout) {
      const text = `heartbeatInterval (${heartbeatInterval}) must be lower than sessionTimeout (${sessionTimeout})`;
      throw new KafkaJSNonRetriableError(`Consumer ${text}. Set it to about a third of sessionTimeout`);
    }
    this.#config = config;
    this.#settings = settings;
    this.#logger = settings.logger.namespace('Consumer');
    this.#events = new Events(consumerEvents, this.#logger);
    this.on = this.#events.on;
    const group = new GroupWatcher({
      groupId,
      events: this.#events,
      wanted: () => (this.#subscriptions.hasPatterns ? undefined : this.#subscriptions.names),
      onJoined: () => this.#run?.onJoined(),
    });
    const watchers = [group, networkListener('consumer', this.#events, settings.config.clientId)];
    this.#client = new ClientHandle({ ...settings, logger: this.#logger }, watchers);
  }

  /** Returns the logger with the `Consumer` namespace. */
  readonly logger = (): Logger => this.#logger;

  /**
   * Connects to the cluster and resolves when a broker has responded.
   *
   * @throws {KafkaJSNumberOfRetriesExceeded} If no broker is reachable.
   * @throws {KafkaJSSASLAuthenticationError} If authentication fails.
   */
  readonly connect = async (): Promise<void> => {
    await this.#client.connect();
    this.#events.emit('consumer.connect', null);
  };

  /** Calls {@link stop}, then closes the connections. */
  readonly disconnect = async (): Promise<void> => {
    await this.stop();
    await withKafkaJSErrors(() => this.#client.disconnect());
    this.#events.emit('consumer.disconnect', null);
  };

  /**
   * Adds topics or patterns to the subscription, connecting first if needed.
   *
   * @throws {KafkaJSNonRetriableError} If the consumer is running or the argument is invalid.
   */
  readonly subscribe = async (subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void> => {
    if (this.#run !== undefined) {
      throw new KafkaJSNonRetriableError('Cannot subscribe to topic while consumer is running');
    }
    this.#subscriptions.add(subscription);
    const { cluster } = await this.#client.connect();
    const create = this.#config.allowAutoTopicCreation ?? true;
    await withKafkaJSErrors(() => cluster.metadata.refresh(this.#subscriptions.names, { create }));
  };

  /**
   * Joins the group and starts calling the handler. Resolves once the member has its assignment, and consumption
   * continues in the background. Failures do not reject this promise; they emit the `CRASH` event.
   */
  readonly run = async (run: ConsumerRunConfig = {}): Promise<void> => {
    const { groupId } = this.#config;
    if (this.#run !== undefined) {
      this.#logger.warn('consumer#run was called, but the consumer is already running', { groupId });
      return;
    }
    // Assign this synchronously, so that `seek` and `pause` work before the connection is established.
    this.#run = new GroupRun({
      connect: () => this.#client.connect(),
      run,
      config: this.#config,
      subscriptions: this.#subscriptions,
      paused: this.#paused,
      retry: { ...this.#settings.config.retry, ...this.#settings.retry },
      events: this.#events,
      logger: this.#logger,
      onTerminated: () => this.#terminate(),
    });
    await this.#run.start();
  };

  /** Waits up to 30 seconds for running handlers, auto-commits and leaves the group. {@link run} can restart it. */
  readonly stop = async (): Promise<void> => {
    const run = this.#run;
    if (run === undefined) return;
    await run.stop();
    if (this.#run !== run) return;
    this.#run = undefined;
    this.#events.emit('consumer.stop', null);
  };

  /**
   * Sets the next offset to read: `'-2'` is the earliest and `'-1'` the latest. If the partition is not assigned, the
   * seek applies once it is.
   *
   * @throws {KafkaJSNonRetriableError} If the consumer is not running or the argument is invalid.
   */
  readonly seek = (position: TopicPartitionOffset): void => {
    checkOffset(position, { allowSentinels: true });
    const { topic, partition, offset } = position;
    this.#running()
      .seek(topic, partitionIn(partition), Number(offset))
      .catch((error: unknown) => {
        this.#logger.error(`Cannot seek in ${topic}: ${String(error)}`, { topic, partition, offset });
      });
  };

  /**
   * Commits the given offsets. Each is the offset of the next message to read.
   *
   * @throws {KafkaJSNonRetriableError} If the consumer is not running, a partition is not assigned, or the coordinator
   *   rejects the commit.
   */
  readonly commitOffsets = async (positions: TopicPartitionOffsetAndMetadata[] = []): Promise<void> => {
    for (const position of positions) checkOffset(position, { allowSentinels: false });
    await this.#running().commit({
      topics: positions.map(({ topic, ...position }) => ({ topic, partitions: [position] })),
    });
  };

  /**
   * Pauses whole topics or the listed partitions. The pause persists across rebalances.
   *
   * @throws {KafkaJSNonRetriableError} If the consumer is not running or the argument is invalid.
   */
  readonly pause = (wanted: PauseOf[] = []): void => {
    checkPauses(wanted);
    const run = this.#running();
    for (const one of wanted) this.#paused.pause(one);
    run.applyPauses();
  };

  /**
   * Resumes whole topics or the listed partitions.
   *
   * @throws {KafkaJSNonRetriableError} If the consumer is not running or the argument is invalid.
   */
  readonly resume = (wanted: PauseOf[] = []): void => {
    checkPauses(wanted);
    const run = this.#running();
    for (const one of wanted) this.#paused.resume(one, run.partitionsOf(one.topic));
    run.applyPauses();
  };

  /** Returns the assigned partitions that are paused. */
  readonly paused = (): TopicPartitions[] => {
    const paused = (this.#run?.partitions ?? []).filter(({ isPaused }) => isPaused);
    return Array.from(
      Map.groupBy(paused, ({ topic }) => topic),
      ([topic, of]) => {
        return { topic, partitions: of.map(({ partition }) => partition) };
      },
    );
  };

  /** Returns the state and members of this consumer's group. */
  readonly describeGroup = async (): Promise<GroupDescription> => {
    const { groupId } = this.#config;
    const { groups } = await describeGroups(await this.#client.connect(), [groupId]);
    return groups[0] as GroupDescription;
  };

  async #terminate(): Promise<void> {
    this.#run = undefined;
    this.#events.emit('consumer.stop', null);
    await this.#client.disconnect();
    this.#events.emit('consumer.disconnect', null);
  }

  #running(): GroupRun {
    if (this.#run !== undefined) return this.#run;
    throw new KafkaJSNonRetriableError('The consumer is not running: call run() first');
  }
}
