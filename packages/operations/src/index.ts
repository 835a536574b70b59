/** Cluster health, consumer lag, offset resets and broker draining, shared by the CLI and the console. */
export { readGroup, readGroups, type GroupReader, type LagReader } from './cluster/groups.ts';
export { readDirectories, readLogDirs, type BrokerDisk } from './cluster/log-dirs.ts';
export { answersAt, earliest, latest, nameOf, offsetsAt, timestampOf } from './cluster/offsets.ts';
export { isOffline, isUnderReplicated } from './cluster/partition-health.ts';
export { resetOffsets } from './cluster/reset-offsets.ts';
export { createTopic, readTopic, readTopics, topicNow } from './cluster/topics.ts';
export { UnreadTimes } from './cluster/unread-times.ts';
export { ownSight, type Sight } from './cluster/visibility.ts';
export { planDrain, type DrainPlan, type PartitionState } from './drain/core/drain-plan.ts';
export { DrainProgress, homelessReason, silenceMs, type DrainStand } from './drain/core/drain-progress.ts';
export { drainedIn, Drains } from './drain/drains.ts';
export { lookAt, type Look } from './drain/look.ts';
export { diagnose, type Finding as DoctorFinding } from './health/core/diagnosis.ts';
export {
  addressText,
  type Address,
  type Answer,
  type Examination,
  type PartitionCounts,
} from './health/core/examination.ts';
export { findingsIn, nearlyFull, type Finding } from './health/findings.ts';
export { balancedAssignment, type Assignment } from './reassignment/core/balanced-assignment.ts';
