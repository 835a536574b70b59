/** The constructor options and the observable state of a RaftNode. */
import type { Logger, Metrics, Uuid, World } from '@tidelog/base';
import type { PartitionLog } from '@tidelog/log';
import type { Endpoint } from './core/voters/replica-key.ts';
import type { RoleName } from './core/states.ts';
import type { DiskFault } from './disk-monitor.ts';
import type { RaftConfig } from './raft-config.ts';
import type { Transport } from './transport.ts';

/** controller.quorum.voters (static), or controller.quorum.bootstrap.servers (dynamic, KIP-853). */
export type QuorumSource =
  | { readonly kind: 'static'; readonly voters: readonly { id: number; host: string; port: number }[] }
  | { readonly kind: 'bootstrap'; readonly servers: readonly { host: string; port: number }[] };

export interface RaftNodeOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly metrics?: Metrics;
  readonly clusterId: string;
  readonly nodeId: number;
  readonly directoryId: Uuid;
  /** The log of `__cluster_metadata-0`. It must have `flushBeforeAck` enabled and its own retention disabled. */
  readonly log: PartitionLog;
  /** The directory of the metadata log, which also holds `quorum-state` and the snapshots. */
  readonly metadataDir: string;
  readonly voters: QuorumSource;
  /** True if `process.roles` includes `controller`. Other nodes are always observers. */
  readonly canBeVoter: boolean;
  /** The listener used to connect to controllers: the first entry of `controller.listener.names`. */
  readonly listenerName: string;
  /** This node's advertised controller listeners. Empty on a broker-only node. */
  readonly listeners: readonly Endpoint[];
  readonly transport: Transport;
  readonly config: RaftConfig;
  /** Returns self.healing.enable. If it is false, the node ignores a slow disk and stops when its disk fails. */
  readonly isHealingEnabled: () => boolean;
  /** Called after an error has stopped the node. The process should exit. */
  readonly onFatal: (error: Error) => void;
}

export interface RaftNodeState {
  readonly role: RoleName;
  readonly isVoter: boolean;
  /** True for a voter that started with an empty disk and has not caught up. Its vote does not count yet. */
  readonly isFreshVoter: boolean;
  /** The current leader's node ID, or -1 if unknown. */
  readonly leaderId: number;
  /**
   * True if this node is the leader or has fetched from it. A voter whose pre-vote fails follows its last known leader
   * again, even if that node no longer leads, so `role` and `leaderId` alone do not show that a leader exists.
   */
  readonly isLeaderConfirmed: boolean;
  readonly leaderEpoch: number;
  /** The epoch in the `quorum-state` file. The node sends no message in a later epoch. */
  readonly durableEpoch: number;
  /** The node that this node voted for in the current epoch, or -1 if it has not voted. */
  readonly votedId: number;
  /** The offset after the last committed record, or -1 if unknown. */
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly kraftVersion: number;
  /** The problem with the metadata disk, or undefined if it works. */
  readonly diskFault: DiskFault | undefined;
  readonly voters: readonly {
    readonly id: number;
    readonly directoryId: Uuid;
    readonly endpoints: readonly Endpoint[];
  }[];
}
