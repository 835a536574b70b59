/**
 * What happens to a fetcher (inputs, past tense) and what must be done about it (effects, imperatives). Effects are
 * performed in the order in which the core gives them.
 */
import type { Millis } from '@tidelog/core';
import type { FollowedPartition, FollowedReplica } from './followed-partition.ts';

/** What a response says about one partition; the core looks at nothing else in it. */
export interface FetchedData {
  readonly highWatermark: number;
}

export interface FetchAnswer<Data> {
  /** NONE, or what ended the session. */
  readonly failure: string | undefined;
  /** 0: the leader keeps no session. */
  readonly sessionId: number;
  readonly partitions: Iterable<{ readonly topicId: string; readonly partition: number; readonly data: Data }>;
}

/** What became of data that was to be applied to a log. */
export type Applied =
  | { readonly kind: 'idle' }
  | { readonly kind: 'appended'; readonly nextOffset: number }
  | { readonly kind: 'failed'; readonly detail: string }
  /** The log is cut or begins anew: `repaired` tells when that is done. */
  | { readonly kind: 'repairing' };

export type FetcherInput<R extends FollowedReplica, Data extends FetchedData> =
  | { readonly type: 'followed'; readonly replica: R }
  | { readonly type: 'unfollowed'; readonly replica: R }
  /** Everything below the offset is written and, where asked for, synced. */
  | { readonly type: 'replicated'; readonly replica: R; readonly logEndOffset: number }
  /** What was accepted and not written is lost: the position is what the log says now. */
  | { readonly type: 'appendsLost'; readonly replica: R }
  | { readonly type: 'answered'; readonly sequence: number; readonly answer: FetchAnswer<Data> }
  | { readonly type: 'unanswered'; readonly sequence: number; readonly reason: string }
  | { readonly type: 'applied'; readonly followed: FollowedPartition<R>; readonly result: Applied }
  | { readonly type: 'repaired'; readonly followed: FollowedPartition<R>; readonly failure?: string }
  /** The leader may be reachable again, or elsewhere. */
  | { readonly type: 'leaderChanged' }
  | { readonly type: 'turnEnded' }
  | { readonly type: 'tick' };

export interface FetchPlan<R extends FollowedReplica> {
  readonly sequence: number;
  readonly sessionId: number;
  readonly sessionEpoch: number;
  /** Whether the leader may keep the request until there is something to say. */
  readonly mayWait: boolean;
  /** With their `sentOffset` and `sentLogStartOffset`. */
  readonly partitions: readonly FollowedPartition<R>[];
  readonly forgotten: readonly R[];
}

export type FetcherEffect<R extends FollowedReplica, Data extends FetchedData> =
  /** Step `turnEnded` at the end of this turn. */
  | { readonly type: 'awaitTurnEnd' }
  | { readonly type: 'fetch'; readonly plan: FetchPlan<R> }
  | { readonly type: 'apply'; readonly followed: FollowedPartition<R>; readonly data: Data }
  | { readonly type: 'sync'; readonly replica: R }
  /** It has all that is committed. */
  | { readonly type: 'caughtUp'; readonly replica: R }
  | { readonly type: 'noteSessionEnd'; readonly reason: string; readonly failures: number; readonly delayMs: Millis }
  | { readonly type: 'noteFailure'; readonly replica: R; readonly detail: string; readonly delayMs: Millis };
