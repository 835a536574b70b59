/** The options of a node and the components that its roles share. */
import type { Properties } from '@tidelog/config';
import type { Millis, Uuid, World } from '@tidelog/base';
import type { LogStore } from '@tidelog/log';
import type { MetadataLoader, MetadataRecord } from '@tidelog/metadata';
import type { BoundHandler, Connections, NetworkBudgets, RequestUsage } from '@tidelog/net';
import type { RaftNode } from '@tidelog/raft';
import type { ReliableBucket, Manifests, NodeBackup, PrefixOwnership } from '@tidelog/remote';
import type { ClientQuotas, NodeSecurity, Authorizer } from '@tidelog/security';
import type { NodeConfig } from './config/node-config.ts';
import type { EventLog } from './events/event-log.ts';
import type { Traffic } from './links/counted-network.ts';
import type { ServerLogger } from './logging/logging.ts';
import type { MetricsRegistry } from './metrics/metrics-registry.ts';
import type { DirectoryIdentity } from './storage/storage.ts';

export interface NodeOptions {
  readonly world: World;
  readonly texts: Properties;
  readonly logger: ServerLogger;
  readonly metrics: MetricsRegistry;
  /** Whether to format unformatted log directories. `storage.format.on.start` must also be true. */
  readonly format: boolean;
  /** The cluster ID to format with. Defaults to `storage.cluster.id`. */
  readonly clusterId?: string | undefined;
  /** The process's limit on open file descriptors, if known. The logs keep at most a quarter of them open. */
  readonly openFileLimit?: number | undefined;
  /** Aborts a startup in progress. Components that have already started are shut down normally. */
  readonly signal?: AbortSignal;
  /**
   * Aborted when a node that shares its process is killed. The node then closes its HTTP listeners, which do not use
   * `world` and would otherwise stay open.
   */
  readonly killSignal?: AbortSignal | undefined;
  /** Replaces each request handler of the broker's listeners. The test kit uses it to intercept requests. */
  readonly wrapHandler?: ((handler: BoundHandler) => BoundHandler) | undefined;
  /** Additional records for the controller to write if it bootstraps a new cluster. */
  readonly bootstrapRecords?: readonly MetadataRecord[] | undefined;
  /** Called on an unrecoverable error. The process should exit. */
  readonly onFatal: (error: Error) => void;
  /** How long after it is ready the node opens its HTTP listeners, in milliseconds. By default, it does not wait. */
  readonly httpDelayMs?: Millis;
  /** Whether to build periodic health reports. By default, only a node with an HTTP or admin listener does. */
  readonly reportsHealth?: boolean;
}

export interface LinkOptions {
  /** Called when one of the connections is lost. */
  readonly onLost?: () => void;
  /** Counters for the traffic on these connections. */
  readonly traffic?: Traffic;
}

/** The components that the broker and controller roles share. */
export interface NodeParts extends NodeOptions {
  readonly config: NodeConfig;
  readonly identities: readonly DirectoryIdentity[];
  readonly realClusterId: string;
  readonly directoryIdOf: (path: string) => Uuid;
  readonly store: LogStore;
  /** `bucket`, `manifests`, `backup` and `ownership` are undefined unless remote.storage.url is set. */
  readonly bucket: ReliableBucket | undefined;
  readonly manifests: Manifests | undefined;
  readonly backup: NodeBackup | undefined;
  readonly ownership: PrefixOwnership | undefined;
  readonly raft: RaftNode;
  readonly loader: MetadataLoader;
  readonly events: EventLog;
  readonly incarnationId: Uuid;
  readonly onControllerChange: (listener: () => void) => void;
  /** The memory budgets for requests, shared by all listeners. */
  readonly budgets: NetworkBudgets;
  readonly requestUsage: RequestUsage;
  readonly security: NodeSecurity;
  /** Authorizes requests for both the broker and the controller role. */
  readonly authorizer: Authorizer;
  readonly quotas: ClientQuotas;
  /** Creates a pool of controller connections that is closed when the node stops. */
  readonly connectionsFor: (purpose: string, options?: LinkOptions) => Connections;
  /** Registers a shutdown hook. Hooks run in reverse order of registration. */
  readonly onStop: (stop: () => Promise<void> | void) => void;
}
