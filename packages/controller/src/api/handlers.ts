/** Returns the handlers of the controller listener, except those for the Raft APIs and Envelope. */
import { bind, type BoundHandler } from '@tidelog/net';
import { createAcls, deleteAcls, describeAcls } from './acls.ts';
import { allocateProducerIds } from './allocate-producer-ids.ts';
import { alterClientQuotas } from './alter-client-quotas.ts';
import { alterConfigs } from './alter-configs.ts';
import { alterPartitionReassignments } from './alter-partition-reassignments.ts';
import { alterPartition } from './alter-partition.ts';
import { alterRemotePointers } from './alter-remote-pointers.ts';
import { alterUserScramCredentials } from './alter-user-scram-credentials.ts';
import { assignReplicasToDirs } from './assign-replicas-to-dirs.ts';
import { brokerHeartbeat } from './broker-heartbeat.ts';
import { brokerRegistration } from './broker-registration.ts';
import type { ControllerDeps } from './controller-deps.ts';
import { controllerRegistration } from './controller-registration.ts';
import { createPartitions } from './create-partitions.ts';
import { createTopics } from './create-topics.ts';
import { createDelegationToken, expireDelegationToken, renewDelegationToken } from './delegation-tokens.ts';
import { deleteTopics } from './delete-topics.ts';
import { describeCluster } from './describe-cluster.ts';
import { electLeaders } from './elect-leaders.ts';
import { incrementalAlterConfigs } from './incremental-alter-configs.ts';
import { listPartitionReassignments } from './list-partition-reassignments.ts';
import { unregisterBroker } from './unregister-broker.ts';
import { unregisterController } from './unregister-controller.ts';
import { updateFeatures } from './update-features.ts';

export function controllerHandlers(deps: ControllerDeps): readonly BoundHandler[] {
  return [
    bind(createTopics, deps),
    bind(deleteTopics, deps),
    bind(createPartitions, deps),
    bind(incrementalAlterConfigs, deps),
    bind(alterConfigs, deps),
    bind(brokerRegistration, deps),
    bind(brokerHeartbeat, deps),
    bind(unregisterBroker, deps),
    bind(alterPartition, deps),
    bind(alterPartitionReassignments, deps),
    bind(listPartitionReassignments, deps),
    bind(alterRemotePointers, deps),
    bind(electLeaders, deps),
    bind(allocateProducerIds, deps),
    bind(updateFeatures, deps),
    bind(assignReplicasToDirs, deps),
    bind(controllerRegistration, deps),
    bind(unregisterController, deps),
    bind(describeCluster, deps),
    bind(alterClientQuotas, deps),
    bind(alterUserScramCredentials, deps),
    bind(describeAcls, deps),
    bind(createAcls, deps),
    bind(deleteAcls, deps),
    bind(createDelegationToken, deps),
    bind(renewDelegationToken, deps),
    bind(expireDelegationToken, deps),
  ];
}
