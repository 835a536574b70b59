/** The options of a node and the components that its roles share. */
import type { Properties } from '@tidelog/config';
import type { EventHistory } from '@tidelog/console';
import type { Uuid, World } from '@tidelog/core';
import type { LogStore } from '@tidelog/log';
import type { MetadataLoader } from '@tidelog/metadata';
import type { Connections, NetworkBudgets } from '@tidelog/net';
import type { RaftNode } from '@tidelog/raft';
import type { ClientQuotas, NodeSecurity, Authorizer } from '@tidelog/security';
import type { NodeConfig } from './config/node-config.ts';
import type { Traffic } from './links/counted-network.ts';
import type { ServerLogger } from './logging.ts';
import type { MetricsRegistry } from './metrics/metrics-registry.ts';
import type { DirectoryIdentity } from './storage.ts';

export interface NodeOptions {
  readonly world: World;
  readonly texts: Properties;
  readonly logger: ServerLogger;
  readonly metrics: MetricsRegistry;
  /** Whether storage that is not formatted is formatted; `storage.format.on.start` has to allow it too. */
  readonly format: boolean;
  /** The cluster to format for; else `storage.cluster.id`. */
  readonly clusterId?: string | undefined;
  /** Aborted: the node is not wanted any more. A start under way ends, after the same stops as a node that served. */
  readonly signal?: AbortSignal;
  /** The process cannot go on and should exit. */
  readonly onFatal: (error: Error) => void;
}

export interface LinkOptions {
  /** One of the connections broke. */
  readonly onLost?: () => void;
  /** Where it is counted what goes over them. */
  readonly traffic?: Traffic;
}

/** What the roles share. */
export interface NodeParts extends NodeOptions {
  readonly config: NodeConfig;
  readonly identities: readonly DirectoryIdentity[];
  readonly realClusterId: string;
  readonly directoryIdOf: (path: string) => Uuid;
  readonly store: LogStore;
  readonly raft: RaftNode;
  readonly loader: MetadataLoader;
  readonly history: EventHistory;
  readonly incarnationId: Uuid;
  readonly onControllerChange: (listener: () => void) => void;
  /** Memory for requests, shared by all listeners. */
  readonly budgets: NetworkBudgets;
  readonly security: NodeSecurity;
  /** Of all that the node serves, whatever its roles. */
  readonly authorizer: Authorizer;
  readonly quotas: ClientQuotas;
  /** A pool of connections to controllers that is closed when the node stops. `onLost`: one of them broke. */
  readonly connectionsFor: (purpose: string, options?: LinkOptions) => Connections;
  /** Runs when the node stops, before what was added earlier. */
  readonly onStop: (stop: () => Promise<void> | void) => void;
}
