/**
 * The leader's view of one follower: its log offsets and the last time it was caught up.
 *
 * A follower is caught up as of now when its fetch offset reaches the leader's log end offset. It is caught up as of
 * its previous fetch when its fetch offset reaches the log end offset that the leader had at that fetch. An incremental
 * fetch omits idle partitions (KIP-227), so a fully replicated follower stays caught up until the leader's log grows.
 */
import { Backlog, backoffMs, type Millis } from '@tidelog/base';
import type { FollowerFetch, ProgressCheck } from './partition-events.ts';

/** The length of a probation, in multiples of the timeout. It doubles with each further probation. */
const probationTimeouts = { first: 2, max: 16 } as const;

export class FollowerProgress {
  readonly brokerId: number;
  /** The follower's latest fetch offset, or -1 until it has fetched in this leader epoch. */
  logEndOffset = -1;
  logStartOffset = -1;
  /** The broker epoch in the follower's latest fetch, or -1 if it sent none. */
  brokerEpoch = -1;
  /** True while the follower copies the log from its start (see full-copy.ts). */
  isFullCopy = false;
  /** The age of the oldest record that the follower lacks. */
  readonly backlog = new Backlog();
  #probations = 0;
  /** The end of the current probation on the clock of the progress checks, or undefined if there is none. */
  #probationEndsAt: Millis | undefined;
  #lastCaughtUpMs: Millis;
  #lastFetchMs: Millis = -Infinity;
  #leaderEndAtLastFetch: number;

  constructor(brokerId: number, options: { readonly lastCaughtUpMs: Millis; readonly leaderLogEndOffset: number }) {
    this.brokerId = brokerId;
    this.#lastCaughtUpMs = options.lastCaughtUpMs;
    this.#leaderEndAtLastFetch = options.leaderLogEndOffset;
  }

  /** True once the follower has fetched in this leader epoch. */
  get hasFetched(): boolean {
    return this.logEndOffset !== -1;
  }

  /** True from an early removal from the ISR until the follower has kept up for the probation time. */
  get isOnProbation(): boolean {
    return this.#probationEndsAt !== undefined;
  }

  startProbation(check: ProgressCheck): void {
    this.#probations++;
    this.#restartProbation(check);
  }

  /** `position` is the offset below which the follower is known to have all records. */
  onProgressChecked(position: number, leaderLogEndOffset: number, check: ProgressCheck): void {
    this.backlog.sample(position, leaderLogEndOffset, check);
    if (this.#probationEndsAt === undefined) return;
    if (check.isEnabled && this.backlog.ageMs >= check.timeoutMs / 2) this.#restartProbation(check);
    else if (!check.isEnabled || check.now >= this.#probationEndsAt) this.#probationEndsAt = undefined;
  }

  #restartProbation({ now, timeoutMs }: ProgressCheck): void {
    const backoff = { baseMs: probationTimeouts.first * timeoutMs, maxMs: probationTimeouts.max * timeoutMs };
    this.#probationEndsAt = now + backoffMs(this.#probations, backoff);
  }

  /** Forgets when the follower's previous process was caught up, so that its downtime does not count as a stall. */
  onRestarted(): void {
    this.#lastCaughtUpMs = -Infinity;
    this.#lastFetchMs = -Infinity;
  }

  onFetched(fetch: FollowerFetch, leaderLogEndOffset: number, now: Millis): void {
    if (fetch.offset >= leaderLogEndOffset) this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, now);
    else if (fetch.offset >= this.#leaderEndAtLastFetch) {
      this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, this.#lastFetchMs);
    }
    this.logEndOffset = fetch.offset;
    this.logStartOffset = fetch.logStartOffset;
    this.brokerEpoch = fetch.replicaEpoch;
    this.#leaderEndAtLastFetch = leaderLogEndOffset;
    this.#lastFetchMs = now;
  }

  /** Called when the leader's log grows past `previousEnd`. A follower at that offset was caught up until now. */
  onLeaderAppended(previousEnd: number, now: Millis): void {
    if (this.logEndOffset >= previousEnd) this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, now);
  }

  /** Returns true if the follower has fetched within `lagTimeMaxMs` or has nothing left to fetch. */
  isActive(leaderLogEndOffset: number, now: Millis, lagTimeMaxMs: Millis): boolean {
    return this.logEndOffset >= leaderLogEndOffset || now - this.#lastFetchMs <= lagTimeMaxMs;
  }

  isCaughtUp(leaderLogEndOffset: number, now: Millis, lagTimeMaxMs: Millis): boolean {
    return this.logEndOffset >= leaderLogEndOffset || now - this.#lastCaughtUpMs <= lagTimeMaxMs;
  }
}
