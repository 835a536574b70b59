/** Maps Kafka's configuration keys to the configuration objects of the other packages, one function per component. */
import { getHeapStatistics } from 'node:v8';
import type { BrokerConfig, ReplicationConfig } from '@tidelog/broker';
import {
  allowedConfigsKey,
  parseTopicConfigRules,
  type ConfigReader,
  minFreeSpaceOf,
  cleanerConfigOf,
  effectiveBrokerConfig,
  effectiveTopicConfig,
  logConfigOf,
  memoryScale,
  producerRulesOf,
} from '@tidelog/config';
import { defaultControllerConfig, type ControllerConfig } from '@tidelog/controller';
import type {
  GroupCoordinatorConfig,
  MigrationPolicy,
  ShareCoordinatorConfig,
  TransactionCoordinatorConfig,
} from '@tidelog/coordinator';
import { defaultMaxOpenFiles, type LogStoreConfig } from '@tidelog/log';
import { emptyMetadataImage } from '@tidelog/metadata';
import { defaultNetworkLimits, type NetworkLimits } from '@tidelog/net';
import { codecOf } from '@tidelog/protocol';
import { defaultRaftConfig, type RaftConfig } from '@tidelog/raft';
import { tokenSecretOf, type ClientQuotasOptions } from '@tidelog/security';
import { connectionLimits } from './connection-limits.ts';
import type { NodeConfig } from './node-config.ts';

/** Returns a limit on client state. If the key is unset, the limit is the V8 heap limit divided by `divisor`. */
function stateLimit(reader: ConfigReader, key: string, divisor: number): number {
  return reader.texts.has(key) ? reader.number(key) : Math.floor(getHeapStatistics().heap_size_limit / divisor);
}

export function networkLimits(config: NodeConfig): NetworkLimits {
  const { reader } = config;
  const queued = reader.number('queued.max.request.bytes');
  const requestMaxBytes = reader.number('socket.request.max.bytes');
  const idleMs = reader.number('connections.max.idle.ms');
  const scaled = (bytes: number): number => Math.floor(bytes * memoryScale(reader.texts));
  return {
    ...defaultNetworkLimits,
    ...connectionLimits(config),
    socketRequestMaxBytes: requestMaxBytes,
    // Leave space for the largest allowed request in addition to other clients' partial requests.
    partialFramesMaxBytes: Math.max(
      scaled(defaultNetworkLimits.partialFramesMaxBytes),
      requestMaxBytes + scaled(requestMaxBytes),
    ),
    pipelinedRequestsMaxBytes: scaled(defaultNetworkLimits.pipelinedRequestsMaxBytes),
    unreadResponsesMaxBytes: scaled(defaultNetworkLimits.unreadResponsesMaxBytes),
    unauthenticatedFramesMaxBytes: scaled(defaultNetworkLimits.unauthenticatedFramesMaxBytes),
    connectionsMaxIdleMs: idleMs < 0 ? Infinity : idleMs,
    queuedMaxRequestBytes: queued <= 0 ? Infinity : queued,
  };
}

export function quotaWindows({ reader }: NodeConfig): Pick<ClientQuotasOptions, 'windows' | 'controllerWindows'> {
  return {
    windows: {
      windows: reader.number('quota.window.num'),
      windowMs: reader.number('quota.window.size.seconds') * 1000,
    },
    controllerWindows: {
      windows: reader.number('controller.quota.window.num'),
      windowMs: reader.number('controller.quota.window.size.seconds') * 1000,
    },
  };
}

