/**
 * Brings accepted appends to the file: everything accepted in a turn leaves at its end in one gathering write per
 * segment, on the loop while the disk keeps up, through the thread pool while it does not (one write of a log under way
 * at a time). A write that fails takes back everything that was accepted and not written; the next append tries again.
 *
 *   accept ─▶ runs ─▶ end of turn ─▶ write ─▶ visible: logEndOffset, indexes, tail, observer
 *                                      └─▶ failed: file cut back, state reverted, observer.onFailed
 */
import { DiskError, must } from '@tidelog/core';
import type { ProducerEntry } from '../core/producer-entry.ts';
import type { EndedTransaction } from '../core/producers.ts';
import { toOfflineError } from '../shared/directory-health.ts';
import type { LogState } from './log-state.ts';
import { removeIfExists } from './segment-files.ts';
import type { Segment } from '../segment/segment.ts';
import type { Appended } from '../memory/tail.ts';
import type { DeferredTask } from '../shared/turn-end.ts';

export interface Accepted extends Appended {
  readonly ended: readonly EndedTransaction[];
}

/** What goes to one segment in one write. */
interface Run {
  readonly segment: Segment;
  readonly position: number;
  readonly pieces: Buffer[];
  readonly appends: Accepted[];
  bytes: number;
  /** The producers as of the segment's base offset, when this is what begins it. */
  readonly producers: readonly ProducerEntry[] | undefined;
}

/** Where a segment begins, and the producers as of there. */
export interface SegmentStart {
  readonly baseOffset: number;
  readonly producers: readonly ProducerEntry[];
}

export interface WriterEvents {
  /** The log ends there now. */
  written(segments: readonly Segment[]): void;
  /** A segment will not grow any more; its files are complete but for the sync. */
  sealed(segment: Segment, next: SegmentStart): void;
  /** A file was made. */
  created(): void;
  failed(error: DiskError): void;
}

export class LogWriter implements DeferredTask {
  readonly #state: LogState;
  readonly #events: WriterEvents;
  #runs: Run[] = [];
  #scheduled = false;
  #nextProducers: readonly ProducerEntry[] | undefined;
  #writing = false;
  #inFlight: Promise<void> = Promise.resolve();
  #pendingBytes = 0;

  constructor(state: LogState, events: WriterEvents) {
    this.#state = state;
    this.#events = events;
  }

  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /** What waits will not be written any more: the log is closed or deleted. */
  abandon(): void {
    this.#release(this.#pendingBytes);
  }

  /** The next append begins a new segment; these are the producers at its base offset. */
  onRoll(producers: readonly ProducerEntry[]): void {
    this.#nextProducers = producers;
  }

  /** The segment that the next append was to begin is gone, and with it what the producers were there. */
  onTruncated(): void {
    this.#nextProducers = undefined;
  }

  enqueue(segment: Segment, append: Accepted): void {
    const bytes = append.records.byteLength;
    const { pieces } = append.records;
    const run = this.#runs.at(-1);
    if (run?.segment === segment) {
      for (const piece of pieces) run.pieces.push(piece);
      run.appends.push(append);
      run.bytes += bytes;
    } else {
      const position = segment.sizeInBytes - bytes;
      const producers = this.#nextProducers;
      this.#nextProducers = undefined;
      // Mostly it stays the only one: lists that begin empty and grow take room for seventeen.
      this.#runs.push({ segment, position, pieces: [...pieces], appends: [append], bytes, producers });
    }
    this.#pendingBytes += bytes;
    this.#state.context.pendingBytes += bytes;
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#state.context.deferred.add(this);
  }

