/**
 * Takes the end of a log away: a follower that diverged from its leader (KIP-101, KIP-595), or one that starts over at
 * the leader's log start. Nobody meets a log that is half cut: all of it happens in one turn.
 *
 *   nothing waits to be written ─▶ the checkpoints vouch for nothing that goes ─▶ cut      or the directory is offline
 *
 * A restart would else take what came back after a power failure for durable, and what is gone for damage.
 */
import { DiskError, must } from '@tidelog/core';
import { BatchScan } from '../segment/batch-scan.ts';
import { toOfflineError } from '../shared/directory-health.ts';
import { corruptLogError, LogOfflineError } from '../shared/log-offline-error.ts';
import type { LogState, PlannedTruncation } from './log-state.ts';
import type { LogSyncer } from './log-syncer.ts';
import type { LogWriter } from './log-writer.ts';
import { readProducers } from './producer-files.ts';
import { removeSegments, removeSnapshots } from './segment-files.ts';
import { verifiedPositionBeforeSync } from '../segment/segment-place.ts';
import type { Segment } from '../segment/segment.ts';

/** Between two attempts while there is no room for the checkpoints. */
const retryMs = 1000;

export interface TruncateOptions {
  /** Asked when the cut is about to be made, which may be a while after the call: true gives it up. */
  readonly unless?: () => boolean;
}

const never = (): boolean => false;

class Truncation implements PlannedTruncation {
  readonly offset: number;
  readonly recoveryPoint: number;
  readonly unless: () => boolean;
  /** The checkpoints on the disk vouch for nothing above the offset. */
  isSafe = false;

  constructor({ offset, recoveryPoint }: PlannedTruncation, unless: () => boolean) {
    this.offset = offset;
    this.recoveryPoint = recoveryPoint;
    this.unless = unless;
  }
}

export class LogTruncation {
  readonly #state: LogState;
  readonly #writer: LogWriter;
  readonly #syncer: LogSyncer;

  constructor(state: LogState, { writer, syncer }: { readonly writer: LogWriter; readonly syncer: LogSyncer }) {
    this.#state = state;
    this.#writer = writer;
    this.#syncer = syncer;
  }

  /** Removes every record at and above the offset. */
  async truncateTo(offset: number, { unless = never }: TruncateOptions): Promise<void> {
    const state = this.#state;
    const truncation = this.#plan({ offset, recoveryPoint: this.#newLastSegmentBase(offset) }, unless);
    while (this.#mustWait(truncation)) await this.#prepare(truncation);
    if (!this.#begin(truncation)) return;
    if (offset >= state.offsets.end) return this.#attempt(() => dropEmptyEpochs(state));
    if (offset <= state.offsets.start) return this.#truncate(() => restartLog(state, truncation));
    this.#truncate(() => truncateEnd(state, truncation));
    if (state.producers.isLost) await this.#readProducers();
    else this.#saveProducers();
  }

  /** Forgets all records; the log goes on at the offset. */
  async restartAt(offset: number, { unless = never }: TruncateOptions): Promise<void> {
    const truncation = this.#plan({ offset, recoveryPoint: offset }, unless);
    while (this.#mustWait(truncation)) await this.#prepare(truncation);
    if (this.#begin(truncation)) this.#truncate(() => restartLog(this.#state, truncation));
  }

  /**
   * Where the segment begins that will end at the offset. A restart has to read it whole: with the power its end may
   * have come back, and only what is read is held against the segment that follows.
   */
  #newLastSegmentBase(offset: number): number {
    const { segments, offsets } = this.#state;
    return offset > offsets.start ? must(segments[this.#state.segmentIndexOf(offset)]).baseOffset : offset;
  }

  #plan(truncation: PlannedTruncation, unless: () => boolean): Truncation {
    return (this.#state.pendingTruncation = new Truncation(truncation, unless));
  }

  #isWanted(truncation: Truncation): boolean {
    const { closed, offline } = this.#state;
    return this.#state.pendingTruncation === truncation && !truncation.unless() && !closed && offline === undefined;
  }

  #mustWait(truncation: Truncation): boolean {
    if (!this.#isWanted(truncation)) return false;
    return !this.#writer.isIdle || (!truncation.isSafe && this.#isCoveredByCheckpoints(truncation));
  }

  /** Whether the checkpoints on the disk may speak of what is about to go. */
  #isCoveredByCheckpoints({ offset, recoveryPoint }: Truncation): boolean {
    const { offsets, cleanPoint = 0 } = this.#state;
    const hidesTheEnd = offset < offsets.end && offsets.recoveryPoint > recoveryPoint;
    return hidesTheEnd || offsets.start > offset || cleanPoint > offset;
  }

  async #prepare(truncation: Truncation): Promise<void> {
    if (!this.#writer.isIdle) return this.#writer.drain();
    const { directory, context } = this.#state;
    try {
      await directory.saveCheckpoints?.();
      truncation.isSafe = true;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      if (!error.isResourceExhausted) return directory.takeOffline(toOfflineError(error, 'lowering recovery points:'));
      await new Promise<void>((resolve) => void context.world.timers.after(retryMs, resolve));
    }
  }

  /** False when the cut is not to be made any more. */
  #begin(truncation: Truncation): boolean {
    const isWanted = this.#isWanted(truncation);
    if (this.#state.pendingTruncation === truncation) this.#state.pendingTruncation = undefined;
    return isWanted;
  }

  /** What was cut off was committed, or there before the last start: until this is done nothing is appended. */
  async #readProducers(): Promise<void> {
    const state = this.#state;
    const { truncations } = state;
    try {
      const producers = await readProducers(state, state.offsets.end);
      if (truncations !== state.truncations || state.closed) return;
      producers.onHighWatermark(state.offsets.highWatermark);
      state.producers = producers;
      this.#saveProducers();
    } catch (error) {
      if (truncations === state.truncations && !state.closed) this.#onFailed(error);
    }
  }

  /** As at a roll: once the segments before the new one are deleted, nothing else says who wrote to them. */
  #saveProducers(): void {
    const { producers, offsets, offline } = this.#state;
    if (producers.size > 0 && offline === undefined) this.#syncer.saveProducers(offsets.end, [...producers.entries()]);
  }

  #truncate(operation: () => void): void {
    this.#attempt(() => {
      operation();
      this.#writer.onTruncated();
    });
  }

  #attempt(operation: () => void): void {
    const state = this.#state;
    state.hasUnsavedState = true;
    try {
      operation();
      // The one that was cut, and the one behind it.
      this.#syncer.onWritten(state.segments.slice(-2));
      this.#syncer.onNewFiles();
    } catch (error) {
      this.#onFailed(error);
    }
  }

  /** Of a log that is half cut nobody knows what it holds. */
  #onFailed(error: unknown): void {
    if (error instanceof LogOfflineError) this.#state.fail(error);
    else if (error instanceof DiskError) this.#state.directory.takeOffline(toOfflineError(error, 'truncating'));
    else throw error;
  }
}

