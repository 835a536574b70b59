/** The configuration and dependencies of replication: the log store, the controller and the other brokers. */
import type { Logger, Metrics, Millis, World } from '@tidelog/core';
import type { LogConfig, LogStore } from '@tidelog/log';
import type { MetadataImage } from '@tidelog/metadata';
import type { ControllerChannel, PeerConnections } from '@tidelog/net';
import type { RemoteStorage } from '../tiering/tiering-deps.ts';
import type { ReplicationRates } from './replication-quotas.ts';

/** The effective settings of a topic. Topic configs override broker configs, which override the defaults. */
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
  /** True if replica.selector.class is the rack-aware selector (KIP-392). */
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
  /** Returns this broker's current epoch, or -1 before it has registered. */
  readonly brokerEpoch: () => number;
  /** Returns false while this broker must not act as a leader (see StallDetector). Defaults to always true. */
  readonly mayLead?: () => boolean;
  readonly controller: ControllerChannel;
  readonly peers: PeerConnections;
  /** Undefined unless remote.storage.url is set. */
  readonly remoteStorage?: RemoteStorage | undefined;
  readonly topicSettings: (image: MetadataImage, topic: string) => TopicSettings;
  readonly replicationRates: (image: MetadataImage) => ReplicationRates;
}
