/** The progress of one partition, as the journal stores it. */
import type { TopicPartition, Uuid } from '@tidelog/base';

export interface TopicIdPartition extends TopicPartition {
  readonly topicId: Uuid;
}

/** The record numbers are ordered: `start <= base <= copied <= planned`. `MirroredPartition` explains them. */
export interface Checkpoint {
  readonly state: 'copying' | 'truncated' | 'cut-over';
  readonly targetPartition: number;
  /** How often the partition has changed its direction. A rollback has an odd generation. */
  readonly generation: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The first number of this generation. */
  readonly start: number;
  /** The number that has sequence number 0 in this producer epoch. */
  readonly base: number;
  /** The target has committed all lower numbers. */
  readonly copied: number;
  /** All lower numbers are in the offset map, and may have been sent. */
  readonly planned: number;
  /** The lowest target offset at which a planned record that is not yet `copied` can be. */
  readonly searchFrom: number;
  /** The source offset after the planned records. */
  readonly nextOffset: number;
  /** The leader epoch of the source batch before `nextOffset`, or -1. */
  readonly lastEpoch: number;
  /** The count of offsets that the source deleted before they were copied. */
  readonly lost: number;
  /** Present if each record keeps its offset. All source offsets then have a number, which equals the offset. */
  readonly gaps?: {
    /** The source had deleted the lower offsets when the copy began, so they are a gap on the target. */
    readonly firstOffset: number;
    /** The lower offsets precede the copy, or `lost` already counts those that were not copied. */
    readonly countedUntil: number;
  };
}

interface NewCopy {
  readonly targetPartition: number;
  readonly producerId: number;
  readonly sourceStart: number;
  readonly targetEnd: number;
  readonly keepsOffsets?: boolean;
}

/** Returns the checkpoint of a new copy. After a cutover in the opposite direction, it continues where that ended. */
export function firstCheckpoint(copy: NewCopy, reverse: Checkpoint | undefined): Checkpoint {
  const start = reverse?.nextOffset ?? 0;
  const checkpoint: Checkpoint = {
    state: 'copying',
    targetPartition: copy.targetPartition,
    generation: reverse === undefined ? 0 : reverse.generation + 1,
    producerId: copy.producerId,
    producerEpoch: 0,
    start,
    base: start,
    copied: start,
    planned: start,
    searchFrom: copy.targetEnd,
    nextOffset: reverse?.planned ?? copy.sourceStart,
    lastEpoch: -1,
    lost: 0,
  };
  if (copy.keepsOffsets !== true) return checkpoint;
  const firstOffset = reverse === undefined ? copy.sourceStart : 0;
  return { ...checkpoint, nextOffset: start, gaps: { firstOffset, countedUntil: firstOffset } };
}
