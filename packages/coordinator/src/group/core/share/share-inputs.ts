/** The inputs of the group coordinator that exist only for share groups. */
import type { Uuid } from '@tidelog/base';
import type { RequestOf, ShareGroupHeartbeat } from '@tidelog/protocol';
import type { Requester } from '../../../runtime/core/step-context.ts';
import type { ClientIdentity } from '../classic/classic-join.ts';

export interface ShareHeartbeatInput {
  readonly type: 'shareHeartbeat';
  readonly request: RequestOf<typeof ShareGroupHeartbeat>;
  readonly client: ClientIdentity;
  readonly to: Requester;
}

/** Start offsets by topic ID and partition. */
export type StartOffsets = ReadonlyMap<Uuid, ReadonlyMap<number, number>>;

/** A change to a group's state in the share coordinator. */
export type ShareStateChange =
  /** Initializes the subscribed partitions that have no state. */
  | { readonly kind: 'initialize' }
  | { readonly kind: 'alter'; readonly offsets: StartOffsets }
  /** Deletes the state of the given topics or, if null, of all topics. */
  | { readonly kind: 'delete'; readonly topicIds: readonly Uuid[] | null };

/** The part of a change that the share coordinator has committed. */
export interface ShareStateProgress {
  readonly deleted: readonly Uuid[];
  readonly initialized: StartOffsets;
}

export type ShareInput =
  | ShareHeartbeatInput
  | ({ readonly groupId: string; readonly to: Requester } & (
      | { readonly type: 'describeShare' }
      /** Responds with the initialized partitions, as an `Assignment`. */
      | { readonly type: 'listSharePartitions' }
      /** Responds with a `ShareStatePlan`. */
      | { readonly type: 'beginShareChange'; readonly change: ShareStateChange }
      /** Responds with an error code. */
      | { readonly type: 'finishShareChange'; readonly progress: ShareStateProgress }
    ));
