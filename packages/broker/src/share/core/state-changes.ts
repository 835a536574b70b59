/** Collects the state changes of a share-partition and turns them into writes, of which one is in flight at a time. */
import { isFinished, mergeStateBatches, type ShareState, type StateBatch } from '@tidelog/coordinator';
import { assert, must } from '@tidelog/core';
import type { RecordRange, RecordRanges } from './record-ranges.ts';

export type StateUpdate = Omit<ShareState, 'stateEpoch'>;

interface Write {
  readonly startOffset: number;
  readonly decided: StateBatch[];
  readonly acknowledged: readonly RecordRange[];
}

export class StateChanges {
  readonly #ranges: RecordRanges;
  /** The leader's own decisions, such as lock expirations. They are in effect already, and a failed write is retried. */
  #decided: StateBatch[] = [];
  #inFlight: Write | undefined;
  #hasAcknowledgements = false;
  #persistedStartOffset: number;
  #isFailing: boolean;

  /** `persistedStartOffset` is -1 if the leader has chosen the start offset and must persist it. */
  constructor(ranges: RecordRanges, persistedStartOffset: number) {
    this.#ranges = ranges;
    this.#persistedStartOffset = persistedStartOffset;
    this.#isFailing = persistedStartOffset < 0;
  }

  /** All offsets below this one are finished in the coordinator's state. */
  get persistedStartOffset(): number {
    return this.#persistedStartOffset;
  }

  /** False after a failed write, and until a new start offset has been persisted. */
  get isPersisting(): boolean {
    return !this.#isFailing;
  }

  get needsWrite(): boolean {
    return this.#isFailing || this.#hasAcknowledgements || this.#decided.length > 0;
  }

  onDecided(range: RecordRange, deliveryState: number): void {
    const batch = stateBatchOf(range, deliveryState);
    const previous = this.#decided.at(-1);
    // Joining keeps the list short while the leader skips a long run of aborted batches.
    if (previous?.lastOffset === batch.firstOffset - 1 && isFinished(previous) && isFinished(batch)) {
      this.#decided[this.#decided.length - 1] = { ...batch, firstOffset: previous.firstOffset };
    } else this.#decided.push(batch);
  }

  onAcknowledged(): void {
    this.#hasAcknowledgements = true;
  }

  /** Returns the next write. It contains all acknowledging ranges, and its start offset assumes that it succeeds. */
  beginWrite(): StateUpdate {
    assert(this.#inFlight === undefined, 'a share-partition has one state write in flight');
    const acknowledged = this.#ranges.acknowledging.toArray();
    const batches = acknowledged.map((range) => stateBatchOf(range, range.outcome));
    let startOffset = this.#ranges.nextOffset();
    for (const batch of batches) {
      if (batch.firstOffset !== startOffset || !isFinished(batch)) break;
      startOffset = this.#ranges.nextOffset(batch.lastOffset + 1);
    }
    const decided = mergeStateBatches([], this.#decided, 0);
    this.#inFlight = { startOffset, decided, acknowledged };
    this.#decided = [];
    this.#hasAcknowledgements = false;
    return { startOffset, stateBatches: mergeStateBatches(decided, batches, startOffset) };
  }

  /** Returns the acknowledging ranges that the write contained. */
  endWrite({ isPersisted }: { readonly isPersisted: boolean }): readonly RecordRange[] {
    const { startOffset, decided, acknowledged } = must(this.#inFlight, 'a state write in flight');
    this.#inFlight = undefined;
    this.#isFailing = !isPersisted;
    if (isPersisted) this.#persistedStartOffset = startOffset;
    else this.#decided = decided.concat(this.#decided);
    return acknowledged;
  }
}

function stateBatchOf({ firstOffset, lastOffset, deliveryCount }: RecordRange, deliveryState: number): StateBatch {
  return { firstOffset, lastOffset, deliveryState, deliveryCount };
}
