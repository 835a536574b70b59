/**
 * Writes accepted appends to the segment files. All appends of one event loop iteration are written at its end, in one
 * vectored write per segment. Writes are synchronous while the disk is fast. While it is slow they use the thread pool,
 * with one write in flight per log. A failed write rolls back all unwritten appends.
 *
 *   accept ─▶ runs ─▶ end of iteration ─▶ write ─▶ visible: logEndOffset, indexes, tail cache, observer
 *                                           └─▶ failed: file truncated, state reverted, observer.onFailed
 */
import { DiskError, must } from '@tidelog/core';
import type { ProducerEntry } from '../core/producer-entry.ts';
import type { EndedTransaction } from '../core/producers.ts';
import type { Appended } from '../memory/tail-cache.ts';
import type { Segment } from '../segment/segment.ts';
import type { DeferredTask } from '../shared/deferred-task-queue.ts';
import { toOfflineError } from '../shared/directory-health.ts';
import type { LogState } from './log-state.ts';
import { removeIfExists } from './segment-files.ts';

export interface Accepted extends Appended {
  readonly ended: readonly EndedTransaction[];
}

/** The appends that go to one segment in one write. */
interface Run {
  readonly segment: Segment;
  readonly position: number;
  readonly pieces: Buffer[];
  readonly appends: Accepted[];
  bytes: number;
  /** The producer state at the segment's base offset, if this is the first write to a newly rolled segment. */
  readonly producers: readonly ProducerEntry[] | undefined;
}

/** The base offset of a new segment and the producer state at that offset. */
export interface SegmentStart {
  readonly baseOffset: number;
  readonly producers: readonly ProducerEntry[];
}

export interface WriterEvents {
  /** Appends were written to these segments, and the log end offset has advanced. */
  written(segments: readonly Segment[]): void;
  /** The segment was rolled. All its batches are written, but they may not be synced. */
  sealed(segment: Segment, next: SegmentStart): void;
  /** A segment file was created. */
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
  /** Set while writes are paused. Resolves when they resume. */
  #paused: PromiseWithResolvers<void> | undefined;

  constructor(state: LogState, events: WriterEvents) {
    this.#state = state;
    this.#events = events;
  }

  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /** Discards the pending writes, because the log is closed or deleted. */
  abandon(): void {
    this.#release(this.#pendingBytes);
  }