export function raftConfig({ reader }: NodeConfig): RaftConfig {
  return {
    ...defaultRaftConfig,
    electionTimeoutMs: reader.number('controller.quorum.election.timeout.ms'),
    electionBackoffMaxMs: reader.number('controller.quorum.election.backoff.max.ms'),
    fetchTimeoutMs: reader.number('controller.quorum.fetch.timeout.ms'),
    requestTimeoutMs: reader.number('controller.quorum.request.timeout.ms'),
    retryBackoffMs: reader.number('controller.quorum.retry.backoff.ms'),
    fetchMaxBytes: reader.number('controller.quorum.fetch.max.bytes'),
    fetchSnapshotMaxBytes: reader.number('controller.quorum.fetch.snapshot.max.bytes'),
    autoJoin: reader.boolean('controller.quorum.auto.join.enable'),
    majorityBootstrap: reader.boolean('controller.quorum.majority.bootstrap.enable'),
    maxBatchSizeInBytes: reader.number('internal.metadata.max.batch.size.in.bytes'),
    maxBytesBetweenSnapshots: reader.number('metadata.log.max.record.bytes.between.snapshots'),
    maxSnapshotIntervalMs: reader.number('metadata.log.max.snapshot.interval.ms'),
    retentionBytes: reader.number('metadata.max.retention.bytes'),
    retentionMs: reader.number('metadata.max.retention.ms'),
  };
}

export function controllerConfig({ reader }: NodeConfig): ControllerConfig {
  const replaceAfterMs = reader.number('replace.lost.replicas.after.ms');
  return {
    ...defaultControllerConfig,
    brokerSessionTimeoutMs: reader.number('broker.session.timeout.ms'),
    defaultReplicationFactor: reader.number('default.replication.factor'),
    numPartitions: reader.number('num.partitions'),
    deleteTopicEnable: reader.boolean('delete.topic.enable'),
    autoLeaderRebalanceEnable: reader.boolean('auto.leader.rebalance.enable'),
    leaderImbalanceCheckIntervalMs: reader.number('leader.imbalance.check.interval.seconds') * 1000,
    uncleanLeaderElectionIntervalMs: reader.number('unclean.leader.election.interval.ms'),
    replaceLostReplicasAfterMs: replaceAfterMs < 0 ? Infinity : replaceAfterMs,
    tokenSecret: tokenSecretOf(reader),
    tokenMaxLifetimeMs: reader.number('delegation.token.max.lifetime.ms'),
    tokenExpiryMs: reader.number('delegation.token.expiry.time.ms'),
    tokenExpiryCheckIntervalMs: reader.number('delegation.token.expiry.check.interval.ms'),
    maxTokens: reader.number('max.delegation.tokens'),
    maxTokensPerUser: reader.number('max.delegation.tokens.per.user'),
    maxTokenBytes: reader.number('max.delegation.token.bytes'),
    metadataLimits: {
      broker_replicas: stateLimit(reader, 'max.broker.replicas', 65_536),
      topic_configs: stateLimit(reader, 'max.topic.configs.bytes', 32),
      group_configs: stateLimit(reader, 'max.group.configs.bytes', 128),
      broker_configs: stateLimit(reader, 'max.broker.configs.bytes', 256),
      client_metrics: stateLimit(reader, 'max.client.metrics.bytes', 256),
      client_quotas: stateLimit(reader, 'max.client.quotas.bytes', 64),
      scram_credentials: stateLimit(reader, 'max.scram.credentials.bytes', 64),
      acls: stateLimit(reader, 'max.acls.bytes', 32),
    },
    topicPolicy: {
      minReplicationFactor: reader.number('topic.policy.min.replication.factor'),
      maxPartitions: reader.number('topic.policy.max.partitions'),
      maxClusterPartitions: reader.number('topic.policy.max.cluster.partitions'),
      configRules: parseTopicConfigRules(reader.list(allowedConfigsKey)),
    },
    staticConfigs: reader.texts,
  };
}

export function replicationConfig({ reader, nodeId, rack }: NodeConfig): ReplicationConfig {
  return {
    nodeId,
    rack,
    replicaLagTimeMaxMs: reader.number('replica.lag.time.max.ms'),
    replicaFetchWaitMaxMs: reader.number('replica.fetch.wait.max.ms'),
    replicaFetchMinBytes: reader.number('replica.fetch.min.bytes'),
    replicaFetchMaxBytes: reader.number('replica.fetch.max.bytes'),
    replicaFetchResponseMaxBytes: reader.number('replica.fetch.response.max.bytes'),
    replicaFetchBackoffMs: reader.number('replica.fetch.backoff.ms'),
    quotaWindows: reader.number('replication.quota.window.num'),
    quotaWindowMs: reader.number('replication.quota.window.size.seconds') * 1000,
    rackAwareReads: reader.optionalString('replica.selector.class') !== undefined,
  };
}

