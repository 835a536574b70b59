/**
 * The dependencies of the controller's request handlers, and `writeFor`, which most handlers use to authorize a request
 * and run its write operation.
 */
import type { Logger, RateLimitedLog, Scheduler } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import type { RequestContext } from '@tidelog/net';
import { ErrorCode } from '@tidelog/protocol';
import type { RaftNodeState } from '@tidelog/raft';
import { clusterResource, type Authorizer, type ClientQuotas, type Operation } from '@tidelog/security';
import type { TokenSecret } from '@tidelog/security/sasl';
import type { Balancer } from '../core/balancer/balancer.ts';
import type { Decision, DecisionContext, SteppedDecision } from '../core/decision.ts';

/** Builds an API's error response for a request that could not be processed, for example with NOT_CONTROLLER. */
export type Reject<Response> = (errorCode: ErrorCode, errorMessage: string) => Response;

export interface DecisionMaker {
  readonly isActive: boolean;
  readonly activeEpoch: number | undefined;
  readonly image: MetadataImage;
  /**
   * If this node is the Raft leader but not yet the active controller, returns a promise that resolves when it becomes
   * active or loses leadership.
   */
  activation(): Promise<void> | undefined;
  /** If brokers of a new cluster are still starting, returns a promise that waits for them for a limited time. */
  brokerStartup(): Promise<void> | undefined;
  write<Response>(
    decide: (context: DecisionContext) => Decision<Response>,
    reject: Reject<Response>,
  ): Response | Promise<Response>;
  writeInSteps<Response>(
    decide: (context: DecisionContext) => SteppedDecision<Response>,
    reject: Reject<Response>,
    request: Pick<RequestContext, 'onClose'>,
  ): Response | Promise<Response>;
  connectionLost(brokerId: number, connectionId: number): void;
}

export interface ControllerDeps {
  readonly controller: DecisionMaker;
  /** Returns the balancer of the current leadership. Call it only in a decision. */
  readonly balancer: () => Balancer;
  readonly scheduler: Scheduler;
  readonly authorizer: Authorizer;
  readonly quotas: ClientQuotas;
  /** The delegation token secret, or undefined if delegation tokens are disabled. */
  readonly tokenSecret: TokenSecret | undefined;
  readonly nodeId: number;
  readonly clusterId: string;
  readonly logger: Logger;
  /** For warnings that repeat on every retry of a request. */
  readonly log: RateLimitedLog;
  /** Reports that a limit prevented a principal from creating a delegation token. */
  readonly onTokenLimit: (principal: string, reason: string) => void;
  /** Returns the state of the Raft quorum, or undefined while no leader is known. */
  readonly quorum: () => RaftNodeState | undefined;
  readonly kraftVersion: KraftVersion;
}

/** Lets the active controller upgrade kraft.version, which the Raft layer stores in its own control records. */
export interface KraftVersion {
  /** Returns the reason why kraft.version cannot be set to `version`, or undefined if it can. */
  reject(version: number): string | undefined;
  /** Appends the control records that upgrade kraft.version. */
  raise(version: number): void;
}

/**
 * Handler options that start each request as soon as it arrives, so that a broker's heartbeats do not queue behind the
 * client requests that the broker has forwarded.
 */
export const pipelined = { pipelined: true } as const;

export interface ClusterRequest {
  readonly deps: ControllerDeps;
  readonly context: RequestContext;
  /** The ACL operation that the request requires on the cluster resource. */
  readonly operation: Operation;
  /** The number of changes in the request, if it is subject to the limit of `writeEach`. */
  readonly count?: number;
}

/**
 * Runs a write operation if the client is authorized for `operation` on the cluster. Authorization is checked as part
 * of the write, because only the active controller is certain to have loaded all ACLs. A standby controller returns
 * NOT_CONTROLLER to every client. Only the requests of brokers, which need CLUSTER_ACTION, overtake waiting writes.
 */
export function writeFor<Response>(
  request: Omit<ClusterRequest, 'count'>,
  decide: (state: DecisionContext) => Decision<Response>,
  reject: Reject<Response>,
): Response | Promise<Response> {
  const authorized = (state: DecisionContext): Decision<Response> => denial(request, reject) ?? decide(state);
  return request.operation === 'CLUSTER_ACTION'
    ? request.deps.controller.write(authorized, reject)
    : writeInOrder(request, authorized, reject);
}

/** Runs a client's write after all earlier client writes, so that the writes of one connection keep their order. */
export function writeInOrder<Response>(
  { deps, context }: Pick<ClusterRequest, 'deps' | 'context'>,
  decide: (state: DecisionContext) => Decision<Response>,
  reject: Reject<Response>,
): Response | Promise<Response> {
  function* inOneStep(state: DecisionContext): SteppedDecision<Response> {
    yield;
    return decide(state);
  }
  return deps.controller.writeInSteps(inOneStep, reject, context);
}

/** Like `writeFor`, for a client request that lists many items. */
export function writeEachFor<Response>(
  request: ClusterRequest,
  decide: (state: DecisionContext) => SteppedDecision<Response>,
  reject: Reject<Response>,
): Response | Promise<Response> {
  return writeEach(
    request,
    function* (state) {
      return denial(request, reject) ?? (yield* decide(state));
    },
    reject,
  );
}

function denial<Response>(
  { deps, context, operation }: ClusterRequest,
  reject: Reject<Response>,
): Decision<Response> | undefined {
  if (deps.authorizer.authorize(context, operation, clusterResource)) return undefined;
  const response = reject(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, authorizationFailure(context, operation));
  return { records: [], response };
}

export function authorizationFailure({ principal }: RequestContext, operation: Operation): string {
  return `Authorization failed: ${principal} does not have the ${operation} permission on the cluster.`;
}

/** The number of topics or resources that one request may change, like Kafka's limit on records per operation. */
const maxChangesPerRequest = 10_000;

/**
 * Runs a stepped write operation that is authorized separately for each of `count` topics or resources. If `count`
 * exceeds the limit, the request is rejected before any item is examined. Otherwise even an unauthorized client could
 * delay all other writes with a huge request.
 */
export function writeEach<Response>(
  { deps, context, count = 0 }: Omit<ClusterRequest, 'operation'>,
  decide: (state: DecisionContext) => SteppedDecision<Response>,
  reject: Reject<Response>,
): Response | Promise<Response> {
  if (count <= maxChangesPerRequest) return deps.controller.writeInSteps(decide, reject, context);
  return reject(ErrorCode.POLICY_VIOLATION, `The request has ${count} changes; the limit is ${maxChangesPerRequest}.`);
}
