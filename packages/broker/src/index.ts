export { dataPathHandlers, type DataPathDeps } from './api/data-path-handlers.ts';
export type { BrokerConfig } from './broker-config.ts';
export { Broker, type BrokerOptions, type BrokerStart } from './broker.ts';
export type { ControllerChannel, PeerConnection, PeerConnections, SendOptions } from './channels.ts';
export {
  defaultConsumerGroupTimings,
  defaultGroupConfig,
  type GroupConfig,
  type MigrationPolicy,
} from './coordinator/group/core/group-config.ts';
export { GroupCore, type GroupCoreOptions } from './coordinator/group/core/group-core.ts';
export type { GroupInput } from './coordinator/group/core/group-inputs.ts';
export { decodeGroupRecord } from './coordinator/group/core/group-record-codec.ts';
export type { GroupRecord } from './coordinator/group/core/group-records.ts';
export type { GroupCoordinatorConfig } from './coordinator/group/group-coordinator.ts';
export {
  CoordinatorRuntime,
  type CoordinatorRuntimeDeps,
  type ShardCall,
} from './coordinator/runtime/coordinator-runtime.ts';
export type { EncodedRecord, LoadedRecord, ShardCore } from './coordinator/runtime/core/shard-core.ts';
export { SoftDeadlines, type SoftTimer } from './coordinator/runtime/core/soft-deadlines.ts';
export { Timeline } from './coordinator/runtime/core/timeline.ts';
export { Turn, type Requester, type ShardEffect } from './coordinator/runtime/core/turn.ts';
export { shardBroke } from './coordinator/runtime/shard.ts';
export type { TransactionInput } from './coordinator/transaction/core/transaction-inputs.ts';
export { TransactionsCore } from './coordinator/transaction/core/transactions-core.ts';
export type { TransactionCoordinatorConfig } from './coordinator/transaction/transaction-coordinator.ts';
export type { AssignedMember } from './lag/assigned-members.ts';
export type { GroupLag, PartitionLag } from './lag/group-lag.ts';
export type { LifecycleState } from './lifecycle/core/lifecycle-core.ts';
export { ProducerIds, type ProducerIdsDeps } from './producer-ids.ts';
export type { CommittedAppend } from './replication/commit-waiter.ts';
export type { AppendWaiter, LowWatermarkWaiter } from './replication/core/partition-events.ts';
export type { LeadershipListener, LedPartition } from './replication/leadership-listener.ts';
export type { ReadBound, ReplicaIdentity } from './replication/replica-facts.ts';
export type {
  Acks,
  Replica,
  ReplicaAppend,
  ReplicaChange,
  ReplicaRead,
  ReplicaWatcher,
} from './replication/replica.ts';
export type { ReplicasDeps, ReplicationConfig, TopicSettings } from './replication/replication-deps.ts';
export { Replicas } from './replication/replicas.ts';
export type { ControllerTime } from './retention/other-clocks.ts';
