/**
 * The client side of an incremental fetch session (KIP-227). A request lists only added, changed and removed
 * partitions, and the response omits partitions without changes.
 *
 *   none ──full fetch──▶ epoch 1 ──▶ 2 ──▶ … ──▶ 2³¹-1 ──▶ 1        any failure ──▶ none
 *
 * A session is tied to its ID, not to a connection. It allows one request at a time: call `next`, then `onResponse` or
 * `failed`. If the broker's session cache is full, the broker returns session ID 0, so the next fetch is a full fetch
 * again.
 */
import type { Uuid } from '@tidelog/base';
import { ErrorCode, nextSessionEpoch, SessionEpoch } from '@tidelog/protocol';

/**
 * A partition and its fetch position. The session compares these objects by identity, so a partition that is revoked
 * and assigned again counts as a new one.
 */
export interface ReadPartition {
  readonly topic: { readonly name: string };
  readonly topicId: Uuid | undefined;
  readonly partition: number;
  readonly position: number | undefined;
  readonly leaderEpoch: number;
}

type SentState = Pick<ReadPartition, 'topicId' | 'position' | 'leaderEpoch'>;

export interface SessionRequest<P> {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  /** The partitions that were added or changed since the last request. */
  readonly updated: readonly P[];
  readonly forgotten: readonly P[];
}

const noSessionId = 0;
const sessionErrors: ReadonlySet<number> = new Set([
  ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
  ErrorCode.INVALID_FETCH_SESSION_EPOCH,
  ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR,
]);

export class FetchSession<P extends ReadPartition> {
  #id = noSessionId;
  /** The session epoch of the next request. */
  #epoch: number = SessionEpoch.BEGIN;
  /** The state of each partition as last sent to the broker. */
  readonly #sent = new Map<P, SentState>();
  readonly #wanted = new Set<P>();
  /** The partitions that were passed to `set` or `delete` since the last request. */
  readonly #touched = new Set<P>();
  #partitionMaxBytes: number | undefined;

  /** The number of partitions that the next request would fetch. */
  get size(): number {
    return this.#wanted.size;
  }

  /** True if the next request would have no partition to fetch. */
  get isEmpty(): boolean {
    return this.#wanted.size === 0;
  }

  /** The partitions that the last request fetches, including those that it does not list. */
  get requested(): Iterable<P> {
    return this.#sent.keys();
  }

  /** Adds a partition to the next request. Call it again whenever the partition's fields change. */
  set(partition: P): void {
    this.#wanted.add(partition);
    this.#touched.add(partition);
  }

  delete(partition: P): void {
    if (this.#wanted.delete(partition)) this.#touched.add(partition);
  }

  /** The broker stores this limit with each partition, so a change makes the next request a full fetch. */
  setPartitionMaxBytes(bytes: number): void {
    if (bytes !== this.#partitionMaxBytes) this.#epoch = SessionEpoch.BEGIN;
    this.#partitionMaxBytes = bytes;
  }

  /** Builds the request that brings the broker's session up to date. */
  next(): SessionRequest<P> {
    const touched = [...this.#touched];
    this.#touched.clear();
    const changed = touched.filter((partition) => this.#wanted.has(partition) && !this.isSent(partition));
    const forgotten = touched.filter((partition) => !this.#wanted.has(partition) && this.#sent.has(partition));
    const isFull = this.#epoch === SessionEpoch.BEGIN || this.#isReplaced(changed, forgotten);
    if (isFull) {
      this.#epoch = SessionEpoch.BEGIN;
      this.#sent.clear();
    }
    const updated = isFull ? [...this.#wanted] : changed;
    for (const partition of forgotten) this.#sent.delete(partition);
    for (const partition of updated) {
      const { topicId, position, leaderEpoch } = partition;
      this.#sent.set(partition, { topicId, position, leaderEpoch });
    }
    return { sessionId: this.#id, sessionEpoch: this.#epoch, updated, forgotten: isFull ? [] : forgotten };
  }

  /** Returns true if the partition's position has not changed since the last request. */
  isAt(partition: P): boolean {
    return partition.position !== undefined && this.#sent.get(partition)?.position === partition.position;
  }

  /**
   * Applies a response. Returns false after a session error, which requires a full fetch. The caller handles other
   * errors.
   */
  onResponse({ errorCode, sessionId }: { readonly errorCode: number; readonly sessionId: number }): boolean {
    const wasFull = this.#epoch === SessionEpoch.BEGIN;
    if (errorCode !== ErrorCode.NONE) {
      this.failed();
      if (errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND) this.#id = noSessionId;
      return wasFull || !sessionErrors.has(errorCode);
    }
    this.#id = sessionId;
    this.#epoch = sessionId === noSessionId ? SessionEpoch.BEGIN : nextSessionEpoch(this.#epoch);
    return true;
  }

  /** Records a failure that leaves the broker's state unknown. The next request is a full fetch with a new session. */
  failed(): void {
    this.#epoch = SessionEpoch.BEGIN;
  }

  /** Returns the fields of the Fetch request that closes the session, or undefined if there is no session. */
  end(): Pick<SessionRequest<P>, 'sessionId' | 'sessionEpoch'> | undefined {
    const sessionId = this.#id;
    this.#id = noSessionId;
    this.failed();
    return sessionId === noSessionId ? undefined : { sessionId, sessionEpoch: SessionEpoch.NONE };
  }

  /** Returns true if the last request had the partition's current position, leader epoch and topic ID. */
  isSent(partition: P): boolean {
    const { topicId, position, leaderEpoch } = partition;
    const sent = this.#sent.get(partition);
    return sent?.position === position && sent?.leaderEpoch === leaderEpoch && sent.topicId === topicId;
  }

  /**
   * Returns true if a partition must be both removed and added, because it was reassigned or its topic was recreated.
   * An incremental fetch cannot express that.
   */
  #isReplaced(changed: readonly P[], forgotten: readonly P[]): boolean {
    if ([...changed, ...forgotten].some((partition) => this.#hasNewTopicId(partition))) return true;
    if (changed.length === 0 || forgotten.length === 0) return false;
    const names = new Set(forgotten.map(nameOf));
    return changed.some((partition) => names.has(nameOf(partition)));
  }

  #hasNewTopicId(partition: P): boolean {
    const sent = this.#sent.get(partition);
    return sent !== undefined && sent.topicId !== partition.topicId;
  }
}

function nameOf({ topic, partition }: ReadPartition): string {
  return `${partition} ${topic.name}`;
}
