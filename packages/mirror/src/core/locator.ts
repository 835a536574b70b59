/**
 * Finds how many of a partition's planned records the target has, after a start, a failure or a leader change. A
 * locator only reads the checkpoint; `MirroredPartition` validates and applies the result.
 */
import { sumOf } from '@tidelog/base';
import type { BatchHeader } from '@tidelog/protocol';
import type { Checkpoint } from './checkpoint.ts';

export type ProducerState = Pick<BatchHeader, 'producerId' | 'producerEpoch' | 'lastSequence'>;
export type Found = Pick<Checkpoint, 'copied' | 'searchFrom'> & { kind: 'located' | 'searching' | 'abandoned' };
export type Location = Found | { kind: 'foreign-write' };
type Unknown = { kind: 'unknown'; readFrom: number };

/** `end` is the target's high watermark. A request with an unknown outcome may have had numbers below `unconfirmed`. */
type TargetEnd = { end: number; unconfirmed: number; producers: readonly ProducerState[] };
type TargetBatches = { end: number; unconfirmed: number; batches: readonly BatchHeader[] };

export interface Locator {
  /** If the result is `unknown`, the caller reads the target's log and passes its batches to `fromBatches`. */
  fromEnd(checkpoint: Checkpoint, target: TargetEnd): Location | Unknown;
  fromBatches(checkpoint: Checkpoint, target: TargetBatches): Location;
  onLocated?(): void;
}

const sequenceCount = 2 ** 31;
const maxSearchBytes = 16 * 1024 * 1024;

/** In a migration, the mirror is the only writer, so a record's number is its target offset. */
export class MigrationLocator implements Locator {
  fromEnd({ copied, planned }: Checkpoint, { end }: TargetEnd): Location | Unknown {
    if (end > planned) return { kind: 'foreign-write' };
    // The last batch shows whether the unacknowledged records are the mirror's.
    if (end > copied) return { kind: 'unknown', readFrom: end - 1 };
    return { kind: 'located', copied: end, searchFrom: end };
  }

  fromBatches(checkpoint: Checkpoint, { end, batches }: TargetBatches): Location {
    const last = batches.at(-1);
    if (last !== undefined) {
      const isInPlace = isOwn(checkpoint, last) && numberAfter(checkpoint, last) === last.nextOffset;
      if (!isInPlace) return { kind: 'foreign-write' };
    }
    return { kind: 'located', copied: end, searchFrom: end };
  }
}

/** In a merge, other producers write to the target too, so only the mirror's sequence numbers locate the copy. */
export class MergeLocator implements Locator {
  /** The bytes that the search has read since it last found a batch of its own. */
  #searchedBytes = 0;

  fromEnd(checkpoint: Checkpoint, { end, unconfirmed, producers }: TargetEnd): Location | Unknown {
    const { copied, searchFrom } = checkpoint;
    const own = producers.find((producer) => isOwn(checkpoint, producer));
    if (own !== undefined) {
      return { kind: 'located', copied: numberAfter(checkpoint, own), searchFrom: Math.min(searchFrom, end) };
    }
    // The target may have expired the producer, so only its log shows whether the unconfirmed records have arrived.
    if (copied < unconfirmed && searchFrom < end) return { kind: 'unknown', readFrom: searchFrom };
    return { kind: 'located', copied, searchFrom: end };
  }

  fromBatches(checkpoint: Checkpoint, { end, unconfirmed, batches }: TargetBatches): Location {
    let { copied } = checkpoint;
    const own = batches.findLast((batch) => isOwn(checkpoint, batch));
    if (own === undefined) {
      this.#searchedBytes += sumOf(batches, (batch) => batch.sizeInBytes);
    } else {
      this.#searchedBytes = 0;
      copied = Math.max(copied, numberAfter(checkpoint, own));
    }

    const searchedTo = batches.at(-1)?.nextOffset ?? end;
    if (searchedTo >= end || copied >= unconfirmed) return { kind: 'located', copied, searchFrom: end };
    if (this.#searchedBytes >= maxSearchBytes) return { kind: 'abandoned', copied, searchFrom: end };
    return { kind: 'searching', copied, searchFrom: searchedTo };
  }

  onLocated(): void {
    this.#searchedBytes = 0;
  }
}

function isOwn(own: Checkpoint, { producerId, producerEpoch, lastSequence }: ProducerState): boolean {
  return producerId === own.producerId && producerEpoch === own.producerEpoch && lastSequence >= 0;
}

/** Sequence numbers wrap around, so this returns the highest matching number that was planned. */
function numberAfter(checkpoint: Checkpoint, { lastSequence }: ProducerState): number {
  const distance = sequenceOf(checkpoint, checkpoint.planned) - (lastSequence + 1);
  return checkpoint.planned - ((distance + sequenceCount) % sequenceCount);
}

export function sequenceOf({ base }: Checkpoint, number: number): number {
  return (number - base) % sequenceCount;
}