  /** Holds back accepted appends until `resume` is called. Resolves when no write is in flight. */
  async pause(): Promise<void> {
    this.#paused ??= Promise.withResolvers();
    while (this.#writing) await this.#inFlight;
  }

  resume(): void {
    const paused = this.#paused;
    if (paused === undefined) return;
    this.#paused = undefined;
    if (this.#state.status.offline !== undefined) {
      this.#runs = [];
      this.abandon();
    }
    this.runDeferred();
    paused.resolve();
  }

  /** Records the producer state at the base offset of the segment that the next append starts. */
  onRoll(producers: readonly ProducerEntry[]): void {
    this.#nextProducers = producers;
  }

  /** Discards the producer state of a pending roll, because a truncation removed that segment. */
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
      // Initialize the arrays with their first elements instead of pushing. Most writes have only one append, and V8
      // would allocate 17 slots on the first push to an empty array.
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
    if (this.#runs.length === 0 || this.#writing || this.#paused !== undefined || this.#state.status.isClosed) return;
    if (this.#state.directory.slow) {
      this.#writing = true;
      this.#inFlight = this.#writeAsync();
    } else {
      this.#writeNow();
    }
  }

  /** Writes the pending appends, synchronously if the disk is fast, and resolves when no write is in flight. */
  async drain(): Promise<void> {
    while (!this.isIdle) {
      if (this.#writing) await this.#inFlight;
      else if (this.#paused !== undefined) await this.#paused.promise;
      else this.runDeferred();
      if (!this.#state.status.isOnline) return;
    }
  }

  get isIdle(): boolean {
    return !this.#writing && this.#runs.length === 0 && this.#paused === undefined;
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
        context.logger.info({ directory: directory.path }, 'a disk write stalled; switching to asynchronous writes');
        break;
      }
    }
    this.#events.written(written);
    if (this.#runs.length > 0) this.runDeferred();
  }

  async #writeAsync(): Promise<void> {
    const { context, directory } = this.#state;
    const { clock } = context.world;
    while (this.#runs.length > 0 && this.#paused === undefined) {
      // Dequeue these appends before writing them, so that appends accepted in the meantime go into a separate write.
      const run = must(this.#runs.shift());
      const start = clock.monotonic();
      try {
        this.#prepare(run);
        await run.segment.use('write', (file) => file.writeAsync(run.pieces, run.position));
      } catch (error) {
        this.#writing = false;
        return this.#fail(run, error, []);
      }
      if (this.#state.status.isClosed) break;
      this.#finish(run);
      this.#events.written([run.segment]);
      if (directory.recordWriteLatency(clock.monotonic() - start, run.bytes)) {
        context.logger.info(
          { directory: directory.path },
          'disk latency has recovered; switching back to synchronous writes',
        );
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
    const segments = this.#state.segments.all;
    const previous = segments[segments.indexOf(segment) - 1];
    if (previous !== undefined)
      this.#events.sealed(previous, { baseOffset: segment.baseOffset, producers: run.producers });
  }

  #finish(run: Run): void {
    const { context, config, tailCache } = this.#state;
    for (const append of run.appends) {
      for (const batch of append.batches) run.segment.onWritten(batch, config.indexIntervalBytes);
      for (const ended of append.ended) if (ended.aborted) run.segment.transactions.add(ended);
      tailCache.add(append);
      this.#state.offsets.written(append.lastOffset + 1);
    }
    if (run.position === 0) this.#events.created();
    run.segment.modifiedAt = context.aging.timestampOf(context.world.clock.wall());
    this.#release(run.bytes);
    context.stats.writes++;
    context.stats.bytesWritten += run.bytes;
  }

  /** Subtracts bytes from the pending totals. Bytes of an abandoned log were already subtracted. */
  #release(bytes: number): void {
    const waiting = Math.min(bytes, this.#pendingBytes);
    this.#pendingBytes -= waiting;
    this.#state.context.pendingBytes -= waiting;
  }

  /** Rolls back all pending appends synchronously. Resolves when the log may write again. */
  #fail(run: Run, error: unknown, written: readonly Segment[]): Promise<void> {
    if (!(error instanceof DiskError)) throw error;
    const state = this.#state;
    this.#runs = [];
    this.#release(this.#pendingBytes);
    this.#nextProducers = undefined;
    if (!error.isResourceExhausted) state.directory.takeOffline(toOfflineError(error, 'writing to'));
    // Do not touch the files of a closed log, because its paths may now belong to another log.
    if (state.status.isClosed) return Promise.resolve();
    const truncatedBytes = revertToWritten(state);
    // Sync the rollback only if it removed at least one whole batch. A partial batch is harmless if it reappears after
    // a crash, and syncing for it would be costly because every failed write on a full disk leaves a partial batch.
    const heldABatch = truncatedBytes >= must(run.appends[0]?.batches[0]).sizeInBytes;
    const synced = heldABatch && state.status.offline === undefined ? this.#syncTrim(run) : Promise.resolve();
    // The rollback keeps a newly rolled segment. Restore the pending producer state, so that the segment's first
    // successful write still seals the previous segment.
    if (state.segments.active === run.segment) this.#nextProducers = run.producers;
    if (written.length > 0) this.#events.written(written);
    this.#events.failed(error);
    return synced;
  }

  /** Syncs the rollback before further writes. Otherwise a power failure could restore the rolled-back batches. */
  async #syncTrim(run: Run): Promise<void> {
    this.#writing = true;
    try {
      await run.segment.use('write', (file) => file.sync());
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#writing = false;
      if (this.#state.status.isClosed) return;
      // Even ENOSPC is fatal here, because the state of the disk is unknown after a failed fsync.
      this.#state.directory.takeOffline(toOfflineError(error, 'syncing'));
      return this.#fail(run, error, []);
    }
    this.#writing = false;
    this.runDeferred();
  }
}

/** Reverts the log to its last complete write. Returns the number of bytes truncated from its files. */
function revertToWritten(state: LogState): number {
  let truncatedBytes = 0;
  const { end } = state.offsets;
  const last = state.segments.floor(end);
  for (const segment of state.segments.removeAfter(last)) segment.close();
  if (last.writtenBytes === 0 && last.baseOffset < end) beginAtEnd(state);
  for (const segment of state.segments.all) {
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
 * Resets an empty log after it failed to write a first batch that began below the log start offset. The empty segment
 * must be removed, because recovery would consider an empty segment below the recovery point corrupt. A log without
 * segments simply starts at the checkpointed offset.
 */
function beginAtEnd(state: LogState): void {
  const { offsets, context } = state;
  const { active } = state.segments;
  try {
    active.close();
    removeIfExists(state, active.path);
    if (context.world.disk.stat(active.path) !== undefined) return;
    state.segments.resetTo(state.newSegment(offsets.end));
    state.segments.active.create();
  } catch (error) {
    // Ignore the error, because the next write creates the file.
    if (!(error instanceof DiskError)) throw error;
  }
}
