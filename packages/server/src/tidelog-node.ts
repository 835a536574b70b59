/**
 * The composition root: builds a running node with the configured roles.
 *
 *    storage ─▶ logs ─▶ quorum member ─▶ metadata loader ─▶ broker ─▶ ready
 *                           │ (voter)                          ▲
 *                           └─▶ controller ◀── its listener ───┘ registration, heartbeats: always over the network
 *
 * This file only wires the other packages together and contains no policy. Components stop in reverse start order.
 */
import { metadataTopic, PeriodicTask, randomUuid, type Logger, type Uuid } from '@tidelog/base';
import { LogStore } from '@tidelog/log';
import { MetadataLoader, snapshotValues, type MetadataImage } from '@tidelog/metadata';
import { Connections } from '@tidelog/net';
import type { Finding } from '@tidelog/operations';
import type { RaftNode } from '@tidelog/raft';
import {
  allowAll,
  ClientQuotas,
  NodeSecurity,
  StandardAuthorizer,
  UnreadResponses,
  type Authorizer,
} from '@tidelog/security';
import { loadAdminToken } from './http/admin-token.ts';
import { dynamicConfigWarnings } from './config/dynamic-config-warnings.ts';
import { nodeConfigOf, type NodeConfig } from './config/node-config.ts';
import { logStoreConfig, quotaWindows } from './config/settings.ts';
import { isolateDisks } from './storage/disk-isolation.ts';
import { DiskReserve } from './storage/disk-reserve.ts';
import { EventLog } from './events/event-log.ts';
import { HealthMonitor } from './health/health-monitor.ts';
import { RecentLog } from './health/recent-log.ts';
import { createDeferredHttp } from './http/http-endpoint.ts';
import { formatNode, isOnlyController, isSoleStaticVoter } from './storage/initial-voters.ts';
import { hasKafkaMetadata } from './storage/kafka-metadata.ts';
import { countedNetwork } from './links/counted-network.ts';
import { maxResponseBytes, viaOwnController } from './links/peers.ts';
import { nodeIdOf } from './logging/logging.ts';
import { ClusterMetrics } from './metrics/cluster-metrics.ts';
import { exposeLogStore } from './metrics/log-metrics.ts';
import { exposeMetadata } from './metrics/metadata-metrics.ts';
import { TableCollector } from './metrics/metric-tables.ts';
import { exposeProcess } from './metrics/process-metrics.ts';
import type { LinkOptions, NodeOptions, NodeParts } from './node-parts.ts';
import { startRemoteStorage } from './storage/remote-storage.ts';
import { checkNoInterruptedRestore } from './restore/restore-marker.ts';
import { startBackup } from './roles/backup.ts';
import { startBroker, type RunningBroker } from './roles/broker-role.ts';
import { startConsole, type ConsoleOptions } from './roles/console.ts';
import { startController } from './roles/controller-role.ts';
import { createRequestLimits } from './roles/dynamic-limits.ts';
import { createQuorumMember, syncMetadataLog } from './roles/quorum-member.ts';
import type { SchemaRegistryRole } from './roles/schema-registry.ts';
import { ShutdownHooks } from './shutdown-hooks.ts';
import { formatStorage, isUnformatted, openStorage, StorageError, type OpenedStorage } from './storage/storage.ts';

export class TidelogNode {
  readonly config: NodeConfig;
  readonly clusterId: string;
  readonly broker: RunningBroker | undefined;
  /** Undefined unless this node is a broker with schema.registry.listeners. */
  readonly registry: SchemaRegistryRole | undefined;
  readonly raft: RaftNode;
  readonly store: LogStore;
  /** Undefined unless remote.storage.url is set. */
  readonly backup: NodeParts['backup'];
  readonly #shutdownHooks: ShutdownHooks;

  private constructor(
    parts: NodeParts,
    { broker, registry }: Pick<TidelogNode, 'broker' | 'registry'>,
    hooks: ShutdownHooks,
  ) {
    this.config = parts.config;
    this.clusterId = parts.realClusterId;
    this.broker = broker;
    this.registry = registry;
    this.raft = parts.raft;
    this.store = parts.store;
    this.backup = parts.backup;
    this.#shutdownHooks = hooks;
  }

