/** The interface through which a partition leader loads and stores the state of its share-partitions. */
import type { ErrorCode } from '@tidelog/protocol';
import type { SharePartitionKey } from './core/share-partition-key.ts';
import type { StateBatch } from './core/state-batches.ts';

export interface ShareState {
  /** Changes when the group's offsets are altered. A write with an earlier epoch is fenced. */
  readonly stateEpoch: number;
  /** The share-partition start offset (SPSO), or -1 if `share.auto.offset.reset` must determine it. */
  readonly startOffset: number;
  /** In a read, the merged state. In a write, only the ranges that changed. */
  readonly stateBatches: readonly StateBatch[];
}

/** The other fields are meaningful only if `error` is NONE. */
export interface ShareStateRead extends ShareState {
  readonly error: ErrorCode;
}

export interface ShareStateReader {
  readonly leaderEpoch: number;
  /** Returns where an earlier epoch ends in the leader's log, or undefined if `leaderEpoch` has ended too. */
  readonly endOffsetOf: (epoch: number) => number | undefined;
}

export interface ShareStateWrite extends ShareState {
  readonly leaderEpoch: number;
}

/**
 * The promises never reject, and they resolve within a bounded time. Coordinator changes are retried internally.
 * Calls may be concurrent and may take effect in any order, which is safe because merging is commutative and the start
 * offset never decreases within a leader epoch. The errors are:
 *
 * - FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH: the caller's state is stale and must be discarded.
 * - INVALID_REQUEST: the group coordinator has not initialized the share-partition, or has deleted it.
 * - UNKNOWN_TOPIC_OR_PARTITION: the topic was deleted.
 * - COORDINATOR_NOT_AVAILABLE: the retries timed out. A write may still have taken effect.
 */
export interface ShareStatePersister {
  /**
   * Returns the committed state, and fences writes with a lower leader epoch. The state of an earlier leader is first
   * truncated to the end of that leader's epoch.
   */
  read(key: SharePartitionKey, leader: ShareStateReader): Promise<ShareStateRead>;
  /** Resolves with NONE once the write is committed. */
  write(key: SharePartitionKey, write: ShareStateWrite): Promise<ErrorCode>;
}
