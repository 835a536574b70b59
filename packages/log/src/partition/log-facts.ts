/** What can be asked of a log without changing it: where it begins and ends, how far it is replicated and durable. */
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

  /** On the disk that it is on. */
  get freeSpace(): FreeSpaceLevel {
    return this.#state.directory.freeSpace.level;
  }

  get config(): LogConfig {
    return this.#state.config;
  }

  get logStartOffset(): number {
    return this.#state.offsets.start;
  }

  /** The end of what is written and readable. */
  get logEndOffset(): number {
    return this.#state.offsets.end;
  }

  /** Where the next append goes: accepted appends that wait to be written included. */
  get nextOffset(): number {
    return this.#state.offsets.next;
  }

  get highWatermark(): number {
    return this.#state.offsets.highWatermark;
  }

  /** How far a reader of committed transactions may read; never above the high watermark. */
  get lastStableOffset(): number {
    return lastStableOffsetOf(this.#state);
  }

  /** Everything below is on stable storage. */
  get recoveryPoint(): number {
    return this.#state.offsets.recoveryPoint;
  }

  get sizeInBytes(): number {
    return this.#state.sizeInBytes;
  }

  get segmentCount(): number {
    return this.#state.segments.length;
  }

  /** -1 when the log knows no epoch. */
  get latestEpoch(): number {
    return this.#state.epochs.latest;
  }

  get earliestEpoch(): number {
    return this.#state.epochs.earliest;
  }

  get offline(): LogOfflineError | undefined {
    return this.#state.offline;
  }

  /** What is wrong with a file of it, when something is: the rest can be read. */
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

  /** The leader epoch that holds an offset; -1 when unknown. */
  epochAt(offset: number): number {
    return this.#state.epochs.epochAt(offset);
  }

  activeProducers(): ProducerState[] {
    return this.#state.producers.describe();
  }

  /** How many producers it remembers. */
  get producerCount(): number {
    return this.#state.producers.size;
  }

  /** Whose open transaction holds back the last stable offset, and when that producer has last written here. */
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
