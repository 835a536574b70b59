/**
 * The state machine that copies one source partition.
 *
 * It numbers the committed records consecutively. A record's number determines its sequence number for an idempotent
 * producer whose ID survives restarts, so the target rejects any repetition. In a migration, the number is also the
 * record's target offset. If the target can skip offsets, the gaps between records are numbered too, so that each
 * record keeps its offset. The caller repeats these steps, and begins again after any failure:
 *
 * 1. Validate the position against the source.
 * 2. Locate the first record that the target lacks.
 * 3. Fetch from `position`, `plan` the records, and save `checkpoint` and `map` in the journal. No record may be sent
 *    before its number is durable.
 * 4. Produce one batch at a time. A broker that has expired the producer would let a second batch overtake the first.
 *
 * An input throws if the copy cannot continue. The caller passes that error to `onFailure`.
 */
import { KafkaError, partitionName, type KafkaErrorCode } from '@tidelog/client';
import { assert, backoffMs, errorMessage, type Millis, type Uuid } from '@tidelog/base';
import type { BatchHeader } from '@tidelog/protocol';
import { seal, type Batch } from './batch-builder.ts';
import type { Encoded, OffsetRange } from './batch-encoder.ts';
import type { Checkpoint, TopicIdPartition } from './checkpoint.ts';
import { MergeLocator, MigrationLocator, sequenceOf } from './locator.ts';
import type { Found, Location, Locator, ProducerState } from './locator.ts';
import type { OffsetMap } from './offset-map.ts';
import { problemOf, reasons, remedies, type Problem } from './problems.ts';
import { gapsKey } from './topic-settings.ts';

const transientBackoff = { baseMs: 100, maxMs: 1000 };
const lastingBackoff = { baseMs: 100, maxMs: 10_000 };

interface Failure {
  readonly problem: Problem;
  /** The count of consecutive failures. */
  readonly count: number;
  readonly retryAt: Millis;
}

const maxProducerEpoch = 32_766;
const maxBatchBytes = 1_000_000;
const batchGrowth = 1.1;
/** A merge translates no group offsets. It keeps this many numbers in case the target loses its unsynced records. */
const mergeHistory = 100_000;
/** The errors that one record can cause for its whole batch. */
const recordErrors = new Set<KafkaErrorCode>([
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
  'INVALID_RECORD',
  'INVALID_TIMESTAMP',
  'CORRUPT_MESSAGE',
]);
/** The errors after a delayed request has arrived first. Locating the copy resolves them. */
const sequenceErrors = new Set<KafkaErrorCode>(['OUT_OF_ORDER_SEQUENCE_NUMBER', 'DUPLICATE_SEQUENCE_NUMBER']);

export class MirroredPartition {
  readonly source: TopicIdPartition;
  readonly target: TopicIdPartition;
  readonly map: OffsetMap;
  readonly #merge: boolean;
  readonly #locator: Locator;
  #checkpoint: Checkpoint;
  /** A request whose outcome is unknown may have had any lower number. */
  #unconfirmed: number;
  /** The leader epochs in which the position was last checked. A new leader may have a shorter log. */
  #sourceEpoch: number | undefined;
  #targetEpoch: number | undefined;
  /** When the target last confirmed `copied`. Undefined after a start or a failure. */
  #locatedAt: Millis | undefined;
  #maxBatchBytes = maxBatchBytes;
  /** The source's last stable offset at the last fetch. */
  #sourceEnd = 0;
  #acknowledgedRecords = 0;
  /** An earlier end of the source, and its wall time. Once the copy reaches it, it is complete as of that time. */
  #milestone: { readonly offset: number; readonly at: Millis } | undefined;
  #completeAt: Millis | undefined;
  #failure: Failure | undefined;

  constructor(source: TopicIdPartition, targetId: Uuid, checkpoint: Checkpoint, map: OffsetMap, { merge = false }) {
    this.source = source;
    this.target = { topic: source.topic, topicId: targetId, partition: checkpoint.targetPartition };
    this.map = map;
    this.#merge = merge;
    this.#locator = merge ? new MergeLocator() : new MigrationLocator();
    this.#checkpoint = checkpoint;
    this.#unconfirmed = checkpoint.planned;
  }

  get checkpoint(): Checkpoint {
    return this.#checkpoint;
  }

  get isCopying(): boolean {
    return this.#checkpoint.state === 'copying';
  }

  get isCutOver(): boolean {
    return this.#checkpoint.state === 'cut-over';
  }

  /** The next source offset to copy. */
  get position(): number {
    const { copied, planned, nextOffset } = this.#checkpoint;
    return copied < planned ? this.map.offsetOf(copied) : nextOffset;
  }

