/**
 * The Raft state machine's view of the log: its offsets, epochs, voter sets and snapshots, but not the records
 * themselves.
 *
 *   startOffset ◀──── epochs ────▶ highWatermark ≤ syncedOffset ≤ readableOffset ≤ endOffset
 *                                  (on a leader)    (synced)       (written)        (accepted)
 */
import { assert } from '@tidelog/base';
import { EpochCache, type EpochEntry, type OffsetAndEpoch } from './epoch-cache.ts';
import type { LogBatch } from './log-batch.ts';
import { History, VoterSet, type At } from './voters/voter-set.ts';

/** The ID of the bootstrap snapshot that formatting writes. It is never transferred to another replica. */
export const bootstrapSnapshot: OffsetAndEpoch = { offset: 0, epoch: 0 };

/** The state of the log as loaded from disk at startup. */
export interface InitialLog {
  readonly startOffset: number;
  readonly endOffset: number;
  /** The records before this offset are known to be committed. */
  readonly committedOffset: number;
  /** The epoch of the record before `startOffset`: the epoch of the snapshot at that offset, or 0. */
  readonly baseEpoch: number;
  readonly epochs: readonly EpochEntry[];
  readonly snapshots: readonly OffsetAndEpoch[];
  /** In offset order. The first entry comes from the latest snapshot, or from the configuration with offset -1. */
  readonly voterSets: readonly At<VoterSet>[];
  readonly kraftVersions: readonly At<number>[];
}

export type FetchPosition =
  | { readonly kind: 'valid' }
  | { readonly kind: 'diverging'; readonly end: OffsetAndEpoch }
  | { readonly kind: 'snapshot'; readonly id: OffsetAndEpoch };

export class LogView {
  #startOffset: number;
  endOffset: number;
  readableOffset: number;
  syncedOffset: number;
  /** The offset after the last committed record, or -1 until the leader reports it or a majority confirms it. */
  highWatermark = -1;
  #snapshots: OffsetAndEpoch[];
  #epochs: EpochCache;
  #voterSets: History<VoterSet>;
  #kraftVersions: History<number>;
  readonly #committedAtStartup: number;

  constructor(initial: InitialLog) {
    this.#committedAtStartup = initial.committedOffset;
    this.#startOffset = initial.startOffset;
    this.endOffset = initial.endOffset;
    this.readableOffset = initial.endOffset;
    this.syncedOffset = initial.endOffset;
    this.#snapshots = [...initial.snapshots];
    this.#epochs = new EpochCache(initial.baseEpoch, initial.epochs);
    this.#voterSets = historyOf(initial.voterSets, VoterSet.none);
    this.#kraftVersions = historyOf(initial.kraftVersions, 0);
    const snapshot = this.latestSnapshot;
    if (snapshot !== undefined && snapshot.offset > 0) this.highWatermark = snapshot.offset;
  }

  get startOffset(): number {
    return this.#startOffset;
  }

  get snapshots(): OffsetAndEpoch[] {
    return this.#snapshots;
  }

  get epochs(): EpochCache {
    return this.#epochs;
  }

  get voterSets(): History<VoterSet> {
    return this.#voterSets;
  }

  get kraftVersions(): History<number> {
    return this.#kraftVersions;
  }

