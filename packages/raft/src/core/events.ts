/**
 * The inputs and effects of the Raft state machine. An input reports an event and is named in the past tense. An effect
 * is an I/O command for the caller and is named as an imperative.
 *
 * The caller must run effects in order, because an effect that persists state (`persistQuorumState`, `append`,
 * `truncate`, `restartLog`) precedes every effect that depends on it. An append is durable only once the caller reports
 * `appended`, and the state machine waits for that input wherever safety requires it.
 */
import type { OffsetAndEpoch } from './epoch-cache.ts';
import type { LogBatch } from './log-batch.ts';
import type { OutboundResponse, SentRequest, SentResponse, ServedRequest } from './messages.ts';
import type { PeerAddress, ReplicaKey } from './voters/replica-key.ts';
import type { VoterSet } from './voters/voter-set.ts';

/** The election state that must survive a crash. It is stored in the `quorum-state` file, as in Kafka. */
export interface QuorumState {
  /** The leader of `leaderEpoch`, or -1 if unknown. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly voted: ReplicaKey | undefined;
  /**
   * True if no other voter can have a committed record that this static voter lacks. It may then count the provisional
   * votes of voters with empty disks. See fresh-voter.ts.
   */
  readonly isAuthoritative: boolean;
  /** True if this voter started with an empty disk and has not caught up yet. See fresh-voter.ts. */
  readonly isFresh?: true;
}

export type RaftInput =
  | { readonly kind: 'started' }
  | { readonly kind: 'tick' }
  /** Starts a graceful shutdown. A leader resigns first. */
  | { readonly kind: 'shutdownRequested' }
  /**
   * The controller asked the leader to resign. There is no corresponding input for appends, which call
   * `RaftCore.propose` directly to get their offsets.
   */
  | { readonly kind: 'resigned'; readonly epoch: number; readonly reason: string }
  | { readonly kind: 'kraftVersionProposed'; readonly epoch: number; readonly version: number }
  /** Records before `endOffset` are readable from the log but may not be synced yet. */
  | { readonly kind: 'written'; readonly endOffset: number }
  /** Records before `endOffset` are synced to stable storage. */
  | { readonly kind: 'appended'; readonly endOffset: number }
  /** Writing failed, and the records from `endOffset` onward are lost. */
  | { readonly kind: 'appendFailed'; readonly endOffset: number; readonly detail: string }
  /** A disk operation has been pending for `stalledMs`. Repeated regularly, unless self-healing is disabled. */
  | { readonly kind: 'diskStalled'; readonly stalledMs: number }
  /** A `persistQuorumState` effect has completed. */
  | { readonly kind: 'quorumStatePersisted'; readonly tookMs: number }
  | { readonly kind: 'requestReceived'; readonly token: number; readonly request: ServedRequest }
  | { readonly kind: 'responseReceived'; readonly correlation: number; readonly response: SentResponse }
  /** A part of the response to a Fetch or FetchSnapshot request has arrived. */
  | { readonly kind: 'responseProgressed'; readonly correlation: number }
  /** A request failed. The peer may or may not have processed it. */
  | { readonly kind: 'requestFailed'; readonly correlation: number; readonly detail: string }
  | { readonly kind: 'snapshotCreated'; readonly id: OffsetAndEpoch }
  | { readonly kind: 'logCleaned'; readonly startOffset: number }
  | { readonly kind: 'snapshotPartOpened'; readonly id: OffsetAndEpoch; readonly position: number }
  | {
      readonly kind: 'snapshotInstalled';
      readonly id: OffsetAndEpoch;
      readonly voters: VoterSet | undefined;
      readonly kraftVersion: number;
    }
  | { readonly kind: 'snapshotRejected'; readonly id: OffsetAndEpoch; readonly detail: string };

export type RaftEffect =
  | { readonly kind: 'persistQuorumState'; readonly state: QuorumState }
  /** Saves a state that differs only in the leader. Later effects need not wait for it, and a crash may lose it. */
  | { readonly kind: 'saveLeaderHint'; readonly state: QuorumState }
  | { readonly kind: 'append'; readonly batch: LogBatch }
  | { readonly kind: 'truncate'; readonly endOffset: number }
  /** Deletes the whole log and restarts it at the snapshot's end offset. */
  | { readonly kind: 'restartLog'; readonly id: OffsetAndEpoch }
  | { readonly kind: 'send'; readonly correlation: number; readonly to: PeerAddress; readonly request: SentRequest }
  | { readonly kind: 'respond'; readonly token: number; readonly response: OutboundResponse }
  | { readonly kind: 'commit'; readonly highWatermark: number }
  /**
   * Notifies listeners of a leader change. A new leader may act only after its listeners have received the records up
   * to `epochStartOffset`.
   */
  | {
      readonly kind: 'announceLeader';
      readonly leaderId: number;
      readonly epoch: number;
      readonly isLeader: boolean;
      readonly epochStartOffset: number;
    }
  /** Creates or reopens the partial file of a snapshot. The caller responds with a `snapshotPartOpened` input. */
  | { readonly kind: 'openSnapshotPart'; readonly id: OffsetAndEpoch }
  | {
      readonly kind: 'writeSnapshotPart';
      readonly id: OffsetAndEpoch;
      readonly position: number;
      readonly bytes: Buffer;
    }
  /** Syncs, verifies and renames a fetched snapshot. The result is `snapshotInstalled` or `snapshotRejected`. */
  | { readonly kind: 'installSnapshot'; readonly id: OffsetAndEpoch; readonly size: number }
  | { readonly kind: 'discardSnapshotPart'; readonly id: OffsetAndEpoch }
  | {
      readonly kind: 'log';
      readonly level: 'info' | 'warn';
      readonly message: string;
      readonly fields: LogEffectFields;
    }
  | { readonly kind: 'finishShutdown' }
  /** The node must stop without changing its log, because the leader's log contradicts its committed records. */
  | { readonly kind: 'stopOnConflict'; readonly detail: string }
  /** The node must stop, because continuing would violate a safety guarantee. */
  | { readonly kind: 'fail'; readonly detail: string };

export type LogEffectFields = Readonly<Record<string, string | number | boolean>>;