/** Returns the initial log and cleaner settings from the static configuration. Dynamic settings are applied later. */
export function logStoreConfig({ reader, nodeId }: NodeConfig, openFileLimit = Infinity): LogStoreConfig {
  const context = { configs: emptyMetadataImage.configs, brokerId: nodeId, staticConfig: reader.texts };
  const ofBroker = effectiveBrokerConfig(context);
  const sendfileMinBytes = reader.number('log.sendfile.min.bytes');
  return {
    logDefaults: logConfigOf(effectiveTopicConfig(context, '')),
    // Leave most descriptors to connections and to the files that are opened only briefly.
    maxOpenFiles: Math.min(defaultMaxOpenFiles, Math.floor(openFileLimit / 4)),
    memoryScale: memoryScale(reader.texts),
    maxSegments: stateLimit(reader, 'max.log.segments', 16_384),
    sendfileMinBytes: sendfileMinBytes < 0 ? Infinity : sendfileMinBytes,
    recoveryConcurrency: reader.number('num.recovery.threads.per.data.dir'),
    ...producerRulesOf(ofBroker),
    cleaner: {
      enabled: reader.boolean('log.cleaner.enable'),
      ...cleanerConfigOf(ofBroker),
    },
    minFreeSpace: minFreeSpaceOf(ofBroker),
  };
}

/** Converts the class name of one of Kafka's built-in assignors to the name that consumers request. */
function assignorName(configured: string): string {
  return configured.replace(/^.*\.(\w+)Assignor$/, '$1').toLowerCase();
}

export function groupConfig({ reader }: NodeConfig): GroupCoordinatorConfig {
  const codec = codecOf(reader.number('offsets.topic.compression.codec'));
  return {
    minSessionTimeoutMs: reader.number('group.min.session.timeout.ms'),
    maxSessionTimeoutMs: reader.number('group.max.session.timeout.ms'),
    maxSize: reader.number('group.max.size'),
    initialRebalanceDelayMs: reader.number('group.initial.rebalance.delay.ms'),
    offsetMetadataMaxBytes: reader.number('offset.metadata.max.bytes'),
    offsetsRetentionMs: reader.number('offsets.retention.minutes') * 60_000,
    offsetsRetentionCheckIntervalMs: reader.number('offsets.retention.check.interval.ms'),
    consumerMaxSize: reader.number('group.consumer.max.size'),
    consumerAssignors: reader.list('group.consumer.assignors').map(assignorName),
    migrationPolicy: reader.string('group.consumer.migration.policy').toLowerCase() as MigrationPolicy,
    regexRefreshIntervalMs: reader.number('group.consumer.regex.refresh.interval.ms'),
    consumerProtocolEnabled: reader.list('group.coordinator.rebalance.protocols').includes('consumer'),
    shareMaxSize: reader.number('group.share.max.size'),
    groupsMaxBytes: stateLimit(reader, 'max.groups.bytes', 16),
    membersMaxBytes: stateLimit(reader, 'max.group.members.bytes', 16),
    offsetsMaxBytes: stateLimit(reader, 'max.committed.offsets.bytes', 8),
    offsetsCommitTimeoutMs: reader.number('offsets.commit.timeout.ms'),
    offsetsLoadBufferSize: reader.number('offsets.load.buffer.size'),
    offsetsTopicCodec: codec === 'unknown' ? 'none' : codec,
  };
}

function transactionConfig({ reader }: NodeConfig): TransactionCoordinatorConfig {
  return {
    maxTimeoutMs: reader.number('transaction.max.timeout.ms'),
    idExpirationMs: reader.number('transactional.id.expiration.ms'),
    idsMaxBytes: stateLimit(reader, 'max.transactional.ids.bytes', 16),
    partitionsMaxBytes: stateLimit(reader, 'max.transaction.partitions.bytes', 64),
    abortIntervalMs: reader.number('transaction.abort.timed.out.transaction.cleanup.interval.ms'),
    expiryIntervalMs: reader.number('transaction.remove.expired.transaction.cleanup.interval.ms'),
    loadBufferBytes: reader.number('transaction.state.log.load.buffer.size'),
    requestTimeoutMs: reader.number('request.timeout.ms'),
    retryMs: reader.number('add.partitions.to.txn.retry.backoff.ms'),
    retryMaxMs: reader.number('add.partitions.to.txn.retry.backoff.max.ms'),
  };
}

