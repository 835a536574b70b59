/**
 * The state machine that copies one source partition.
 *
 * It numbers the committed records consecutively. A record's number determines its sequence number for an idempotent
 * producer whose ID survives restarts, so the target rejects any repetition. In a migration, the number is also the
 * record's target offset. The caller repeats these steps, and begins again after any failure:
 *
 * 1. Validate the position against the source, and locate the first record that the target lacks.
 * 2. Fetch from `position`, and `plan` the records.
 * 3. Save `checkpoint` and `map` in the journal. No record may be sent before its number is durable.
 * 4. Produce one batch at a time. A broker that has expired the producer would let a second batch overtake the first.
 *
 * An input throws if the copy cannot continue. The caller passes that error to `onFailure`.
 */
import { KafkaError, partitionName } from '@tidelog/client';
import { assert, backoffMs, sumOf, type Millis, type TopicPartition, type Uuid } from '@tidelog/core';
import type { BatchHeader } from '@tidelog/protocol';
import { seal, type Batch, type Encoded } from './batch-encoder.ts';
import type { OffsetMap } from './offset-map.ts';
import { problemOf, reasons, remedies, type Problem } from './problems.ts';

export interface TopicIdPartition extends TopicPartition {
  readonly topicId: Uuid;
}

export interface Checkpoint {
  readonly targetPartition: number;
  /** How often the partition has changed its direction, and the first number in the current direction. */
  readonly generation: number;
  readonly start: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The number that has sequence number 0 in this producer epoch. */
  readonly base: number;
  /** The target has committed all lower numbers. Higher ones can only be at or after its offset `searchFrom`. */
  readonly copied: number;
  readonly searchFrom: number;
  /** All lower numbers are in the map, and may have been sent. */
  readonly planned: number;
  /** The source offset after the planned records, and the leader epoch of the batch before it, or -1. */
  readonly nextOffset: number;
  readonly lastEpoch: number;
  /** The count of offsets that the source deleted before they were copied. */
  readonly lost: number;
  readonly state: 'copying' | 'truncated' | 'cut-over';
}

type ProducerState = Pick<BatchHeader, 'producerId' | 'producerEpoch' | 'lastSequence'>;

const sequenceCount = 2 ** 31;
const maxProducerEpoch = 32_766;
const maxBatchBytes = 1_000_000;
const maxSearchBytes = 16 * 1024 * 1024;
/** A merge translates no group offsets. It keeps this many numbers in case the target loses its unsynced records. */
const mergeHistory = 100_000;
/** The errors that one record can cause for its whole batch. */
const rejections = /^(MESSAGE_TOO_LARGE|RECORD_LIST_TOO_LARGE|INVALID_RECORD|INVALID_TIMESTAMP|CORRUPT_MESSAGE)$/;
/** The errors after a delayed request has landed first. */
const conflicts = /^(OUT_OF_ORDER_SEQUENCE_NUMBER|DUPLICATE_SEQUENCE_NUMBER)$/;

export class MirroredPartition {
  readonly source: TopicIdPartition;
  readonly target: TopicIdPartition;
  readonly map: OffsetMap;
  readonly #merge: boolean;
  #checkpoint: Checkpoint;
  /** A request whose outcome is unknown may have had any lower number. */
  #unconfirmed: number;
  /** The leader epochs in which the position was last checked. A new leader may have a shorter log. */
  #sourceEpoch: number | undefined;
  #targetEpoch: number | undefined;
  #locatedAt: Millis = -Infinity;
  #searchedBytes = 0;
  #maxBatchBytes = maxBatchBytes;
  #sourceEnd = 0;
  #failure: { readonly problem: Problem; readonly count: number; readonly retryAt: Millis } | undefined;

  constructor(source: TopicIdPartition, targetId: Uuid, checkpoint: Checkpoint, map: OffsetMap, { merge = false }) {
    this.source = source;
    this.target = { topic: source.topic, topicId: targetId, partition: checkpoint.targetPartition };
    this.map = map;
    this.#merge = merge;
    this.#checkpoint = checkpoint;
    this.#unconfirmed = checkpoint.planned;
  }

  get checkpoint(): Checkpoint {
    return this.#checkpoint;
  }

