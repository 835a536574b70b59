/**
 * Accepts appends: validates the batches, rolls the segment if necessary, assigns offsets and queues the batches for
 * LogWriter. It is synchronous and does no file I/O.
 */
import type { Chunks } from '@tidelog/base';
import {
  ErrorCode,
  isGapBatch,
  maxOffsetDelta,
  maxSkippedOffset,
  readBatchHeader,
  unusedOffsetsOf,
  type BatchHeader,
} from '@tidelog/protocol';
import {
  assign,
  checkClientBatch,
  checkCoordinatorBatch,
  checkReplicated,
  readMarker,
  reject,
  type AdmittedBatch,
  type CheckedBatch,
} from '../../core/admission.ts';
import { mayHaveRemovedTombstones } from '../../core/offset-gaps.ts';
import type { AppendOptions, AppendOutcome, Rejected } from '../../core/outcomes.ts';
import type { Rejection } from '../../core/producers/producer-checks.ts';
import type { TransactionMarker } from '../../core/producers/producer-entry.ts';
import { aliasOf } from '../../core/producers/producer-limit.ts';
import type { EndedTransaction } from '../../core/producers/producers.ts';
import { canPostponeRoll, shouldRoll, type Incoming } from '../../core/roll.ts';
import type { LogState } from '../log-state.ts';
import type { LogWriter } from './log-writer.ts';
import { removeSegments } from '../segment-files.ts';

const noneEnded: readonly EndedTransaction[] = [];
/**
 * The log rolls once this many producers have been evicted. Recovery replays the active segment, which would otherwise
 * restore all of them at once.
 */
const evictedPerSegmentMax = 1000;
/** The errors that a retry of a stored batch can get, because the topic's limits and the time change. */
const limitErrors: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_TIMESTAMP,
]);

export class LogAppender {
  readonly #state: LogState;
  readonly #writer: LogWriter;
  /** The number of producers evicted since the active segment was created. */
  #evictedSinceRoll = 0;
  /** The offset after the latest replicated batch that followed an offset gap. */
  #endAfterGap = -1;

  constructor(state: LogState, writer: LogWriter) {
    this.#state = state;
    this.#writer = writer;
  }

  get endsAfterGap(): boolean {
    return this.#endAfterGap === this.#state.offsets.next;
  }

  /** An accepted batch has its offsets when this returns. LogWriter writes it afterward. */
  append(records: Chunks, options: AppendOptions): AppendOutcome {
    const rejected = this.#checkOnline() ?? this.#checkWriteBacklog(options);
    if (rejected !== undefined) return rejected;
    const assignsOffsets = options.origin === 'client' || options.origin === 'coordinator';
    return assignsOffsets ? this.#appendAsLeader(records, options) : this.#appendAsFollower(records, options);
  }

  onProducersEvicted(count: number): void {
    this.#evictedSinceRoll += count;
  }

