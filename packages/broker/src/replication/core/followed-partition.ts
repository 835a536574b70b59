/**
 * A partition that this broker follows, as its fetcher sees it: where it stands and what the leader was last told.
 *
 *   ready ──data──▶ writing ──written──▶ ready       (a log that stalls is left out of the session meanwhile)
 *     │ └─diverging, out of range─▶ repairing ─▶ ready
 *     └──error──▶ backingOff ──deadline──▶ ready
 */
import type { DeadlineEntry } from '@tidelog/core';

export type FollowedState = 'ready' | 'writing' | 'repairing' | 'backingOff';

export class FollowedPartition<R extends FollowedReplica> {
  readonly replica: R;
  /** The leader epoch it is followed in; a newer one makes a new FollowedPartition. */
  readonly leaderEpoch: number;
  state: FollowedState = 'ready';
  /** Whether the leader's session holds it. */
  inSession = false;
  /** What the leader was told last, and with which request. */
  sentOffset = -1;
  sentLogStartOffset = -1;
  sentRequest = -1;
  /** As `writing`: the offset that ends it. */
  writingUpTo = -1;
  /** As the leader's newest answer has it; -1 before one. */
  leaderHighWatermark = -1;
  /** Failures in a row. */
  failures = 0;
  backoff: DeadlineEntry<FollowedPartition<R>> | undefined;
  removed = false;

  constructor(replica: R) {
    this.replica = replica;
    this.leaderEpoch = replica.leaderEpoch;
  }

  /** Whether it has all that is committed. */
  get isCaughtUp(): boolean {
    return this.leaderHighWatermark >= 0 && this.replica.logEndOffset >= this.leaderHighWatermark;
  }

  /** Whether what the leader knows is not the truth any more. */
  get hasNews(): boolean {
    if (!this.inSession) return true;
    return this.replica.logEndOffset !== this.sentOffset || this.replica.logStartOffset !== this.sentLogStartOffset;
  }
}

/** A follower as it is now. Only its fetcher has records appended or cut while it is followed. */
export interface FollowedReplica {
  readonly topicId: string;
  readonly partition: number;
  /** Of the leader that it follows. */
  readonly leaderEpoch: number;
  readonly logStartOffset: number;
  /** The end of what is written. */
  readonly logEndOffset: number;
  /** The end of what is accepted. */
  readonly nextOffset: number;
  /** How far a fetch may promise that the records are here. */
  readonly vouchedEndOffset: number;
}
