/**
 * The APIs that a broker forwards to the active controller in an Envelope. If no controller responds in time, the
 * broker builds a response of the API's own type with REQUEST_TIMED_OUT.
 */
import { zeroUuid } from '@tidelog/base';
import { bind, handler, type BoundHandler, type Reply, type VersionRange } from '@tidelog/net';
import {
  AddRaftVoter,
  AlterBalancer,
  AlterClientQuotas,
  AlterConfigs,
  AlterPartitionReassignments,
  AlterUserScramCredentials,
  CreateAcls,
  CreateDelegationToken,
  CreatePartitions,
  CreateTopics,
  DeleteAcls,
  DeleteTopics,
  DescribeBalancer,
  DescribeQuorum,
  ElectLeaders,
  ErrorCode,
  ExpireDelegationToken,
  IncrementalAlterConfigs,
  ListPartitionReassignments,
  PromoteCluster,
  RemoveRaftVoter,
  RenewDelegationToken,
  RestoreTopic,
  UnregisterBroker,
  UnregisterController,
  UpdateFeatures,
  type Api,
  type RequestOf,
} from '@tidelog/protocol';
import type { ControllerForwarding } from '../../forwarding/controller-forwarding.ts';
import { withLoggers, type BrokerLoggerDeps } from './broker-loggers.ts';
import { withCordonCheck, type CordonCheckDeps } from './cordon-check.ts';

export interface ForwardedDeps extends BrokerLoggerDeps, CordonCheckDeps {
  readonly forwarding: ControllerForwarding;
}

const errorCode = ErrorCode.REQUEST_TIMED_OUT;
const errorMessage = 'No active controller responded in time, or no broker is active. Run "tidelog doctor" and retry.';
const noPlan = { errorCode, errorMessage, totals: [], moves: [], waits: [] };

/** Returns the handlers of all forwarded APIs. */
export function forwardedHandlers(deps: ForwardedDeps): BoundHandler[] {
  return [
    forwarded(deps, CreateTopics, [2, 7], ({ topics }) => ({
      topics: topics.map(({ name }) => ({ name, topicId: zeroUuid, errorCode, errorMessage })),
    })),
    forwarded(deps, DeleteTopics, [1, 6], ({ topics, topicNames }) => ({
      responses: [...topics, ...topicNames.map((name) => ({ name, topicId: zeroUuid }))].map((topic) => {
        return { ...topic, errorCode, errorMessage };
      }),
    })),
    forwarded(deps, CreatePartitions, [0, 3], ({ topics }) => ({
      results: topics.map(({ name }) => ({ name, errorCode, errorMessage })),
    })),
    withLoggers(deps, withCordonCheck(deps, forwarded(deps, IncrementalAlterConfigs, [0, 1], failedResources))),
    withCordonCheck(deps, forwarded(deps, AlterConfigs, [0, 2], failedResources)),
    forwarded(deps, ElectLeaders, [0, 2], () => ({ errorCode, replicaElectionResults: [] })),
    forwarded(deps, AlterPartitionReassignments, [0, 1], () => ({ errorCode, errorMessage, responses: [] })),
    forwarded(deps, ListPartitionReassignments, [0, 0], () => {
      return { errorCode, errorMessage, topics: [] };
    }),
    forwarded(deps, DescribeBalancer, [0, 0], () => {
      return { ...noPlan, drainingBrokers: [], joiningBrokers: [], replicationFactors: [], drainedBrokers: [] };
    }),
    forwarded(deps, AlterBalancer, [0, 0], () => ({ ...noPlan, brokers: [] })),
    forwarded(deps, UnregisterBroker, [0, 0], () => ({ errorCode, errorMessage })),
    forwarded(deps, UnregisterController, [0, 0], () => ({ errorCode, errorMessage })),
    forwarded(deps, PromoteCluster, [0, 0], () => ({ errorCode, errorMessage })),
    forwarded(deps, RestoreTopic, [0, 0], () => ({ errorCode, errorMessage, partitions: [] })),
    forwarded(deps, UpdateFeatures, [0, 2], () => ({ errorCode, errorMessage, results: [] })),
    forwarded(deps, CreateAcls, [1, 3], ({ creations }) => ({
      results: creations.map(() => ({ errorCode, errorMessage })),
    })),
    forwarded(deps, DeleteAcls, [1, 3], ({ filters }) => ({
      filterResults: filters.map(() => ({ errorCode, errorMessage, matchingAcls: [] })),
    })),
    forwarded(deps, AlterClientQuotas, [0, 1], ({ entries }) => ({
      entries: entries.map(({ entity }) => ({ errorCode, errorMessage, entity })),
    })),
    forwarded(deps, AlterUserScramCredentials, [0, 0], ({ deletions, upsertions }) => ({
      results: Array.from(new Set([...deletions, ...upsertions].map(({ name }) => name)), (user) => {
        return { user, errorCode, errorMessage };
      }),
    })),
    forwarded(deps, CreateDelegationToken, [1, 3], ({ ownerPrincipalType, ownerPrincipalName }) => ({
      errorCode,
      principalType: ownerPrincipalType ?? '',
      principalName: ownerPrincipalName ?? '',
      tokenRequesterPrincipalType: '',
      tokenRequesterPrincipalName: '',
      issueTimestampMs: -1,
      expiryTimestampMs: -1,
      maxTimestampMs: -1,
      tokenId: '',
      hmac: Buffer.alloc(0),
    })),
    forwarded(deps, RenewDelegationToken, [1, 2], () => ({ errorCode, expiryTimestampMs: -1 })),
    forwarded(deps, ExpireDelegationToken, [1, 2], () => ({ errorCode, expiryTimestampMs: -1 })),
    forwarded(deps, DescribeQuorum, [0, 2], () => ({ errorCode, errorMessage, topics: [], nodes: [] })),
    forwarded(deps, AddRaftVoter, [0, 1], () => ({ errorCode, errorMessage })),
    forwarded(deps, RemoveRaftVoter, [0, 0], () => ({ errorCode, errorMessage })),
  ];
}

function failedResources({ resources }: RequestOf<typeof AlterConfigs>): Reply<typeof AlterConfigs> {
  return {
    responses: resources.map(({ resourceType, resourceName }) => ({
      resourceType,
      resourceName,
      errorCode,
      errorMessage,
    })),
  };
}

interface Throttled {
  readonly throttleTimeMs?: number;
}

function forwarded<A extends Api>(
  deps: ForwardedDeps,
  api: A,
  versions: VersionRange,
  failed: (request: RequestOf<A>) => Reply<A>,
): BoundHandler {
  const served = handler(
    api,
    versions,
    async ({ forwarding }: ForwardedDeps, request: RequestOf<A>, context) => {
      // The cast is safe: a decoded response has every field that the encoder needs.
      const response = (await forwarding.forward(api, request, context)) as (Reply<A> & Throttled) | undefined;
      // The controller computes the throttle time for the controller mutation quota. The client is connected to this
      // broker, so this broker must mute the connection for that time.
      context.throttle(response?.throttleTimeMs ?? 0);
      return response ?? failed(request);
    },
    { large: true },
  );
  return bind(served, deps);
}
