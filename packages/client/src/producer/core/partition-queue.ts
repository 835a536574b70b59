/**
 * The waiting and in-flight batches of one partition. The broker receives them in the order in which their records were
 * accepted, even across retries.
 *
 *   waiting ──send──▶ in flight ──settled──▶ delivered | failed
 *      ▲                  └─ needs a retry ─▶ returned
 *      └──── in order, once nothing is in flight ────┘
 *
 * Brokers use sequence numbers to detect duplicates and gaps (KIP-98). A batch keeps its sequence number across
 * retries, because the broker may have appended it and only the response was lost. Sequences restart under a new epoch
 * only if the broker rejects the oldest batch as out of sequence, which proves that the batch was never appended.
 *
 * That proof holds only if at most four later batches were appended, because a broker remembers the last five. If batch
 * 1 times out and batches 2 to 5 succeed, batch 6 therefore waits until batch 1 is settled.
 *
 * The first batch is sent alone, because a broker with no state for the producer accepts any sequence number. If the
 * first batch were rejected, for example as too large, a second batch in flight would be appended ahead of it.
 */
import { assert, type Millis } from '@tidelog/base';
import { noSequence, sizeMargin, type Batch, type ProducerIdAndEpoch } from './batch.ts';

export interface Sendable {
  readonly queue: PartitionQueue;
  readonly batch: Batch;
}

/** How to retry a failed batch. */
export type RetryMode =
  /** Resend it unchanged. */
  | 'same'
  /** Resend it under a new epoch, because the broker has lost the producer's state or earlier records. */
  | 'newEpoch';

const maxSequence = 0x8000_0000;
const maxEpoch = 32_766;
/**
 * How long the client assumes that a broker remembers this producer's sequence numbers. For safety, the value is far
 * below producer.id.expiration.ms (default one day).
 */
const knownForMs: Millis = 600_000;
/** The maximum initial buffer size of a batch, in bytes. It is capped because the batch may stay small. */
const expectedBytesMax = 64 * 1024;
/** A response that takes this much longer than two round trips shows that the batches wait in a queue. */
const maxQueueingMs: Millis = 200;

export class PartitionQueue {
  readonly topic: string;
  readonly partition: number;
  /** The batches waiting to be sent, oldest first. Only the last may be open. */
  readonly #waiting: Batch[] = [];
  /** The batches in flight, oldest first. */
  readonly #inFlight: Batch[] = [];
  readonly #returned: Batch[] = [];
  /** The batches that were still unsettled when a later batch was settled. */
  readonly #overtaken = new WeakSet<Batch>();
  #sentTo = -1;
  /** Until this time, the broker can be assumed to know this producer's last sequence number. */
  #knownUntil: Millis = -Infinity;
  #needsEpoch = false;
  /** True if a batch was dropped after it had been given sequence numbers. */
  #hasSequenceGap = false;
  #identity: ProducerIdAndEpoch | undefined;
  #nextSequence = 0;
  #notBefore: Millis = -Infinity;
  #failures = 0;
  /** The shortest time to a response from the current leader since the last failure. */
  #roundTripMs: Millis = Infinity;
  #nextOrdinal = 0;
  #exhaustedId = -1;
  #expectedBytes = 0;
  #maxBatchBytes = Infinity;
  #pacedBytes = 0;
  /** The size of the largest batch that is known to fit the topic's max.message.bytes. */
  #acceptedBytes = 0;
  #isRemoved = false;

  constructor(topic: string, partition: number) {
    this.topic = topic;
    this.partition = partition;
  }

