/**
 * The controller's configuration. Field names follow Kafka's keys, and durations are in milliseconds. The defaults are
 * Kafka's (KRaftConfigs, ReplicationConfigs) unless a comment says otherwise.
 */
import type { Millis } from '@tidelog/core';
import { supportedMetadataLevel, type MetadataRecord, type SupportedFeature } from '@tidelog/metadata';
import type { TokenSecret } from '@tidelog/security/sasl';
import type { MetadataLimits } from './metadata-limits.ts';
import { noTopicPolicy, type TopicPolicy } from './topic-policy.ts';

export interface ControllerConfig {
  /** broker.session.timeout.ms: a broker that sends no heartbeat for this long is fenced. */
  readonly brokerSessionTimeoutMs: Millis;
  /**
   * How long the controller waits for a broker to reconnect after its heartbeat connection closes. The broker is fenced
   * after this time, or earlier if its session expires. A live broker reconnects immediately, so this detects a killed
   * process long before its session times out. Infinity disables this check. Kafka has no such setting.
   */
  readonly brokerReconnectGraceMs: Millis;
  /**
   * How long a new active controller waits for a heartbeat from a broker that was unfenced before the failover. Brokers
   * contact a new controller immediately, so a silent broker has either failed or cannot reach the controller. Kafka
   * has no such setting and waits for a full session timeout.
   */
  readonly controllerFailoverGraceMs: Millis;
  /** default.replication.factor */
  readonly defaultReplicationFactor: number;
  /** num.partitions */
  readonly numPartitions: number;
  /** delete.topic.enable */
  readonly deleteTopicEnable: boolean;
  /** auto.leader.rebalance.enable */
  readonly autoLeaderRebalanceEnable: boolean;
  /** leader.imbalance.check.interval.seconds, as milliseconds */
  readonly leaderImbalanceCheckIntervalMs: Millis;
  /** unclean.leader.election.interval.ms */
  readonly uncleanLeaderElectionIntervalMs: Millis;
  /** replace.lost.replicas.after.ms, or Infinity to disable replacement. Kafka has no such setting. */
  readonly replaceLostReplicasAfterMs: Millis;
  /** Derived from delegation.token.secret.key. Undefined if that is not set, which disables delegation tokens. */
  readonly tokenSecret: TokenSecret | undefined;
  /** delegation.token.max.lifetime.ms */
  readonly tokenMaxLifetimeMs: Millis;
  /** delegation.token.expiry.time.ms */
  readonly tokenExpiryMs: Millis;
  /** delegation.token.expiry.check.interval.ms */
  readonly tokenExpiryCheckIntervalMs: Millis;
  /** max.delegation.tokens. Kafka has no such setting. */
  readonly maxTokens: number;
  /** max.delegation.tokens.per.user. Kafka has no such setting. */
  readonly maxTokensPerUser: number;
  /** max.delegation.token.bytes. Kafka has no such setting. */
  readonly maxTokenBytes: number;
  /** max.broker.replicas, max.acls.bytes and the other limits on metadata. Kafka has no such settings. */
  readonly metadataLimits: MetadataLimits;
  readonly topicPolicy: TopicPolicy;
  /** A CreateTopics or CreatePartitions request that adds more partitions than this fails with POLICY_VIOLATION. */
  readonly maxPartitionsPerRequest: number;
  /** The static configuration from server.properties, which dynamic configs override. */
  readonly staticConfigs: ReadonlyMap<string, string>;
  /**
   * The features that this build supports, with the levels of Kafka 4.4. A new cluster starts at the highest level of
   * each.
   */
  readonly supportedFeatures: readonly SupportedFeature[];
  /** Overrides the initial feature levels of a new cluster, by feature name. */
  readonly bootstrapFeatures: ReadonlyMap<string, number>;
  /** Additional records to write when a new cluster is bootstrapped. */
  readonly bootstrapRecords: readonly MetadataRecord[];
}

export const defaultControllerConfig: ControllerConfig = {
  brokerSessionTimeoutMs: 9000,
  brokerReconnectGraceMs: 500,
  controllerFailoverGraceMs: 1000,
  defaultReplicationFactor: 1,
  numPartitions: 1,
  deleteTopicEnable: true,
  autoLeaderRebalanceEnable: true,
  leaderImbalanceCheckIntervalMs: 300_000,
  uncleanLeaderElectionIntervalMs: 300_000,
  replaceLostReplicasAfterMs: Infinity,
  tokenSecret: undefined,
  tokenMaxLifetimeMs: 604_800_000,
  tokenExpiryMs: 86_400_000,
  tokenExpiryCheckIntervalMs: 3_600_000,
  maxTokens: 10_000,
  maxTokensPerUser: 1000,
  maxTokenBytes: 4096,
  metadataLimits: {},
  topicPolicy: noTopicPolicy,
  maxPartitionsPerRequest: 10_000,
  staticConfigs: new Map(),
  supportedFeatures: [
    { name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: supportedMetadataLevel },
    { name: 'group.version', minSupportedVersion: 0, maxSupportedVersion: 1 },
    { name: 'transaction.version', minSupportedVersion: 0, maxSupportedVersion: 2 },
    { name: 'eligible.leader.replicas.version', minSupportedVersion: 0, maxSupportedVersion: 1 },
    { name: 'share.version', minSupportedVersion: 0, maxSupportedVersion: 2 },
  ],
  bootstrapFeatures: new Map(),
  bootstrapRecords: [],
};