  get position(): { readonly highWatermark: number; readonly logStartOffset: number } {
    return { highWatermark: this.highWatermark, logStartOffset: this.#startOffset };
  }

  /** The offset after the last record known to be committed. Unlike the high watermark, it survives restarts. */
  get committedOffset(): number {
    return Math.max(this.highWatermark, this.#committedAtStartup);
  }

  get lastEpoch(): number {
    return this.#epochs.latest;
  }

  get voters(): VoterSet {
    return this.#voterSets.latest.value;
  }

  get kraftVersion(): number {
    return this.#kraftVersions.latest.value;
  }

  get latestSnapshot(): OffsetAndEpoch | undefined {
    return this.#snapshots.at(-1);
  }

  hasSnapshot(id: OffsetAndEpoch): boolean {
    return this.#snapshots.some((other) => other.offset === id.offset && other.epoch === id.epoch);
  }

  /** Returns true if a log that ends at `other` is at least as up-to-date as this log (Raft 5.4.1). */
  isUpToDate(other: OffsetAndEpoch): boolean {
    if (other.epoch !== this.lastEpoch) return other.epoch > this.lastEpoch;
    return other.offset >= this.endOffset;
  }

  append(batch: LogBatch): void {
    assert(
      batch.baseOffset === this.endOffset,
      () => `cannot append a batch at offset ${batch.baseOffset}: the log end offset is ${this.endOffset}`,
    );
    this.#epochs.append(batch.epoch, batch.baseOffset);
    this.endOffset = batch.lastOffset + 1;
    for (const control of batch.controls) {
      if (control.kind === 'voters') this.#voterSets.append({ offset: control.offset, value: control.voters });
      if (control.kind === 'kraftVersion') {
        this.#kraftVersions.append({ offset: control.offset, value: control.version });
      }
    }
  }

  truncateTo(endOffset: number): void {
    assert(
      endOffset >= this.highWatermark,
      () => `cannot truncate to offset ${endOffset}: the high watermark is ${this.highWatermark}`,
    );
    assert(
      endOffset >= this.#startOffset,
      () => `cannot truncate to offset ${endOffset}: the log start offset is ${this.#startOffset}`,
    );
    if (endOffset >= this.endOffset) return;
    this.endOffset = endOffset;
    this.readableOffset = Math.min(this.readableOffset, endOffset);
    this.syncedOffset = Math.min(this.syncedOffset, endOffset);
    this.#epochs.truncateFromEnd(endOffset);
    this.#voterSets.truncateFromEnd(endOffset);
    this.#kraftVersions.truncateFromEnd(endOffset);
  }

  /** Resets the view to an empty log that starts at the snapshot's end offset. */
  restartAt(id: OffsetAndEpoch, state: { readonly voters: VoterSet; readonly kraftVersion: number }): void {
    this.#startOffset = id.offset;
    this.endOffset = id.offset;
    this.readableOffset = id.offset;
    this.syncedOffset = id.offset;
    this.highWatermark = Math.max(this.highWatermark, id.offset);
    this.#epochs = new EpochCache(id.epoch);
    this.#snapshots = [id];
    this.#voterSets = new History({ offset: id.offset - 1, value: state.voters });
    this.#kraftVersions = new History({ offset: id.offset - 1, value: state.kraftVersion });
  }

  /**
   * Advances the log start offset after retention. `startOffset` is the end offset of the oldest remaining snapshot.
   */
  cleanedTo(startOffset: number): void {
    this.#snapshots = this.#snapshots.filter((id) => id.offset >= startOffset);
    if (startOffset <= this.#startOffset) return;
    this.#startOffset = startOffset;
    this.#epochs.truncateFromStart(startOffset);
    this.#voterSets.truncateFromStart(startOffset);
    this.#kraftVersions.truncateFromStart(startOffset);
  }

  addSnapshot(id: OffsetAndEpoch): void {
    if (this.hasSnapshot(id)) return;
    this.#snapshots = [...this.#snapshots, id].sort((a, b) => a.offset - b.offset);
  }

  /** Validates a fetch offset and epoch. The replica can either fetch records, or must truncate or fetch a snapshot. */
  positionOf(fetch: OffsetAndEpoch): FetchPosition {
    const snapshot = this.latestSnapshot;
    if (snapshot !== undefined && this.#needsSnapshot(fetch, snapshot)) return { kind: 'snapshot', id: snapshot };
    const end = this.endOffsetFor(fetch.epoch);
    if (end.epoch !== fetch.epoch || end.offset < fetch.offset) return { kind: 'diverging', end };
    return { kind: 'valid' };
  }

  endOffsetFor(epoch: number): OffsetAndEpoch {
    return this.#epochs.endOffsetFor(epoch, this.endOffset);
  }

  /** Returns the offset to truncate to for the leader's diverging epoch. Only records known to diverge are removed. */
  truncationPoint(diverging: OffsetAndEpoch): number {
    const own = this.endOffsetFor(diverging.epoch);
    const point = own.epoch === diverging.epoch ? Math.min(own.offset, diverging.offset) : own.offset;
    return Math.min(point, this.endOffset);
  }

  #needsSnapshot(fetch: OffsetAndEpoch, snapshot: OffsetAndEpoch): boolean {
    // An empty replica fetches the snapshot even if the log still starts at 0, because it then has less to replay.
    if (fetch.offset === 0 && snapshot.offset > 0) return true;
    if (this.#startOffset === 0) return false;
    if (fetch.offset < this.#startOffset || fetch.epoch < this.#epochs.baseEpoch) return true;
    return fetch.offset === this.#startOffset && fetch.epoch !== this.#epochs.baseEpoch;
  }
}

function historyOf<T>(values: readonly At<T>[], none: T): History<T> {
  const [first, ...rest] = values;
  const history = new History(first ?? { offset: -1, value: none });
  for (const at of rest) history.append(at);
  return history;
}
