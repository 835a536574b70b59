/**
 * What the sessions of both protocols have in common: asking the coordinator, and telling the consumer what it has. The
 * connection is the member's own, so that heartbeats wait for nothing else.
 */
import type { Millis } from '@tidelog/core';
import type { RequestFor } from '@tidelog/net';
import { ErrorCode, type Api, type ResponseOf } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { isRetriableError, brokerError } from '../kafka-error.ts';
import type { MemberPlace } from './committer.ts';
import type { Assignment } from './core/assignment.ts';
import type { MemberIdentity, MembershipEffect } from './core/membership.ts';

/** The consumer around a session. */
export interface SessionHost extends MemberIdentity {
  readonly cluster: Cluster;
  /** Of connections that nobody else uses: the coordinator holds back the answer to a join, and all that follow it. */
  readonly purpose: string;
  readonly rebalanceTimeoutMs: Millis;
  readonly own: (partitions: Assignment) => void;
  /** Resolves when the handlers have finished and what they did is committed. */
  readonly revoke: (partitions: Assignment) => Promise<void>;
  readonly lose: (partitions: Assignment) => void;
  readonly onIdentity: (place: MemberPlace) => void;
  /** Out of the group for good; without an error after `close`. */
  readonly onEnd: (error?: unknown) => void;
}

/** A place in a group, whichever protocol it is held by. */
export interface Session {
  /** When the coordinator last answered, or before the first time it was asked. */
  readonly heardAt: Millis;
  subscribe(topics: readonly string[]): void;
  /** The cluster's metadata has news. */
  refreshed(): void;
  /** Gives up what it has, then leaves; `onEnd` follows. */
  close(): void;
  /** Says nothing any more: the coordinator finds out by itself. */
  stop(): void;
}

interface Answers<Response> {
  readonly onAnswer: (response: Response) => void;
  /** It may have heard, or not. */
  readonly onSilence: () => void;
  readonly timeoutMs?: Millis;
}

export class GroupLink {
  /** When the coordinator last answered, or before the first time it was asked. */
  heardAt: Millis;
  readonly #host: SessionHost;
  #request = new AbortController();
  /** Counts what was given up: a revocation that a loss has overtaken has nothing to report. */
  #revocation = 0;

  constructor(host: SessionHost) {
    this.#host = host;
    this.heardAt = host.cluster.world.clock.monotonic();
  }

  ask<A extends Api>(api: A, request: RequestFor<A>, { onAnswer, onSilence, timeoutMs }: Answers<ResponseOf<A>>): void {
    const { cluster, groupId, purpose, onEnd } = this.#host;
    const { signal } = this.#request;
    const options = { purpose, requestTimeoutMs: timeoutMs, signal };
    const answered = (response: ResponseOf<A>): void => {
      this.heardAt = cluster.world.clock.monotonic();
      onAnswer(response);
    };
    cluster.requestOnce(routeTo.groupCoordinator(groupId), api, request, options).then(answered, (error: unknown) => {
      if (!signal.aborted && !isRetriableError(error)) return onEnd(error);
      cluster.logger.debug({ group: groupId, api: api.name, error }, 'the coordinator did not answer');
      onSilence();
    });
  }

  /** What was asked counts as unanswered from now on. */
  abandon(): void {
    const request = this.#request;
    this.#request = new AbortController();
    request.abort();
    this.#host.cluster.closeConnections(this.#host.purpose);
  }

  perform(effect: MembershipEffect, gaveUp: () => void): void {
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
          if (revocation === this.#revocation) gaveUp();
        };
        revoke(effect.partitions).then(report, onEnd);
        return;
      }
      case 'end': {
        if (effect.errorCode === ErrorCode.NONE) return onEnd();
        return onEnd(brokerError(`Group ${groupId} does not take this member`, effect.errorCode));
      }
    }
  }
}