/**
 * The offset lies inside the log. What follows goes into a segment of its own: written over the records that were cut
 * off, it could be found mixed with them after a power failure.
 */
function truncateEnd(state: LogState, truncation: PlannedTruncation): void {
  const index = state.segmentIndexOf(truncation.offset);
  const segment = must(state.segments[index]);
  const { position, end } = endBefore(segment, truncation.offset);
  // The log starts within the batch that goes.
  if (end < state.offsets.start) return restartLog(state, { ...truncation, offset: state.offsets.start });
  forgetDurable(state, truncation);
  const kept = state.segments.slice(0, position > 0 ? index + 1 : index);
  removeSegments(state, state.segments.slice(kept.length), 0);
  if (position > 0) {
    segment.truncateTo(position, end);
    segment.seal();
  }
  const fresh = state.newSegment(end);
  fresh.create();
  state.segments = [...kept, fresh];
  state.tail.truncateTo(end);
  state.offsets.truncatedTo(end);
  if (state.epochs.truncateFromEnd(end)) state.epochFile.onChange();
  removeSnapshots(state, (snapshot) => snapshot > end);
  state.producers.revertTo(end);
}

/** A leadership without an append is no history: a leader that knows nothing of it would object for ever. */
function dropEmptyEpochs({ epochs, epochFile, offsets }: LogState): void {
  if (epochs.truncateFromEnd(offsets.end)) epochFile.onChange();
}

/** A power failure keeps names in the order in which they changed, so a restart finds the old log or the new one. */
function restartLog(state: LogState, truncation: PlannedTruncation): void {
  const { offset } = truncation;
  forgetDurable(state, truncation);
  const { segments } = state;
  const fresh = state.newSegment(offset);
  const isBeyond = offset > state.offsets.end;
  // One at the offset would pass for the new log's.
  removeSnapshots(state, (snapshot) => snapshot >= offset);
  if (isBeyond) fresh.create();
  removeSegments(state, segments, 0);
  if (!isBeyond) fresh.create();
  state.segments = [fresh];
  state.tail.clear();
  state.producers.clear();
  removeSnapshots(state, () => true);
  state.epochs.clear();
  state.epochFile.onChange();
  state.offsets.restartedAt(offset);
}

/** What was durable above the offset is not there any more, and what will be there is neither durable nor clean. */
function forgetDurable(state: LogState, { offset, recoveryPoint }: PlannedTruncation): void {
  state.truncations++;
  state.offsets.unsynced(recoveryPoint);
  if (state.cleanPoint !== undefined && state.cleanPoint > offset) state.cleanPoint = offset;
}

/** Where the last batch ends that lies below the offset as a whole. Throws LogOfflineError for damage. */
function endBefore(segment: Segment, offset: number): { readonly position: number; readonly end: number } {
  let position = verifiedPositionBeforeSync(segment, offset - 1);
  let end = position === 0 ? segment.baseOffset : offset - 1;
  while (position < segment.writtenBytes) {
    const scan = new BatchScan(segment.file('read').read(position, 64 * 1024));
    while (scan.readHeader()) {
      if (scan.lastOffset >= offset) return { position: position + scan.at, end: Math.min(end, scan.baseOffset) };
      end = scan.lastOffset + 1;
      scan.skip();
    }
    if (scan.at === 0) break;
    position += scan.at;
  }
  if (position === segment.writtenBytes) return { position, end };
  throw corruptLogError(segment.path, position, `no batch leads to offset ${offset}, where the log was to be cut`);
}
