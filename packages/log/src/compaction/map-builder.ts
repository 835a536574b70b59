/**
 * The first pass of a cleaning: reads the dirty section and records the last offset of every key. It ignores
 * transaction markers and the records of aborted transactions.
 */
import { Chunks } from '@tidelog/base';
import { readMarker } from '../core/admission.ts';
import type { CleaningPlan } from '../core/compaction/candidates.ts';
import { CleanedTransactions } from '../core/compaction/cleaned-transactions.ts';
import { hashKeyBytes } from '../core/compaction/key-hash.ts';
import { KeyCollector, KeyMap } from '../core/compaction/key-map.ts';
import type { AbortedEntry } from '../core/producers/transaction-index.ts';
import type { Segment } from '../segment/segment.ts';
import { verifiedPositionBefore } from '../segment/verified-position.ts';
import { maxUnslicedBytes, payloadOf } from './batch-payload.ts';
import type { CleaningRun } from './cleaning-run.ts';
import { readBatches, type SourceBatch } from './source-reader.ts';

/** The number of records to process before the cleaner checks whether it must yield to the event loop. */
export const recordsPerStep = 512;

export class MapBuilder {
  readonly #run: CleaningRun;
  readonly #plan: CleaningPlan;
  readonly #segments: readonly Segment[];
  readonly #map: KeyMap;
  readonly #transactions: CleanedTransactions;
  readonly #lastOffsets = new Map<number, number>();

  constructor(run: CleaningRun, { plan, segments, aborted }: MapSource) {
    const { config, state } = run;
    this.#run = run;
    this.#plan = plan;
    this.#segments = segments;
    this.#transactions = new CleanedTransactions(aborted);
    this.#transactions.restartAt(plan.firstDirtyOffset);
    this.#map = new KeyMap({
      baseOffset: plan.firstDirtyOffset,
      expectedKeys: plan.firstUncleanableOffset - plan.firstDirtyOffset,
      bufferBytes: config.dedupeBufferBytes,
      loadFactor: config.loadFactor,
      hashKey: state.context.world.random.bytes(hashKeyBytes),
    });
  }

  /** By producer ID, the offset of the last data record that `build` has read in the cleanable range. */
  get lastOffsetsOfProducers(): ReadonlyMap<number, number> {
    return this.#lastOffsets;
  }

  async build(): Promise<KeyMap> {
    const { firstDirtyOffset, firstUncleanableOffset } = this.#plan;
    if (firstDirtyOffset === firstUncleanableOffset) return this.#map;
    const dirty = this.#segments.slice(this.#firstDirty());
    for (const segment of dirty) {
      const isComplete = await this.#run.unlessDeleted([segment], () => this.#read(segment));
      if (isComplete === 'deleted') this.#transactions.restartAt(this.#run.state.segments.first.baseOffset);
      else if (!isComplete) return this.#map;
    }
    this.#map.latestOffset = firstUncleanableOffset - 1;
    return this.#map;
  }

  /** Adds the dirty keys of a segment to the map. Returns false if the map is full. */
  async #read(segment: Segment): Promise<boolean> {
    const { firstDirtyOffset } = this.#plan;
    const from = segment.baseOffset < firstDirtyOffset ? await verifiedPositionBefore(segment, firstDirtyOffset) : 0;
    const onBatch = (batch: SourceBatch): boolean | Promise<boolean> => this.#onBatch(batch);
    return readBatches(segment, { ...this.#run.reader([segment]), from, onBatch });
  }

  /** Returns the index of the segment that contains the first dirty offset. */
  #firstDirty(): number {
    const { firstDirtyOffset } = this.#plan;
    const next = this.#segments.findIndex(({ baseOffset }) => baseOffset > firstDirtyOffset);
    return Math.max(0, (next < 0 ? this.#segments.length : next) - 1);
  }

  /** Adds the keys of one batch to the map. Returns false if the map is full. */
  #onBatch({ header, bytes }: SourceBatch): boolean | Promise<boolean> {
    if (header.isControl) {
      if (header.isTransactional) this.#transactions.onMarker(header, readMarker(Chunks.of(bytes), 0, header)?.type);
      return this.#onSeen(header.lastOffset);
    }
    if (header.lastOffset < this.#plan.firstUncleanableOffset && this.#run.state.producers.has(header.producerId))
      this.#lastOffsets.set(header.producerId, header.lastOffset);
    const isAborted = this.#transactions.onData(header);
    if (isAborted || header.recordCount === 0 || header.lastOffset < this.#plan.firstDirtyOffset) {
      return this.#onSeen(header.lastOffset);
    }
    const payload = payloadOf({ header, bytes }, this.#run);
    if (!Buffer.isBuffer(payload) || payload.length > maxUnslicedBytes(this.#run.config)) {
      return this.#collectSlowly({ header, bytes }, payload);
    }
    return this.#collectorOf(header, payload).run(Infinity) === 'done' && this.#onSeen(header.lastOffset);
  }

  async #collectSlowly({ header }: SourceBatch, payload: Buffer | Promise<Buffer>): Promise<boolean> {
    const collector = this.#collectorOf(header, await payload);
    for (;;) {
      const collected = collector.run(recordsPerStep);
      if (collected === 'full') return false;
      if (collected === 'done') return this.#onSeen(header.lastOffset);
      if (this.#run.scheduler.mustYield) await this.#run.pause(this.#segments.slice(-1));
    }
  }

  #collectorOf(header: SourceBatch['header'], payload: Buffer): KeyCollector {
    const { firstDirtyOffset: from, firstUncleanableOffset: to } = this.#plan;
    return new KeyCollector({ payload, header }, this.#map, { from, to });
  }

  #onSeen(lastOffset: number): true {
    this.#map.latestOffset = Math.max(this.#map.latestOffset, lastOffset);
    return true;
  }
}

export interface MapSource {
  readonly plan: CleaningPlan;
  readonly segments: readonly Segment[];
  readonly aborted: readonly AbortedEntry[];
}
