/**
 * Fetches all partitions that this broker follows from one leader in one incremental fetch session (KIP-227): a request
 * names only the partitions whose position changed, so an idle one costs nothing per turn.
 *
 *   session:  none ──full fetch──▶ epoch 1 ──▶ 2 ──▶ ...        any failure ──▶ a pause ──▶ none
 *
 * The next request leaves when everything that the last response brought is written (with flush.before.ack: synced),
 * for an offset in a request is a promise. A log that takes longer is taken out of the session until it is done. A
 * partition that becomes ready while a request waits at the leader is sent along at once in a second one: the leader
 * then answers the first.
 */
import { DeadlineQueue, unreachable, type Core, type Millis } from '@tidelog/core';
import { nextSessionEpoch } from '@tidelog/protocol';
import type { Applied, FetchAnswer, FetchedData, FetcherEffect, FetcherInput } from './fetcher-events.ts';
import { FollowedPartition, type FollowedReplica } from './followed-partition.ts';

export interface FetcherOptions<R> {
  /** The longest pause after failures in a row. */
  readonly backoffMaxMs: Millis;
  /** Whether a log that is behind has to wait for its replication quota. */
  readonly isThrottled: (replica: R) => boolean;
}

/** How long a response's slowest log may hold up the next request. */
const stragglerMs: Millis = 20;
const firstBackoffMs: Millis = 20;
const maxInFlight = 2;

export class FetcherCore<R extends FollowedReplica, Data extends FetchedData> implements Core<
  FetcherInput<R, Data>,
  FetcherEffect<R, Data>