  /** Validates one new batch, assigns its offsets in place and queues it for writing. */
  #appendAsLeader(records: Chunks, options: AppendOptions): AppendOutcome {
    const checked = this.#validateBatch(records, options);
    if (checked.kind === 'rejected') {
      // A producer would split the rejected batch, and the parts would not be recognized as duplicates.
      const dependsOnConfig = limitErrors.has(checked.error) || checked.recordErrors.length > 0;
      const retried = dependsOnConfig ? readBatchHeader(records, 0) : undefined;
      return (retried && this.#findDuplicate(retried, options)) ?? checked;
    }
    const { header } = checked;
    const marker = readMarker(checked.records, 0, header);
    const duplicateOrRejected = header.hasProducerId ? this.#validateProducer(header, marker, options) : undefined;
    if (duplicateOrRejected !== undefined) return duplicateOrRejected;
    const tooFar = unusedOffsetsOf(header) > 0 ? this.#checkSkip(header) : undefined;
    if (tooFar !== undefined) return tooFar;

    const { next } = this.#state.offsets;
    this.#rollFor({
      sizeInBytes: header.sizeInBytes,
      lastOffset: next + header.lastOffsetDelta,
      maxTimestamp: header.maxTimestamp,
      wallNow: options.wallNow,
    });
    const batch = assign(checked, { firstOffset: next, leaderEpoch: options.leaderEpoch, marker });
    this.#accept([batch], checked.records, options);
    return {
      kind: 'accepted',
      firstOffset: batch.firstOffset,
      lastOffset: batch.lastOffset,
      logAppendTimeMs: checked.logAppendTimeMs,
      sizeInBytes: batch.sizeInBytes,
    };
  }

  /** Appends batches that already have their offsets, as on a follower or in the Raft log. */
  #appendAsFollower(records: Chunks, options: AppendOptions): AppendOutcome {
    const { next } = this.#state.offsets;
    const run = checkReplicated(records, options, this.#expectedFirst(records));
    if (run.kind === 'rejected') return run;
    const first = run.batches[0];
    const last = run.batches.at(-1);
    if (first === undefined || last === undefined) {
      return { kind: 'accepted', firstOffset: next, lastOffset: next - 1, ...nothingAppended };
    }
    const gap = options.origin === 'raft' && first.firstOffset !== next;
    if (gap) return this.#rejectGap(first.firstOffset);
    if (first.firstOffset < this.#state.segments.active.baseOffset) this.#beginAt(first, records);
    // The relative offsets in a segment are int32, so a wider range, including a leading gap, needs several segments.
    const isTooWide = last.lastOffset - Math.min(next, first.firstOffset) > maxOffsetDelta;
    let position = 0;
    for (const batches of isTooWide ? run.batches.map((batch) => [batch]) : [run.batches])
      position += this.#appendToOneSegment(batches, records.slice(position), options);
    return {
      kind: 'accepted',
      firstOffset: first.firstOffset,
      lastOffset: last.lastOffset,
      logAppendTimeMs: -1,
      sizeInBytes: run.byteLength,
    };
  }

  #checkOnline(): Rejected | undefined {
    const { status } = this.#state;
    const { offline } = status;
    if (offline !== undefined) return reject(ErrorCode.KAFKA_STORAGE_ERROR, offline.message);
    if (status.isClosed) return reject(ErrorCode.NOT_LEADER_OR_FOLLOWER, 'the log was closed or deleted');
    if (this.#state.producers.isLost) {
      return reject(ErrorCode.NOT_LEADER_OR_FOLLOWER, 'the producer state is being rebuilt after a truncation');
    }
    return undefined;
  }

  /** Bounds the memory of the batches that wait for a slow disk. */
  #checkWriteBacklog(options: AppendOptions): Rejected | undefined {
    const { limits, pendingBytes } = this.#state.context;
    // The backlog of one slow disk must not stop the other disks or the metadata log.
    const isOverShare =
      pendingBytes > limits.pendingBytesTotalMax &&
      this.#state.directory.pendingBytes > limits.pendingBytesPerDirectory &&
      options.origin !== 'raft';
    if (this.#writer.pendingBytes <= limits.pendingBytesTotalMax && !isOverShare) return undefined;
    const detail =
      `the disk is too slow: ${this.#writer.pendingBytes} bytes of this log and ${pendingBytes} bytes of all ` +
      'logs are waiting to be written';
    return reject(ErrorCode.KAFKA_STORAGE_ERROR, detail);
  }

  /** Checks the batch itself. For a client's batch, that includes its size, checksum and records. */
  #validateBatch(records: Chunks, options: AppendOptions): CheckedBatch | Rejected {
    const { config } = this.#state;
    const check = options.origin === 'client' ? checkClientBatch : checkCoordinatorBatch;
    return check(records, config, options);
  }

  /** Bounds the offsets and segments that a producer can use up by skipping offsets. */
  #checkSkip(header: BatchHeader): Rejected | undefined {
    const { offsets, segments, context } = this.#state;
    const lastOffset = offsets.next + header.lastOffsetDelta;
    const rejectSkip = (reason: string): Rejected =>
      reject(ErrorCode.POLICY_VIOLATION, `cannot skip to offset ${lastOffset}: ${reason}`);
    if (lastOffset > maxSkippedOffset) return rejectSkip(`the maximum is ${maxSkippedOffset}`);
    // A segment must roll after 2^31 offsets, even at max.log.segments. The check starts at half of that range, or a
    // producer could skip to its end and force the roll with a few records.
    const relativeOffset = lastOffset - segments.active.baseOffset;
    if (relativeOffset <= maxOffsetDelta / 2) return undefined;
    const now = context.world.clock.monotonic();
    const newSegments = relativeOffset > maxOffsetDelta ? 1 : 0;
    if (!context.segmentLimit.isNearlyFull(now) && context.segmentLimit.admit(newSegments, now)) return undefined;
    return rejectSkip('the broker has nearly reached max.log.segments. Raise that limit, or delete records');
  }

  #findDuplicate(header: BatchHeader, { origin }: AppendOptions): AppendOutcome | undefined {
    const { producers, config, tier } = this.#state;
    const duplicate = origin === 'client' ? producers.duplicateOf(header, tier.inheritedBelow) : undefined;
    if (duplicate === undefined) return undefined;
    const { lastOffset, offsetDelta, timestamp } = duplicate;
    const logAppendTimeMs = config.messageTimestampType === 'LogAppendTime' ? timestamp : -1;
    return { kind: 'duplicate', firstOffset: lastOffset - offsetDelta, lastOffset, logAppendTimeMs };
  }

  /** Checks the producer state. Returns a duplicate or rejected outcome, or undefined if the batch may be appended. */
  #validateProducer(
    header: BatchHeader,
    marker: TransactionMarker | undefined,
    options: AppendOptions,
  ): AppendOutcome | undefined {
    const { producers, context } = this.#state;
    const { inheritedBelow } = this.#state.tier;
    const duplicate = this.#findDuplicate(header, options);
    if (duplicate !== undefined) return duplicate;
    const isNew = options.origin === 'client' && !producers.has(header.producerId);
    const limit = isNew ? context.producerRules.limit : undefined;
    // This precedes the sequence check, which would report the gap that an earlier rejection has caused.
    const alias = limit && aliasOf(options.connectionId ?? -1, this.#state.identity);
    const overtaking = limit?.checkOrder(this.#state, header, context.world.clock.monotonic(), alias);
    if (overtaking !== undefined) return overtaking;
    const wrong = producers.check(header, {
      origin: options.origin,
      verificationGuard: options.verificationGuard,
      verificationRequired: context.producerRules.transactionVerification,
      transactionVersion: options.transactionVersion ?? 0,
      marker,
      inheritedBelow,
    });
    if (wrong?.error === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) return this.#checkSequenceGap(header, wrong);
    if (wrong !== undefined) return reject(wrong.error, wrong.detail);
    return limit?.admit(this.#state, header, context.world.clock.monotonic());
  }

  /** Returns undefined if removed batches explain the gap before the batch, and the batch may be appended. */
  #checkSequenceGap(header: BatchHeader, { error, detail }: Rejection): Rejected | undefined {
    const { producers, compactionEnd, offsets, config, tier, context } = this.#state;
    // The compaction end does not cover uploaded records.
    const uploadedEnd = config.cleanupPolicy.includes('compact') ? tier.remote?.endOffset : tier.remote?.cleanPoint;
    const now = context.world.clock.monotonic();
    const compactedEnd = Math.max(compactionEnd, uploadedEnd ?? 0);
    const decision = producers.decideGap(header, { compactedEnd, logStartOffset: offsets.start, now });
    if (decision === 'accept') return undefined;
    if (decision === 'outOfOrder') return reject(error, detail);
    // Every producer retries this error.
    producers.onRejected(header, ErrorCode.NOT_ENOUGH_REPLICAS, now);
    const advice = 'The batches in between may have been compacted or deleted: retry the earliest unacknowledged batch';
    return reject(ErrorCode.NOT_ENOUGH_REPLICAS, `${detail}. ${advice}`);
  }

  /** Appends the replicated batches at the start of `records`, and returns their size in bytes. */
  #appendToOneSegment(batches: readonly AdmittedBatch[], records: Chunks, options: AppendOptions): number {
    let sizeInBytes = 0;
    let maxTimestamp = -1;
    let expectedOffset = this.#state.offsets.next;
    for (const batch of batches) {
      sizeInBytes += batch.sizeInBytes;
      if (batch.maxTimestamp > maxTimestamp) maxTimestamp = batch.maxTimestamp;
      if (mayHaveRemovedTombstones(batch.header, expectedOffset))
        this.#state.maintenance.mayLackTombstonesBelow(batch.lastOffset + 1);
      if (batch.firstOffset > expectedOffset) this.#endAfterGap = batch.lastOffset + 1;
      expectedOffset = batch.lastOffset + 1;
    }
    this.#rollFor({ sizeInBytes, lastOffset: expectedOffset - 1, maxTimestamp, wallNow: options.wallNow });
    const { producers, context, segments, maintenance } = this.#state;
    if (maintenance.isCatchingUp) segments.active.onRecordsCopied();
    const known = producers.size;
    this.#accept(batches, records.slice(0, sizeInBytes), options);
    context.producerBudget.onAdded(producers.size - known);
    return sizeInBytes;
  }

  /**
   * Returns the lowest base offset that a replicated batch may have. An empty log may start inside a batch, because the
   * leader keeps the whole batch after DeleteRecords removes its first records.
   */
  #expectedFirst(records: Chunks): number {
    const { offsets, segments } = this.#state;
    const { start, next } = offsets;
    const isEmpty = start === next && segments.all.length === 1 && segments.active.sizeInBytes === 0;
    const header = isEmpty ? readBatchHeader(records, 0) : undefined;
    const isWithin = header !== undefined && header.baseOffset < next && next < header.nextOffset;
    return isWithin ? header.baseOffset : next;
  }

  /**
   * Replaces the segment of an empty log with one that starts at the batch. The log start offset is unchanged. The file
   * is renamed and never removed, because its name may be the only durable record of the log's position.
   */
  #beginAt({ firstOffset, sizeInBytes }: AdmittedBatch, records: Chunks): void {
    const state = this.#state;
    const { disk } = state.context.world;
    const { active } = state.segments;
    const fresh = state.newSegment(firstOffset);
    const from = active.path;
    const to = fresh.path;
    // Write the batch before the rename, because the recovery point is inside it, or a sync in flight can move it
    // there. Otherwise a crash could leave a segment that ends below the recovery point, which recovery treats as data
    // loss. Under the old name, recovery truncates the batch, because it starts below the base offset.
    const batch = Buffer.from(records.slice(0, sizeInBytes).toBuffer());
    state.files.commit(() => disk.replaceFileAsync(from, batch));
    state.files.commit(() => disk.renameAsync(from, to));
    removeSegments(state, [active], 0);
    state.segments.resetTo(fresh);
  }

  #rejectGap(firstOffset: number): Rejected {
    const { next } = this.#state.offsets;
    return reject(
      ErrorCode.OFFSET_OUT_OF_RANGE,
      `the batch starts at offset ${firstOffset}, but the log's next offset is ${next}`,
    );
  }

  /** Starts a new segment if the active one is too full or too old for the incoming batches. */
  #rollFor(incoming: Incoming & { readonly wallNow: number }): void {
    const state = this.#state;
    const { active } = state.segments;
    const facts = {
      baseOffset: active.baseOffset,
      sizeInBytes: active.sizeInBytes,
      createdAt: active.createdAt,
      firstTimestamp: active.firstTimestamp,
      jitterMs: active.jitterMs,
      indexEntries: active.indexes.offsets.count,
      timeIndexEntries: active.indexes.times.count,
      producerCount: state.producers.size,
    };
    const hasEvictedMany = this.#evictedSinceRoll >= evictedPerSegmentMax && active.sizeInBytes > 0;
    if (!hasEvictedMany && !shouldRoll(facts, incoming, state.segmentConfig, incoming.wallNow)) return;
    const { producerBudget, segmentLimit, world } = state.context;
    const isOptional = !hasEvictedMany && canPostponeRoll(facts, incoming, state.segments.all.length);
    if (isOptional && (producerBudget.hasSnapshotBacklog || !segmentLimit.admit(1, world.clock.monotonic()))) return;
    state.segments.roll(state.newSegment(state.offsets.next), state.offsets.next);
    this.#writer.onRoll([...state.producers.entries()]);
    this.#evictedSinceRoll = 0;
    state.markers.markStart();
  }

  /** Updates the offsets, leader epochs and producer state, and passes the batches to LogWriter. */
  #accept(batches: readonly AdmittedBatch[], records: Chunks, { origin, arrivedAt }: AppendOptions): void {
    const state = this.#state;
    const { producers, epochs, offsets } = state;
    const { active } = state.segments;
    let ended: EndedTransaction[] | undefined;
    let firstTimestamp = -1;
    let epochsChanged = false;
    for (const batch of batches) {
      const { header, marker } = batch;
      if (firstTimestamp < 0) firstTimestamp = batch.maxTimestamp;
      if (batch.leaderEpoch > epochs.latest) epochsChanged = epochs.assign(batch.leaderEpoch, batch.firstOffset);
      offsets.accepted(batch.lastOffset + 1);
      if (!header.hasProducerId) continue;
      if (marker === undefined) {
        if (!header.isControl) producers.onBatch(header, batch.firstOffset);
        continue;
      }
      const transaction = producers.onMarker(header, marker, batch.firstOffset);
      if (transaction !== undefined) {
        ended ??= [];
        ended.push(transaction);
      }
    }
    const firstOffset = batches[0]?.firstOffset ?? 0;
    const first = batches[0]?.header;
    const startsWithGap = first !== undefined && isGapBatch(first);
    active.onAccepted(records.byteLength, startsWithGap ? first.baseTimestamp : firstTimestamp, arrivedAt);
    this.#writer.enqueue(active, {
      firstOffset,
      lastOffset: offsets.next - 1,
      records,
      batches,
      isReplicated: origin === 'replication',
      ended: ended ?? noneEnded,
    });
    if (epochsChanged) state.epochFile.onNewEpoch();
  }
}

const nothingAppended = { logAppendTimeMs: -1, sizeInBytes: 0 } as const;
