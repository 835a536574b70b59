/**
 * Recovers a log after an unclean shutdown. It reads the batches after the last segment checkpoint below the recovery
 * point (see segment-checkpoint.ts), and rebuilds the indexes, the producer state and the leader epochs. `planSegment`
 * decides whether an invalid batch or a gap is a torn write, which is truncated, or corruption, which stops the log.
 * On a syncing broker, a batch that no power failure explains is corrupt above the recovery point too.
 *
 * Recovery needs no free disk space. Whatever it cannot write stays in memory, and LogSyncer saves it later.
 * An intact active segment is only read, because a broker can have tens of thousands of idle logs.
 */
import { Chunks, crc32c, DiskError, must, Scheduler } from '@tidelog/base';
import { batchHeaderLength, readBatchHeader, type BatchHeader } from '@tidelog/protocol';
import { currentMagic } from '../../core/batch-layout.ts';
import type { EpochStart } from '../../core/leader-epochs.ts';
import { planSegment } from '../../core/recovery/load-plan.ts';
import { snapshotEntries } from '../../core/producers/producer-snapshot.ts';
import { Producers } from '../../core/producers/producers.ts';
import { suffixes } from '../../core/segment-names.ts';
import { crcEnd } from '../../segment/batch-scan.ts';
import { scanSegment, type ScannedBatch, type ScanResult } from '../../segment/segment-scan.ts';
import type { Segment } from '../../segment/segment.ts';
import { hasBlankSector, roundUpToSector } from '../../segment/torn-write.ts';
import { corruptionAt, corruptLogError } from '../../shared/log-offline-error.ts';
import { removeSyncedEpoch } from '../../shared/small-files.ts';
import { readSummary } from './derived-files.ts';
import { asWritten } from './index-rebuild.ts';
import { intactBatches } from './log-salvage.ts';
import type { LogState } from '../log-state.ts';
import type { SegmentStart } from '../write/log-writer.ts';
import { producersOf, readProducers, replayProducer, saveSnapshot, snapshotPath } from '../producer-files.ts';
import { removeFiles, removeSnapshots, setSegmentsAside } from '../segment-files.ts';

/** Startup reads a segment up to this size synchronously, because the thread pool would cost more than the read. */
const smallSegmentBytes = 64 * 1024;
/** All bytes of a base offset but the last. */
const baseOffsetHighBytes = 7;

export class LogRecovery {
  readonly state: LogState;
  /** The producer snapshots that could not be written, because the disk is full. */
  readonly unsavedSnapshots: SegmentStart[] = [];
  /** See `LoadPlan.recoverFrom`. It is the recovery point, unless that may be inside a batch. */
  readonly #recoverFrom: number;
  /** The offsets of the producer snapshots that existed before recovery. */
  readonly #snapshots: ReadonlySet<number>;
  /** The entries from leader-epoch-checkpoint, which may be older or newer than the batches. */
  #checkpointedEpochs: readonly EpochStart[] = [];
  /** The offset after the last batch recovered so far. */
  #end = 0;
  /** The highest epoch of the batches so far. It ignores the checkpoint, which must never cause a truncation. */
  #epoch = -1;
  /** Set if the last batch so far follows a gap above the recovery point, so that nothing confirms its offset. */
  #unconfirmed: { readonly path: string; readonly position: number; readonly from: number } | undefined;
  /** The segments whose predecessor's file is known to be lost. */
  readonly #afterLostFile: ReadonlySet<Segment | undefined>;
  /** The producer state at the start of each segment that may follow a loss, because a replay cannot rebuild it. */
  readonly #afterLoss = new Map<number, Producers>();

  /** `lostOffsets` has the base offsets of the segment files that are known to be lost. */
  constructor(
    state: LogState,
    recoverFrom: number,
    snapshots: ReadonlySet<number>,
    lostOffsets: readonly number[] = [],
  ) {
    const { segments } = state;
    this.state = state;
    this.#recoverFrom = recoverFrom;
    this.#snapshots = snapshots;
    // An empty segment before the lost one was never synced, so the log ends there as after any torn write.
    const inside = lostOffsets.filter((offset) => {
      const previous = segments.floor(offset);
      return offset > previous.baseOffset && previous.sizeInBytes > 0;
    });
    this.#afterLostFile = new Set(inside.map((offset) => segments.all[segments.floorIndex(offset) + 1]));
  }

