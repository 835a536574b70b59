/** kafkajs's consumer. Between `run` and `stop` there is a GroupRun, which does the work. */
import { describeGroups, type GroupDescription } from '../admin/groups.ts';
import { partitionIn } from '../check.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { Events, type Listen } from '../events.ts';
import { explaining } from '../explain.ts';
import { Link } from '../link.ts';
import type { Logger } from '../logger.ts';
import { networkWatcher } from '../network-events.ts';
import type { ClientSettings } from '../settings.ts';
import type { ConsumerConfig, ConsumerRunConfig } from './consumer-config.ts';
import { consumerEvents, type ConsumerEvents, type ConsumerPayloads } from './consumer-events.ts';
import { GroupRun } from './group-run.ts';
import { GroupWatcher } from './group-watcher.ts';
import { checkPlace, type TopicPartitionOffset, type TopicPartitionOffsetAndMetadata } from './offsets.ts';
import { checkPauses, PausedPartitions, type PauseOf, type TopicPartitions } from './paused-partitions.ts';
import { Subscriptions, type ConsumerSubscribeTopic, type ConsumerSubscribeTopics } from './subscriptions.ts';

export class Consumer {
  readonly events: ConsumerEvents = consumerEvents;
  readonly on: Listen<ConsumerPayloads>;
  readonly #config: ConsumerConfig;
  readonly #settings: ClientSettings;
  readonly #logger: Logger;
  readonly #events: Events<ConsumerPayloads>;
  readonly #link: Link;
  readonly #subscriptions = new Subscriptions();
  readonly #paused = new PausedPartitions();
  #run: GroupRun | undefined;

  constructor(config: ConsumerConfig, settings: ClientSettings) {
    const { groupId, sessionTimeout = 30_000, heartbeatInterval = 3000 } = config;
    if (!groupId) throw new KafkaJSNonRetriableError('Consumer groupId must be a non-empty string.');
    if (heartbeatInterval >= sessionTimeout) {
      const text = `heartbeatInterval (${heartbeatInterval}) must be lower than sessionTimeout (${sessionTimeout})`;
      throw new KafkaJSNonRetriableError(`Consumer ${text}: about a third of it`);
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
    const watchers = [group, networkWatcher('consumer', this.#events, settings.config.clientId)];
    this.#link = new Link({ ...settings, logger: this.#logger }, watchers);
  }

  readonly logger = (): Logger => this.#logger;

  readonly connect = async (): Promise<void> => {
    await this.#link.connect();
    this.#events.emit('consumer.connect', null);
  };

  readonly disconnect = async (): Promise<void> => {
    await this.stop();
    await explaining(() => this.#link.disconnect());
    this.#events.emit('consumer.disconnect', null);
  };

  readonly subscribe = async (subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void> => {
    if (this.#run !== undefined) {
      throw new KafkaJSNonRetriableError('Cannot subscribe to topic while consumer is running');
    }
    this.#subscriptions.add(subscription);
    const { cluster } = await this.#link.connect();
    const create = this.#config.allowAutoTopicCreation ?? true;
    await explaining(() => cluster.metadata.refresh(this.#subscriptions.names, { create }));
  };

  /** Resolves when the member has its partitions. */
  readonly run = async (run: ConsumerRunConfig = {}): Promise<void> => {
    const { groupId } = this.#config;
    if (this.#run !== undefined) {
      this.#logger.warn('consumer#run was called, but the consumer is already running', { groupId });
      return;
    }
    // From here on it can be told to seek and to pause, before anything is connected.
    this.#run = new GroupRun({
      connect: () => this.#link.connect(),
      run,
      config: this.#config,
      subscriptions: this.#subscriptions,
      paused: this.#paused,
      retry: { ...this.#settings.config.retry, ...this.#settings.retry },
      events: this.#events,
      logger: this.#logger,
      onGivenUp: () => this.#giveUp(),
    });
    await this.#run.start();
  };

  /** Waits for the handlers, commits, and leaves the group. `run` begins again. */
  readonly stop = async (): Promise<void> => {
    const run = this.#run;
    if (run === undefined) return;
    await run.stop();
    if (this.#run !== run) return;
    this.#run = undefined;
    this.#events.emit('consumer.stop', null);
  };

  readonly seek = (place: TopicPartitionOffset): void => {
    checkPlace(place, { mayBeNamed: true });
    const { topic, partition, offset } = place;
    this.#running()
      .seek(topic, partitionIn(partition), Number(offset))
      .catch((error: unknown) => {
        this.#logger.error(`Cannot seek in ${topic}: ${String(error)}`, { topic, partition, offset });
      });
  };

  readonly commitOffsets = async (places: TopicPartitionOffsetAndMetadata[] = []): Promise<void> => {
    for (const place of places) checkPlace(place, { mayBeNamed: false });
    await this.#running().commit({ topics: places.map(({ topic, ...place }) => ({ topic, partitions: [place] })) });
  };

  readonly pause = (wanted: PauseOf[] = []): void => {
    checkPauses(wanted);
    const run = this.#running();
    for (const one of wanted) this.#paused.pause(one);
    run.applyPauses();
  };

  readonly resume = (wanted: PauseOf[] = []): void => {
    checkPauses(wanted);
    const run = this.#running();
    for (const one of wanted) this.#paused.resume(one, run.partitionsOf(one.topic));
    run.applyPauses();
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
    const { groups } = await describeGroups(await this.#link.connect(), [groupId]);
    return groups[0] as GroupDescription;
  };

  async #giveUp(): Promise<void> {
    this.#run = undefined;
    this.#events.emit('consumer.stop', null);
    await this.#link.disconnect();
    this.#events.emit('consumer.disconnect', null);
  }

  #running(): GroupRun {
    if (this.#run !== undefined) return this.#run;
    throw new KafkaJSNonRetriableError('the consumer does not run yet: call run() before this');
  }
}
