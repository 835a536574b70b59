import type { Uuid } from '@tidelog/core';
import type { FreeSpaceLevel } from '../core/free-space.ts';
import type { LogConfig } from '../core/log-config.ts';
import type { EpochEndOffset, ProducerState, SegmentInfo } from '../core/outcomes.ts';
import type { LogOfflineError } from '../shared/log-offline-error.ts';
import type { LogState } from './log-state.ts';

export class LogFacts {
  readonly topic: string;
  readonly partition: number;
  readonly directoryId: Uuid;
  readonly #state: LogState;

  constructor(state: LogState) {
    this.#state = state;
    this.topic = state.identity.topic;
    this.partition = state.identity.partition;
    this.directoryId = state.directory.directoryId;
  }

  get topicId(): Uuid {
    return this.#state.identity.topicId;
  }

  /** The free space level of the log's disk. */
  get freeSpace(): FreeSpaceLevel {
    return this.#state.directory.freeSpace.level;
  }

  get config(): LogConfig {
    return this.#state.config;
  }

  get logStartOffset(): number {
    return this.#state.offsets.start;
  }

  /** The offset after the last written record. Records below it are readable. */
  get logEndOffset(): number {
    return this.#state.offsets.end;
  }

  /** The offset of the next append. It includes accepted appends that are not written yet. */
  get nextOffset(): number {
    return this.#state.offsets.next;
  }

  get highWatermark(): number {
    return this.#state.offsets.highWatermark;
  }

  /** The upper bound for read_committed consumers. It never exceeds the high watermark. */
  get lastStableOffset(): number {
    return lastStableOffsetOf(this.#state);
  }

  /** All records below this offset are synced to disk. */
  get recoveryPoint(): number {
    return this.#state.offsets.recoveryPoint;
  }

  get sizeInBytes(): number {
    return this.#state.sizeInBytes;
  }

  get segmentCount(): number {
    return this.#state.segments.length;
  }

  /** The latest leader epoch, or -1 if the log has none. */
  get latestEpoch(): number {
    return this.#state.epochs.latest;
  }

  get earliestEpoch(): number {
    return this.#state.epochs.earliest;
  }

  get offline(): LogOfflineError | undefined {
    return this.#state.offline;
  }

  /** The last corruption found in the log's files, if any. The rest of the log remains readable. */
  get corruption(): LogOfflineError | undefined {
    return this.#state.corruption;
  }

  /** The log's directory. */
  get path(): string {
    return this.#state.path;
  }

  endOffsetForEpoch(epoch: number): EpochEndOffset {
    return this.#state.epochs.endOffsetFor(epoch, this.#state.offsets.end);
  }

  /** Returns the leader epoch of an offset, or -1 if it is unknown. */
  epochAt(offset: number): number {
    return this.#state.epochs.epochAt(offset);
  }

  activeProducers(): ProducerState[] {
    return this.#state.producers.describe();
  }

  /** The number of producers in the producer state. */
  get producerCount(): number {
    return this.#state.producers.size;
  }

  /** The producer whose open transaction limits the last stable offset, and the time of its last write. */
  get oldestOpenTransaction(): Pick<ProducerState, 'producerId' | 'lastTimestamp'> | undefined {
    return this.#state.producers.oldestOpen;
  }

  segments(): SegmentInfo[] {
    const { segments, active } = this.#state;
    return segments.map((segment) => ({
      baseOffset: segment.baseOffset,
      sizeInBytes: segment.writtenBytes,
      path: segment.path,
      largestTimestamp: segment.maxTimestamp,
      active: segment === active,
    }));
  }
}

export function lastStableOffsetOf({ producers, offsets }: LogState): number {
  const unstable = producers.firstUnstableOffset;
  const { start, highWatermark } = offsets;
  return unstable === undefined ? highWatermark : Math.max(start, Math.min(unstable, highWatermark));
}
