/** Reads an inactive segment for its upload to remote storage. */
import { Chunks } from '@tidelog/base';
import { emptyBatches } from '../../core/recovery/loss.ts';
import { isValidSnapshot } from '../../core/producers/producer-snapshot.ts';
import type { AbortedEntry } from '../../core/producers/transaction-index.ts';
import { BatchScan } from '../../segment/batch-scan.ts';
import { isMissing, type Segment } from '../../segment/segment.ts';
import { verifiedPositionBefore } from '../../segment/verified-position.ts';
import { corruptionAt } from '../../shared/log-offline-error.ts';
import type { LogView } from '../log-checkpoint.ts';
import type { LogState } from '../log-state.ts';
import { encodeSnapshot, readProducers, snapshotPath } from '../producer-files.ts';

const chunkBytes = 1024 * 1024;

/** Truncation, retention or compaction has changed a segment while it was being read. */
export class SegmentChangedError extends Error {
  override readonly name = 'SegmentChangedError';
}

export interface SealedRange {
  /** The first offset to upload. It can be inside the segment, because replicas roll at different offsets. */
  readonly baseOffset: number;
  readonly nextOffset: number;
  /** Resolves when the producer snapshots that the log has started to write are complete. */
  readonly snapshotsSaved: Promise<void>;
}

/** The methods throw DiskError, LogOfflineError if the segment is corrupt, or SegmentChangedError. */
export class SealedSegment {
  readonly baseOffset: number;
  readonly nextOffset: number;
  /** The size of the whole segment. */
  readonly sizeInBytes: number;
  /** The time of the segment's last write. */
  readonly modifiedAt: number;
  readonly #state: LogState;
  readonly #segment: Segment;
  readonly #view: LogView;
  readonly #endsInside: boolean;
  readonly #snapshotsSaved: Promise<void>;

  constructor(state: LogState, segment: Segment, range: SealedRange) {
    this.baseOffset = range.baseOffset;
    this.nextOffset = range.nextOffset;
    this.sizeInBytes = segment.writtenBytes;
    this.modifiedAt = segment.modifiedAt;
    this.#endsInside = state.segments.floor(range.nextOffset) === segment;
    this.#state = state;
    this.#segment = segment;
    this.#view = state.view(segment);
    this.#snapshotsSaved = range.snapshotsSaved;
  }

  /**
   * Yields the batches that end at or after `baseOffset`, in chunks of whole batches of about 1 MiB. With
   * `reusesBuffer`, each chunk overwrites the previous one, which saves garbage collections. With `rechecks`, CRCs
   * that were valid before are verified again.
   */
  async *batches({
    reusesBuffer = false,
    rechecks = false,
  }: { readonly reusesBuffer?: boolean; readonly rechecks?: boolean } = {}): AsyncGenerator<Chunks> {
    const segment = this.#segment;
    // The offsets before the segment were removed.
    const to = Math.min(this.nextOffset, segment.baseOffset);
    yield* emptyBatches({ from: this.baseOffset, to }, this.#state.epochs.epochAt(to - 1));
    if (to === this.nextOffset) return;
    let position = await this.#whileUnchanged(() => verifiedPositionBefore(segment, this.baseOffset));
    const reused = reusesBuffer ? Buffer.allocUnsafe(Math.min(chunkBytes, this.sizeInBytes)) : undefined;
    let length = chunkBytes;
    while (position < this.sizeInBytes) {
      const from = position;
      const wanted = Math.min(length, this.sizeInBytes - from);
      const into = wanted <= chunkBytes ? reused : undefined;
      const bytes = await this.#whileUnchanged(() => segment.read(from, wanted, into));
      const isChecked = !rechecks && segment.checked.has(from, from + bytes.length);
      const scan = new BatchScan(bytes);
      let start = 0;
      for (; scan.readHeader() && scan.isComplete; scan.skip()) {
        if (!isChecked && !scan.hasValidCrc) throw this.#corruption(from + scan.at, 'a batch has an invalid CRC');
        if (scan.baseOffset >= this.nextOffset && this.#endsInside) {
          if (scan.at > start) yield Chunks.of(bytes.subarray(start, scan.at));
          return;
        }
        if (scan.lastOffset < this.baseOffset) start = scan.at + scan.sizeInBytes;
      }
      const needsLongerRead = scan.readHeader() && scan.sizeInBytes > length;
      if (scan.at === 0 && !needsLongerRead) throw this.#corruption(from, 'no complete batch found');
      length = needsLongerRead ? scan.sizeInBytes : chunkBytes;
      position += scan.at;
      if (scan.at > start) yield Chunks.of(bytes.subarray(start, scan.at));
    }
  }

  /** Returns every aborted transaction that overlaps the segment. */
  abortedTransactions(): AbortedEntry[] {
    this.#checkUnchanged();
    return this.#state.abortedIn({ from: this.baseOffset, to: this.nextOffset });
  }

  /** Returns the producer snapshot at `nextOffset`. It is rebuilt from the log if its file is missing or corrupt. */
  async producerSnapshot(): Promise<Buffer> {
    await this.#snapshotsSaved;
    const state = this.#state;
    return this.#whileUnchanged(async () => {
      const saved = await this.#savedSnapshot();
      if (saved !== undefined && isValidSnapshot(saved)) return saved;
      return encodeSnapshot(state, (await readProducers(state, this.nextOffset)).entries());
    });
  }

  async #savedSnapshot(): Promise<Buffer | undefined> {
    const state = this.#state;
    const path = snapshotPath(state, this.nextOffset);
    try {
      return await state.files.run(() => state.context.world.disk.readFileAsync(path));
    } catch (error) {
      if (isMissing(error)) return undefined;
      throw error;
    }
  }

  async #whileUnchanged<T>(read: () => Promise<T>): Promise<T> {
    this.#checkUnchanged();
    try {
      const result = await read();
      this.#checkUnchanged();
      return result;
    } catch (error) {
      if (isMissing(error)) this.#checkUnchanged();
      throw error;
    }
  }

  #checkUnchanged(): void {
    if (!this.#view.isStale) return;
    throw new SegmentChangedError(
      `segment ${this.#segment.baseOffset} of ${this.#state.name} changed during its upload`,
    );
  }

  #corruption(position: number, problem: string): Error {
    const error = corruptionAt(this.#segment.path, position, problem);
    this.#state.status.reportCorruption(error);
    return error;
  }
}
