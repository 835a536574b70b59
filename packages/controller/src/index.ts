/** The KRaft controller, which manages the cluster metadata. */
export { Controller } from './controller.ts';
export { quorumHandlers } from './api/quorum.ts';
export { planPartitionChange, type PartitionTarget } from './core/partition-change.ts';
export { planRecovery, type RecoveryPlan } from './core/recovery-plan.ts';
export { planRestore, type RestorePlan } from './core/restore-plan.ts';
export { managedFeatures } from './core/supported-features.ts';
export { decideRestoreTopic } from './core/decisions/restore-topic.ts';
export { authorizationFailure } from './api/controller-deps.ts';
export { raiseSchemaIdFloor } from './core/topics/schema-registry-rules.ts';
export { withExistingTopicsTiered } from './core/remote-storage-feature.ts';
