/**
 * The unfinished records of a share-partition, as ranges of offsets indexed by state and by deadline. An offset that is
 * in no range is finished, so memory use depends only on the unfinished records.
 */
import { DeliveryState } from '@tidelog/coordinator';
import { DeadlineQueue, type DeadlineEntry, type Millis } from '@tidelog/base';
import { RangeList, type OffsetRange } from './range-list.ts';

/**
 * - `unread`: this leader has not read the records yet. The last range of this state has no end.
 * - `available`: a member can acquire the records.
 * - `backingOff`: a delivery has failed, and the records wait for the next one.
 * - `acquired`: a member holds the lock.
 * - `acknowledging`: the member has acknowledged the records, and the result is being persisted.
 * - `archiving`: the records must be written to the dead-letter topic.
 */
const rangeStates = ['unread', 'available', 'backingOff', 'acquired', 'acknowledging', 'archiving'] as const;
export type RangeState = (typeof rangeStates)[number];

/** The last offset of the unread range at the end of the log. */
export const maxOffset = Number.MAX_SAFE_INTEGER - 1;

export interface RecordRange extends OffsetRange {
  readonly deliveryCount: number;
  /** The number of adjacent records that the latest delivery contained. */
  readonly deliverySize: number;
  /** The holder of the lock, while the range is acquired or acknowledging. */
  readonly memberId: string;
  /**
   * The time at which the lock, the delay or the backoff ends. Locks use the monotonic clock, delays use the wall
   * clock, and backoffs use a wall clock that never moves backward.
   */
  readonly deadline: Millis;
  /** The `DeliveryState` that an acknowledging range gets once it is persisted. */
  readonly outcome: number;
}

/** Returns a range that this leader has not delivered yet. */
export function newRange(firstOffset: number, lastOffset: number, deliveryCount = 0): RecordRange {
  const deliverySize = lastOffset - firstOffset + 1;
  const outcome = DeliveryState.AVAILABLE;
  return { firstOffset, lastOffset, deliveryCount, deliverySize, memberId: '', deadline: 0, outcome };
}

/**
 * Returns a copy of the range with some fields replaced. Unlike object spread, it gives all ranges the same V8 hidden
 * class.
 */
export function changed(range: RecordRange, changes: Partial<RecordRange>): RecordRange {
  return {
    firstOffset: changes.firstOffset ?? range.firstOffset,
    lastOffset: changes.lastOffset ?? range.lastOffset,
    deliveryCount: changes.deliveryCount ?? range.deliveryCount,
    deliverySize: changes.deliverySize ?? range.deliverySize,
    memberId: changes.memberId ?? range.memberId,
    deadline: changes.deadline ?? range.deadline,
    outcome: changes.outcome ?? range.outcome,
  };
}

/** The ranges of one state. */
export class RangeSet {
  readonly #list = new RangeList<RecordRange>();

  /** The number of offsets. */
  get count(): number {
    return this.#list.offsets;
  }

  /** Returns the first range that ends at or after the offset. */
  ceiling(offset: number): RecordRange | undefined {
    return this.#list.ceiling(offset);
  }

  /** Returns the lowest offset in the set that is at least `from`, or Infinity. */
  nextOffset(from = 0): number {
    return Math.max(from, this.ceiling(from)?.firstOffset ?? Infinity);
  }

  add(range: RecordRange): void {
    this.#list.add(range);
  }

  remove(range: RecordRange): void {
    this.#list.remove(range);
  }

  /** Removes the offsets between the inclusive bounds and returns them. A range that crosses a bound is split. */
  take(firstOffset: number, lastOffset: number): RecordRange[] {
    const taken: RecordRange[] = [];
    for (let from = firstOffset; from <= lastOffset;) {
      const range = this.ceiling(from);
      if (range === undefined || range.firstOffset > lastOffset) break;
      this.remove(range);
      if (range.firstOffset < from) this.add(changed(range, { lastOffset: from - 1 }));
      if (range.lastOffset > lastOffset) this.add(changed(range, { firstOffset: lastOffset + 1 }));
      const part = {
        firstOffset: Math.max(from, range.firstOffset),
        lastOffset: Math.min(lastOffset, range.lastOffset),
      };
      taken.push(changed(range, part));
      from = part.lastOffset + 1;
    }
    return taken;
  }

  toArray(): RecordRange[] {
    return this.#list.toArray();
  }
}

/** The ranges of a state that ends at their deadline. */
class TimedRangeSet extends RangeSet {
  readonly #queue = new DeadlineQueue<RecordRange>();
  readonly #entries = new Map<RecordRange, DeadlineEntry<RecordRange>>();

  /** The earliest deadline, or Infinity. */
  get nextDeadline(): Millis {
    return this.#queue.nextDeadline();
  }

  override add(range: RecordRange): void {
    super.add(range);
    this.#entries.set(range, this.#queue.add(range, range.deadline));
  }

  override remove(range: RecordRange): void {
    super.remove(range);
    this.#queue.remove(this.#entries.get(range) as DeadlineEntry<RecordRange>);
    this.#entries.delete(range);
  }

  /** Removes and returns the range with the earliest deadline, if that deadline is at or before `now`. */
  takeDue(now: Millis): RecordRange | undefined {
    const range = this.#queue.popDue(now);
    if (range !== undefined) this.remove(range);
    return range;
  }
}

export class RecordRanges implements Record<RangeState, RangeSet> {
  readonly unread = new RangeSet();
  readonly available = new RangeSet();
  readonly backingOff = new TimedRangeSet();
  readonly acquired = new TimedRangeSet();
  readonly acknowledging = new RangeSet();
  readonly archiving = new RangeSet();

  get waitingCount(): number {
    return this.backingOff.count;
  }

  /** Returns the lowest unfinished offset that is at least `from`. */
  nextOffset(from = 0): number {
    let offset = maxOffset;
    for (const state of rangeStates) offset = Math.min(offset, this[state].nextOffset(from));
    return offset;
  }
}
