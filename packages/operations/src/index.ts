/** Cluster health, consumer lag, offset resets and the balancer's requests, shared by the CLI and the console. */
export {
  alterBalancer,
  describeBalancer,
  findBalancer,
  previewBalancer,
  totalWork,
  type BalancerPlan,
  type BalancerRequest,
  type BalancerStatus,
} from './balancer/balancer-requests.ts';
export { uncordonCommand, waitText, workText } from './balancer/core/balancer-text.ts';
export { acceptLoss, type AcceptedLoss, type AcceptLossOptions } from './cluster/accept-loss.ts';
export { readConsumerLag, readListedLag, readShareLag, type PartitionLag } from './cluster/consumer-lag.ts';
export { groupRequests, kindOf, readGroupKind, type GroupKind } from './cluster/group-kinds.ts';
export type { ResetTarget } from './cluster/core/reset-offset.ts';
export { hangingAmong, type KnownTransactions, type PartitionProducer } from './cluster/core/hanging-transactions.ts';
export { checkRackStop, checkRemoval, checkStop, nodesInRack, type SafetyCheck } from './cluster/core/stop-safety.ts';
export { checkAllTopicsVisible, findConnectedBroker } from './cluster/current-metadata.ts';
export { readRedundancy } from './cluster/redundancy.ts';
export { readGroup, readGroups } from './cluster/groups.ts';
export { readDirectories, readLogDirs, type BrokerDisk } from './cluster/log-dirs.ts';
export { dateOf, readOffsets } from './cluster/offsets.ts';
export { isOffline, isUnderReplicated } from './cluster/partition-health.ts';
export { existingQueue, readQueueNames, readQueues } from './cluster/queues.ts';
export { commitOffsetReset, planOffsetReset } from './cluster/reset-offsets.ts';
export {
  partitionsOfTopic,
  readTopic,
  readTopics,
  fetchTopic,
  type RemoteLog,
  type RemoteLogLookup,
} from './cluster/topics.ts';
export {
  ongoingTransactionOf,
  readOpenTransactions,
  transactionsView,
  type OpenTransactions,
  type TransactionVisibility,
} from './cluster/transactions.ts';
export { readReassignments } from './reassignment/reassignment-progress.ts';
export { readTimeLag, totalLag } from './cluster/time-lag.ts';
export { allVisible, type Visibility } from './cluster/visibility.ts';
export { cordonedBrokers } from './cluster/cordoned-brokers.ts';
export { checkUnchanged, StateChangedError, type Facts } from './conditions.ts';
export { checkConfigScope } from './configs/core/cluster-settings.ts';
export type { ConfigChange } from './configs/core/cleanup-change.ts';
export { inheritedValue } from './configs/core/inherited-value.ts';
export { readLossWarnings } from './configs/data-loss.ts';
export { causes, finding, redacted, type Cause } from './health/core/causes.ts';
export { rebalanceWindowMs } from './health/core/client-findings.ts';
export { abridged, brokerState, diagnose, diagnoseNode } from './health/core/diagnosis.ts';
export { hasQuorum, newestReport, type Examination } from './health/core/examination.ts';
export { isRejection, logEntryKey } from './health/core/host-findings.ts';
export {
  checkedSettings,
  maxReportedItems,
  type BlockedRetention,
  type BrokerPeer,
  type CpuReport,
  type CpuUsage,
  type DirectoryUsage,
  type DiskReport,
  type GroupReport,
  type LimitReport,
  type LogEntry,
  type MetadataSummary,
  type NodeReport,
  type PartitionDelay,
  type Peer,
  type ProgressDelays,
  type RemoteReport,
  type SharePartitionReport,
  type SkippedReport,
  type QueueReport,
  type UnattendedShareGroup,
  type WriteTestReport,
  type StrayReport,
} from './health/core/node-report.ts';
export { summarizePartitions } from './health/core/partition-summary.ts';
export { probeResultOf, type Address, type ProbeResult } from './health/core/probe.ts';
export { remoteFindings, remoteStorageOf } from './health/core/remote-storage.ts';
export {
  balancerSource,
  examineCluster,
  queryBalancer,
  queryBroker,
  readReport,
  type AddressReport,
} from './health/examine.ts';
export { alterReplicas, listReassignments, listReassignmentsWithCauses } from './reassignment/reassignments.ts';
export { FilterSyntaxError } from './records/core/filter-expression.ts';
export { likelyPartitionOf } from './records/core/key-partition.ts';
export { findJobs } from './records/job-search.ts';
export { jsonBytes, recordJsonLine } from './records/json-line.ts';
export { endReplay, mayReplayOnce, readReplay, Replay, replayIdOf, type RecordCopy } from './records/replay.ts';
export { checkNotNodeUser } from './security/node-user.ts';
export { RecordFilter, type RecordCriteria } from './records/record-filter.ts';
export { removeThrottles } from './reassignment/throttle.ts';
export type { Finding } from './views/health.ts';
