/** JSON Schemas and types of the cluster views that the admin API and the CLI return. */
export { BalancerView, PlanPreview, type BalancerWait, type BalancerWork } from './balancer.ts';
export {
  ClusterView,
  LogDirectory,
  QuorumView,
  TrafficView,
  type BrokerView,
  type PartitionList,
  type QuorumMember,
  type RejectedVote,
} from './cluster.ts';
export {
  GroupHistory,
  GroupSummary,
  GroupView,
  OffsetChange,
  OffsetDeletion,
  OffsetReset,
  type GroupMemberView,
  type GroupOffset,
} from './groups.ts';
export { Finding } from './health.ts';
export { RemoteStorageView, type RemoteStorageSummary } from './remote-storage.ts';
export { QueueHistory, QueueLimitsView, QueueSummary, RetentionView, type QueueStatus } from './queues.ts';
export { count, oneOf, orNull, textOrNull, time, type Shape } from './shape.ts';
export {
  ConfigChanges,
  ConfigPreview,
  ConfigView,
  NewTopic,
  PartitionCount,
  TopicSummary,
  TopicView,
  type PartitionView,
} from './topics.ts';
export { NewReassignment, ReassignedPartition, ReassignmentView } from './reassignments.ts';
export { TransactionsView, type OpenTransaction } from './transactions.ts';
export { RejectedRecord, ReplaySelection, ReplayState } from './replay.ts';
