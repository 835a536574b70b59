/**
 * The callbacks through which the controller and the metadata loader read the replicated log.
 *
 * Each listener receives every committed batch exactly once and in order. A listener that is behind the log start
 * offset first receives a snapshot. A new leader is notified of its leadership only after it has received all records
 * committed in earlier epochs, so that it acts on complete state.
 */
import type { Steps } from '@tidelog/base';

export interface RaftListener {
  /**
   * Called for each committed batch. A batch written by `append` is never split. A control batch arrives without
   * records, so that the listener can track the offset.
   *
   * To avoid blocking the event loop on a large batch, the listener can return a `Steps` generator that does the
   * remaining work. The Raft node runs that iterator across several event loop iterations. Until it is done, the
   * listener receives no further batch or snapshot, and is not notified that this node has become the leader. Other
   * leader changes and `onSnapshotDue` calls are not delayed.
   */
  onCommitted(batch: CommittedBatch): Steps | void;
  /** Called with a snapshot of the state before `snapshot.offset`. It replaces everything delivered so far. */
  onSnapshot(snapshot: SnapshotReader): void;
  /** Called when the leader or the leader epoch changes. */
  onLeaderChange(change: LeaderChange): void;
  /** Called when the size or age threshold for a snapshot is reached. The listener should call `createSnapshot`. */
  onSnapshotDue?(): void;
}

export interface CommittedBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly epoch: number;
  /** The append time on the leader's clock, in milliseconds since the Unix epoch. */
  readonly appendTimestamp: number;
  readonly records: readonly CommittedRecord[];
}

interface CommittedRecord {
  readonly offset: number;
  readonly value: Buffer;
}

export interface LeaderChange {
  /** The current leader's node ID, or -1 if unknown. */
  readonly leaderId: number;
  readonly epoch: number;
  readonly isLeader: boolean;
}

/** A snapshot whose checksums have been verified. */
export interface SnapshotReader {
  /** The end offset of the snapshot (exclusive). */
  readonly offset: number;
  /** The epoch of the last record in the snapshot. */
  readonly epoch: number;
  readonly lastContainedLogTimestamp: number;
  /** Iterates over the values of the data records. */
  records(): Iterable<Buffer>;
}
