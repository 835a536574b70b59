/** What replication is given by the broker: its settings, and its ways to the logs, the controller and its peers. */
import type { Logger, Metrics, Millis, World } from '@tidelog/core';
import type { LogConfig, LogStore } from '@tidelog/log';
import type { MetadataImage } from '@tidelog/metadata';
import type { ControllerChannel, PeerConnections } from '@tidelog/net';
import type { ReplicationRates } from './replication-quotas.ts';

/** The settings of a topic as replication needs them, already resolved: topic over broker over default. */
export interface TopicSettings {
  readonly log: LogConfig;
  readonly minInsyncReplicas: number;
}

export interface ReplicationConfig {
  readonly nodeId: number;
  readonly rack: string | undefined;
  /** replica.lag.time.max.ms */
  readonly replicaLagTimeMaxMs: Millis;
  /** replica.fetch.wait.max.ms */
  readonly replicaFetchWaitMaxMs: Millis;
  /** replica.fetch.min.bytes */
  readonly replicaFetchMinBytes: number;
  /** replica.fetch.max.bytes */
  readonly replicaFetchMaxBytes: number;
  /** replica.fetch.response.max.bytes */
  readonly replicaFetchResponseMaxBytes: number;
  /** replica.fetch.backoff.ms */
  readonly replicaFetchBackoffMs: Millis;
  /** Whether replica.selector.class names the rack-aware selector (KIP-392). */
  readonly rackAwareReads: boolean;
  /** replication.quota.window.num */
  readonly quotaWindows: number;
  /** replication.quota.window.size.seconds, in milliseconds */
  readonly quotaWindowMs: Millis;
}

export interface ReplicasDeps {
  readonly world: World;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly store: LogStore;
  readonly config: ReplicationConfig;
  /** The epoch this broker was registered with; -1 before. */
  readonly brokerEpoch: () => number;
  /** Whether this broker can know what it leads (see StallDetector); yes when absent. */
  readonly mayLead?: () => boolean;
  readonly controller: ControllerChannel;
  readonly peers: PeerConnections;
  readonly topicSettings: (image: MetadataImage, topic: string) => TopicSettings;
  readonly replicationRates: (image: MetadataImage) => ReplicationRates;
}
