/**
 * The Raft state machine's view of a record batch: its offsets, its epoch and the control records that Raft itself
 * reads. The state machine passes the payload on to the log without inspecting it.
 */
import type { Chunks } from '@tidelog/base';
import type { ReplicaKey } from './voters/replica-key.ts';
import type { VoterSet } from './voters/voter-set.ts';

export interface LogBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly epoch: number;
  /** The records of a control batch. Empty for a data batch. */
  readonly controls: readonly ControlRecord[];
  readonly payload: BatchPayload;
}

export type BatchPayload =
  /** The batch must be encoded from `controls` before it is written. */
  | { readonly kind: 'controls' }
  /** The batch must be encoded from these record values before it is written. */
  | { readonly kind: 'values'; readonly values: readonly Buffer[] }
  /** The batch is already encoded, as fetched from the leader. */
  | { readonly kind: 'encoded'; readonly bytes: Chunks };

export type ControlRecord = { readonly offset: number } & (
  | {
      readonly kind: 'leaderChange';
      readonly leaderId: number;
      readonly voters: readonly ReplicaKey[];
      readonly grantingVoters: readonly ReplicaKey[];
    }
  | { readonly kind: 'kraftVersion'; readonly version: number }
  | { readonly kind: 'voters'; readonly voters: VoterSet }
  | { readonly kind: 'snapshotHeader' }
  | { readonly kind: 'snapshotFooter' }
);
