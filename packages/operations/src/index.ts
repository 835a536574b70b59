/** Cluster health, consumer lag, offset resets and broker draining, shared by the CLI and the console. */
export { readConsumerLag } from './cluster/consumer-lag.ts';
export type { ResetTarget } from './cluster/core/reset-offset.ts';
export { readGroup, readGroups, type GroupReader } from './cluster/groups.ts';
export { readDirectories, readLogDirs, type BrokerDisk } from './cluster/log-dirs.ts';
export { dateOf, readOffsets } from './cluster/offsets.ts';
export { isOffline, isUnderReplicated } from './cluster/partition-health.ts';
export { commitOffsetReset, planOffsetReset } from './cluster/reset-offsets.ts';
export { partitionsOfTopic, readTopic, readTopics, topicNow } from './cluster/topics.ts';
export { UnreadTimes } from './cluster/unread-times.ts';
export { ownSight, type Sight } from './cluster/visibility.ts';
export { planDrain, type DrainPlan, type PartitionState } from './drain/core/drain-plan.ts';
export { DrainProgress, homelessReason, silenceMs, type DrainStand } from './drain/core/drain-progress.ts';
export { drainedIn, Drains } from './drain/drains.ts';
export { lookAt, type Look } from './drain/look.ts';
export { diagnose, type Diagnosis } from './health/core/diagnosis.ts';
export {
  addressText,
  type Address,
  type Answer,
  type Examination,
  type PartitionCounts,
} from './health/core/examination.ts';
export { findingsIn, nearlyFull } from './health/findings.ts';
export { balancedAssignment, type Assignment } from './reassignment/core/balanced-assignment.ts';
export type { Finding } from './views/cluster.ts';
