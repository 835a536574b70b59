/**
 * The inputs and effects of the FetcherCore state machine. An input reports an event, and an effect is a command for
 * the caller, which performs the I/O. The caller must run effects in the order in which they are emitted.
 */
import type { Millis } from '@tidelog/base';
import type { FollowedPartition, FollowedReplica } from './followed-partition.ts';

/** The only part of a partition's fetch response that the core reads. */
export interface FetchedData {
  readonly highWatermark: number;
}

export interface SessionResponse<Data> {
  /** The name of the top-level error that ended the session, or undefined on success. */
  readonly failure: string | undefined;
  /** 0 if the leader did not create a session. */
  readonly sessionId: number;
  readonly partitions: Iterable<{ readonly topicId: string; readonly partition: number; readonly data: Data }>;
}

/** The result of applying one partition's fetch response to the local log. */
export type ApplyResult =
  | { readonly kind: 'idle' }
  | { readonly kind: 'appended'; readonly nextOffset: number }
  | { readonly kind: 'failed'; readonly detail: string }
  /** The log is being truncated, partly or fully. A `repaired` input follows when that completes. */
  | { readonly kind: 'repairing' };

export type FetcherInput<R extends FollowedReplica, Data extends FetchedData> =
  | { readonly type: 'followed'; readonly replica: R }
  | { readonly type: 'unfollowed'; readonly replica: R }
  /** All records below `logEndOffset` are written and, with flush.before.ack, synced. */
  | { readonly type: 'replicated'; readonly replica: R; readonly logEndOffset: number }
  /** A write failed and discarded the pending appends. Fetching resumes from the current log end offset. */
  | { readonly type: 'appendsLost'; readonly replica: R }
  | { readonly type: 'fetchCompleted'; readonly sequence: number; readonly response: SessionResponse<Data> }
  | { readonly type: 'fetchFailed'; readonly sequence: number; readonly reason: string }
  | { readonly type: 'applied'; readonly followed: FollowedPartition<R>; readonly result: ApplyResult }
  | { readonly type: 'repaired'; readonly followed: FollowedPartition<R>; readonly failure?: string }
  /** The leader's broker registration changed, so it may be reachable again or have a new address. */
  | { readonly type: 'leaderChanged' }
  | { readonly type: 'turnEnded' }
  | { readonly type: 'tick' };

export interface FetchPlan<R extends FollowedReplica> {
  readonly sequence: number;
  readonly sessionId: number;
  readonly sessionEpoch: number;
  /** True if the leader may delay the response until data is available. */
  readonly mayWait: boolean;
  /** The partitions to list, at their `sentOffset` and `sentLogStartOffset`. */
  readonly partitions: readonly FollowedPartition<R>[];
  readonly forgotten: readonly R[];
}

export type FetcherEffect<R extends FollowedReplica, Data extends FetchedData> =
  /** Submit a `turnEnded` input at the end of the current event loop iteration. */
  | { readonly type: 'awaitTurnEnd' }
  | { readonly type: 'fetch'; readonly plan: FetchPlan<R> }
  | { readonly type: 'apply'; readonly followed: FollowedPartition<R>; readonly data: Data }
  | { readonly type: 'sync'; readonly replica: R }
  /** Syncs the log, and submits `repaired` afterward. */
  | { readonly type: 'flush'; readonly followed: FollowedPartition<R> }
  /** The replica has reached the leader's high watermark. */
  | { readonly type: 'caughtUp'; readonly replica: R }
  | { readonly type: 'logSessionEnd'; readonly reason: string; readonly failures: number; readonly delayMs: Millis }
  | { readonly type: 'logFailure'; readonly replica: R; readonly detail: string; readonly delayMs: Millis };
