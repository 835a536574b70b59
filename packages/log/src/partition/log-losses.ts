/**
 * Owns a log's losses, and the marker files that tell a lost segment from a deleted one after a restart.
 * `local-start.<offset>` states where the first segment must begin, and `lost-segment.<from>-<to>` records a hole.
 */
import { DiskError, type LogOptions } from '@tidelog/base';
import type { LogConfig } from '../core/log-config.ts';
import type { LogOffsets } from '../core/log-offsets.ts';
import type { LogSegments } from '../core/log-segments.ts';
import { planLoss, type Copies, type LossPlan } from '../core/loss-plan.ts';
import { coveringRange, hasLoss, type Loss, type LostRange } from '../core/loss.ts';
import { lostSegmentMarkerName, parseLostSegmentMarker, parseMarker, markerName } from '../core/segment-names.ts';
import type { Segment } from '../segment/segment.ts';
import { CorruptLogError } from '../shared/log-offline-error.ts';
import type { CompactionEnd } from './compaction-end.ts';
import type { LogStatus } from './log-status.ts';
import { createMarker, removeAsync, removeMarker, renameIfExists, type LogFiles } from './segment-files.ts';
import type { TierState } from './tier-state.ts';

/** The parts of the log's state that LogLosses needs. */
interface LossesHost extends LogFiles {
  readonly name: string;
  readonly offsets: LogOffsets;
  readonly segments: LogSegments<Segment>;
  readonly config: LogConfig;
  readonly options: LogOptions;
  readonly status: LogStatus;
  readonly compactionEnd: CompactionEnd;
  readonly tier: Pick<TierState, 'remote' | 'marker'>;
}

export class LogLosses {
  readonly #log: LossesHost;
  #markedStart: number | undefined;
  /** True while the start marker is provisional, or is missing because the disk was full. */
  #mustMarkStart = false;
  /** One range for each marker file. */
  #missing: LostRange[] = [];
  /** Offsets below it are deleted. Their marker files stay, or recovery would take the gap for a torn write. */
  #deletedBelow = 0;
  #isLoading = false;

  constructor(log: LossesHost) {
    this.#log = log;
  }

  /** The outcome of recovery, without the losses that were repaired or accepted since. Empty for an intact log. */
  list(): Loss[] {
    const { offsets, status, compactionEnd, tier } = this.#log;
    const { start, localStart, next } = offsets;
    const losses = this.#holes.map((hole): Loss => ({ ...hole, kind: 'hole' }));
    const neededFrom = Math.max(start, tier.remote?.endOffset ?? localStart);
    // The start marker stays where the log began before its files were removed.
    const kind = this.#mayLoseStart && (this.#markedStart ?? 0) <= neededFrom ? 'removed' : 'hole';
    if (neededFrom < localStart) losses.push({ kind, from: neededFrom, to: localStart });
    if (status.hasLostSegments) losses.push({ kind: 'all', from: this.startToCheckpoint, to: localStart });
    const confirmedEnd = status.confirmedEnd(next);
    if (confirmedEnd < next) losses.push({ kind: 'lastBatch', from: confirmedEnd, to: next });
    if (next < compactionEnd.offset) losses.push({ kind: 'successors', from: next, to: compactionEnd.offset });
    return losses;
  }

  has(kind: Loss['kind']): boolean {
    return hasLoss(this.list(), kind);
  }

  /** Returns the range that covers the losses of one kind, if there are any. Intact segments can lie between holes. */
  range(kind: Loss['kind']): LostRange | undefined {
    return coveringRange(this.list(), kind);
  }

