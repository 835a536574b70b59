/**
 * What the controller's handlers need, and the one way in which most of them work: a decision, or a rejection in the
 * shape of the API's own response.
 */
import type { Logger } from '@tidelog/core';
import type { MetadataImage } from '@tidelog/metadata';
import type { RequestContext } from '@tidelog/net';
import { ErrorCode } from '@tidelog/protocol';
import type { RaftNodeState } from '@tidelog/raft';
import { clusterResource, type Authorizer, type ClientQuotas, type Operation } from '@tidelog/security';
import type { TokenSecret } from '@tidelog/security/sasl';
import type { Decision, DecisionContext } from '../core/decision.ts';

/** What a handler answers in the place of a decision: NOT_CONTROLLER, or what else kept it from being made. */
export type Reject<Response> = (errorCode: ErrorCode, errorMessage: string) => Response;

export interface DecisionMaker {
  readonly isActive: boolean;
  readonly activeEpoch: number | undefined;
  readonly image: MetadataImage;
  /** While this node leads and does not decide yet: resolves when it does, or will not. */
  activation(): Promise<void> | undefined;
  write<Response>(
    decide: (context: DecisionContext) => Decision<Response>,
    reject: Reject<Response>,
  ): Response | Promise<Response>;
  connectionLost(brokerId: number, connectionId: number): void;
}

export interface ControllerDeps {
  readonly controller: DecisionMaker;
  readonly authorizer: Authorizer;
  readonly quotas: ClientQuotas;
  /** Undefined where delegation tokens are not used. */
  readonly tokenSecret: TokenSecret | undefined;
  readonly nodeId: number;
  readonly clusterId: string;
  readonly logger: Logger;
  /** Undefined while nobody is known to lead. */
  readonly quorum: () => RaftNodeState | undefined;
  readonly kraftVersion: KraftVersion;
}

/** The level of kraft.version, which the quorum keeps in its own records. For whoever decides. */
export interface KraftVersion {
  /** Why it can not be raised to that; undefined when it can. */
  reject(version: number): string | undefined;
  /** Appends what raises it. */
  raise(version: number): void;
}

/** A broker's heartbeats must not wait behind what it forwarded: all of them start as they come, in order. */
export const pipelined = { pipelined: true } as const;

export interface ClusterRequest {
  readonly deps: ControllerDeps;
  readonly context: RequestContext;
  /** What the request does to the cluster. */
  readonly operation: Operation;
}

/**
 * A decision for those who may do the operation on the cluster. Permission is asked for when the decision is made: a
 * node that leads has read all access control lists, one that does not is no controller for anybody.
 */
export function writeFor<Response>(
  { deps, context, operation }: ClusterRequest,
  decide: (state: DecisionContext) => Decision<Response>,
  reject: Reject<Response>,
): Response | Promise<Response> {
  return deps.controller.write((state) => {
    if (deps.authorizer.authorize(context, operation, clusterResource)) return decide(state);
    return { records: [], response: reject(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, mayNot(context, operation)) };
  }, reject);
}

export function mayNot({ principal }: RequestContext, operation: Operation): string {
  return `${principal} is not allowed ${operation} on the cluster.`;
}
