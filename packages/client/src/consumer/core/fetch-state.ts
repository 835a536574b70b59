/** The fetch bookkeeping of one partition: which replica to read, when to retry, and where the log ends. */
import { assert, type Millis } from '@tidelog/base';

export class FetchState {
  #endOffset: number | undefined;
  #highWatermark = 0;
  #stopOffset: number | undefined;
  #preferredReplica: number | undefined;
  #validatedEpoch = -1;
  #lastServed = 0;
  #backoffUntil: Millis = 0;
  #lastResponseAt: Millis;
  #progressAt: Millis = -Infinity;
  #failure: { readonly since: Millis; readonly reason: string } | undefined;
  #blockedSince: Millis | undefined;
  #beyondEndSince: Millis | undefined;

  constructor(now: Millis) {
    this.#lastResponseAt = now;
  }

  /** The high watermark, or the last stable offset with read_committed. Undefined until the first response. */
  get endOffset(): number | undefined {
    return this.#endOffset;
  }

  /** The high watermark in the last response, or 0 before the first. */
  get highWatermark(): number {
    return this.#highWatermark;
  }

  /** The end offset when the consumer started on this partition. Set only with `stopAtEnd`. */
  get stopOffset(): number | undefined {
    return this.#stopOffset;
  }

  /** The node ID of the follower to fetch from (KIP-392). Undefined means the leader. */
  get preferredReplica(): number | undefined {
    return this.#preferredReplica;
  }

  /** The leader epoch at which the position was last checked for log truncation (KIP-320), or -1. */
  get validatedEpoch(): number {
    return this.#validatedEpoch;
  }

  /**
   * The sequence number of the last fetch that returned records for this partition. For fairness, the partition with
   * the lowest number is listed first in the next request.
   */
  get lastServed(): number {
    return this.#lastServed;
  }

  /** When the last successful fetch completed, or when the partition was assigned if there has been none. */
  get lastResponseAt(): Millis {
    return this.#lastResponseAt;
  }

  /** Like `lastResponseAt`, but a part of a slow response counts too. */
  get lastProgressAt(): Millis {
    return Math.max(this.#lastResponseAt, this.#progressAt);
  }

  /** When the fetches began to fail, and the latest reason. Undefined after a successful fetch. */
  get failure(): { readonly since: Millis; readonly reason: string } | undefined {
    return this.#failure;
  }

  /** How long an open transaction had kept the end offset at its current value, as of the last response. */
  get blockedMs(): Millis {
    return this.#lastResponseAt - (this.#blockedSince ?? this.#lastResponseAt);
  }

  /** How long the position had been above the high watermark without an error, as of the last response. */
  get beyondEndMs(): Millis {
    return this.#lastResponseAt - (this.#beyondEndSince ?? this.#lastResponseAt);
  }

  isBackingOff(now: Millis): boolean {
    return this.#backoffUntil > now;
  }

  onEndOffset(offset: number, highWatermark = offset): void {
    if (offset !== this.#endOffset || offset >= highWatermark) this.#blockedSince = undefined;
    this.#endOffset = offset;
    this.#highWatermark = highWatermark;
  }

  /** Sets the offset at which `stopAtEnd` stops. Later calls do not move it. */
  onStopOffset(offset: number): void {
    assert(offset >= 0, 'the stop offset must not be negative');
    this.#stopOffset ??= offset;
  }

  /** Records that a fetch returned records for this partition. */
  onServed(fetchNumber: number): void {
    assert(
      fetchNumber >= this.#lastServed,
      'the sequence number of a fetch must not be lower than that of the previous fetch',
    );
    this.#lastServed = fetchNumber;
  }

  /**
   * Updates `lastResponseAt` after a fetch, unless the partition is backing off after an error or has never appeared in
   * a response.
   */
  onResponse(now: Millis, position = 0): void {
    if (this.#endOffset === undefined || this.isBackingOff(now)) return;
    this.#lastResponseAt = now;
    this.#failure = undefined;
    if (this.#endOffset < this.#highWatermark) this.#blockedSince ??= now;
    this.#beyondEndSince = position > this.#highWatermark ? (this.#beyondEndSince ?? now) : undefined;
  }

  onProgress(now: Millis): void {
    if (this.#failure === undefined) this.#progressAt = now;
  }

  onFailure(now: Millis, reason: string): void {
    this.#failure = { since: this.#failure?.since ?? now, reason };
  }

  onValidated(leaderEpoch: number): void {
    this.#validatedEpoch = leaderEpoch;
  }

  useReplica(nodeId: number): void {
    assert(nodeId >= 0, 'the preferred replica must be a node ID');
    this.#preferredReplica = nodeId;
  }

  useLeader(): void {
    this.#preferredReplica = undefined;
  }

  /** Suspends fetching after an error. The next fetch goes to the leader. */
  backOff(until: Millis): void {
    this.useLeader();
    this.#backoffUntil = until;
  }

  /** Discards the offsets that belonged to a deleted topic. */
  onTopicRecreated(): void {
    this.#endOffset = undefined;
    this.#stopOffset = undefined;
  }
}
