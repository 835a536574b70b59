/**
 * One broker: its replicas, its place in the cluster and the handlers that clients and other brokers reach. Follows the
 * metadata as a publisher; what it wants changed it asks the controller for, on the wire.
 */
import {
  minFreeSpaceOf,
  cleanerConfigOf,
  ConfigResourceType,
  effectiveBrokerConfig,
  effectiveTopicConfig,
  logConfigOf,
  producerRulesOf,
  topicConfigValues,
  type EffectiveConfigs,
} from '@tidelog/config';
import {
  GroupCoordinator,
  PartitionMarkers,
  ProducerIds,
  TransactionCoordinator,
  TransactionVerifier,
} from '@tidelog/coordinator';
import { zeroUuid, type Logger, type Metrics, type Timer, type Uuid, type World } from '@tidelog/core';
import type { DirectoryStatus, LogStore } from '@tidelog/log';
import { resourceOfKey, type MetadataDelta, type MetadataImage, type MetadataLoader } from '@tidelog/metadata';
import type { BoundHandler, ControllerChannel, PeerConnections } from '@tidelog/net';
import type { Authorizer, ClientQuotas } from '@tidelog/security';
import type { BrokerConfig } from './broker-config.ts';
import { brokerHandlers } from './broker-handlers.ts';
import { ControllerForwarding } from './forwarding/controller-forwarding.ts';
import { GroupLags } from './lag/group-lag.ts';
import { BrokerLifecycle, type BrokerIdentity } from './lifecycle/broker-lifecycle.ts';
import type { LifecycleState } from './lifecycle/core/lifecycle-core.ts';
import { lateReplicas, RestartReadiness, type LateReplica } from './lifecycle/core/restart-readiness.ts';
import { Replicas } from './replication/replicas.ts';
import type { TopicSettings } from './replication/replication-deps.ts';
import type { ReplicationRates } from './replication/replication-quotas.ts';
import { GroupRetention, type WaitSettings } from './retention/group-retention.ts';
import { judgeClock, type ControllerTime } from './retention/other-clocks.ts';
import { TopicCreation } from './topics/topic-creation.ts';

export interface BrokerOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly store: LogStore;
  readonly loader: MetadataLoader;
  readonly authorizer: Authorizer;
  readonly quotas: ClientQuotas;
  readonly clusterId: string;
  readonly config: BrokerConfig;
  readonly controller: ControllerChannel;
  /** A link of its own, for requests that wait for commits. */
  readonly forwardingController: ControllerChannel;
  readonly peers: PeerConnections;
  /** Undefined while there is no controller, or nothing was read of it; left out: there is nobody else. */
  readonly controllerTime?: () => ControllerTime | undefined;
}

/** What is known of the broker only once its listeners are bound. */
export type BrokerStart = Omit<BrokerIdentity, 'nodeId' | 'clusterId'>;

/** How long a request waits for a topic that it causes to be created. */
const topicCreationWaitMs = 2000;

export class Broker {
  /** Resolves when the controller has unfenced this broker; rejects when it rejects it for good. */
  readonly ready: Promise<void>;
  readonly replicas: Replicas;
  readonly groups: GroupCoordinator;
  readonly transactions: TransactionCoordinator;
  /** What groups are behind, for who watches. */
  readonly lags: GroupLags;
  readonly #retention: GroupRetention;
  readonly #producerIds: ProducerIds;
  readonly #gate: TransactionVerifier;
  readonly #markers: PartitionMarkers;
  readonly #options: BrokerOptions;
  readonly #topicCreation: TopicCreation;
  readonly #settle: { resolve: () => void; reject: (error: Error) => void };
  readonly #timers: Timer[] = [];
  #lifecycle: BrokerLifecycle | undefined;
  #onStopped: (() => void) | undefined;
  readonly #comeback = new RestartReadiness();
  #closed = false;