  /**
   * Starts a node. Resolves when it is ready: a broker is unfenced, and a controller has started its Raft replica. If
   * `options.signal` is aborted first, rejects with the signal's reason.
   */
  static async start(given: NodeOptions): Promise<TidelogNode> {
    const hooks = new ShutdownHooks();
    const options = { ...given, ...tapLogger(given, hooks) };
    const { logger, recentLog, signal, killSignal } = options;
    const { promise: aborted, reject: abort } = Promise.withResolvers<never>();
    aborted.catch(() => undefined);
    signal?.addEventListener('abort', () => abort(signal.reason), { once: true });
    try {
      const config = nodeConfigOf(options.texts);
      const security = await NodeSecurity.open({ ...options, config });
      hooks.add(() => security.close());
      let notReady = (): Promise<string | undefined> => Promise.resolve('the node is loading its logs');
      const listener = config.httpListener && { ...security.http(config.httpListener, 'http'), killSignal };
      let findings = (): readonly Finding[] => [];
      const maxBytes = config.settings.current['http.max.unread.response.bytes'];
      const unreadResponses = new UnreadResponses({ ...options, maxBytes });
      const http = createDeferredHttp({
        ...options,
        unreadResponses,
        config,
        listener,
        notReady: () => notReady(),
        findings: () => findings(),
      });
      hooks.add(() => http.close());
      let broker: RunningBroker | undefined = undefined;
      const brokerEpoch = (): number => broker?.broker.brokerEpoch ?? -1;
      const parts = await assemble(options, { config, security, brokerEpoch }, (stop) => hooks.add(stop));
      const { reserve } = parts;
      await reserve.start();
      await syncMetadataLog(parts);
      startSegmentCheckpoints(parts);
      const adminToken = loadAdminToken(options.world, logger, config);
      const health = new HealthMonitor(parts, recentLog);
      findings = () => health.findings;
      signal?.throwIfAborted();
      const controller = config.isController ? await startController(parts, health) : undefined;
      broker = config.isBroker ? await startBroker(parts, health) : undefined;
      exposeCluster(parts, broker);
      await parts.raft.start();
      hooks.add(() => health.close());
      if (options.reportsHealth ?? (listener ?? config.adminListener) !== undefined) health.start();
      notReady = async () => broker?.notReady() ?? (await controller?.notReady());
      await Promise.race([aborted, broker?.ready]);
      signal?.throwIfAborted();
      health.onReady();
      reserve.onReady();
      if (reserve.hasFoundDiskFull) broker?.broker.checkRetentionNow();
      const registry = await startRegistry(parts, broker, { adminToken, unreadResponses, health });
      logger.info({ nodeId: config.nodeId, clusterId: parts.realClusterId }, 'ready');
      const openHttp = (): void => {
        http.open();
        if (broker !== undefined) startConsole(parts, broker, { adminToken, unreadResponses, registry });
      };
      if (options.httpDelayMs === undefined) openHttp();
      else {
        const timer = options.world.timers.after(options.httpDelayMs, openHttp);
        hooks.add(() => timer.cancel());
      }
      return new TidelogNode(parts, { broker, registry }, hooks);
    } catch (error) {
      await hooks
        .run()
        .catch((failure: unknown) => logger.error({ err: failure }, 'the node did not shut down cleanly'));
      throw error;
    }
  }

  /** Performs a controlled shutdown: moves partition leadership away, flushes the logs and marks them as clean. */
  stop(): Promise<void> {
    return this.#shutdownHooks.run();
  }
}

/** Routes events to the event log. The health report gets only the other lines, to avoid duplicate findings. */
function tapLogger(options: NodeOptions, hooks: ShutdownHooks) {
  const recentLog = new RecentLog(options.world.clock);
  const events = new EventLog(options, nodeIdOf(options.texts));
  hooks.add(() => events.flush());
  return { recentLog, events, logger: events.tap(recentLog.tap(options.logger)) };
}

async function startRegistry(
  parts: NodeParts,
  broker: RunningBroker | undefined,
  options: ConsoleOptions & { readonly health: HealthMonitor },
): Promise<SchemaRegistryRole | undefined> {
  const { registryListener: endpoint } = parts.config;
  if (broker === undefined || endpoint === undefined) return undefined;
  const { startSchemaRegistry } = await import('./http/registry-endpoint.ts');
  return await startSchemaRegistry(parts, broker, { ...options, endpoint });
}

function exposeCluster(parts: NodeParts, running: RunningBroker | undefined): void {
  const { metrics, config, loader, raft } = parts;
  const { nodeId, settings, interBrokerListenerName: listenerName } = config;
  const cluster = new ClusterMetrics(metrics, {
    listenerName,
    tables: new TableCollector(settings.current['prometheus.names']),
    image: () => loader.image,
    isActiveController: () => raft.state().leaderId === nodeId,
  });
  if (running !== undefined) cluster.addBroker(metrics, running.broker);
  exposeMetadata(metrics, loader);
  exposeProcess(metrics);
}

