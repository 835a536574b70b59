/**
 * What membership in a group comes to, whichever protocol the group speaks. A member's core says what to ask the
 * coordinator and which partitions to take and to give up; the consumer around it does so and reports back.
 *
 * Effects are to be done in order. After `revoke` the consumer finishes what its handlers have begun, commits it, and
 * answers `gaveUp`; meanwhile the member goes on with its heartbeats. `lose` is the sudden kind: the partitions may be
 * another member's by now, so nothing is committed for them any more.
 */
import type { Millis } from '@tidelog/core';
import type { Assignment } from './assignment.ts';
import type { PartitionCounts } from './assignors/assignor.ts';

/** What both kinds of members are told. */
export type MembershipInput =
  /** The topics it wants; again when a pattern matches others than before. */
  | { readonly kind: 'subscribed'; readonly topics: readonly string[] }
  /** What the cluster's metadata says by now. */
  | { readonly kind: 'topicsChanged'; readonly partitions: PartitionCounts }
  /** The coordinator did not answer, or cannot be found: it may have heard. */
  | { readonly kind: 'unanswered' }
  /** What was to be revoked is finished with. */
  | { readonly kind: 'gaveUp' }
  | { readonly kind: 'closed' }
  | { readonly kind: 'tick' };

export type MembershipEffect =
  /** Another broker is the coordinator now; the next request needs to know which. */
  | { readonly kind: 'findCoordinator' }
  | { readonly kind: 'revoke'; readonly partitions: Assignment }
  | { readonly kind: 'lose'; readonly partitions: Assignment }
  | { readonly kind: 'own'; readonly partitions: Assignment }
  /** What commits are made with from now on. */
  | { readonly kind: 'identify'; readonly memberId: string; readonly epoch: number }
  /** Out for good: closed, or rejected with an error code that no retry mends. */
  | { readonly kind: 'end'; readonly errorCode: number };

export interface MemberIdentity {
  readonly groupId: string;
  readonly instanceId: string | null;
  readonly rackId: string | null;
}

export const retryBackoffMs: Millis = 100;
export const retryBackoffMaxMs: Millis = 1000;
