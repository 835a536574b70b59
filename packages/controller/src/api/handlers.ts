/** Returns the handlers of the controller listener, except those for the Raft APIs and Envelope. */
import { bind, handler, type BoundHandler, type RequestContext, type VersionRange } from '@tidelog/net';
import {
  AllocateProducerIds,
  AlterClientQuotas,
  AlterPartition,
  AlterPartitionReassignments,
  AlterLogPointers,
  AlterUserScramCredentials,
  AssignReplicasToDirs,
  CommitLoss,
  ElectLeaders,
  ListPartitionReassignments,
  UnregisterBroker,
  UnregisterController,
  type Api,
  type ErrorCode,
  type RequestOf,
  type ResponseInputOf,
} from '@tidelog/protocol';
import type { Operation } from '@tidelog/security';
import type { Decision, DecisionContext } from '../core/decision.ts';
import { decideAllocateProducerIds } from '../core/decisions/allocate-producer-ids.ts';
import { decideAlterClientQuotas } from '../core/decisions/security/alter-client-quotas.ts';
import { decideAlterPartitionReassignments } from '../core/decisions/alter-partition-reassignments.ts';
import { decideAlterPartition } from '../core/decisions/alter-partition.ts';
import { decideAlterLogPointers } from '../core/decisions/alter-log-pointers.ts';
import { decideAlterUserScramCredentials } from '../core/decisions/security/alter-user-scram-credentials.ts';
import { decideAssignReplicasToDirs } from '../core/decisions/assign-replicas-to-dirs.ts';
import { decideCommitLoss } from '../core/decisions/commit-loss.ts';
import { decideElectLeaders } from '../core/decisions/elect-leaders.ts';
import { decideListPartitionReassignments } from '../core/decisions/list-partition-reassignments.ts';
import { decideUnregisterBroker } from '../core/decisions/nodes/unregister-broker.ts';
import { decideUnregisterController } from '../core/decisions/nodes/unregister-controller.ts';
import { createAcls, deleteAcls, describeAcls } from './acls.ts';
import { alterBalancer, describeBalancer } from './balancer.ts';
import { alterConfigs, incrementalAlterConfigs } from './configs.ts';
import { pipelined, writeEachFor, writeFor, type ControllerDeps, type Reject } from './controller-deps.ts';
import { createDelegationToken, expireDelegationToken, renewDelegationToken } from './delegation-tokens.ts';
import { describeCluster } from './describe-cluster.ts';
import { brokerHeartbeat, brokerRegistration, controllerRegistration } from './registrations.ts';
import { createPartitions, createTopics, deleteTopics } from './topics.ts';
import { updateFeatures } from './update-features.ts';

export function controllerHandlers(deps: ControllerDeps): readonly BoundHandler[] {
  /** Serves an API that runs one decision and requires `operation` on the cluster. */
  function write<A extends Api>(
    api: A,
    versions: VersionRange,
    operation: Operation,
    decide: (state: DecisionContext, request: RequestOf<A>) => Decision<ResponseInputOf<A>>,
    reject: Reject<ResponseInputOf<A>>,
  ): BoundHandler {
    const handle = (request: RequestOf<A>, context: RequestContext) =>
      writeFor({ deps, context, operation }, (state) => decide(state, request), reject);
    return { api, versions, ...pipelined, handle };
  }

  return [
    write(AlterPartition, [2, 3], 'CLUSTER_ACTION', decideAlterPartition, errorWith({ topics: [] })),
    write(AlterLogPointers, [0, 0], 'CLUSTER_ACTION', decideAlterLogPointers, errorWith({ partitions: [] })),
    write(CommitLoss, [0, 0], 'CLUSTER_ACTION', decideCommitLoss, errorWith({})),
    write(AssignReplicasToDirs, [0, 0], 'CLUSTER_ACTION', decideAssignReplicasToDirs, errorWith({ directories: [] })),
    write(
      AllocateProducerIds,
      [0, 0],
      'CLUSTER_ACTION',
      decideAllocateProducerIds,
      errorWith({ producerIdStart: -1, producerIdLen: 0 }),
    ),
    write(ListPartitionReassignments, [0, 0], 'DESCRIBE', decideListPartitionReassignments, errorWith({ topics: [] })),
    write(UnregisterBroker, [0, 0], 'ALTER', decideUnregisterBroker, errorWith({})),
    write(
      UnregisterController,
      [0, 0],
      'ALTER',
      (state, request) => decideUnregisterController(state, { ...request, activeId: deps.nodeId }),
      errorWith({}),
    ),
    bind(electLeaders, deps),
    bind(alterPartitionReassignments, deps),
    bind(describeBalancer, deps),
    bind(alterBalancer, deps),
    bind(createTopics, deps),
    bind(deleteTopics, deps),
    bind(createPartitions, deps),
    bind(incrementalAlterConfigs, deps),
    bind(alterConfigs, deps),
    bind(brokerRegistration, deps),
    bind(brokerHeartbeat, deps),
    bind(updateFeatures, deps),
    bind(controllerRegistration, deps),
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

/** Builds the error response of an API with a top-level error code. `fields` are its other required fields. */
function errorWith<Fields>(fields: Fields): Reject<Fields & { errorCode: ErrorCode; errorMessage: string }> {
  return (errorCode, errorMessage) => ({ ...fields, errorCode, errorMessage });
}

/** Handles ElectLeaders v0-2. */
const electLeaders = handler(
  ElectLeaders,
  [0, 2],
  (deps: ControllerDeps, request, context) =>
    writeEachFor(
      { deps, context, operation: 'ALTER' },
      (state) => decideElectLeaders(state, request),
      errorWith({ replicaElectionResults: [] }),
    ),
  { ...pipelined, large: true },
);

/** Handles AlterPartitionReassignments v0-1. */
const alterPartitionReassignments = handler(
  AlterPartitionReassignments,
  [0, 1],
  (deps: ControllerDeps, request, context) =>
    writeEachFor(
      { deps, context, operation: 'ALTER' },
      (state) => decideAlterPartitionReassignments(state, request),
      errorWith({ allowReplicationFactorChange: true, responses: [] }),
    ),
  pipelined,
);

/** Handles AlterClientQuotas v0-1. */
const alterClientQuotas = handler(
  AlterClientQuotas,
  [0, 1],
  (deps: ControllerDeps, request, context) =>
    writeEachFor(
      { deps, context, operation: 'ALTER_CONFIGS', count: request.entries.length },
      (state) => decideAlterClientQuotas(state, request),
      (errorCode, errorMessage) => ({
        entries: request.entries.map(({ entity }) => ({ errorCode, errorMessage, entity })),
      }),
    ),
  pipelined,
);

/** Handles AlterUserScramCredentials v0, which requires ALTER on the cluster. */
const alterUserScramCredentials = handler(
  AlterUserScramCredentials,
  [0, 0],
  (deps: ControllerDeps, request, context) =>
    writeEachFor(
      { deps, context, operation: 'ALTER', count: request.deletions.length + request.upsertions.length },
      (state) => decideAlterUserScramCredentials(state, request),
      (errorCode, errorMessage) => {
        const users = new Set([...request.deletions, ...request.upsertions].map(({ name }) => name));
        return { results: Array.from(users, (user) => ({ user, errorCode, errorMessage })) };
      },
    ),
  pipelined,
);