  /** Returns what the log's replica does about the current losses. */
  plan(copies?: Omit<Copies, 'isTiered'>): LossPlan {
    return planLoss(this.list(), { isTiered: this.#log.config.remoteStorageEnable, ...copies });
  }

  /** Marks the log as corrupt because it lacks committed records, so that an intact replica replaces it. */
  markCorrupt(): void {
    const { path, status } = this.#log;
    if (status.corruption === undefined)
      status.reportCorruption(new CorruptLogError(`${path} has lost committed records`, { path }));
  }

  /** Reads the marker files from the names in the log's directory at startup. TierState must have read its own. */
  load(names: readonly string[], logStartOffset: number): void {
    this.#isLoading = true;
    const starts = names.flatMap((name) => parseMarker('local-start', name) ?? []).sort((a, b) => a - b);
    this.#markedStart = starts.pop();
    // A failed removal can leave two start markers.
    for (const offset of starts) removeMarker(this.#log, markerName('local-start', offset));
    // Retention moves the start marker first, and removes the markers of expired losses last.
    const deletedEnd = Math.max(logStartOffset, this.#log.tier.marker === undefined ? (this.#markedStart ?? 0) - 1 : 0);
    this.#missing = names.flatMap((name) => parseLostSegmentMarker(name) ?? []);
    this.#deletedBelow = Math.max(logStartOffset, ...this.#missing.map(({ to }) => (to <= deletedEnd ? to : 0)));
  }

  /** Stands in for a start marker that was removed with the oldest segments, which would otherwise look expired. */
  assumeStartAt(offset: number): void {
    this.#markedStart ??= offset;
  }

  /**
   * Call it once startup has read the log. It records the losses only now, because on a full disk their files block the
   * log's FileQueue, and a read that fails during startup takes the whole directory offline.
   */
  onLoaded(): void {
    this.#isLoading = false;
    // A crash can interrupt retention before it removes the markers of expired losses.
    this.forgetBelow(Math.min(this.#deletedBelow, this.#log.segments.first.baseOffset));
    for (const lost of this.missingSegments) createMarker(this.#log, lostSegmentMarkerName(lost));
    for (const hole of this.#holes) this.#report(hole);
    // The file of an assumed start does not exist yet.
    if ((this.#markedStart ?? Infinity) < this.#log.segments.first.baseOffset)
      this.#replaceStartMarker(this.#markedStart);
  }

  /** The offset in the start marker. If the first segment begins above it, a segment file has disappeared. */
  get markedStart(): number | undefined {
    return this.#markedStart;
  }

  /** True if the log continues without its oldest segments, because no current value depends on them. */
  get #mayLoseStart(): boolean {
    const { config, status } = this.#log;
    return !config.keepsWholeLog && !config.cleanupPolicy.includes('compact') && !status.hasLostSegments;
  }

  /**
   * Decides what missing oldest segments mean. A `delete` topic continues without them, as in Kafka, and they are a
   * hole in any other log. Call it once the log has its config, and a tiered log its remote log.
   */
  resolveStart(): void {
    const { config, context, name, segments, tier } = this.#log;
    const first = segments.first.baseOffset;
    // Retention on a full disk can leave no start marker, and its deletion then looks like a loss after a crash.
    const isExpired = first <= (tier.remote?.startOffset ?? 0);
    if (!(this.#mayLoseStart || isExpired) || this.list().every(({ from }) => from >= first)) return;
    if (!config.remoteStorageEnable) this.allowStartAt(first);
    this.forgetBelow(first);
    context.logger.warn(
      { log: name },
      `the oldest segments of ${name} are missing; it now starts at offset ${first} on disk`,
    );
  }

  /**
   * The log start offset to checkpoint. It stays before the offsets that are missing at the start of the log, because
   * the next startup would otherwise treat them as deleted.
   */
  get startToCheckpoint(): number {
    const { start } = this.#log.offsets;
    const missing = this.#holes.find(({ to }) => to === start);
    return missing !== undefined && start === this.#log.segments.first.baseOffset ? missing.from : start;
  }

  /** Creates the start marker, or lowers it to the start of the log. */
  markStart(): void {
    const { config, offsets, segments } = this.#log;
    const start = Math.max(offsets.localStart, segments.first.baseOffset);
    if (!this.#mustMarkStart && (this.#markedStart ?? Infinity) <= start) return;
    this.#mustMarkStart = false;
    // The loss of a sole segment at offset 0 is evident.
    this.#replaceStartMarker(config.remoteStorageEnable || segments.active.baseOffset > 0 ? start : undefined);
  }

  /**
   * Must precede the deletion of the first segment. `offset` is the highest start that the deletion can leave, even if
   * a crash interrupts it. A full disk can leave no marker, but never the old one, so `markStart` must follow.
   */
  allowStartAt(offset: number): void {
    this.#replaceStartMarker(offset);
    this.#mustMarkStart = true;
  }

  /**
   * Like `allowStartAt`, but the log's FileQueue waits for the marker, so that no crash leaves a deletion without it.
   * On a full disk, it frees space by removing the indexes of the expired segments, which startup can rebuild.
   */
  commitStartAt(offset: number, expired: readonly Segment[]): void {
    const indexes = expired.flatMap((segment) => segment.paths().filter((path) => path !== segment.path));
    const moveMarker = this.#markerMove(this.#markedStart, offset);
    this.#markedStart = offset;
    this.#log.files.commit(async () => {
      try {
        await moveMarker();
      } catch (error) {
        if (!(error instanceof DiskError) || error.code !== 'ENOSPC') throw error;
        for (const path of indexes.splice(0)) await removeAsync(this.#log, path);
        await moveMarker();
      }
    });
  }

  /** Returns the step that renames or creates the start marker. */
  #markerMove(from: number | undefined, to: number): () => Promise<void> {
    const { files, path } = this.#log;
    const pathOf = (start: number): string => `${path}/${markerName('local-start', start)}`;
    return async () => {
      // A rename usually succeeds on a disk that is too full for a new file.
      const isRenamed =
        from !== undefined && from !== to && (await renameIfExists(this.#log, pathOf(from), pathOf(to)));
      if (!isRenamed) await files.creationOf(pathOf(to))();
    };
  }

  #replaceStartMarker(offset: number | undefined): void {
    const { files, options } = this.#log;
    // Raft compares the start of its log with its snapshots.
    if (options.isRaftLog) return;
    const former = offset === this.#markedStart ? undefined : this.#markedStart;
    this.#markedStart = offset;
    if (offset !== undefined) {
      const moveMarker = this.#markerMove(former, offset);
      files.attempt(async () => {
        try {
          await moveMarker();
        } catch (error) {
          this.#mustMarkStart = true;
          throw error;
        }
      });
    }
    if (former !== undefined) removeMarker(this.#log, markerName('local-start', former));
  }

  /** Records the loss in a file, because the next cleaning can hide the gap. */
  addHole(lost: LostRange): void {
    if (this.#missing.some(({ from, to }) => from <= lost.from && lost.to <= to)) return;
    this.#missing.push(lost);
    if (this.#isLoading) return;
    createMarker(this.#log, lostSegmentMarkerName(lost));
    this.#report(lost);
  }

  /** The offsets of all missing segment files, including those below the log start offset. */
  get missingSegments(): readonly LostRange[] {
    return this.#missing;
  }

  /** Stops reporting the losses below the new log start offset. */
  acceptBelow(below: number): void {
    this.#deletedBelow = Math.max(this.#deletedBelow, below);
  }

  /** Forgets the losses below the offset. The segments before them must have been deleted. */
  forgetBelow(below: number): void {
    for (const lost of this.#missing) if (lost.to <= below) removeMarker(this.#log, lostSegmentMarkerName(lost));
    this.#missing = this.#missing.filter(({ to }) => to > below);
  }

  get #holes(): LostRange[] {
    const start = Math.min(this.#deletedBelow, this.#log.offsets.start);
    return this.#missing.filter(({ to }) => to > start).map(({ from, to }) => ({ from: Math.max(from, start), to }));
  }

  #report({ from, to }: LostRange): void {
    const { context, name } = this.#log;
    context.logger.error({ log: name }, `${name} has lost the segment with the offsets ${from} to ${to - 1}`);
  }
}