async function assemble(
  options: NodeOptions & { readonly events: EventLog },
  { config, security, brokerEpoch }: Pick<NodeParts, 'config' | 'security'> & { readonly brokerEpoch: () => number },
  onStop: NodeParts['onStop'],
): Promise<NodeParts & { readonly reserve: DiskReserve }> {
  const { world, logger, events } = options;
  for (const warning of config.warnings) logger.warn({}, warning);
  checkNoInterruptedRestore(world.disk, config);
  if (shouldBootstrapCluster(options, config)) {
    await formatNode({ world, config, clusterId: randomUuid(world.random), initialVoters: { kind: 'standalone' } });
  }
  const { identities, failed } = openDirectories(options, config);
  const disks = isolateDisks(world.disk, options.metrics, config);
  onStop(() => disks.forEach((disk) => disk.close()));
  const remote = await startRemoteStorage(options, config, onStop);
  const { store, reserve } = await openLogStore(options, config, { identities, failed });
  // The controller learns of a crash from a registration. Without one, the next start must still report it.
  onStop(() => store.close({ brokerEpoch: brokerEpoch() < 0 ? store.previousBrokerEpoch : brokerEpoch() }));
  onStop(() => reserve.close());
  const toControllers = security.outbound(config.controllerListenerNames[0] ?? '');
  const connectionsFor = (purpose: string, { onLost, traffic }: LinkOptions = {}): Connections => {
    const clientId = `node-${config.nodeId}-${purpose}`;
    const network = viaOwnController(traffic ? countedNetwork(world.network, traffic) : world.network, config);
    const options = { world: { ...world, network }, logger, clientId, security: toControllers, maxResponseBytes };
    const connections = new Connections({ ...options, ...(onLost !== undefined && { onLost }) });
    onStop(() => connections.close());
    return connections;
  };
  const realClusterId = identities[0]?.clusterId ?? '';
  const directoryIdOf = (path: string): Uuid =>
    identities.find((identity) => identity.path === path)?.directoryId ?? '';
  const identity = { identities, realClusterId, directoryIdOf };
  const shared = { ...options, ...identity, ...remote, config, security, store, reserve, connectionsFor, onStop };
  const raft = await createQuorumMember(shared);
  onStop(() => raft.shutdown());
  const commitsNow = commitCheckOf(raft, store);
  const loader: MetadataLoader = new MetadataLoader({
    logger,
    onChange: (change) =>
      events.onMetadata(change, { isActiveController: loader.caughtUp && commitsNow(change.image) }),
    highWatermark: () => (raft.highWatermark < 0 ? undefined : raft.highWatermark),
    onUpgradeRequired: options.onFatal,
    // The metadata loader writes snapshots only on a broker-only node. On a controller node, the controller writes
    // them.
    ...(config.isController ? {} : { writeSnapshot: (image: MetadataImage) => writeSnapshot(raft, image, logger) }),
  });
  // The settings come first, so that the other publishers see the dynamic configuration of the same image.
  loader.addPublisher({ name: 'settings', onMetadata: ({ configs }) => config.settings.update(configs) });
  security.subscribe(loader, config.nodeId);
  const authorizer = authorizerOf(options, config, loader);
  const quotas = new ClientQuotas({ clock: world.clock, metrics: options.metrics, ...quotaWindows(config) });
  loader.addPublisher(quotas);
  loader.addPublisher(dynamicConfigWarnings(options, config));
  const controllerListeners: (() => void)[] = [];
  raft.subscribe({
    onCommitted: (batch) => loader.onCommitted(batch),
    onSnapshot: (snapshot) => loader.onSnapshot(snapshot),
    onSnapshotDue: () => loader.onSnapshotDue(),
    onLeaderChange: (change) => {
      loader.onLeaderChange();
      events.onController(change);
      if (change.leaderId >= 0) for (const listener of controllerListeners) listener();
    },
  });
  const limits = createRequestLimits(shared);
  const onControllerChange = (listener: () => void): void => void controllerListeners.push(listener);
  const incarnationId = randomUuid(world.random);
  const backup = startBackup({ ...shared, raft, loader });
  return { ...shared, ...backup, ...limits, raft, loader, authorizer, quotas, onControllerChange, incarnationId };
}

/**
 * Returns a test of whether this node has just committed an image as the quorum leader. A restarted leader also replays
 * the records after its snapshot, whose events were logged before the restart.
 */
function commitCheckOf(raft: RaftNode, store: LogStore): (image: MetadataImage) => boolean {
  const storedEnd = store.get(metadataTopic, 0)?.logEndOffset ?? 0;
  return ({ offset, epoch }) => {
    const { role, leaderEpoch } = raft.state();
    return role === 'leader' && (epoch === leaderEpoch || offset >= storedEnd);
  };
}