  /**
   * Returns the log end offset. The indexes and epochs of the segments below the recovery point, and of the
   * checkpointed prefix of the segment that contains it, must be loaded. Throws LogOfflineError if the log is
   * corrupt below the recovery point.
   */
  async run({ hasJustRolled = false } = {}): Promise<number> {
    const { state } = this;
    const first = state.segments.floorIndex(this.#recoverFrom);
    const start = must(state.segments.all[first]).indexes.nextOffset;
    this.#checkpointedEpochs = state.epochs.entries;
    state.epochs.truncateFromEnd(start);
    const known = start === 0 ? new Producers() : this.#readSnapshot(start);
    // The snapshot of a roll after the last sync can be torn, which is not corruption.
    if (known === undefined && hasJustRolled) removeSnapshots(state, (offset) => offset === start);
    state.replaceProducers(known ?? (await readProducers(state, start)));
    for (const [index, segment] of state.segments.all.slice(first + 1).entries()) {
      const mayFollowLoss = this.#afterLostFile.has(segment) || (index === 0 && this.#isSynced(start));
      const producers = mayFollowLoss ? this.#readSnapshot(segment.baseOffset) : undefined;
      if (producers !== undefined) this.#afterLoss.set(segment.baseOffset, producers);
    }
    // Those files stay, so that a recovery that is interrupted can be repeated.
    const isStale = (offset: number): boolean => offset > start && !this.#afterLoss.has(offset);
    if (this.#snapshots.values().some(isStale)) removeSnapshots(state, isStale);
    this.#end = start;
    const durableEpochs = state.segments.all.slice(0, first + 1).flatMap(({ indexes }) => indexes.epochs);
    this.#epoch = durableEpochs.reduce((highest, { epoch }) => Math.max(highest, epoch), -1);
    await this.#readFrom(first);
    if (this.#checkpointedEpochs.every((entry, index) => isSameEpoch(entry, state.epochs.entries[index])))
      state.epochFile.onNewEpoch();
    else state.epochFile.onChange();
    if (this.#unconfirmed !== undefined) {
      const { path, position, from } = this.#unconfirmed;
      const error = corruptionAt(path, position, `the last batch follows an unconfirmed gap at offset ${from}`);
      state.status.onTrailingGap({ error, from, logEndOffset: this.#end, view: state.view() });
    }
    return this.#end;
  }

  async #readFrom(first: number): Promise<void> {
    const { state } = this;
    const disk = state.prefetched ?? state.context.world.disk;
    for (let index = first; index < state.segments.all.length; index++) {
      const segment = must(state.segments.all[index]);
      const { baseOffset } = segment;
      const followsLoss = baseOffset > this.#end;
      this.#end = Math.max(this.#end, baseOffset);
      if (index > first) {
        // After a loss, a snapshot from the replay would list the transactions whose markers are lost as open.
        if (!followsLoss) await this.#saveProducers(baseOffset);
        else state.replaceProducers(this.#afterLoss.get(baseOffset) ?? state.producers);
        segment.resetDerivedState();
      }
      const next = state.segments.all[index + 1];
      // An unused summary may predate a truncation. It would look valid once the recovery point has passed it again.
      const mayBeStale = segment.writtenBytes === 0 && (next?.baseOffset ?? Infinity) > state.offsets.recoveryPoint;
      const result = await this.#rebuild(segment, next?.baseOffset);
      const summary = segment.pathOf(suffixes.summary);
      if (mayBeStale && !result.needsSummary && disk.stat(summary) !== undefined) removeFiles(state, [summary]);
      const plan = planSegment(
        {
          end: this.#end,
          hasMoreBytes: result.end < segment.sizeInBytes,
          problem: result.problem,
          next: next && { baseOffset: next.baseOffset, followsLoss: this.#afterLostFile.has(next) },
        },
        { recoverFrom: this.#recoverFrom, recoveryPoint: state.offsets.recoveryPoint },
      );
      if (plan.kind === 'stop') throw corruptLogError(segment.path, result.end, plan.problem);
      await this.#checkIfTorn(segment, result, next?.baseOffset);
      if (plan.kind === 'truncate') return this.#truncateTornWrite(segment, result.end, plan.problem);
      if (segment.writtenBytes < segment.sizeInBytes) segment.truncateFile(segment.writtenBytes);
      if (next !== undefined || segment.wantsSpill) segment.spillIndexes();
      // Startup must not fill the descriptor table with files that may never be read.
      segment.close();
    }
  }

  /** Uses the checkpointed recovery point, because recovery can start below it. */
  #isSynced(offset: number): boolean {
    return offset < this.state.offsets.recoveryPoint;
  }

  /** Returns the producer state at an offset, if it has a readable, valid snapshot. */
  #readSnapshot(offset: number): Producers | undefined {
    const disk = this.state.prefetched ?? this.state.context.world.disk;
    try {
      const entries = snapshotEntries(disk.readFile(snapshotPath(this.state, offset)));
      return entries && producersOf(this.state, entries, offset);
    } catch (error) {
      // An intact log does not need this file, so a bad sector in it must not take the log directory offline.
      if (!(error instanceof DiskError) || error.isResourceExhausted) throw error;
      return undefined;
    }
  }

  async #saveProducers(baseOffset: number): Promise<void> {
    const producers = [...this.state.producers.entries()];
    try {
      await saveSnapshot(this.state, baseOffset, producers);
    } catch (error) {
      if (!(error instanceof DiskError) || !error.isResourceExhausted) throw error;
      this.unsavedSnapshots.push({ baseOffset, producers });
    }
  }

  #noteEpoch({ partitionLeaderEpoch: epoch, baseOffset }: BatchHeader): void {
    const { epochs } = this.state;
    if (epoch < 0) return;
    this.#epoch = epoch;
    // The cache can lack the epoch of the previous segment, because it is verified only above the log start offset.
    if (epoch === epochs.latest) return;
    // Prefer the checkpointed start offset, because compaction may have removed the epoch's first batches.
    const noted = this.#checkpointedEpochs.find((entry) => entry.epoch === epoch)?.startOffset ?? -1;
    epochs.assign(epoch, noted >= this.#end && noted < baseOffset ? noted : baseOffset);
  }

  /**
   * Adds the batches that the segment's indexes lack to those indexes, the leader epochs and the producer state.
   * `needsSummary` is true if the next recovery needs the summary to explain why no batch ends at the recovery point.
   */
  async #rebuild(segment: Segment, endOffset?: number): Promise<ScanResult & { readonly needsSummary: boolean }> {
    const { state } = this;
    const recoveryPoint = this.#recoverFrom;
    const summary = this.#end < recoveryPoint ? readSummary(state, segment) : undefined;
    /** The batch that reaches the recovery point, if it follows a gap. */
    let afterGap: { readonly position: number; readonly nextOffset: number } | undefined;
    let matchesSummary = false;
    const onBatch = ({ header, bytes, position }: ScannedBatch): void => {
      const { baseOffset, nextOffset } = header;
      if (this.#end < Math.min(recoveryPoint, baseOffset) && nextOffset >= recoveryPoint)
        afterGap = { position, nextOffset };
      const endsAtNextSegment = nextOffset === endOffset && position + header.sizeInBytes === segment.sizeInBytes;
      const isUnconfirmed = baseOffset > this.#end && this.#end >= recoveryPoint && !endsAtNextSegment;
      this.#unconfirmed = isUnconfirmed ? { path: segment.path, position, from: this.#end } : undefined;
      matchesSummary ||= nextOffset === summary?.nextOffset && position + header.sizeInBytes === summary.sizeInBytes;
      this.#noteEpoch(header);
      segment.onWritten(asWritten(header), state.config.indexIntervalBytes);
      const ended = replayProducer(state, state.producers, { header, bytes });
      if (ended?.aborted === true) segment.transactions.add(ended);
      this.#end = nextOffset;
    };
    const isSmall = segment.writtenBytes < segment.sizeInBytes && segment.sizeInBytes <= smallSegmentBytes;
    const result = await scanSegment(segment, {
      content: isSmall && state.prefetched === undefined ? state.context.handles.readNow(segment.path) : undefined,
      from: segment.writtenBytes,
      firstOffset: segment.indexes.nextOffset,
      size: segment.sizeInBytes,
      checkCrc: true,
      lowestEpoch: this.#epoch,
      endOffset,
      onBatch,
    });
    if (afterGap === undefined) return { ...result, needsSummary: false };
    // The CRC does not cover the base offset, but exactly one batch ends at the recovery point. Only the cleaner can
    // remove that batch. It leaves a summary, and a synced segment that is normally not the last.
    const isPassed = afterGap.nextOffset > recoveryPoint;
    const isCleaned = matchesSummary || (endOffset !== undefined && result.problem === undefined);
    const isCorrupt = isPassed ? !isCleaned : await this.#hasDurableBatch(segment, result.end);
    if (!isCorrupt) return { ...result, needsSummary: isPassed && matchesSummary };
    const problem = `the base offset of the batch does not agree with the recovery point ${recoveryPoint}`;
    throw corruptLogError(segment.path, afterGap.position, problem);
  }

  /** Returns true if the batches from the position on lead to one that ends at the recovery point. */
  async #hasDurableBatch(segment: Segment, from: number): Promise<boolean> {
    let end = -1;
    const until = ({ header }: ScannedBatch): boolean => {
      end = header.nextOffset;
      return end >= this.#recoverFrom;
    };
    await scanSegment(segment, { from, size: segment.sizeInBytes, checkCrc: true, until });
    return end === this.#recoverFrom;
  }

  /**
   * Keeps a syncing broker from truncating a corrupt batch and then leading without it. Throws LogOfflineError if an
   * intact batch follows. Otherwise the disk may have garbled its last write, so the crash counts as a possible loss.
   */
  async #checkIfTorn(segment: Segment, { end: from, problem }: ScanResult, endOffset = Infinity): Promise<void> {
    const { context, directory, offsets, options } = this.state;
    const { sizeInBytes: size, baseOffset, path } = segment;
    if (from + batchHeaderLength > size || this.#end >= endOffset || options.isRaftLog) return;
    if (!directory.hadSyncedEpoch) return;
    // The log's FileQueue can be blocked on a full disk.
    const file = await context.world.disk.openAsync(path, 'read');
    await using _file = { [Symbol.asyncDispose]: () => file.closeAsync() };
    const later = intactBatches(file, { size, baseOffset, endOffset }, Scheduler.of(context.world), from);
    const { value: intact } = await later.next();
    const header = must(readBatchHeader(Chunks.of(await file.readAsync(from, batchHeaderLength))));
    const isShort = from + header.sizeInBytes > size;
    const sizeInBytes = isShort ? (intact?.position ?? size) - from : Math.max(batchHeaderLength, header.sizeInBytes);
    // A batch can end in zeros, but a torn write also leaves the rest of the sector blank.
    const bytes = await file.readAsync(from, Math.min(size, roundUpToSector(from + sizeInBytes)) - from);
    // A correct base offset starts with zeros.
    const skipped = header.baseOffset === this.#end ? baseOffsetHighBytes : 0;
    if (hasBlankSector(bytes.subarray(skipped), from + skipped)) return;
    // If the CRC matches, the batch is complete and its length is corrupt.
    if (isShort && header.magic === currentMagic && crc32c(bytes.subarray(crcEnd, sizeInBytes)) !== header.crc) return;
    if (intact === undefined) return removeSyncedEpoch(context.world.disk, directory.path);
    // With this recovery point, later startups find the corruption even without `.synced-epoch`.
    const { start, localStart, highWatermark } = offsets;
    const end = Math.max(offsets.end, intact.header.nextOffset);
    offsets.loaded({ start, localStart, highWatermark, end, recoveryPoint: end });
    throw corruptLogError(path, from, `${problem ?? 'invalid base offset'}, but an intact batch follows`);
  }

  #truncateTornWrite(segment: Segment, position: number, problem: string): void {
    const { state } = this;
    const lost = state.segments.removeAfter(segment);
    const fields = { log: state.name, path: segment.path, position, offset: this.#end, reason: problem };
    state.context.logger.warn({ ...fields, segments: lost.length }, 'truncating the log at an incomplete write');
    // The cause may be corruption or a lost file, and the later segments may then have committed records.
    setSegmentsAside(state, lost.toReversed());
    removeSnapshots(state, (offset) => offset > segment.baseOffset && this.#afterLoss.has(offset));
    segment.truncateFile(position);
    segment.spillIndexes();
  }
}

function isSameEpoch({ epoch, startOffset }: EpochStart, other: EpochStart | undefined): boolean {
  return epoch === other?.epoch && startOffset === other.startOffset;
}
