/**
 * One partition's log: a sequence of record batches over segment files, with everything that Kafka keeps beside them.
 * Deciding is left to core/, writing to LogWriter, durability to LogSyncer; this file joins them and tells the owner.
 *
 *   append ─ decided at once ─▶ end of turn: written ─▶ observer.onWritten ─▶ (synced) ─▶ observer.onAppended
 *
 * One owner at a time: there is one observer. Truncation is the owner's to order against its own appends.
 */
import { DiskError, type Chunks } from '@tidelog/core';
import { ErrorCode } from '@tidelog/protocol';
import type { LogConfig } from '../core/log-config.ts';
import type {
  AbortedTransaction,
  AppendOptions,
  AppendOutcome,
  LogObserver,
  ReadOptions,
  ReadOutcome,
  TimestampedOffset,
  VerificationGuard,
} from '../core/outcomes.ts';
import type { VerificationStart } from '../core/producers.ts';
import { collectAborted, type AbortedEntry } from '../core/transaction-index.ts';
import { toOfflineError } from '../shared/directory-health.ts';
import { LogAppender } from './log-appender.ts';
import { abortedOf, scrubNext } from './log-damage.ts';
import { LogFacts } from './log-facts.ts';
import { findByTimestamp, findMaxTimestamp, lookUp } from './log-lookup.ts';
import { readFromFiles, readFromMemory } from './log-reader.ts';
import { advanceStart, applyRetention, type RetentionRun } from './log-retention.ts';
import type { LogState } from './log-state.ts';
import { LogSyncer } from './log-syncer.ts';
import { LogTruncation, type TruncateOptions } from './log-truncation.ts';
import { LogWriter, type SegmentStart } from './log-writer.ts';
import type { Segment } from '../segment/segment.ts';

export class PartitionLog extends LogFacts {
  /** The one that is told about written and failed appends. */
  observer: LogObserver | undefined;
  readonly #state: LogState;
  readonly #writer: LogWriter;
  readonly #appender: LogAppender;
  readonly #syncer: LogSyncer;
  readonly #truncation: LogTruncation;
  #flushTimer = false;

