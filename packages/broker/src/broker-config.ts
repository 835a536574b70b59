/** The broker's static settings, named after Kafka's configuration keys. Durations are in milliseconds. */
import type {
  GroupCoordinatorConfig,
  ShareCoordinatorConfig,
  TransactionCoordinatorConfig,
} from '@tidelog/coordinator';
import type { Millis } from '@tidelog/core';
import type { TokenSecret } from '@tidelog/security/sasl';
import type { LifecycleTimings } from './lifecycle/core/lifecycle-core.ts';
import type { ProducerEvictionConfig } from './produce/producer-eviction.ts';
import type { ReplicationConfig } from './replication/replication-deps.ts';
import type { InternalTopicConfig } from './topics/coordinator-topics.ts';

export interface BrokerConfig {
  readonly nodeId: number;
  readonly replication: ReplicationConfig;
  readonly internalTopics: InternalTopicConfig;
  readonly groups: GroupCoordinatorConfig;
  readonly transactions: TransactionCoordinatorConfig;
  readonly shareCoordinator: ShareCoordinatorConfig;
  /** group.share.max.share.sessions */
  readonly maxShareSessions: number;
  /** max.share.waiting.records */
  readonly maxShareWaitingRecords: number;
  readonly lifecycle: LifecycleTimings;
  /** auto.create.topics.enable */
  readonly autoCreateTopics: boolean;
  /** request.timeout.ms */
  readonly requestTimeoutMs: Millis;
  /** socket.request.max.bytes */
  readonly socketRequestMaxBytes: number;
  /** max.request.partition.size.limit */
  readonly maxRequestPartitions: number;
  /** fetch.max.bytes */
  readonly fetchMaxBytes: number;
  readonly producerEviction: ProducerEvictionConfig;
  /** max.incremental.fetch.session.cache.slots */
  readonly fetchSessionSlots: number;
  /** log.retention.check.interval.ms */
  readonly retentionCheckIntervalMs: Millis;
  /** producer.id.expiration.check.interval.ms */
  readonly producerIdExpirationCheckIntervalMs: Millis;
  /** The smaller of log.flush.offset.checkpoint.interval.ms and replica.high.watermark.checkpoint.interval.ms. */
  readonly checkpointIntervalMs: Millis;
  /** Derived from delegation.token.secret.key. Undefined if that is not set, which disables delegation tokens. */
  readonly tokenSecret: TokenSecret | undefined;
  /** The unparsed static configuration: server.properties with its overrides applied. */
  readonly staticConfig: ReadonlyMap<string, string>;
}