  /** The next source offset to copy. */
  get position(): number {
    return this.offsetOf(this.#checkpoint.copied);
  }

  /** The lag at the last fetch, without the source's open transactions. */
  get lag(): number {
    return Math.max(0, this.#sourceEnd - this.position);
  }

  get maxBatchBytes(): number {
    return this.#maxBatchBytes;
  }

  get problem(): Problem | undefined {
    return this.#checkpoint.state === 'truncated'
      ? this.problemOf(this.diverged(reasons.truncated))
      : this.#failure?.problem;
  }

  problemOf(error: unknown): Problem {
    return problemOf(partitionName(this.source), error, this.source.topic);
  }

  /** Adds the operator's next step to a difference between the two sides. */
  diverged(reason: string): Error {
    const phase = this.#merge ? 'merge' : this.#checkpoint.state === 'cut-over' ? 'cutOver' : 'migration';
    return new Error(`${reason}. ${remedies[phase]}`);
  }

  offsetOf(number: number): number {
    return number < this.#checkpoint.planned ? this.map.offsetOf(number) : this.#checkpoint.nextOffset;
  }

  /** Returns the number of the first record at or after a source offset, but at most that of the next copy. */
  translate(offset: number): number {
    return Math.min(this.map.numberOf(offset), this.#checkpoint.copied);
  }

  /** Returns the map of a rollback. Its last run skips any transaction markers at the end of the source. */
  invertedMap(): OffsetMap {
    const map = this.map.inverted();
    map.append(this.#checkpoint.nextOffset, this.#checkpoint.planned);
    return map;
  }

  isDue(now: Millis): boolean {
    return this.#checkpoint.state === 'copying' && now >= (this.#failure?.retryAt ?? now);
  }

  /** True if the records below a source offset are copied, and this process has checked both sides. */
  hasReached(offset: number): boolean {
    return this.position >= offset && this.#sourceEpoch !== undefined && this.#locatedAt > -Infinity;
  }

  isValidated(sourceEpoch: number): boolean {
    return sourceEpoch === this.#sourceEpoch;
  }

  /** Takes the offset at which `lastEpoch` ends in the log of the source's leader (KIP-320). */
  onValidated(sourceEpoch: number, endOffset: number): void {
    const { nextOffset, lastEpoch } = this.#checkpoint;
    if (lastEpoch >= 0 && endOffset >= 0 && endOffset < nextOffset) this.#becomeTruncated();
    // A broker with stale metadata looks like a cluster that was rolled back, but only briefly.
    if (sourceEpoch >= 0 && sourceEpoch < lastEpoch)
      throw new KafkaError('FENCED_LEADER_EPOCH', this.diverged(reasons.truncated).message);
    this.#sourceEpoch = sourceEpoch;
  }

  /** True if the target has confirmed `copied` since a given time. */
  isLocated(targetEpoch: number, since: Millis): boolean {
    return targetEpoch === this.#targetEpoch && this.#locatedAt >= since;
  }

  /** True if the target may have more or fewer records of this partition than it has acknowledged. */
  isUncertain(targetEpoch: number): boolean {
    return targetEpoch !== this.#targetEpoch || this.#checkpoint.copied < this.#unconfirmed;
  }

  /**
   * Locates the copy by the target's high watermark and, in a merge, by its producers. Returns the target offset to
   * read for `onTargetBatches`, or undefined if the copy is located.
   */
  onTargetEnd(end: number, producers: readonly ProducerState[]): number | undefined {
    const { copied, planned, searchFrom } = this.#checkpoint;
    const own = producers.find((producer) => this.#isOwn(producer));
    if (!this.#merge) {
      if (end > planned) throw this.diverged(reasons.foreignWrite);
      if (end > copied) return end - 1;
      this.#setCopied(end, end);
    } else if (own !== undefined) this.#setCopied(this.#numberAfter(own), Math.min(searchFrom, end));
    else if (copied < this.#unconfirmed && searchFrom < end) return searchFrom;
    else this.#setCopied(copied, end);
    return undefined;
  }

  /** Takes the batches below `end` that `onTargetEnd` has requested. A merge may need to read more. */
  onTargetBatches(end: number, batches: readonly BatchHeader[]): 'located' | 'searching' | 'abandoned' {
    const last = batches.at(-1);
    if (!this.#merge) {
      const isOwn = last === undefined || (this.#isOwn(last) && this.#numberAfter(last) === last.nextOffset);
      if (!isOwn) throw this.diverged(reasons.foreignWrite);
      this.#setCopied(end, end);
      return 'located';
    }
    const own = batches.findLast((batch) => this.#isOwn(batch));
    const copied = Math.max(this.#checkpoint.copied, own === undefined ? 0 : this.#numberAfter(own));
    this.#searchedBytes = own === undefined ? this.#searchedBytes + sumOf(batches, (batch) => batch.sizeInBytes) : 0;
    const isDone = last === undefined || last.nextOffset >= end || copied >= this.#unconfirmed;
    const isAbandoned = this.#searchedBytes >= maxSearchBytes;
    this.#setCopied(copied, isDone || isAbandoned ? end : last.nextOffset);
    return isDone ? 'located' : isAbandoned ? 'abandoned' : 'searching';
  }

  onLocated(targetEpoch: number, now: Millis): void {
    [this.#targetEpoch, this.#locatedAt, this.#searchedBytes] = [targetEpoch, now, 0];
  }

  get needsProducerId(): boolean {
    return this.#checkpoint.producerEpoch >= maxProducerEpoch;
  }

  onProducerId(producerId: number): void {
    this.#update({ producerId, producerEpoch: 0, base: this.#checkpoint.copied });
  }

  /** Numbers the records that were fetched from `position`. */
  plan({ ranges, last }: Omit<Encoded, 'batches'>, lastStableOffset: number): void {
    this.#sourceEnd = lastStableOffset;
    if (ranges.length === 0 && (last !== undefined || this.lag === 0)) this.#failure = undefined;
    if (last === undefined) return;
    // A limit that a rejection has lowered recovers slowly, because the target's own limit is unknown.
    if (this.#failure === undefined) this.#maxBatchBytes = Math.min(maxBatchBytes, 1.1 * this.#maxBatchBytes);
    if (!this.matchesPlan(ranges, last.nextOffset)) this.#beginEpoch();
    const { copied, planned } = this.#checkpoint;
    let number = copied;
    for (const { offset, count } of ranges) {
      const known = Math.max(0, planned - number);
      if (known < count) this.map.append(number + known, offset + known);
      number += count;
    }
    if (number < planned) return;
    this.#update({ planned: number, nextOffset: last.nextOffset, lastEpoch: last.partitionLeaderEpoch });
  }

  /** Returns false if compaction or retention has removed a record that already has a number. */
  matchesPlan(ranges: Encoded['ranges'], nextOffset: number): boolean {
    const { copied, planned } = this.#checkpoint;
    let number = copied;
    for (const { offset, count } of ranges) {
      if (number >= planned) break;
      if (this.map.offsetOf(number) !== offset) return false;
      number += count;
    }
    return number >= planned || this.map.offsetOf(number) >= nextOffset;
  }

  /** Handles OFFSET_OUT_OF_RANGE, and returns the count of offsets that the source has deleted before the copy. */
  onOutOfRange(logStartOffset: number, highWatermark: number): number {
    if (highWatermark < this.position) this.#becomeTruncated();
    const lost = logStartOffset - this.position;
    if (lost <= 0) return 0;
    this.plan({ ranges: [], last: { nextOffset: logStartOffset, partitionLeaderEpoch: -1 } }, highWatermark);
    this.#update({ lost: this.#checkpoint.lost + lost });
    return lost;
  }

  /** Returns the next batch, ready to be sent. */
  seal(batch: Batch): Buffer {
    const { producerId, producerEpoch, copied, base } = this.#checkpoint;
    return seal(batch, { producerId, producerEpoch, baseSequence: (copied - base) % sequenceCount });
  }

  onAcknowledged({ recordCount }: Batch, result: { baseOffset: number; logStartOffset: number }, now: Millis): void {
    const { copied } = this.#checkpoint;
    if (!this.#merge && result.baseOffset !== copied) throw this.diverged(reasons.foreignWrite);
    this.#update({ copied: copied + recordCount, searchFrom: result.baseOffset + recordCount });
    this.map.prune(this.#merge ? copied - mergeHistory : Math.min(copied, result.logStartOffset) - 1);
    if (this.#failure?.problem.isTransient === false) this.#maxBatchBytes = maxBatchBytes;
    [this.#locatedAt, this.#failure] = [now, undefined];
  }

  /** Splits a rejected batch, until the target accepts the parts or only the offending record is left. */
  onProduceFailed(batch: Batch, error: unknown, now: Millis): void {
    const { code = 'UNKNOWN_SERVER_ERROR', message } = error as Partial<KafkaError>;
    if (!rejections.test(code)) {
      if (code !== 'TOPIC_AUTHORIZATION_FAILED') this.#unconfirmed = this.#checkpoint.planned;
      this.onFailure(conflicts.test(code) ? new KafkaError(code, `${message}`, { retriable: true }) : error, now);
    } else if (batch.recordCount > 1) this.#maxBatchBytes = batch.size / 2;
    else {
      const advice = `Change the topic's settings on the ${this.#merge ? 'target' : 'source'}. ${remedies.skip}`;
      this.onFailure(`the record at source offset ${this.position} was rejected. ${message}. ${advice}`, now);
    }
  }

  onFailure(error: unknown, now: Millis): void {
    const [problem, count] = [this.problemOf(error), (this.#failure?.count ?? 0) + 1];
    const delayMs = backoffMs(count, { baseMs: 100, maxMs: problem.isTransient === true ? 1000 : 10_000 });
    this.#failure = { problem, count, retryAt: now + delayMs };
    this.#locatedAt = -Infinity;
  }

  /** Takes the high watermarks, where they are known, in a process that only reads the journal. */
  onInspected(sourceEnd = this.#checkpoint.nextOffset, targetEnd = this.#checkpoint.copied): void {
    const { planned, nextOffset, state } = this.#checkpoint;
    if (state === 'cut-over') {
      const advice = `Move its producers to the target, and send the records from offset ${nextOffset} again`;
      if (sourceEnd > nextOffset) this.onFailure(`the source has grown since the cutover. ${advice}`, 0);
      if (targetEnd < planned) this.onFailure(`the target has lost the copied records from offset ${targetEnd}`, 0);
    } else if (sourceEnd < nextOffset) this.onFailure(this.diverged(reasons.truncated), 0);
    else if (targetEnd > planned) this.onFailure(this.diverged(reasons.foreignWrite), 0);
    else this.#update({ copied: targetEnd });
  }

  becomeCutOver(): void {
    this.#update({ state: 'cut-over' });
  }

  /** The state is permanent, because the source reuses the offsets and eventually forgets the leader epoch. */
  #becomeTruncated(): never {
    this.#update({ state: 'truncated' });
    throw this.diverged(reasons.truncated);
  }

  /** Discards the plan. A sequence number must always mean the same record, so that needs a new producer epoch. */
  #beginEpoch(): void {
    const { copied, producerEpoch } = this.#checkpoint;
    this.map.truncate(copied);
    this.#unconfirmed = copied;
    this.#maxBatchBytes = maxBatchBytes;
    this.#update({ producerEpoch: producerEpoch + 1, base: copied, planned: copied });
  }

  #setCopied(copied: number, searchFrom: number): void {
    const isMapped = copied >= this.#checkpoint.copied || copied >= this.map.numberOf(0);
    if (copied < this.#checkpoint.base || !isMapped) throw this.diverged(reasons.rolledBack);
    this.#update({ copied, searchFrom });
  }

  #isOwn({ producerId, producerEpoch, lastSequence }: ProducerState): boolean {
    const own = this.#checkpoint;
    return producerId === own.producerId && producerEpoch === own.producerEpoch && lastSequence >= 0;
  }

  /** Sequence numbers wrap around, so this returns the highest matching number that was planned. */
  #numberAfter({ lastSequence }: ProducerState): number {
    const { planned, base } = this.#checkpoint;
    return planned - ((planned - base - lastSequence - 1 + sequenceCount) % sequenceCount);
  }

  #update(changes: Partial<Checkpoint>): void {
    this.#checkpoint = { ...this.#checkpoint, ...changes };
    assert(this.#checkpoint.copied <= this.#checkpoint.planned, 'a record was copied before it was planned');
  }
}