  /** Made by LogStore only. */
  constructor(state: LogState) {
    super(state);
    this.#state = state;
    this.#syncer = new LogSyncer(state, {
      synced: (offset) => {
        if (state.config.flushBeforeAck) this.observer?.onAppended(offset);
      },
      failed: (error) => this.#onFailed(error.message),
    });
    this.#writer = new LogWriter(state, {
      written: (segments) => this.#onWritten(segments),
      sealed: (segment, next) => this.#onSealed(segment, next),
      created: () => this.#syncer.onNewFiles(),
      failed: (error) => this.#onFailed(`${error.code} at ${error.path}: what was accepted and not written is lost`),
    });
    this.#appender = new LogAppender(state, this.#writer);
    this.#truncation = new LogTruncation(state, { writer: this.#writer, syncer: this.#syncer });
    state.onFailure = (error) => this.#onFailed(error.message);
    state.onCorruption = (error) => this.observer?.onCorruption?.(error.message);
  }

  reconfigure(config: LogConfig): void {
    const state = this.#state;
    const waited = state.config.flushBeforeAck && !config.flushBeforeAck;
    state.config = config;
    state.configured = true;
    // Whoever waits for a sync would hear of nothing any more.
    if (waited) this.observer?.onAppended(state.offsets.end);
  }

  /**
   * Decides at once; what is accepted is written at the end of this turn. The bytes belong to the log from now on
   * (offset and epoch are written into them) and must not change. A duplicate may still be unwritten: it is
   * written once logEndOffset has passed its last offset.
   */
  append(records: Chunks, options: AppendOptions): AppendOutcome {
    return this.#appender.append(records, options);
  }

  /** From memory at once, or from the files later. Never rejects: what goes wrong is an outcome. */
  read(options: ReadOptions): ReadOutcome | Promise<ReadOutcome> {
    return readFromMemory(this.#state, options) ?? readFromFiles(this.#state, options);
  }

  /** Moves the high watermark to the offset, or to the log's end where that is less; never back. */
  updateHighWatermark(offset: number): number {
    const { offsets, producers } = this.#state;
    const next = Math.min(offset, offsets.end);
    if (next > offsets.highWatermark) {
      offsets.committed(next);
      producers.onHighWatermark(next);
    }
    return offsets.highWatermark;
  }

  /** What a reader of committed data at [from, to) has to skip. Throws DiskError, and LogOfflineError for damage. */
  abortedTransactions({ from, to }: { readonly from: number; readonly to: number }): AbortedTransaction[] {
    const { segments } = this.#state;
    const found: AbortedEntry[] = [];
    for (let index = this.#state.segmentIndexOf(from); index < segments.length; index++) {
      const segment = segments[index];
      if (segment !== undefined && collectAborted(abortedOf(this.#state, segment), { from, to }, found)) break;
    }
    return found.map(({ producerId, firstOffset }) => ({ producerId, firstOffset }));
  }

  /** The first record below `upTo` whose timestamp is at least the one asked for. Throws DiskError or ProtocolError. */
  offsetForTimestamp(timestamp: number, { upTo }: { readonly upTo: number }): Promise<TimestampedOffset | undefined> {
    return lookUp(this.#state, () => findByTimestamp(this.#state, timestamp, upTo));
  }

  /** The record with the largest timestamp. Throws DiskError or ProtocolError. */
  maxTimestamp(): Promise<TimestampedOffset | undefined> {
    return lookUp(this.#state, () => findMaxTimestamp(this.#state));
  }

  /** A leader's first act in its epoch: everything from the offset on is of that epoch. */
  assignEpoch(epoch: number, startOffset: number): void {
    const { epochs, epochFile } = this.#state;
    if (!epochs.assign(epoch, startOffset)) return;
    epochFile.onChange();
    this.#attempt(() => epochFile.writeIfChanged());
  }

  /**
   * Removes every record at and above the offset, in one turn: the one of the call where nothing has to be written
   * before. Whoever may have lost interest by then says so.
   */
  truncateTo(offset: number, options: TruncateOptions = {}): Promise<void> {
    return this.#truncation.truncateTo(offset, options);
  }

  /** Forgets all records and goes on at the offset. */
  truncateFullyAndStartAt(offset: number, options: TruncateOptions = {}): Promise<void> {
    return this.#truncation.restartAt(offset, options);
  }

  /** DeleteRecords, or a follower that takes over its leader's start; false when there is nothing to do. */
  incrementLogStartOffset(offset: number, reason: string): boolean {
    const state = this.#state;
    if (offset <= state.offsets.start || offset > state.offsets.highWatermark) return false;
    this.#attempt(() => advanceStart(state, offset));
    state.context.logger.debug({ log: state.name, logStartOffset: offset, reason }, 'the log start has moved');
    return true;
  }

  /** Everything appended before the call is on stable storage when this resolves. Throws LogOfflineError. */
  async flush(): Promise<void> {
    await this.#writer.drain();
    await this.#syncer.flush();
  }

  /** Begins to sync what is written. How that ends reaches the owner through events; it never rejects. */
  sync(): void {
    void this.#syncer.request();
  }

  /** Checks some of what was in the files when the log was opened; false when all of it is. Never rejects. */
  async scrubNext(): Promise<boolean> {
    try {
      return await scrubNext(this.#state);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return false;
    }
  }

  /** KIP-890: asked for before the first batch of a transaction; undefined when it is open already. */
  startVerification(batch: Omit<VerificationStart, 'wallNow'>): VerificationGuard | undefined {
    return this.#state.producers.startVerification({ ...batch, wallNow: this.#state.context.world.clock.wall() });
  }

  /** Forgets producers that were silent for producer.id.expiration.ms. */
  expireProducers(wallNow: number): void {
    this.#state.producers.expire(wallNow, this.#state.context.producerRules.producerIdExpirationMs);
  }

  /** Deletes segments that have outlived their retention; none before the owner has said what it is. How many went. */
  async runRetention(run: RetentionRun): Promise<number> {
    const { configured, offline, closed, producers } = this.#state;
    if (!configured || offline !== undefined || closed || producers.isLost || !this.#writer.isIdle) return 0;
    try {
      return await applyRetention(this.#state, run);
    } catch (error) {
      this.#takeOffline(error, 'deleting segments of');
      return 0;
    }
  }

  /** Writes and syncs everything, snapshot and indexes included, and lets go of the files. */
  async close(): Promise<void> {
    const state = this.#state;
    if (state.offline === undefined) {
      await this.#writer.drain();
      await this.#syncer.flush();
      if (state.hasUnsavedState) await this.#syncer.finish();
    }
    this.abandon();
  }

  /** Lets go of the files as they are; nothing under way will be reported any more. */
  abandon(): void {
    const state = this.#state;
    state.closed = true;
    state.pendingTruncation = undefined;
    this.#writer.abandon();
    state.tail.clear();
    for (const segment of state.segments) segment.close();
    this.observer = undefined;
  }

  #onWritten(segments: readonly Segment[]): void {
    const state = this.#state;
    const { config } = state;
    const { end } = state.offsets;
    this.#syncer.onWritten(segments);
    this.#state.hasUnsavedState = true;
    state.producers.onWritten(end);
    for (const segment of segments) if (segment.wantsSpill) this.#attempt(() => segment.spillIndexes({ sync: false }));
    if (config.flushBeforeAck) {
      this.observer?.onWritten?.(end);
      this.sync();
      return;
    }
    if (config.flushMessages !== Infinity || config.flushMs !== Infinity) this.#applyFlushPolicy();
    this.observer?.onAppended(end);
  }

  #applyFlushPolicy(): void {
    const { config, context, offsets } = this.#state;
    if (offsets.end - offsets.recoveryPoint >= config.flushMessages || config.flushMs <= 0) {
      this.sync();
    } else if (!this.#flushTimer && config.flushMs !== Infinity) {
      this.#flushTimer = true;
      context.world.timers.after(config.flushMs, () => {
        this.#flushTimer = false;
        if (!this.#state.closed) this.sync();
      });
    }
  }

  #onSealed(segment: Segment, { baseOffset, producers }: SegmentStart): void {
    segment.seal();
    segment.spillIndexes({ sync: false });
    this.#syncer.saveProducers(baseOffset, producers);
    this.#syncer.onWritten([segment]);
    this.#syncer.onNewFiles();
    this.sync();
  }

  #onFailed(detail: string): void {
    this.observer?.onFailed(ErrorCode.KAFKA_STORAGE_ERROR, detail);
  }

  #attempt<T>(operation: () => T): T | undefined {
    try {
      return operation();
    } catch (error) {
      this.#takeOffline(error, 'changing');
      return undefined;
    }
  }

  #takeOffline(error: unknown, doing: string): void {
    if (!(error instanceof DiskError)) throw error;
    const state = this.#state;
    state.context.logger.error({ log: state.name, path: error.path, code: error.code }, `${doing} the log failed`);
    if (error.isResourceExhausted) return;
    state.directory.takeOffline(toOfflineError(error, doing));
  }
}
