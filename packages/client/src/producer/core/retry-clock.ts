/**
 * Measures how long a partition has been failing, for `retryTimeoutMs`. Waiting for earlier requests is not a failure,
 * and a request in flight may be a slow upload. While there is a leader, only another failure expires a batch.
 */
import type { Millis } from '@tidelog/base';

/** The period that the failures since the last progress cover. */
class FailurePeriod {
  #progressAt: Millis = -Infinity;
  #from: Millis = Infinity;
  #until: Millis = -Infinity;

  onProgress(now: Millis): void {
    this.#progressAt = now;
    this.#from = Infinity;
    this.#until = -Infinity;
  }

  onFailure(from: Millis, until: Millis): void {
    this.#from = Math.min(this.#from, Math.max(this.#progressAt, from));
    this.#until = until;
  }

  deadlineOf(createdAt: Millis, timeoutMs: Millis, leaderlessSince: Millis): Millis {
    const deadline = Math.max(createdAt, Math.min(this.#from, leaderlessSince)) + timeoutMs;
    return leaderlessSince < Infinity || this.#until >= deadline ? deadline : Infinity;
  }
}

export class RetryClock {
  /** The failures of the partition's oldest batch. The progress of other partitions does not end them. */
  readonly own = new FailurePeriod();
  /** The failures of all requests to the leader, including those that this partition only waits for. */
  readonly leader = new FailurePeriod();
  #leaderlessSince: Millis = Infinity;

  reset(now: Millis): void {
    this.own.onProgress(now);
    this.leader.onProgress(now);
    this.#leaderlessSince = Infinity;
  }

  onLeaderLookup(now: Millis, leaderId: number | undefined): void {
    this.#leaderlessSince = leaderId === undefined ? Math.min(this.#leaderlessSince, now) : Infinity;
  }

  /** Returns when a waiting batch expires, or Infinity if that takes another failure. */
  deadlineOf(createdAt: Millis, timeoutMs: Millis): Millis {
    const own = this.own.deadlineOf(createdAt, timeoutMs, this.#leaderlessSince);
    return Math.min(own, this.leader.deadlineOf(createdAt, timeoutMs, this.#leaderlessSince));
  }
}
