/** The operations of the share coordinator on one share-partition. All of them have the same arguments and result. */
import {
  DeleteShareGroupState,
  ErrorCode,
  InitializeShareGroupState,
  ReadShareGroupState,
  ReadShareGroupStateSummary,
  WriteShareGroupState,
} from '@tidelog/protocol';
import type { SharePartitionKey } from './share-partition-key.ts';
import type { StateBatch } from './state-batches.ts';

/** The API that carries each operation between brokers. */
export const shareStateApis = {
  initialize: InitializeShareGroupState,
  read: ReadShareGroupState,
  write: WriteShareGroupState,
  delete: DeleteShareGroupState,
  summary: ReadShareGroupStateSummary,
} as const;

export type ShareStateOperation = keyof typeof shareStateApis;

/** An epoch that is not checked. */
export const noEpoch = -1;
/** As a start offset, it lets the leader apply share.auto.offset.reset. */
export const noOffset = -1;

/** An omitted epoch is `noEpoch`, and an omitted offset is `noOffset`. */
export interface ShareStateCall {
  readonly operation: ShareStateOperation;
  readonly key: SharePartitionKey;
  readonly stateEpoch?: number;
  readonly leaderEpoch?: number;
  readonly startOffset?: number;
  readonly stateBatches?: readonly StateBatch[];
  /** A read fails with UNKNOWN_LEADER_EPOCH if the state has an earlier leader's epoch other than this one. */
  readonly expectedLeaderEpoch?: number;
  /** Where `expectedLeaderEpoch` ends in the leader's log. A read truncates the state there. */
  readonly epochEndOffset?: number;
}

export interface ShareStateResult {
  readonly error: ErrorCode;
  readonly stateEpoch: number;
  readonly leaderEpoch: number;
  /** -1 if the share-partition is not initialized or has never been consumed. */
  readonly startOffset: number;
  /** Set only in a summary: the number of finished records from `startOffset` on. */
  readonly deliveryCompleteCount: number;
  /** Set only in a read. */
  readonly stateBatches: readonly StateBatch[];
}

/** Returns a result without state. */
export function emptyResult(error: ErrorCode = ErrorCode.NONE): ShareStateResult {
  return { error, stateEpoch: 0, leaderEpoch: 0, startOffset: -1, deliveryCompleteCount: -1, stateBatches: [] };
}
