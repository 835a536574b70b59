/** The fetch bookkeeping of one partition: which replica to read, when to retry, and where the log ends. */
import { assert, type Millis } from '@tidelog/core';

export class FetchState {
  #endOffset: number | undefined;
  #highWatermark = 0;
  #stopOffset: number | undefined;
  #preferredReplica: number | undefined;
  #validatedEpoch = -1;
  #lastServed = 0;
  #backoffUntil: Millis = 0;
  #lastResponseAt: Millis;
  #blockedSince: Millis | undefined;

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

  /** How long an open transaction had kept the end offset at its current value, as of the last response. */
  get blockedMs(): Millis {
    return this.#lastResponseAt - (this.#blockedSince ?? this.#lastResponseAt);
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
  onResponse(now: Millis): void {
    if (this.#endOffset === undefined || this.isBackingOff(now)) return;
    this.#lastResponseAt = now;
    if (this.#endOffset < this.#highWatermark) this.#blockedSince ??= now;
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
    this.#endOffset = this.#stopOffset = undefined;
  }
}
