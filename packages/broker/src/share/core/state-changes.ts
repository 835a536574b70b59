/** Collects the state changes of a share-partition and turns them into writes, of which one is in flight at a time. */
import { isFinished, mergeStateBatches, type ShareState, type StateBatch } from '@tidelog/coordinator';
import { assert, must } from '@tidelog/base';
import type { RecordRange, RecordRanges } from './record-ranges.ts';

export type StateUpdate = Omit<ShareState, 'stateEpoch'>;

interface Write {
  readonly update: StateUpdate;
  readonly decided: StateBatch[];
  readonly acknowledged: readonly RecordRange[];
}

export class StateChanges {
  readonly #ranges: RecordRanges;
  /** The leader's decisions, such as lock expirations. They are in effect already, so a failed write is retried. */
  #decided: StateBatch[] = [];
  #inFlight: Write | undefined;
  #hasAcknowledgements = false;
  #persistedStartOffset: number;
  /** The offset after the last record whose state is known to be persisted in the share coordinator. */
  #persistedEndOffset: number;
  /** The highest start offset of any write, including those with an unknown result. */
  #sentStartOffset: number;
  #isFailing: boolean;

  /** `persisted.startOffset` is -1 if the leader has chosen the start offset and has yet to persist it. */
  constructor(ranges: RecordRanges, persisted: StateUpdate) {
    this.#ranges = ranges;
    this.#persistedStartOffset = persisted.startOffset;
    this.#persistedEndOffset = endOffsetOf(persisted);
    this.#sentStartOffset = persisted.startOffset;
    this.#isFailing = persisted.startOffset < 0;
  }

  /** All offsets below this one are finished in the coordinator's state. */
  get persistedStartOffset(): number {
    return this.#persistedStartOffset;
  }

  /**
   * False from a failed write until the next successful one, and until a start offset that the leader chose is
   * persisted.
   */
  get isPersisting(): boolean {
    return !this.#isFailing;
  }

  get needsWrite(): boolean {
    return this.#isFailing || this.#hasAcknowledgements || this.#decided.length > 0;
  }

  /**
   * Returns true if the coordinator's state can be the result of this leader's writes. The state epoch alone does not
   * show that, because a group that was deleted and recreated can have the same epoch again.
   */
  explains(state: StateUpdate): boolean {
    const { startOffset } = state;
    const hasOwnStart = startOffset >= this.#persistedStartOffset && startOffset <= this.#sentStartOffset;
    return hasOwnStart && endOffsetOf(state) >= this.#persistedEndOffset;
  }

  onDecided(range: RecordRange, deliveryState: number): void {
    const batch = stateBatchOf(range, deliveryState);
    const previous = this.#decided.at(-1);
    // Merge adjacent finished ranges, so that the list stays short while the leader skips many aborted batches.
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
    const update = { startOffset, stateBatches: mergeStateBatches(decided, batches, startOffset) };
    this.#inFlight = { update, decided, acknowledged };
    this.#sentStartOffset = Math.max(this.#sentStartOffset, startOffset);
    this.#decided = [];
    this.#hasAcknowledgements = false;
    return update;
  }

  /** Returns the acknowledging ranges that the write contained. */
  endWrite({ isPersisted }: { readonly isPersisted: boolean }): readonly RecordRange[] {
    const { update, decided, acknowledged } = must(this.#inFlight, 'a state write in flight');
    this.#inFlight = undefined;
    this.#isFailing = !isPersisted;
    if (isPersisted) {
      this.#persistedStartOffset = update.startOffset;
      this.#persistedEndOffset = Math.max(this.#persistedEndOffset, endOffsetOf(update));
    } else this.#decided = decided.concat(this.#decided);
    return acknowledged;
  }
}

/** Returns the offset after the last one that the state describes. */
export function endOffsetOf({ startOffset, stateBatches }: StateUpdate): number {
  const last = stateBatches.at(-1);
  return last === undefined ? startOffset : Math.max(startOffset, last.lastOffset + 1);
}

function stateBatchOf({ firstOffset, lastOffset, deliveryCount }: RecordRange, deliveryState: number): StateBatch {
  return { firstOffset, lastOffset, deliveryState, deliveryCount };
}