function shareCoordinatorConfig({ reader }: NodeConfig): ShareCoordinatorConfig {
  const codec = codecOf(reader.number('share.coordinator.state.topic.compression.codec'));
  return {
    writeTimeoutMs: reader.number('share.coordinator.write.timeout.ms'),
    loadBufferBytes: reader.number('share.coordinator.load.buffer.size'),
    codec: codec === 'unknown' ? 'none' : codec,
    updatesPerSnapshot: reader.number('share.coordinator.snapshot.update.records.per.snapshot'),
    pruneIntervalMs: reader.number('share.coordinator.state.topic.prune.interval.ms'),
  };
}

export function brokerConfig(config: NodeConfig): BrokerConfig {
  const { reader, nodeId } = config;
  return {
    nodeId,
    replication: replicationConfig(config),
    internalTopics: {
      offsetsTopicNumPartitions: reader.number('offsets.topic.num.partitions'),
      offsetsTopicReplicationFactor: reader.number('offsets.topic.replication.factor'),
      offsetsTopicSegmentBytes: reader.number('offsets.topic.segment.bytes'),
      transactionTopicNumPartitions: reader.number('transaction.state.log.num.partitions'),
      transactionTopicReplicationFactor: reader.number('transaction.state.log.replication.factor'),
      transactionTopicMinIsr: reader.number('transaction.state.log.min.isr'),
      transactionTopicSegmentBytes: reader.number('transaction.state.log.segment.bytes'),
      shareTopicNumPartitions: reader.number('share.coordinator.state.topic.num.partitions'),
      shareTopicReplicationFactor: reader.number('share.coordinator.state.topic.replication.factor'),
      shareTopicMinIsr: reader.number('share.coordinator.state.topic.min.isr'),
      shareTopicSegmentBytes: reader.number('share.coordinator.state.topic.segment.bytes'),
    },
    shareCoordinator: shareCoordinatorConfig(config),
    maxShareSessions: reader.number('group.share.max.share.sessions'),
    maxShareWaitingRecords: stateLimit(reader, 'max.share.waiting.records', 2048),
    groups: groupConfig(config),
    transactions: transactionConfig(config),
    lifecycle: {
      heartbeatIntervalMs: reader.number('broker.heartbeat.interval.ms'),
      sessionTimeoutMs: reader.number('broker.session.timeout.ms'),
      retryMs: 50,
      shutdownTimeoutMs: reader.boolean('controlled.shutdown.enable') ? 30_000 : 0,
      shutdownWithoutControllerMs: 2000,
    },
    autoCreateTopics: reader.boolean('auto.create.topics.enable'),
    requestTimeoutMs: reader.number('request.timeout.ms'),
    socketRequestMaxBytes: reader.number('socket.request.max.bytes'),
    maxRequestPartitions: reader.number('max.request.partition.size.limit'),
    fetchMaxBytes: reader.number('fetch.max.bytes'),
    fetchSessionSlots: reader.number('max.incremental.fetch.session.cache.slots'),
    retentionCheckIntervalMs: reader.number('log.retention.check.interval.ms'),
    producerIdExpirationCheckIntervalMs: reader.number('producer.id.expiration.check.interval.ms'),
    producerEviction: {
      max: stateLimit(reader, 'max.producer.ids', 4096),
      idleMs: reader.number('producer.id.eviction.idle.ms'),
    },
    checkpointIntervalMs: Math.min(
      reader.number('log.flush.offset.checkpoint.interval.ms'),
      reader.number('replica.high.watermark.checkpoint.interval.ms'),
    ),
    tokenSecret: tokenSecretOf(reader),
    staticConfig: reader.texts,
  };
}