async function openLogStore(
  options: NodeOptions,
  config: NodeConfig,
  { identities, failed }: OpenedStorage,
): Promise<{ readonly store: LogStore; readonly reserve: DiskReserve }> {
  const { world, logger } = options;
  const { metadataLogDir, settings } = config;
  const bytes = settings.current['metadata.log.reserved.bytes'];
  const reserve = new DiskReserve({ world, logger, bytes, metadataLogDir });
  const store = await LogStore.open({
    world,
    logger,
    logDirs: identities.map(({ path, directoryId }) => {
      return { path, directoryId, explicitOnly: !config.logDirs.includes(path) };
    }),
    unreadableDirs: failed.map(({ path, error }) => ({ path, error: error.message })),
    config: logStoreConfig(config, options.openFileLimit),
    metrics: options.metrics,
    releaseSpace: (path) => reserve.release({ isFull: path === metadataLogDir }),
  });
  exposeLogStore(options.metrics, store);
  return { store, reserve };
}

/** Runs on every node, because the metadata log of a controller also needs recovery after a crash. */
function startSegmentCheckpoints(parts: NodeParts): void {
  const intervalMs = parts.config.settings.current['log.flush.offset.checkpoint.interval.ms'];
  const task = new PeriodicTask(parts.world, { intervalMs, run: () => parts.store.checkpointSegments() });
  task.start(intervalMs);
  parts.onStop(() => task.stop());
}

/**
 * Creates the authorizer and adds it as a metadata publisher before the broker. That way, if an ACL is created before a
 * topic, the ACL is in effect by the time the topic becomes visible.
 */
function authorizerOf({ world, logger }: NodeOptions, { authorizer }: NodeConfig, loader: MetadataLoader): Authorizer {
  if (authorizer === undefined) return allowAll;
  const standard = new StandardAuthorizer({ world, logger, ...authorizer });
  loader.addPublisher(standard);
  return standard;
}

function writeSnapshot(raft: RaftNode, image: MetadataImage, logger: Logger): void {
  raft
    .createSnapshot({ offset: image.offset + 1, epoch: image.epoch }, snapshotValues(image))
    .catch((error: unknown) => logger.error({ err: error }, 'failed to write a metadata snapshot'));
}

/**
 * Returns true if this controller should bootstrap a new cluster: its storage is empty and it has no quorum to join.
 * Returns false if a cluster ID is configured, because the node may then have lost its disk. In that case the operator
 * must bootstrap explicitly with `tidelog storage format --standalone`.
 */
function shouldBootstrapCluster(options: NodeOptions, config: NodeConfig): boolean {
  return (
    mayFormat(options, config) &&
    configuredClusterId(options, config) === undefined &&
    isOnlyController(config) &&
    isUnformatted({ disk: options.world.disk, logDirs: [...config.logDirs, config.metadataLogDir] })
  );
}

function mayFormat(options: NodeOptions, { settings }: NodeConfig): boolean {
  return options.format && settings.current['storage.format.on.start'];
}

function configuredClusterId({ clusterId }: NodeOptions, { settings }: NodeConfig): string | undefined {
  // Treat an empty value as unset: Compose passes an undefined variable as an empty string.
  return clusterId?.trim() || (settings.current['storage.cluster.id'] ?? undefined);
}

/** Opens the log directories. A failed directory takes its partitions offline, but not the node (KIP-112). */
function openDirectories(options: NodeOptions, config: NodeConfig): OpenedStorage {
  const { world } = options;
  if (hasKafkaMetadata(world.disk, config.metadataLogDir)) {
    throw new StorageError(
      `${config.metadataLogDir} contains an Apache Kafka metadata log, which Tidelog cannot read. No data was ` +
        'modified. Set log.dirs to an empty directory and migrate the topics from the running Kafka cluster (see ' +
        'docs/start/migrating-from-kafka.md)',
    );
  }
  const clusterId = configuredClusterId(options, config);
  const logDirs = [...new Set([...config.logDirs, config.metadataLogDir])];
  const storage = { disk: world.disk, random: world.random, logDirs, nodeId: config.nodeId, clusterId };
  const mayFormatNow = mayFormat(options, config);
  if (mayFormatNow && clusterId === undefined && !isSoleStaticVoter(config) && isUnformatted(storage)) {
    throw new StorageError(
      `cannot format ${config.metadataLogDir}: a multi-node cluster needs a cluster ID. Generate one with ` +
        '"tidelog storage random-uuid" and set it on all nodes as storage.cluster.id or CLUSTER_ID',
    );
  }
  const { identities, failed } = mayFormatNow ? formatStorage(storage) : openStorage(storage);
  for (const { path, error } of failed) {
    options.logger.error({ err: error, path }, `log directory ${path} is offline: repair it and restart the node`);
    if (path === config.metadataLogDir) {
      throw new StorageError(`cannot start: the metadata log directory ${path} is unusable (${error.code})`, {
        cause: error,
      });
    }
  }
  return { identities, failed };
}