  constructor(options: BrokerOptions) {
    this.#options = options;
    const { world, logger, metrics, store, config, controller, forwardingController, peers } = options;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    promise.catch(() => undefined);
    this.ready = promise;
    this.#settle = { resolve, reject };
    this.replicas = new Replicas({
      world,
      logger,
      metrics,
      store,
      controller,
      peers,
      config: config.replication,
      brokerEpoch: () => this.#lifecycle?.brokerEpoch ?? -1,
      mayLead: () => this.#lifecycle?.mayLead ?? true,
      topicSettings: (image, topic) => this.#settingsOf(image, topic),
      replicationRates: (image) => this.#replicationRatesOf(image),
    });
    const { nodeId, groups, transactions, staticConfig } = config;
    const clockLeadMs = (): number => store.aging.leadMs;
    this.groups = new GroupCoordinator({
      world,
      logger,
      metrics,
      nodeId,
      staticConfig,
      config: groups,
      replicas: this.replicas,
      clockLeadMs,
    });
    const { replicas } = this;
    this.lags = new GroupLags({ world, replicas, peers, nodeId, cores: () => this.groups.cores() });
    const settingsOf = (image: MetadataImage, topic: string): WaitSettings | undefined => this.#waitsOf(image, topic);
    this.#retention = new GroupRetention({ logger, metrics, store, replicas, peers, settingsOf });
    const brokerEpoch = (): number => this.#lifecycle?.brokerEpoch ?? -1;
    this.#producerIds = new ProducerIds({ world, logger, controller, nodeId, brokerEpoch });
    const producerIds = this.#producerIds;
    const timeoutMs = transactions.requestTimeoutMs;
    this.#markers = new PartitionMarkers({ world, replicas, groups: this.groups, timeoutMs });
    this.transactions = new TransactionCoordinator({
      world,
      logger,
      metrics,
      replicas,
      peers,
      producerIds,
      config: transactions,
      here: { nodeId, markers: this.#markers },
      clockLeadMs,
    });
    const here = { nodeId, coordinator: this.transactions };
    const verifies = (): boolean => store.producerRules.transactionVerification;
    const image = (): MetadataImage => replicas.image;
    this.#gate = new TransactionVerifier({ ...transactions, world, peers, timeoutMs, here, image, verifies });
    this.#topicCreation = new TopicCreation({
      world,
      logger,
      controller: forwardingController,
      waitMs: topicCreationWaitMs,
      image: () => this.replicas.image,
    });
  }

  get state(): LifecycleState {
    return this.#lifecycle?.state ?? 'starting';
  }

  handlers(): BoundHandler[] {
    const { world, logger, metrics, store, clusterId, config, authorizer, quotas } = this.#options;
    const { controller, forwardingController } = this.#options;
    const { requestTimeoutMs: timeoutMs, socketRequestMaxBytes: maxBytes } = config;
    return brokerHandlers({
      world,
      logger,
      metrics,
      store,
      clusterId,
      config,
      controller,
      replicas: this.replicas,
      groups: this.groups,
      transactions: this.transactions,
      gate: this.#gate,
      markers: this.#markers,
      producerIds: this.#producerIds,
      authorizer,
      quotas,
      topicCreation: this.#topicCreation,
      forwarding: new ControllerForwarding({ world, logger, controller: forwardingController, timeoutMs, maxBytes }),
    });
  }

  /** Joins the cluster: follows the metadata, registers, and serves once it is unfenced. */
  start(start: BrokerStart): void {
    const { world, logger, store, loader, clusterId, config, controller } = this.#options;
    const identity = { ...start, nodeId: config.nodeId, clusterId };
    this.#lifecycle = new BrokerLifecycle({
      world,
      logger,
      controller,
      identity,
      timings: config.lifecycle,
      offlineLogDirs: () => idsOf(store, ({ offline }) => offline),
      cordonedLogDirs: () => idsOf(store, ({ cordoned, freeSpace }) => cordoned === true || freeSpace !== 'normal'),
      onChange: (state, detail) => this.#onLifecycle(state, detail),
    });
    this.#configure(loader.image);
    store.onDirectoryOffline(() => this.#onDirectoryOffline());
    loader.addPublisher({ name: 'broker', onMetadata: (image, delta) => this.#onMetadata(image, delta) });
    this.#lifecycle.start();
    this.#every('check retention', config.retentionCheckIntervalMs, () => this.#checkRetention());
    this.#every('write checkpoints', config.checkpointIntervalMs, () => store.checkpoint());
    this.#every('expire producers', config.producerIdExpirationCheckIntervalMs, () => store.expireProducers());
  }

  /** Asks the controller to move leaderships away, then stops replicating. The logs are the owner's to close. */
  async shutdown(): Promise<void> {
    const lifecycle = this.#lifecycle;
    if (lifecycle !== undefined && lifecycle.state !== 'stopped' && lifecycle.state !== 'failed') {
      await new Promise<void>((resolve) => {
        this.#onStopped = resolve;
        lifecycle.requestShutdown();
      });
    }
    lifecycle?.stop();
    this.#closed = true;
    for (const timer of this.#timers) timer.cancel();
    this.groups.close();
    this.lags.close();
    this.#retention.close();
    this.transactions.close();
    this.#gate.close();
    await this.replicas.close();
  }

  /** Another controller is active: it should hear of this broker soon. */
  controllerChanged(): void {
    this.#lifecycle?.controllerChanged();
  }

  /** The connection to the controller broke: it fences this broker unless it hears of it again. */
  controllerLost(): void {
    this.#lifecycle?.controllerLost();
  }

  /** Why the broker does not serve yet (or any more), or why no other one should stop now. */
  notReady(): string | undefined {
    if (this.state !== 'running') return `the broker is ${this.state}`;
    const { world, logger } = this.#options;
    const verdict = this.#comeback.look(() => this.#lateReplicas(), world.clock.monotonic());
    if (verdict.kind === 'given up') logger.warn({}, `ready all the same, as nothing moves: ${verdict.reason}`);
    return verdict.kind === 'coming back' ? verdict.reason : undefined;
  }

  #lateReplicas(): readonly LateReplica[] {
    const { image } = this.replicas;
    return lateReplicas(image, {
      nodeId: this.#options.config.nodeId,
      minInsyncReplicas: (topic) => this.#settingsOf(image, topic).minInsyncReplicas,
      logEndOffset: (topic, partition) => this.replicas.get(topic, partition)?.log?.logEndOffset,
    });
  }

  #onMetadata(image: MetadataImage, delta: MetadataDelta): void {
    this.replicas.onMetadata(image, delta);
    this.groups.onMetadata(image, delta);
    for (const brokerId of delta.changes.brokers.keys()) {
      this.transactions.onBrokerChanged(brokerId);
      this.#gate.onBrokerChanged(brokerId);
    }
    this.#topicCreation.onMetadata(image);
    // A heartbeat says how far the metadata is applied, not how far it is read: the controller takes the broker's word.
    this.replicas.whenSettled(() => this.#lifecycle?.onMetadata(image));
    const changed = [...delta.changes.configs.keys()];
    const isBrokers = changed.some((key) => resourceOfKey(key).resourceType === ConfigResourceType.BROKER);
    if (isBrokers) this.#configure(image);
  }

  /** What is set for this broker, or for all. */
  #configure(image: MetadataImage): void {
    const { store } = this.#options;
    const effective = this.#effectiveConfig(image);
    store.cleaner.reconfigure(cleanerConfigOf(effective));
    Object.assign(store.producerRules, producerRulesOf(effective));
    store.logDirs.setMinFreeSpace(minFreeSpaceOf(effective));
    const cordoned = effective.get('cordoned.log.dirs')?.value ?? '';
    if (store.logDirs.cordon(cordoned.split(','))) this.#lifecycle?.directoriesChanged();
  }

  #onLifecycle(state: LifecycleState, detail: string): void {
    this.#options.logger.info({ state }, detail);
    this.replicas.join();
    if (state !== 'running') this.#comeback.away();
    // By now the metadata is known, and with it how each log is to be cleaned up.
    if (state === 'running') this.#options.store.cleaner.start();
    if (state === 'running') this.#settle.resolve();
    if (state === 'failed') this.#settle.reject(new Error(detail));
    if (state === 'stopped' || state === 'failed') this.#onStopped?.();
  }

  async #checkRetention(): Promise<void> {
    const { store, controllerTime, config, peers } = this.#options;
    if (controllerTime !== undefined) {
      // Before it runs, a broker may know only some of the others.
      const image = this.state === 'running' ? this.replicas.image : undefined;
      const others = { nodeId: config.nodeId, image, peers, controller: controllerTime() };
      if (!(await judgeClock(store.aging, others)) || this.#closed) return;
    }
    await this.#retention.run();
  }

  #onDirectoryOffline(): void {
    const { store, logger } = this.#options;
    this.#lifecycle?.directoriesChanged();
    if (store.directories().every(({ offline }) => offline)) {
      logger.error({}, 'every log directory is offline: this broker can serve nothing until it is restarted');
    }
  }

  #settingsOf(image: MetadataImage, topic: string): TopicSettings {
    const { nodeId, staticConfig } = this.#options.config;
    const effective = effectiveTopicConfig({ configs: image.configs, brokerId: nodeId, staticConfig }, topic);
    return { log: logConfigOf(effective), minInsyncReplicas: Number(effective.get('min.insync.replicas')?.value ?? 1) };
  }

  #waitsOf({ configs }: MetadataImage, topic: string): WaitSettings | undefined {
    if (!configs.topic(topic).has('retention.waits.for.groups')) return undefined;
    const { nodeId: brokerId, staticConfig } = this.#options.config;
    const values = topicConfigValues(effectiveTopicConfig({ configs, brokerId, staticConfig }, topic));
    return { groups: values['retention.waits.for.groups'], maxBytes: values['retention.waits.max.bytes'] };
  }

  #replicationRatesOf(image: MetadataImage): ReplicationRates {
    const effective = this.#effectiveConfig(image);
    const rateOf = (side: string): number => Number(effective.get(`${side}.replication.throttled.rate`)?.value);
    return { leader: rateOf('leader'), follower: rateOf('follower') };
  }

  #effectiveConfig(image: MetadataImage): EffectiveConfigs {
    const { nodeId, staticConfig } = this.#options.config;
    return effectiveBrokerConfig({ configs: image.configs, brokerId: nodeId, staticConfig });
  }

  /** Runs a task again and again, the next time an interval after it has ended. */
  #every(what: string, intervalMs: number, run: () => Promise<void>): void {
    const { world, logger } = this.#options;
    const index = this.#timers.length;
    const arm = (): void => {
      this.#timers[index] = world.timers.after(intervalMs, () => void runOnce());
    };
    const runOnce = async (): Promise<void> => {
      try {
        await run();
      } catch (error) {
        logger.error({ err: error }, `could not ${what}`);
      }
      if (!this.#closed) arm();
    };
    arm();
  }
}

/** Of the directories that have one. */
function idsOf(store: LogStore, isMeant: (directory: DirectoryStatus) => boolean): Uuid[] {
  return store
    .directories()
    .filter((directory) => isMeant(directory) && directory.directoryId !== zeroUuid)
    .map(({ directoryId }) => directoryId);
}
