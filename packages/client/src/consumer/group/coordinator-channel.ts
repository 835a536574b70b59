/**
 * Logic shared by both group protocols: sending requests to the coordinator and applying assignment changes. Each
 * member has a dedicated connection, so that other requests cannot delay its heartbeats.
 */
import type { Millis } from '@tidelog/base';
import type { RequestFor } from '@tidelog/net';
import { ErrorCode, type Api, type ResponseOf } from '@tidelog/protocol';
import type { Cluster } from '../../cluster/cluster.ts';
import { codesOf, isTransient } from '../../cluster/core/error-codes.ts';
import { routeTo } from '../../cluster/target.ts';
import { isRetriableError, brokerError } from '../../kafka-error.ts';
import type { ConsumerGroupMetadata } from '../../producer/transaction-manager.ts';
import type { Assignment } from '../core/assignment.ts';
import type { MemberIdentity, MembershipEffect } from '../core/membership.ts';

/** The settings and callbacks that the consumer provides to its group session. */
export interface SessionHost extends MemberIdentity {
  readonly cluster: Cluster;
  /**
   * The name of this member's dedicated connection to the coordinator. The connection is not shared, because a pending
   * JoinGroup blocks all later responses on it.
   */
  readonly purpose: string;
  readonly rebalanceTimeoutMs: Millis;
  readonly own: (partitions: Assignment) => void;
  /** Revokes partitions. Resolves when their handlers have finished and the final commit has completed. */
  readonly revoke: (partitions: Assignment) => Promise<void>;
  readonly lose: (partitions: Assignment) => void;
  readonly onIdentity: (member: ConsumerGroupMetadata) => void;
  /** Called when the coordinator confirms that it guards finished ranges against other clients. */
  readonly onRangesGuarded?: () => void;
  /** Called when membership ends permanently. `error` is undefined after a normal `close`. */
  readonly onEnd: (error?: unknown) => void;
}

export interface SessionProgress {
  /** When the coordinator last responded, or when the session started if it has not responded yet. */
  readonly lastResponseAt: Millis;
  /** The time between two heartbeats. It is 0 until the coordinator has set it, unless the protocol is classic. */
  readonly heartbeatIntervalMs: Millis;
}

/** A consumer's group membership, independent of the group protocol. */
export interface Session extends SessionProgress {
  subscribe(topics: readonly string[]): void;
  /** Notifies the session of a metadata update. */
  refreshed(): void;
  /** Revokes all partitions and leaves the group, then calls `onEnd`. */
  close(): void;
  /** Stops without leaving the group. The coordinator removes the member after the session timeout. */
  stop(): void;
}

interface ResponseHandlers<Response> {
  readonly onResponse: (response: Response) => void;
  /** Called if no response arrives. The coordinator may still have processed the request. */
  readonly onNoResponse: () => void;
  /** Set for a request whose response the coordinator delays until the other members are ready. */
  readonly timeoutMs?: Millis;
}

/**
 * The expected duration of a rebalance, which is the default of group.initial.rebalance.delay.ms. During a longer one,
 * the client checks for a new coordinator less often than it would otherwise send heartbeats.
 */
const rebalanceWaitMs: Millis = 3000;

export class CoordinatorChannel {
  #lastResponseAt: Millis;
  readonly #host: SessionHost;
  #request = new AbortController();
  /**
   * A counter that identifies the current revocation. It is used to ignore the completion of a revocation whose
   * partitions were lost while it was in progress.
   */
  #revocation = 0;

  constructor(host: SessionHost) {
    this.#host = host;
    this.#lastResponseAt = host.cluster.world.clock.monotonic();
  }

  /** When the coordinator last responded, or when the session started if it has not responded yet. */
  get lastResponseAt(): Millis {
    return this.#lastResponseAt;
  }

  send<A extends Api>(
    api: A,
    request: RequestFor<A>,
    { onResponse, onNoResponse, timeoutMs }: ResponseHandlers<ResponseOf<A>>,
  ): void {
    const { cluster, groupId, purpose, onEnd } = this.#host;
    const { signal } = this.#request;
    const waitMs = timeoutMs === undefined ? 0 : rebalanceWaitMs;
    const options = { purpose, requestTimeoutMs: timeoutMs, waitMs, signal };
    const onSuccess = (response: ResponseOf<A>): void => {
      // An error such as NOT_COORDINATOR does not come from a working coordinator.
      if (!codesOf(response).some(isTransient)) this.#lastResponseAt = cluster.world.clock.monotonic();
      onResponse(response);
    };
    cluster.requestOnce(routeTo.groupCoordinator(groupId), api, request, options).then(onSuccess, (error: unknown) => {
      if (!signal.aborted && !isRetriableError(error)) return onEnd(error);
      cluster.logger.debug({ group: groupId, api: api.name, err: error }, 'no response from the group coordinator');
      onNoResponse();
    });
  }

  /** Cancels the in-flight request and closes its connection. The request counts as failed. */
  abandon(): void {
    const request = this.#request;
    this.#request = new AbortController();
    request.abort();
    this.#host.cluster.closeConnections(this.#host.purpose);
  }

  perform(effect: MembershipEffect, onRevoked: () => void): void {
    const { cluster, groupId, own, lose, revoke, onIdentity, onEnd } = this.#host;
    switch (effect.kind) {
      case 'findCoordinator':
        return cluster.invalidate(routeTo.groupCoordinator(groupId));
      case 'identify':
        return onIdentity({ memberId: effect.memberId, epoch: effect.epoch });
      case 'own':
        return own(effect.partitions);
      case 'lose':
        this.#revocation++;
        return lose(effect.partitions);
      case 'revoke': {
        const revocation = ++this.#revocation;
        const report = (): void => {
          if (revocation === this.#revocation) onRevoked();
        };
        revoke(effect.partitions).then(report, onEnd);
        return;
      }
      case 'end': {
        if (effect.errorCode === ErrorCode.NONE) return onEnd();
        return onEnd(brokerError(`The coordinator of group ${groupId} rejected this member`, effect.errorCode));
      }
    }
  }
}
