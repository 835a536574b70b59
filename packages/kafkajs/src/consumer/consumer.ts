import { AsyncResource } from 'node:async_hooks';
import { describeGroups, type GroupDescription } from '../admin/groups.ts';
import { partitionIn } from '../check.ts';
import { ClientHandle } from '../client-handle.ts';
import { KafkaJSNonRetriableError, KafkaJSNumberOfRetriesExceeded } from '../errors.ts';
import { Events, type Listen } from '../events.ts';
import { normalize } from '../inputs.ts';
import { loadTopics } from '../load-topics.ts';
import type { Logger } from '../logger.ts';
import { networkListener } from '../network-events.ts';
import { retryOf, type ClientSettings, type RetryOptions } from '../settings.ts';
import { setTimeout, type Timer } from '../timers.ts';
import { toWrappedError, withKafkaJSErrors } from '../translate-error.ts';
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
export type Consumer = {
  /** The event names for {@link on}. */
  readonly events: ConsumerEvents;
  /** Adds an instrumentation listener and returns a function that removes it. Listener errors are logged. */
  on: Listen<ConsumerPayloads>;
  /** Returns the logger with the `Consumer` namespace. */
  logger(): Logger;
  /**
   * Connects to the cluster and resolves when a broker has responded.
   *
   * @throws {KafkaJSNumberOfRetriesExceeded} If no broker is reachable.
   * @throws {KafkaJSSASLAuthenticationError} If authentication fails.
   */
  connect(): Promise<void>;
  /** Calls {@link stop}, then closes the connections. */
  disconnect(): Promise<void>;
  /**
   * Adds topics or patterns to the subscription, connecting first if needed.
   *
   * @throws {KafkaJSNonRetriableError} If the consumer is running or the argument is invalid.
   * @throws {KafkaJSProtocolError} If a named topic does not exist and is not auto-created, or access to it is denied.
   */
  subscribe(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void>;
  /**
   * Joins the group and starts calling the handler. Resolves once the member has its assignment, and consumption
   * continues in the background. Failures do not reject this promise; they emit the `CRASH` event.
   */
  run(config?: ConsumerRunConfig): Promise<void>;
  /**
   * Waits for running handlers, auto-commits and leaves the group. {@link run} can restart the consumer. Awaiting this
   * inside a handler is a deadlock, as in kafkajs.
   */
  stop(): Promise<void>;
  /**
   * Sets the next offset to read: `'-2'` is the earliest and `'-1'` the latest. If the partition is not assigned, the
   * seek applies once it is.
   *
   * @throws {KafkaJSNonRetriableError} If the consumer is not running or the argument is invalid.
   */
  seek(position: TopicPartitionOffset): void;
  /**
   * Commits the given offsets. Each is the offset of the next message to read. The partitions do not have to be
   * assigned to this consumer.
   *
   * @throws {KafkaJSNonRetriableError} If the consumer is not running or the coordinator rejects the commit.
   */
  commitOffsets(positions: TopicPartitionOffsetAndMetadata[]): Promise<void>;
  /**
   * Pauses whole topics or the listed partitions. The pause persists across rebalances, until the consumer stops.
   *
   * @throws {KafkaJSNonRetriableError} If the consumer is not running or the argument is invalid.
   */
  pause(wanted: PauseOf[]): void;
  /**
   * Resumes whole topics or the listed partitions.
   *
   * @throws {KafkaJSNonRetriableError} If the consumer is not running or the argument is invalid.
   */
  resume(wanted: PauseOf[]): void;
  /** Returns the assigned partitions that are paused. */
  paused(): TopicPartitions[];
  /** Returns the state and members of this consumer's group. */
  describeGroup(): Promise<GroupDescription>;
};

/** @internal The methods are own properties, as in kafkajs, so that they survive spreading and destructuring. */
export class GroupConsumer implements Consumer {
  readonly events: ConsumerEvents = consumerEvents;
  readonly on: Listen<ConsumerPayloads>;
  readonly #config: ConsumerConfig;
  readonly #retry: RetryOptions;
  readonly #logger: Logger;
  readonly #events: Events<ConsumerPayloads>;
  readonly #client: ClientHandle;
  readonly #subscriptions = new Subscriptions();
  #run: GroupRun | undefined;
  #restart: Timer | undefined;
  #crashedMemberId: string | undefined;
  readonly #resumeOffsets = new Map<string, number>();
  /** The number of `stop` calls. A call during a crash cancels the restart. */
  #stopCount = 0;

  constructor(config: ConsumerConfig, settings: ClientSettings) {
    const { groupId, sessionTimeout = 30_000, heartbeatInterval = 3000 } = config;
    if (!groupId) throw new KafkaJSNonRetriableError('Consumer groupId must be a non-empty string.');
    if (heartbeatInterval >= sessionTimeout) {
      const text = `heartbeatInterval (${heartbeatInterval}) must be lower than sessionTimeout (${sessionTimeout})`;
      throw new KafkaJSNonRetriableError(`Consumer ${text}. Set it to about a third of sessionTimeout`);
    }
    this.#config = config;
    // Without its own `retry`, a kafkajs consumer retries handlers five times whatever the client's `retries` is.
    this.#retry = { ...settings.config.retry, ...(settings.retry ?? { retries: 5 }) };
    this.#logger = settings.logger.namespace('Consumer');
    this.#events = new Events(consumerEvents, this.#logger);
    this.on = this.#events.on;
    const group = new GroupWatcher({
      groupId,
      events: this.#events,
      wanted: () => (this.#subscriptions.hasPatterns ? undefined : this.#subscriptions.names),
      logger: this.#logger,
      run: () => this.#run,
    });
    const watchers = [group, networkListener('consumer', this.#events, settings.config.clientId)];
    this.#client = new ClientHandle({ ...settings, logger: this.#logger }, watchers);
    this.#client.register(this);
  }

  readonly logger = (): Logger => this.#logger;

  readonly connect = async (): Promise<void> => {
    await this.#client.connect();
    this.#events.emit('consumer.connect', null);
  };

  readonly disconnect = async (): Promise<void> => {
    await this.stop();
    await withKafkaJSErrors(() => this.#client.disconnect());
    this.#events.emit('consumer.disconnect', null);
  };

  readonly subscribe = async (subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void> => {
    if (this.#run !== undefined) {
      throw new KafkaJSNonRetriableError('Cannot subscribe to topic while consumer is running');
    }
    const names = this.#subscriptions.add(subscription);
    const { cluster } = await this.#client.connect();
    const create = this.#config.allowAutoTopicCreation ?? true;
    await loadTopics(cluster, names, { create });
  };

  readonly run = async (run: ConsumerRunConfig = {}): Promise<void> => {
    if (this.#run === undefined) return await this.#start(normalize(run));
    this.#logger.warn('consumer#run was called, but the consumer is already running', {
      groupId: this.#config.groupId,
    });
  };

  readonly stop = async (): Promise<void> => {
    this.#stopCount++;
    this.#restart?.cancel();
    const run = this.#run;
    if (run === undefined) return;
    await run.stop();
    if (this.#run !== run) return;
    this.#resumeOffsets.clear();
    this.#onStopped();
  };

  readonly seek = (position: TopicPartitionOffset): void => {
    checkOffset(position, { allowSentinels: true });
    const { topic, partition, offset } = position;
    this.#running()
      .seek(topic, partitionIn(partition), Number(offset))
      .catch((error: unknown) => {
        this.#logger.error(`Cannot seek in ${topic}: ${String(error)}`, { topic, partition, offset });
      });
  };

  readonly commitOffsets = async (positions: TopicPartitionOffsetAndMetadata[] = []): Promise<void> => {
    for (const position of positions) checkOffset(position, { allowSentinels: false });
    const topics = positions.map(({ topic, ...position }) => ({ topic, partitions: [position] }));
    try {
      await this.#running().commit({ topics });
    } catch (error) {
      throw toWrappedError(error);
    }
  };

  readonly pause = (wanted: PauseOf[] = []): void => {
    checkPauses(wanted);
    const run = this.#running();
    for (const one of wanted) run.pause(one);
  };

  readonly resume = (wanted: PauseOf[] = []): void => {
    checkPauses(wanted);
    const run = this.#running();
    for (const one of wanted) run.resume(one);
  };

  readonly paused = (): TopicPartitions[] => {
    const paused = (this.#run?.partitions ?? []).filter(({ isPaused }) => isPaused);
    return Array.from(
      Map.groupBy(paused, ({ topic }) => topic),
      ([topic, of]) => {
        return { topic, partitions: of.map(({ partition }) => partition) };
      },
    );
  };

  readonly describeGroup = async (): Promise<GroupDescription> => {
    const { groupId } = this.#config;
    const { groups } = await describeGroups(await this.#client.connect(), [groupId]);
    return groups[0] as GroupDescription;
  };

  async #start(run: ConsumerRunConfig): Promise<void> {
    this.#restart?.cancel();
    this.#logger.info('Starting', { groupId: this.#config.groupId });
    // Assign this synchronously, so that `seek` and `pause` work before the connection is established.
    this.#run = new GroupRun({
      client: this.#client,
      formerMemberId: this.#crashedMemberId,
      resumeOffsets: this.#resumeOffsets,
      run,
      config: this.#config,
      subscriptions: this.#subscriptions,
      // As in kafkajs, pauses do not outlive a run.
      paused: new PausedPartitions(),
      retry: this.#retry,
      events: this.#events,
      logger: this.#logger,
      onCrashed: AsyncResource.bind(this.#onCrashed.bind(this, run)),
    });
    await this.#run.start();
  }

  #onStopped(): void {
    this.#run = undefined;
    this.#events.emit('consumer.stop', null);
    this.#logger.info('Stopped', { groupId: this.#config.groupId });
  }

  /**
   * Disconnects, emits CRASH and schedules the restart, unless the application has stopped or restarted the consumer.
   */
  async #onCrashed(run: ConsumerRunConfig, error: Error, memberId: string | undefined): Promise<void> {
    this.#crashedMemberId = memberId;
    const { groupId } = this.#config;
    const stopCount = this.#stopCount;
    const disconnected = this.#client.disconnect().catch(() => undefined);
    this.#onStopped();
    await disconnected;
    this.#events.emit('consumer.disconnect', null);
    const restart = (await shouldRestart(error, this.#retry, this.#logger)) && stopCount === this.#stopCount;
    this.#events.emit('consumer.crash', { error, groupId, restart });
    if (!restart || stopCount !== this.#stopCount || this.#run !== undefined) return;
    const delayMs = restartDelayMs(error, this.#retry);
    this.#logger.error(`Restarting the consumer in ${delayMs}ms`, { groupId });
    this.#restart = setTimeout(() => void this.#start(run), delayMs);
  }

  #running(): GroupRun {
    if (this.#run !== undefined) return this.#run;
    throw new KafkaJSNonRetriableError('The consumer is not running: call run() first');
  }
}

/** Returns true if a crashed consumer restarts: the error is retriable and `restartOnFailure` does not object. */
async function shouldRestart(error: Error, retry: RetryOptions, logger: Logger): Promise<boolean> {
  if (!isRestartable(error)) return false;
  try {
    return retry.restartOnFailure === undefined || (await retry.restartOnFailure(error));
  } catch (thrown) {
    const fields = { error: (thrown as Error | null)?.message ?? thrown };
    logger.error('restartOnFailure threw an error; restarting the consumer', fields);
    return true;
  }
}

function restartDelayMs(error: Error, retry: RetryOptions): number {
  return (error as Partial<KafkaJSNumberOfRetriesExceeded>).retryTime || retryOf(retry).initialRetryTime;
}

function isRestartable(error: Error): boolean {
  if (error instanceof KafkaJSNumberOfRetriesExceeded) return true;
  let first: Error = error;
  while (first.cause) first = first.cause as Error;
  return (first as { readonly retriable?: boolean }).retriable === true;
}