  runDeferred(): void {
    this.#scheduled = false;
    if (this.#runs.length === 0 || this.#writing || this.#state.closed) return;
    if (this.#state.directory.slow) {
      this.#writing = true;
      this.#inFlight = this.#writeAsync();
    } else {
      this.#writeNow();
    }
  }

  /** Resolves once nothing is being written. What waits is written first, on the loop where that is allowed. */
  async drain(): Promise<void> {
    while (this.#writing || this.#runs.length > 0) {
      if (this.#writing) await this.#inFlight;
      else this.runDeferred();
      if (this.#state.closed || this.#state.offline !== undefined) return;
    }
  }

  get isIdle(): boolean {
    return !this.#writing && this.#runs.length === 0;
  }

  #writeNow(): void {
    const { context, directory } = this.#state;
    const { clock } = context.world;
    const written: Segment[] = [];
    while (this.#runs.length > 0) {
      const run = must(this.#runs[0]);
      const start = clock.monotonic();
      try {
        this.#prepare(run);
        run.segment.file('write').write(run.pieces, run.position);
      } catch (error) {
        this.#inFlight = this.#fail(run, error, written);
        return;
      }
      this.#runs.shift();
      this.#finish(run);
      written.push(run.segment);
      if (directory.recordWriteLatency(clock.monotonic() - start, run.bytes)) {
        context.logger.info({ directory: directory.path }, 'a write stalled: going over to asynchronous writes');
        break;
      }
    }
    this.#events.written(written);
    if (this.#runs.length > 0) this.runDeferred();
  }

  async #writeAsync(): Promise<void> {
    const { context, directory } = this.#state;
    const { clock } = context.world;
    while (this.#runs.length > 0) {
      // What is accepted from now on goes into a run of its own.
      const run = must(this.#runs.shift());
      const start = clock.monotonic();
      try {
        this.#prepare(run);
        await run.segment.use('write', (file) => file.writeAsync(run.pieces, run.position));
      } catch (error) {
        this.#writing = false;
        return this.#fail(run, error, []);
      }
      if (this.#state.closed) break;
      this.#finish(run);
      this.#events.written([run.segment]);
      if (directory.recordWriteLatency(clock.monotonic() - start, run.bytes)) {
        context.logger.info({ directory: directory.path }, 'writes are quick again: back to synchronous writes');
      }
    }
    this.#writing = false;
  }

  #prepare(run: Run): void {
    const { segment } = run;
    this.#state.epochFile.writeIfChanged();
    if (segment.needsTrim) {
      segment.file('write').truncate(segment.writtenBytes);
      segment.needsTrim = false;
    }
    if (run.producers === undefined) return;
    const previous = this.#state.segments[this.#state.segments.indexOf(segment) - 1];
    if (previous !== undefined)
      this.#events.sealed(previous, { baseOffset: segment.baseOffset, producers: run.producers });
  }

  #finish(run: Run): void {
    const { context, config, tail } = this.#state;
    for (const append of run.appends) {
      for (const batch of append.batches) run.segment.onWritten(batch, config.indexIntervalBytes);
      for (const ended of append.ended) if (ended.aborted) run.segment.transactions.add(ended);
      tail.add(append);
      this.#state.offsets.written(append.lastOffset + 1);
    }
    if (run.position === 0) this.#events.created();
    run.segment.modifiedAt = context.world.clock.wall();
    this.#release(run.bytes);
    context.stats.writes++;
    context.stats.bytesWritten += run.bytes;
  }

  /** These bytes wait no longer; those of a log that was abandoned meanwhile do not count any more. */
  #release(bytes: number): void {
    const waiting = Math.min(bytes, this.#pendingBytes);
    this.#pendingBytes -= waiting;
    this.#state.context.pendingBytes -= waiting;
  }

  /** Takes back all that waits, at once. Resolves when the log may write again. */
  #fail(run: Run, error: unknown, written: readonly Segment[]): Promise<void> {
    if (!(error instanceof DiskError)) throw error;
    const state = this.#state;
    this.#runs = [];
    this.#release(this.#pendingBytes);
    this.#nextProducers = undefined;
    if (!error.isResourceExhausted) state.directory.takeOffline(toOfflineError(error, 'writing to'));
    // The names of its files may be another log's by now.
    if (state.closed) return Promise.resolve();
    const truncatedBytes = revertToWritten(state);
    // Less than a batch is harmless, and is what each attempt leaves on a disk that stays full.
    const heldABatch = truncatedBytes >= must(run.appends[0]?.batches[0]).sizeInBytes;
    const synced = heldABatch && state.offline === undefined ? this.#syncTrim(run) : Promise.resolve();
    // A segment that has just begun stays: its first batch is still to seal the one before.
    if (state.active === run.segment) this.#nextProducers = run.producers;
    if (written.length > 0) this.#events.written(written);
    this.#events.failed(error);
    return synced;
  }

  /** Nothing is written meanwhile: with the power, what was taken back could return in the place of what follows it. */
  async #syncTrim(run: Run): Promise<void> {
    this.#writing = true;
    try {
      await run.segment.use('write', (file) => file.sync());
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#writing = false;
      if (this.#state.closed) return;
      // Also for lack of room: after a sync that failed nobody knows what the disk holds.
      this.#state.directory.takeOffline(toOfflineError(error, 'syncing'));
      return this.#fail(run, error, []);
    }
    this.#writing = false;
    this.runDeferred();
  }
}

/** Takes the log back to what was written whole. Answers how many bytes its files had beyond that. */
function revertToWritten(state: LogState): number {
  let truncatedBytes = 0;
  const { end } = state.offsets;
  const kept = state.segments.filter((segment, index) => index === 0 || segment.baseOffset <= end);
  for (const segment of state.segments.slice(kept.length)) segment.close();
  state.segments = kept;
  if (state.active.writtenBytes === 0 && state.active.baseOffset < end) beginAtEnd(state);
  for (const segment of state.segments) {
    if (segment.sizeInBytes === segment.writtenBytes) continue;
    segment.revertToWritten();
    segment.needsTrim = true;
    try {
      const file = segment.file('write');
      const size = file.size();
      file.truncate(segment.writtenBytes);
      segment.needsTrim = false;
      truncatedBytes += size - segment.writtenBytes;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
    }
  }
  state.producers.revertTo(end);
  if (state.epochs.truncateFromEnd(end + 1)) state.epochFile.onChange();
  state.offsets.lost();
  return truncatedBytes;
}

/**
 * Of an empty log that was to begin within a batch. The checkpoints may vouch for its start, so a restart would take
 * an emptied file that begins below for damaged; a log without a file begins where they say.
 */
function beginAtEnd(state: LogState): void {
  const { active, offsets, context } = state;
  try {
    active.close();
    removeIfExists(state, active.path);
    if (context.world.disk.stat(active.path) !== undefined) return;
    state.segments = [state.newSegment(offsets.end)];
    state.active.create();
  } catch (error) {
    // The next write makes the file.
    if (!(error instanceof DiskError)) throw error;
  }
}