  /** The lag at the last fetch, without the source's open transactions. */
  get lag(): number {
    return this.lagBehind(this.#sourceEnd);
  }

  get maxBatchBytes(): number {
    return this.#maxBatchBytes;
  }

  /** The count of records that the target has acknowledged to this process. */
  get acknowledgedRecords(): number {
    return this.#acknowledgedRecords;
  }

  /** The target has all records that the source had acknowledged at this wall time. Undefined after a start. */
  get completeAt(): Millis | undefined {
    const milestone = this.#milestone;
    return milestone !== undefined && this.position >= milestone.offset ? milestone.at : this.#completeAt;
  }

  get keepsOffsets(): boolean {
    return this.#checkpoint.gaps !== undefined;
  }

  /** The end of the gap with which the copy begins, or 0. */
  get firstOffset(): number {
    return this.#checkpoint.gaps?.firstOffset ?? 0;
  }

  /** True if a record or the end of the partition has another offset on the target. */
  get hasChangedOffsets(): boolean {
    return !this.map.isIdentity || this.#checkpoint.planned !== this.#checkpoint.nextOffset;
  }

  /** Returns the count of uncopied offsets below a source offset, or 0 if that offset is unknown. */
  lagBehind(offset = 0): number {
    return Math.max(0, offset - this.position);
  }

  /** True if the records below a source offset are copied, and this process has checked both sides. */
  hasReached(offset: number): boolean {
    return this.position >= offset && this.#sourceEpoch !== undefined && this.#locatedAt !== undefined;
  }

  /** Returns the number of the first record at or after a source offset, but at most that of the next copy. */
  translate(offset: number): number {
    return Math.min(this.map.numberOf(offset), this.#checkpoint.copied);
  }

  // Step 1: validate the position against the source.

  isValidated(sourceEpoch: number): boolean {
    return sourceEpoch === this.#sourceEpoch;
  }

  /** Takes the offset at which `lastEpoch` ends in the log of the source's leader (KIP-320). */
  onValidated(sourceEpoch: number, endOffset: number): void {
    const { nextOffset, lastEpoch } = this.#checkpoint;
    const isEpochKnown = lastEpoch >= 0 && endOffset >= 0;
    if (isEpochKnown && endOffset < nextOffset) this.#becomeTruncated();
    if (sourceEpoch >= 0 && sourceEpoch < lastEpoch) {
      // The error is retriable, because a broker with stale metadata briefly resembles a cluster that was rolled back.
      throw new KafkaError('FENCED_LEADER_EPOCH', this.diverged(reasons.truncated).message);
    }
    this.#sourceEpoch = sourceEpoch;
  }

  /** The state is permanent, because the source reuses the offsets and eventually forgets the leader epoch. */
  #becomeTruncated(): never {
    this.#update({ state: 'truncated' });
    throw this.diverged(reasons.truncated);
  }

  // Step 2: locate the copy on the target.

  /** True if the target has confirmed `copied` since a given time. */
  isLocated(targetEpoch: number, since: Millis): boolean {
    return targetEpoch === this.#targetEpoch && this.#locatedAt !== undefined && this.#locatedAt >= since;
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
    const location = this.#locator.fromEnd(this.#checkpoint, { end, producers, unconfirmed: this.#unconfirmed });
    if (location.kind === 'unknown') return location.readFrom;
    this.#moveTo(location);
    return undefined;
  }

  /** Takes the batches below `end` that `onTargetEnd` has requested. A merge may need to read more. */
  onTargetBatches(end: number, batches: readonly BatchHeader[]): Found['kind'] {
    const location = this.#locator.fromBatches(this.#checkpoint, { end, batches, unconfirmed: this.#unconfirmed });
    this.#moveTo(location);
    return location.kind;
  }

  onLocated(targetEpoch: number, now: Millis): void {
    this.#targetEpoch = targetEpoch;
    this.#locatedAt = now;
    this.#locator.onLocated?.();
  }

  get needsProducerId(): boolean {
    return this.#checkpoint.producerEpoch >= maxProducerEpoch;
  }

  onProducerId(producerId: number): void {
    this.#update({ producerId, producerEpoch: 0, base: this.#checkpoint.copied });
  }

  /** Records that the target has lost can be sent again while they have their sequence numbers and are in the map. */
  #moveTo(location: Location): asserts location is Found {
    if (location.kind === 'foreign-write') throw this.diverged(reasons.foreignWrite);
    const { copied, searchFrom } = location;
    const isMapped = copied >= this.#checkpoint.copied || copied >= this.map.numberOf(0);
    if (copied < this.#checkpoint.base || !isMapped) throw this.diverged(reasons.rolledBack);
    this.#update({ copied, searchFrom });
  }

  // Step 3: plan the fetched records.

  /** Takes the high watermark from the response to a Fetch request that was sent at a wall time. */
  onSourceEnd(offset: number, at: Millis): void {
    if (this.#milestone !== undefined && this.position < this.#milestone.offset) return;
    this.#completeAt = this.#milestone?.at;
    this.#milestone = { offset, at };
  }

  /** Numbers the records that were fetched from `position`. */
  plan({ ranges, last }: Omit<Encoded, 'batches'>, lastStableOffset: number): void {
    this.#sourceEnd = lastStableOffset;
    // Otherwise, only the next acknowledgment shows that a failure has ended.
    const hasNothingToSend = ranges.length === 0 && (last !== undefined || this.lag === 0);
    if (hasNothingToSend) this.#failure = undefined;
    if (last === undefined) return;

    // A limit that a rejection has lowered recovers slowly, because the target's own limit is unknown.
    if (this.#failure === undefined) this.#maxBatchBytes = Math.min(maxBatchBytes, batchGrowth * this.#maxBatchBytes);
    if (!this.matchesPlan(ranges, last.nextOffset)) this.#discardPlan();
    const planned = this.#extendMap(ranges);
    if (planned < this.#checkpoint.planned) return;
    this.#update({ planned, nextOffset: last.nextOffset, lastEpoch: last.partitionLeaderEpoch });
  }

  /** Returns false if compaction or retention has removed a record that already has a number. */
  matchesPlan(ranges: readonly OffsetRange[], nextOffset: number): boolean {
    const { copied, planned } = this.#checkpoint;
    let number = copied;
    for (const { offset, count } of ranges) {
      if (number >= planned) break;
      if (this.map.offsetOf(number) !== offset) return false;
      number += count;
    }
    return number >= planned || this.map.offsetOf(number) >= nextOffset;
  }

  /**
   * Handles OFFSET_OUT_OF_RANGE, and returns the count of offsets that the source has deleted before they were copied.
   * The caller must then plan the deleted offsets.
   */
  onOutOfRange(logStartOffset: number, highWatermark: number): number {
    if (highWatermark < this.position) this.#becomeTruncated();
    const { gaps } = this.#checkpoint;
    // The position passes a gap only when the target has acknowledged it, so the error can repeat.
    const lost = logStartOffset - Math.max(this.position, gaps?.countedUntil ?? 0);
    if (lost <= 0) return 0;
    if (gaps !== undefined) this.#update({ gaps: { ...gaps, countedUntil: logStartOffset } });
    this.#update({ lost: this.#checkpoint.lost + lost });
    return lost;
  }

  /** Maps the records that have no number yet, and returns the number after the last range. */
  #extendMap(ranges: readonly OffsetRange[]): number {
    const { copied, planned } = this.#checkpoint;
    let number = copied;
    for (const { offset, count } of ranges) {
      const mapped = Math.max(0, planned - number);
      if (mapped < count) this.map.append(number + mapped, offset + mapped);
      number += count;
    }
    return number;
  }

  /** A sequence number must always mean the same record, so a new plan needs a new producer epoch. */
  #discardPlan(): void {
    const { copied, producerEpoch } = this.#checkpoint;
    this.map.truncate(copied);
    this.#unconfirmed = copied;
    this.#maxBatchBytes = maxBatchBytes;
    this.#update({ producerEpoch: producerEpoch + 1, base: copied, planned: copied });
  }

  // Step 4: produce the planned batches.

  /** Returns the next batch, ready to be sent. */
  seal(batch: Batch, wallTime: Millis): Buffer {
    const { producerId, producerEpoch, copied } = this.#checkpoint;
    return seal(batch, { producerId, producerEpoch, baseSequence: sequenceOf(this.#checkpoint, copied) }, wallTime);
  }

  onAcknowledged(batch: Batch, response: { baseOffset: number; logStartOffset: number }, now: Millis): void {
    const { copied } = this.#checkpoint;
    if (!this.#merge && response.baseOffset !== copied) throw this.diverged(reasons.foreignWrite);
    this.#update({ copied: copied + batch.offsetCount, searchFrom: response.baseOffset + batch.offsetCount });
    this.#acknowledgedRecords += batch.recordCount;

    const oldestNeeded = this.#merge ? copied - mergeHistory : Math.min(copied, response.logStartOffset) - 1;
    this.map.prune(oldestNeeded);
    const wasFixedByOperator = this.#failure?.problem.isTransient === false;
    if (wasFixedByOperator) this.#maxBatchBytes = maxBatchBytes;
    this.#locatedAt = now;
    this.#failure = undefined;
  }

  onProduceFailed(batch: Batch, error: unknown, now: Millis): void {
    const code = error instanceof KafkaError ? error.code : 'UNKNOWN_SERVER_ERROR';
    const message = errorMessage(error);
    // The leader has not applied the setting yet, or an interrupted cutover has removed it until the next topic sync.
    const lacksSetting = code === 'INVALID_RECORD' && message.includes(gapsKey);
    if (recordErrors.has(code) && !lacksSetting) {
      this.#onRejected(batch, message, now);
      return;
    }
    const mayHaveArrived = code !== 'TOPIC_AUTHORIZATION_FAILED';
    if (mayHaveArrived) this.#unconfirmed = this.#checkpoint.planned;
    const isTransient = lacksSetting || sequenceErrors.has(code);
    this.onFailure(isTransient ? new KafkaError(code, message, { retriable: true }) : error, now);
  }

  /** Halves the batches, until the target accepts the parts or only the offending record is left. */
  #onRejected(batch: Batch, message: string, now: Millis): void {
    if (batch.recordCount > 1) {
      this.#maxBatchBytes = batch.size / 2;
      return;
    }
    const advice = `Change the topic's settings on the ${this.#merge ? 'target' : 'source'}. ${remedies.skip}`;
    const offset = this.position + batch.offsetCount - 1;
    this.onFailure(`the record at source offset ${offset} was rejected. ${message}. ${advice}`, now);
  }

  // Failures.

  get problem(): Problem | undefined {
    if (this.#checkpoint.state === 'truncated') return this.problemOf(this.diverged(reasons.truncated));
    return this.#failure?.problem;
  }

  isDue(now: Millis): boolean {
    const isBackingOff = this.#failure !== undefined && now < this.#failure.retryAt;
    return this.isCopying && !isBackingOff;
  }

  onFailure(error: unknown, now: Millis): void {
    const problem = this.problemOf(error);
    const count = (this.#failure?.count ?? 0) + 1;
    const delayMs = backoffMs(count, problem.isTransient === true ? transientBackoff : lastingBackoff);
    this.#failure = { problem, count, retryAt: now + delayMs };
    this.#locatedAt = undefined;
  }

  problemOf(error: unknown): Problem {
    return problemOf(partitionName(this.source), error, this.source.topic);
  }

  /** Adds the operator's next step to a difference between the two sides. */
  diverged(reason: string): Error {
    if (this.#merge) return new Error(`${reason}. ${remedies.merge}`);
    return new Error(`${reason}. ${this.isCutOver ? remedies.cutOver : remedies.migration}`);
  }

  // Inspection, cutover and rollback.

  /** Takes the high watermarks, where they are known, in a process that only reads the journal. */
  onInspected(sourceEnd = this.#checkpoint.nextOffset, targetEnd = this.#checkpoint.copied): void {
    const error = this.checkEnds(sourceEnd, targetEnd);
    if (error !== undefined) this.onFailure(error, 0);
    else if (!this.isCutOver) this.#update({ copied: targetEnd });
  }

  /** Returns an error if the high watermarks contradict the checkpoint. */
  checkEnds(sourceEnd: number, targetEnd: number): Error | undefined {
    const { planned, nextOffset } = this.#checkpoint;
    if (!this.isCutOver) {
      if (sourceEnd < nextOffset) return this.diverged(reasons.truncated);
      if (targetEnd > planned) return this.diverged(reasons.foreignWrite);
      return undefined;
    }
    if (targetEnd < planned) return new Error(`the target has lost the copied records from offset ${targetEnd}`);
    if (sourceEnd <= nextOffset) return undefined;
    const advice = `Move its producers to the target, and send the records from offset ${nextOffset} again`;
    const cause = 'The source has grown since the cutover, or the cutover was forced';
    return new Error(`offsets ${nextOffset} to ${sourceEnd - 1} were not copied. ${cause}. ${advice}`);
  }

  /** Discards the planned records that the target lacks, because the source is lost. */
  abandonAfter(copied: number): void {
    this.#update({ copied });
    const nextOffset = this.position;
    this.map.truncate(copied);
    this.#update({ planned: copied, nextOffset });
  }

  becomeCutOver(): void {
    this.#update({ state: 'cut-over' });
  }

  /** Returns the map of a rollback. Its last run skips any transaction markers at the end of the source. */
  invertedMap(): OffsetMap {
    const map = this.map.inverted();
    map.append(this.#checkpoint.nextOffset, this.#checkpoint.planned);
    return map;
  }

  #update(changes: Partial<Checkpoint>): void {
    this.#checkpoint = { ...this.#checkpoint, ...changes };
    assert(this.#checkpoint.copied <= this.#checkpoint.planned, 'a record was copied before it was planned');
  }
}
