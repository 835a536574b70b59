/** The group, transaction and share coordinators and their runtime. */
export { coordinatorOf } from './coordinator-topics.ts';
export type { ClientIdentity } from './group/core/classic/classic-join.ts';
export type { LeaveResponse } from './group/core/classic/classic-membership.ts';
export { joinError, syncError, type JoinResponse, type SyncResponse } from './group/core/classic/classic-responses.ts';
export type { DescribedConsumerGroup } from './group/core/consumer/consumer-groups.ts';
export { heartbeatError, type ConsumerHeartbeatResponse } from './group/core/modern/heartbeat-responses.ts';
export { GroupCore } from './group/core/group-core.ts';
export type { Group } from './group/core/group-host.ts';
export type { CommitTopic, FetchGroup, FetchInput, GroupInput } from './group/core/group-inputs.ts';
export { groupTimingsOf } from './group/core/group-settings.ts';
export type { MemberSummary } from './group/core/group-type.ts';
export { undescribedGroup, type DescribedGroup } from './group/core/group-views.ts';
export type { DescribedShareGroup } from './group/core/share/share-groups.ts';
export type { ShareHeartbeatResponse } from './group/core/share/share-heartbeat.ts';
export { ShareGroupStateManager } from './group/share-group-state-manager.ts';
export {
  commitFailure,
  type CommitResponse,
  type FetchResponseGroup,
  type OffsetDeleteResponse,
} from './group/core/offsets/offset-requests.ts';
export type { GroupOffsets } from './group/core/offsets/offset-store.ts';
export { GroupCoordinator } from './group/group-coordinator.ts';
export { Re2TopicPatterns } from './group/topic-patterns.ts';
export { compilePattern, type Pattern } from './pattern.ts';
export { OffsetRewind, type RestoredEnds, type Rewind } from './restore/core/rewind.ts';
export { Timeline } from './runtime/core/timeline.ts';
export { StepContext, type TransactionalProducer } from './runtime/core/step-context.ts';
export type { LeadershipListener } from './runtime/leadership-listener.ts';
export type { CommittedAppend } from './runtime/local-replicas.ts';
export { loadBatch } from './runtime/shard-loader.ts';
export { ShardWriter, type Decision } from './runtime/shard-writer.ts';
export { Shard, shardFailureMessage } from './runtime/shard.ts';
export { isCoordinatorKey, type SharePartitionKey } from './share/core/share-partition-key.ts';
export { DeliveryState, isFinished, mergeStateBatches, type StateBatch } from './share/core/state-batches.ts';
export {
  emptyResult,
  shareStateApis,
  type ShareStateCall,
  type ShareStateOperation,
} from './share/core/share-state-calls.ts';
export { ShareCoordinator } from './share/share-coordinator.ts';
export { ShareStateClient } from './share/share-state-client.ts';
export type { ShareState, ShareStatePersister, ShareStateRead } from './share/share-state-persister.ts';
export { shareVersionOf } from './share/share-version.ts';
export { ProducerRetirement } from './restore/core/producer-retirement.ts';
export { CommitHold } from './transaction/commit-hold.ts';
export type { TransactionIdentity } from './transaction/core/commit-search.ts';
export { transactionStatuses, type TransactionStatus } from './transaction/core/transaction.ts';
export { decodeTransaction } from './transaction/core/transaction-record-codec.ts';
export { TransactionsCore } from './transaction/core/transactions-core.ts';
export { MarkerWriter, type MarkerJob, type MarkerWriterDeps } from './transaction/marker-writer.ts';
export { PartitionMarkers, type TransactionMarker } from './transaction/partition-markers.ts';
export { ProducerIds } from './transaction/producer-ids.ts';
export { TransactionCoordinator } from './transaction/transaction-coordinator.ts';
export { admissionError, TransactionVerifier } from './transaction/transaction-verifier.ts';