  /** All batches that are not yet delivered or failed. */
  get batches(): readonly Batch[] {
    return [...this.#inFlight, ...this.#returned, ...this.#waiting];
  }

  /** The first of {@link batches}. */
  get oldest(): Batch | undefined {
    return this.#inFlight[0] ?? this.#returned[0] ?? this.#waiting[0];
  }

  get isEmpty(): boolean {
    return this.#waiting.length + this.#inFlight.length + this.#returned.length === 0;
  }

  /** The number of consecutive failed attempts. */
  get failures(): number {
    return this.#failures;
  }

  /** The batch size that builds no queue on the way to the leader or its followers. It grows like a TCP window. */
  get pacedBytes(): number {
    return this.#pacedBytes;
  }

  onResponse(elapsedMs: Millis, bytes: number): void {
    this.#roundTripMs = Math.min(this.#roundTripMs, elapsedMs);
    const targetMs = 2 * this.#roundTripMs + maxQueueingMs;
    const grown = Math.min(Math.max(this.#pacedBytes, bytes) + bytes / 2, 3 * bytes);
    this.#pacedBytes = elapsedMs > targetMs ? (bytes * targetMs) / elapsedMs : Math.max(this.#pacedBytes, grown);
  }

  /** The batch that is still accepting records, if any. */
  get open(): Batch | undefined {
    const last = this.#waiting.at(-1);
    return last?.isOpen === true ? last : undefined;
  }

  /** The estimated size of the next batch: 10% more than the last one sent. */
  get expectedBytes(): number {
    return this.#expectedBytes;
  }

  /** Half the size of the smallest batch that exceeded the topic's max.message.bytes. */
  get maxBatchBytes(): number {
    return this.#maxBatchBytes;
  }

  onTooLarge({ byteLength }: Batch): void {
    this.#acceptedBytes = 0;
    this.#maxBatchBytes = Math.min(this.#maxBatchBytes, Math.ceil(byteLength / 2));
  }

  /** True if the topic was recreated without this partition, so that its batches cannot be delivered. */
  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  /** Applies new topic metadata. Without a new topic ID, a lower partition count only means that it is stale. */
  onTopicUpdated({ partitionCount, isRecreated }: { partitionCount: number; isRecreated: boolean }): void {
    this.#isRemoved = this.partition >= partitionCount && (isRecreated || this.#isRemoved);
  }

  add(batch: Batch): void {
    this.open?.close();
    this.#waiting.push(batch);
  }

  /** The next batch to send, whether or not it is ready. */
  get head(): Batch | undefined {
    return this.#waiting[0];
  }

  /** Returns true during the retry backoff. The backoff does not apply if the leader has changed. */
  isBackingOff(leader: number | undefined, now: Millis): boolean {
    return now < this.#notBefore && leader === this.#sentTo;
  }

  /** Returns true if sending the next batch to this broker cannot break ordering. */
  maySend(nodeId: number, now: Millis): boolean {
    if (this.#waiting.length === 0 || this.#returned.length > 0) return false;
    if (this.#inFlight.some((batch) => this.#overtaken.has(batch))) return false;
    // Without sequence numbers, the next batch would overtake one that is rejected as too large and then split.
    const last = this.#inFlight.at(-1);
    if (last?.sequence === noSequence && last.count > 1 && last.wireLength > this.#acceptedBytes) return false;
    // Wait for batches in flight to a former leader, because they may still be appended.
    return this.#inFlight.length === 0 || (this.#sentTo === nodeId && now < this.#knownUntil);
  }

  /** Returns true if all epochs of this producer ID are used up, so that a new ID is required. */
  hasExhaustedEpochs({ producerId }: ProducerIdAndEpoch): boolean {
    return this.#exhaustedId === producerId;
  }

  /** When the retry backoff ends. */
  get notBefore(): Millis {
    return this.#notBefore;
  }

  /** Moves the next batch to in flight. `identity` is undefined for a non-idempotent producer. */
  send(nodeId: number, identity: ProducerIdAndEpoch | undefined): Batch {
    const batch = this.#waiting.shift();
    assert(batch !== undefined, 'no batch is waiting to be sent');
    batch.close();
    batch.attempts++;
    batch.ordinal = this.#nextOrdinal++;
    this.#expectedBytes = Math.min(Math.ceil(batch.byteLength * sizeMargin), expectedBytesMax);
    if (this.#sentTo !== nodeId || this.#failures > 0) this.#roundTripMs = Infinity;
    this.#sentTo = nodeId;
    if (identity !== undefined && batch.sequence === noSequence) this.#number(batch, identity);
    this.#inFlight.push(batch);
    return batch;
  }

  /** Removes an in-flight batch that was delivered or has failed permanently. */
  settled(batch: Batch, { delivered }: { readonly delivered: boolean }): void {
    this.#removeInFlight(batch);
    for (const other of [...this.#inFlight, ...this.#returned])
      if (other.ordinal < batch.ordinal) this.#overtaken.add(other);
    this.#hasSequenceGap = !delivered;
    if (delivered) {
      this.#failures = 0;
      this.#acceptedBytes = Math.max(this.#acceptedBytes, batch.wireLength);
      this.#knownUntil = batch.createdAt + knownForMs;
    }
    this.#restore();
  }

  /** Queues an in-flight batch for a retry, after a retriable error or a missing response. */
  failed(batch: Batch, mode: RetryMode, notBefore: Millis): void {
    if (mode === 'newEpoch' && this.isNext(batch)) this.#needsEpoch = true;
    this.#removeInFlight(batch);
    this.#returned.push(batch);
    this.#notBefore = Math.max(this.#notBefore, notBefore);
    this.#restore();
  }

  /**
   * Returns true if no earlier batch of this partition is in flight or waiting for a retry. While there is an earlier
   * batch, an out-of-order sequence error for this batch is expected.
   */
  isNext(batch: Batch): boolean {
    return this.#returned.length === 0 && this.#inFlight[0] === batch;
  }

  /** Returns true if an earlier batch has failed, which explains why the broker finds this one out of sequence. */
  followsGap(batch: Batch): boolean {
    return this.#hasSequenceGap || !this.isNext(batch);
  }

  /** Replaces the next batch, or one in flight, with smaller batches that contain the same records. */
  split(batch: Batch, parts: readonly Batch[]): void {
    let { sequence } = batch;
    for (const part of parts) {
      part.ordinal = batch.ordinal;
      part.identity = batch.identity;
      part.sequence = sequence;
      if (sequence !== noSequence) sequence = (sequence + part.count) % maxSequence;
    }
    if (batch === this.head) return void this.#waiting.splice(0, 1, ...parts);
    this.#removeInFlight(batch);
    this.#returned.push(...parts);
    this.#restore();
  }

  /** Removes and returns the expired waiting batches. In-flight batches stay until their request completes. */
  expire(isDue: (batch: Batch) => boolean): Batch[] {
    const due: Batch[] = [];
    while (this.#waiting[0] !== undefined && isDue(this.#waiting[0])) due.push(this.#waiting.shift() as Batch);
    this.#hasSequenceGap ||= due.some(({ sequence }) => sequence !== noSequence);
    return due;
  }

  /** Removes and returns all batches that are not in flight. */
  clear(): Batch[] {
    return [...this.#returned.splice(0), ...this.#waiting.splice(0)];
  }

  #number(batch: Batch, identity: ProducerIdAndEpoch): void {
    const known = this.#identity;
    if (known?.producerId !== identity.producerId) this.#knownUntil = -Infinity;
    // A transactional producer gets new epochs from its coordinator. An idempotent one bumps its epoch locally.
    if (known === undefined || known.producerId !== identity.producerId || known.epoch < identity.epoch) {
      this.#identity = identity;
      this.#nextSequence = 0;
    }
    batch.identity = this.#identity ?? identity;
    batch.sequence = this.#nextSequence;
    this.#nextSequence = (this.#nextSequence + batch.count) % maxSequence;
  }

  #removeInFlight(batch: Batch): void {
    const at = this.#inFlight.indexOf(batch);
    assert(at >= 0, 'the batch is not in flight');
    this.#inFlight.splice(at, 1);
  }

  /** Once nothing is in flight, moves the batches to retry to the front of the queue, in their original order. */
  #restore(): void {
    if (this.#inFlight.length > 0 || this.#returned.length === 0) return;
    this.#failures++;
    this.#waiting.unshift(...this.#returned.splice(0).toSorted((one, other) => one.ordinal - other.ordinal));
    if (this.#needsEpoch) this.#bumpEpoch();
  }

  /** Bumps the epoch and restarts at sequence 0. The broker then rejects batches from the old epoch. */
  #bumpEpoch(): void {
    this.#needsEpoch = false;
    this.#knownUntil = -Infinity;
    this.#nextSequence = 0;
    const { producerId, epoch } = this.#identity as ProducerIdAndEpoch;
    if (epoch < maxEpoch) this.#identity = { producerId, epoch: epoch + 1 };
    else this.#exhaustedId = producerId;
    for (const batch of this.#waiting) batch.sequence = noSequence;
  }
}