> {
  readonly #options: FetcherOptions<R>;
  readonly #partitions = new Map<string, FollowedPartition<R>>();
  #changed = new Set<FollowedPartition<R>>();
  /** Partitions that the leader's session has to let go of, by key; never one that the same request names. */
  readonly #forgotten = new Map<string, R>();
  readonly #writing = new Set<FollowedPartition<R>>();
  readonly #backoffs = new DeadlineQueue<FollowedPartition<R>>();
  #sessionId = 0;
  #sessionEpoch = 0;
  /** The leader had no slot for a session: every request names everything, and waits. */
  #sessionRejected = false;
  /** How many partitions the leader's session holds. */
  #sessionSize = 0;
  #requests = 0;
  /** Responses of requests up to this one belong to a session that was given up. */
  #abandoned = 0;
  #inFlight = 0;
  #awaitsTurnEnd = false;
  #failures = 0;
  #pausedUntil: Millis = Infinity;
  #stragglersUntil: Millis = Infinity;

  constructor(options: FetcherOptions<R>) {
    this.#options = options;
  }

  get size(): number {
    return this.#partitions.size;
  }

  nextDeadline(): Millis {
    return Math.min(this.#pausedUntil, this.#stragglersUntil, this.#backoffs.nextDeadline());
  }

  step(input: FetcherInput<R, Data>, now: Millis, out: FetcherEffect<R, Data>[]): void {
    switch (input.type) {
      case 'followed':
        return this.#onFollowed(input.replica, out);
      case 'unfollowed':
        return this.#onUnfollowed(input.replica, out);
      case 'replicated':
        return this.#onReplicated(input.replica, input.logEndOffset, out);
      case 'appendsLost':
        return this.#onAppendsLost(input.replica, now, out);
      case 'answered':
        return this.#onAnswered(input.sequence, input.answer, now, out);
      case 'unanswered':
        if (this.#isCurrent(input.sequence, out)) this.#restartSession(input.reason, now, out);
        return;
      case 'applied':
        return this.#onApplied(input.followed, input.result, now, out);
      case 'repaired':
        if (input.failure === undefined) return this.#ready(input.followed, out);
        return this.#backOff(input.followed, input.failure, now, out);
      case 'leaderChanged':
        if (this.#pausedUntil === Infinity) return;
        this.#pausedUntil = Infinity;
        return this.#awaitTurnEnd(out);
      case 'turnEnded':
        this.#awaitsTurnEnd = false;
        return this.#fetch(now, out);
      case 'tick':
        return this.#onTick(now, out);
      default:
        return unreachable(input);
    }
  }

  #onFollowed(replica: R, out: FetcherEffect<R, Data>[]): void {
    this.#onUnfollowed(replica, out);
    const followed = new FollowedPartition(replica);
    this.#partitions.set(keyOf(replica), followed);
    this.#ready(followed, out);
  }

  #onUnfollowed(replica: R, out: FetcherEffect<R, Data>[]): void {
    const followed = this.#partitions.get(keyOf(replica));
    if (followed === undefined) return;
    followed.removed = true;
    this.#partitions.delete(keyOf(replica));
    this.#changed.delete(followed);
    this.#forget(followed);
    if (followed.backoff !== undefined) this.#backoffs.remove(followed.backoff);
    this.#doneWriting(followed, out);
  }

  #onReplicated(replica: R, logEndOffset: number, out: FetcherEffect<R, Data>[]): void {
    const followed = this.#partitions.get(keyOf(replica));
    if (followed?.state !== 'writing' || logEndOffset < followed.writingUpTo) return;
    followed.failures = 0;
    if (followed.isCaughtUp) out.push({ type: 'caughtUp', replica });
    this.#ready(followed, out);
    this.#doneWriting(followed, out);
  }

  #onAppendsLost(replica: R, now: Millis, out: FetcherEffect<R, Data>[]): void {
    const followed = this.#partitions.get(keyOf(replica));
    if (followed === undefined) return;
    this.#doneWriting(followed, out);
    this.#backOff(followed, 'the replica could not be written', now, out);
  }

  #onTick(now: Millis, out: FetcherEffect<R, Data>[]): void {
    for (let due = this.#backoffs.popDue(now); due !== undefined; due = this.#backoffs.popDue(now)) {
      this.#ready(due, out);
    }
    if (this.#stragglersUntil <= now) {
      this.#stragglersUntil = Infinity;
      for (const followed of this.#writing) this.#forget(followed);
      this.#writing.clear();
      this.#awaitTurnEnd(out);
    }
    if (this.#pausedUntil > now) return;
    this.#pausedUntil = Infinity;
    this.#awaitTurnEnd(out);
  }

  #ready(followed: FollowedPartition<R>, out: FetcherEffect<R, Data>[]): void {
    if (followed.removed) return;
    const { replica } = followed;
    if (replica.vouchedEndOffset < replica.nextOffset) {
      // Found after a crash, made by a repair, or still being written for a former leader: it is waited for, and synced
      // where that is asked for, because the offset of a fetch is a promise.
      followed.state = 'writing';
      followed.writingUpTo = replica.nextOffset;
      if (replica.vouchedEndOffset < replica.logEndOffset) out.push({ type: 'sync', replica });
      return;
    }
    followed.state = 'ready';
    this.#changed.add(followed);
    this.#awaitTurnEnd(out);
  }

  #doneWriting(followed: FollowedPartition<R>, out: FetcherEffect<R, Data>[]): void {
    if (!this.#writing.delete(followed) || this.#writing.size > 0) return;
    this.#stragglersUntil = Infinity;
    this.#awaitTurnEnd(out);
  }

  #awaitTurnEnd(out: FetcherEffect<R, Data>[]): void {
    if (this.#awaitsTurnEnd) return;
    this.#awaitsTurnEnd = true;
    out.push({ type: 'awaitTurnEnd' });
  }

  #fetch(now: Millis, out: FetcherEffect<R, Data>[]): void {
    if (this.#pausedUntil !== Infinity || this.#partitions.size === 0) return;
    if (this.#writing.size > 0) {
      if (this.#stragglersUntil === Infinity) this.#stragglersUntil = now + stragglerMs;
      return;
    }
    if (this.#inFlight > 0 && !this.#mayHurry()) return;
    const isFull = this.#sessionEpoch === 0;
    const sequence = ++this.#requests;
    if (isFull) this.#sessionSize = 0;
    const candidates = isFull ? this.#partitions.values() : this.#changed;
    const partitions = this.#choose(candidates, { isFull, sequence, now });
    const forgotten = isFull ? [] : [...this.#forgotten.values()];
    this.#changed = new Set();
    this.#forgotten.clear();
    // A request about nothing would be answered at once, again and again. The next full one ends the old session.
    if (this.#sessionSize === 0) return void (this.#sessionEpoch = 0);
    // A session that is being made cannot be hurried, so its first request does not wait.
    const mayWait = !isFull || this.#sessionRejected;
    const { sessionId, sessionEpoch } = { sessionId: this.#sessionId, sessionEpoch: this.#sessionEpoch };
    if (!isFull) this.#sessionEpoch = nextSessionEpoch(sessionEpoch);
    this.#inFlight++;
    out.push({ type: 'fetch', plan: { sequence, sessionId, sessionEpoch, mayWait, partitions, forgotten } });
  }

  /** A waiting request is overtaken only by news, and never while the session is being made. */
  #mayHurry(): boolean {
    return this.#inFlight < maxInFlight && this.#sessionEpoch > 0 && this.#changed.size > 0;
  }

  /** The partitions that the request names; it is noted what the leader hears of them. */
  #choose(
    candidates: Iterable<FollowedPartition<R>>,
    request: { readonly isFull: boolean; readonly sequence: number; readonly now: Millis },
  ): FollowedPartition<R>[] {
    const chosen: FollowedPartition<R>[] = [];
    for (const followed of candidates) {
      const { replica } = followed;
      if (request.isFull) followed.inSession = false;
      if (followed.state !== 'ready' || !followed.hasNews) continue;
      if (!followed.isCaughtUp && this.#options.isThrottled(replica)) {
        this.#retryAfter(followed, this.#options.backoffMaxMs, request.now);
        continue;
      }
      this.#forgotten.delete(keyOf(replica));
      if (!followed.inSession) this.#sessionSize++;
      followed.inSession = true;
      followed.sentOffset = replica.logEndOffset;
      followed.sentLogStartOffset = replica.logStartOffset;
      followed.sentRequest = request.sequence;
      chosen.push(followed);
    }
    return chosen;
  }

  /** A request is over. One of a session that was given up says nothing, but may be what the next one waited for. */
  #isCurrent(sequence: number, out: FetcherEffect<R, Data>[]): boolean {
    this.#inFlight--;
    if (sequence > this.#abandoned) return true;
    this.#awaitTurnEnd(out);
    return false;
  }

  #onAnswered(sequence: number, answer: FetchAnswer<Data>, now: Millis, out: FetcherEffect<R, Data>[]): void {
    if (!this.#isCurrent(sequence, out)) return;
    if (answer.failure !== undefined) return this.#restartSession(answer.failure, now, out);
    if (this.#sessionEpoch === 0) {
      this.#sessionRejected = answer.sessionId === 0;
      if (!this.#sessionRejected) [this.#sessionId, this.#sessionEpoch] = [answer.sessionId, 1];
    }
    this.#failures = 0;
    for (const { topicId, partition, data } of answer.partitions) {
      const followed = this.#partitions.get(keyOf({ topicId, partition }));
      // It may be an answer to a question that was asked again since, or about a position that has moved on.
      if (followed?.inSession !== true || followed.sentRequest > sequence || followed.state !== 'ready') continue;
      if (followed.replica.logEndOffset !== followed.sentOffset) {
        this.#changed.add(followed);
        continue;
      }
      followed.leaderHighWatermark = data.highWatermark;
      out.push({ type: 'apply', followed, data });
    }
    this.#awaitTurnEnd(out);
  }

  #onApplied(followed: FollowedPartition<R>, result: Applied, now: Millis, out: FetcherEffect<R, Data>[]): void {
    switch (result.kind) {
      case 'idle':
        followed.failures = 0;
        if (followed.isCaughtUp) out.push({ type: 'caughtUp', replica: followed.replica });
        if (followed.hasNews) this.#changed.add(followed);
        return;
      case 'appended':
        followed.state = 'writing';
        followed.writingUpTo = result.nextOffset;
        this.#writing.add(followed);
        return;
      case 'failed':
        return this.#backOff(followed, result.detail, now, out);
      case 'repairing':
        followed.state = 'repairing';
        return this.#forget(followed);
    }
  }

  /** The session is gone, here or there: everything is told anew, after a pause that grows with failures in a row. */
  #restartSession(reason: string, now: Millis, out: FetcherEffect<R, Data>[]): void {
    this.#sessionId = 0;
    this.#sessionEpoch = 0;
    this.#sessionSize = 0;
    this.#abandoned = this.#requests;
    this.#forgotten.clear();
    for (const followed of this.#partitions.values()) followed.inSession = false;
    const delayMs = this.#backoffOf(this.#failures++);
    this.#pausedUntil = now + delayMs;
    out.push({ type: 'noteSessionEnd', reason, failures: this.#failures, delayMs });
  }

  #backOff(followed: FollowedPartition<R>, detail: string, now: Millis, out: FetcherEffect<R, Data>[]): void {
    if (followed.removed) return;
    const delayMs = this.#backoffOf(followed.failures++);
    out.push({ type: 'noteFailure', replica: followed.replica, detail, delayMs });
    this.#retryAfter(followed, delayMs, now);
  }

  #retryAfter(followed: FollowedPartition<R>, delayMs: Millis, now: Millis): void {
    followed.state = 'backingOff';
    this.#forget(followed);
    if (followed.backoff !== undefined) this.#backoffs.remove(followed.backoff);
    followed.backoff = this.#backoffs.add(followed, now + delayMs);
  }

  #forget(followed: FollowedPartition<R>): void {
    if (!followed.inSession) return;
    followed.inSession = false;
    this.#sessionSize--;
    this.#forgotten.set(keyOf(followed.replica), followed.replica);
  }

  #backoffOf(failures: number): Millis {
    return Math.min(this.#options.backoffMaxMs, firstBackoffMs * 2 ** Math.min(failures, 16));
  }
}

function keyOf({ topicId, partition }: Pick<FollowedReplica, 'topicId' | 'partition'>): string {
  return `${topicId}:${partition}`;
}
