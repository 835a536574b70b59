/**
 * The inputs and effects common to both group protocols. A member's state machine decides which requests to send and
 * which partitions to assign or revoke. The consumer executes these effects and reports the results.
 *
 * Effects must be executed in order. After `revoke`, the consumer waits for running handlers, commits, and reports
 * `revoked`; heartbeats continue meanwhile. After `lose`, the partitions may already have a new owner, so the consumer
 * commits nothing for them.
 */
import type { Assignment } from './assignment.ts';
import type { PartitionCounts } from './assignors/assignor.ts';

/** The inputs that both state machines accept. */
export type MembershipInput =
  /** The subscribed topics. Sent again when a pattern matches a different set. */
  | { readonly kind: 'subscribed'; readonly topics: readonly string[] }
  /** The partition counts from the latest metadata. */
  | { readonly kind: 'topicsChanged'; readonly partitions: PartitionCounts }
  /** The request got no response, or the coordinator was not found. The coordinator may have processed it. */
  | { readonly kind: 'noResponse' }
  /** The consumer has finished revoking the partitions. */
  | { readonly kind: 'revoked' }
  | { readonly kind: 'closed' }
  | { readonly kind: 'tick' };

export type MembershipEffect =
  /** The coordinator may have moved and must be looked up before the next request. */
  | { readonly kind: 'findCoordinator' }
  | { readonly kind: 'revoke'; readonly partitions: Assignment }
  | { readonly kind: 'lose'; readonly partitions: Assignment }
  | { readonly kind: 'own'; readonly partitions: Assignment }
  /** The member ID and epoch to use for offset commits from now on. */
  | { readonly kind: 'identify'; readonly memberId: string; readonly epoch: number }
  /** Membership has ended permanently, because of `close` or a non-retriable error. */
  | { readonly kind: 'end'; readonly errorCode: number };

export interface MemberIdentity {
  readonly groupId: string;
  readonly instanceId: string | null;
  readonly rackId: string | null;
}
