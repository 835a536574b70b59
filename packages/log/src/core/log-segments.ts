/** The segment list of a log. It does no I/O: callers create and delete the segments' files. */
import { assert, must } from '@tidelog/base';

/** The properties of a segment that the list needs. */
export interface ListedSegment {
  readonly baseOffset: number;
}

/**
 * Owns the segments of one log, like Kafka's LogSegments. Each segment covers the offsets from its base offset to the
 * next segment's base offset, and the last one is the active segment. Every change asserts that:
 *
 * - The list is not empty once it is loaded.
 * - Base offsets strictly increase.
 * - A roll starts the new segment exactly where the previous one ends. Recovery treats any gap as missing data.
 * - Compaction replaces only adjacent inactive segments, and preserves the offset range that they cover.
 */
export class LogSegments<S extends ListedSegment> {
  #all: readonly S[] = [];
  #active: S | undefined;

  /**
   * The segments in offset order. Every change creates a new array, so a caller can keep using the array across an
   * `await`, and can compare it with the current one to detect a change.
   */
  get all(): readonly S[] {
    return this.#all;
  }

  get first(): S {
    return must(this.#all[0], 'the log segments are not loaded');
  }

  /** The last segment, which receives appends. */
  get active(): S {
    return must(this.#active, 'the log segments are not loaded');
  }

  /** Returns the index of the last segment that starts at or before the offset, or 0 if all start after it. */
  floorIndex(offset: number): number {
    const all = this.#all;
    let low = 0;
    let high = all.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if ((all[middle]?.baseOffset ?? Infinity) <= offset) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** Returns the segment that covers the offset, or the first segment if all start after it. */
  floor(offset: number): S {
    return must(this.#all[this.floorIndex(offset)], 'the log segments are not loaded');
  }

  /** Returns false if the segment was deleted or replaced, even by a segment with the same base offset. */
  contains(segment: S): boolean {
    return this.#all[this.floorIndex(segment.baseOffset)] === segment;
  }

  /** Returns true if the segments are in the list, adjacent and in order. */
  containsRun(segments: readonly S[]): boolean {
    const [first] = segments;
    if (first === undefined) return false;
    const start = this.floorIndex(first.baseOffset);
    return segments.every((segment, index) => this.#all[start + index] === segment);
  }

  /** Sets the initial segments when the log is opened or created. */
  load(segments: readonly S[]): void {
    assert(this.#all.length === 0, 'the log segments are already loaded');
    this.#set([...segments]);
  }

  /** Adds a new active segment. `nextOffset` is the offset after the last record that the log has accepted. */
  roll(segment: S, nextOffset: number): void {
    assert(
      segment.baseOffset === nextOffset,
      () => `cannot roll at offset ${segment.baseOffset}: the log has records up to offset ${nextOffset}`,
    );
    this.#set([...this.#all, segment]);
  }

  /** Replaces all segments with one, when the log restarts at another offset. */
  resetTo(segment: S): void {
    this.#set([segment]);
  }

  /** Removes the segments that start at or after a new active segment, and adds that segment. */
  truncateAndRoll(segment: S): void {
    this.#set([...this.#all.filter(({ baseOffset }) => baseOffset < segment.baseOffset), segment]);
  }

  /** Removes and returns the segments after `last`, which becomes the active segment. */
  removeAfter(last: S): readonly S[] {
    assert(this.contains(last), () => `segment ${last.baseOffset} is not in the log`);
    const count = this.floorIndex(last.baseOffset) + 1;
    const removed = this.#all.slice(count);
    this.#set(this.#all.slice(0, count));
    return removed;
  }

  /** Removes and returns the oldest `count` segments for retention. The active segment must remain. */
  removeOldest(count: number): readonly S[] {
    const removed = this.#all.slice(0, count);
    this.#set(this.#all.slice(count));
    return removed;
  }

  /** Replaces adjacent inactive segments with the segment that compaction built from them. */
  replaceCompacted(originals: readonly S[], cleaned: S): void {
    assert(this.containsRun(originals), 'the compacted segments are not adjacent segments of the log');
    assert(originals.at(-1) !== this.#active, 'cannot replace the active segment with a compacted segment');
    const { baseOffset } = must(originals[0]);
    assert(
      cleaned.baseOffset === baseOffset,
      () => `the cleaned segment starts at offset ${cleaned.baseOffset}, expected ${baseOffset}`,
    );
    this.#set(this.#all.toSpliced(this.floorIndex(baseOffset), originals.length, cleaned));
  }

  #set(segments: readonly S[]): void {
    assert(segments.length > 0, 'a log must have at least one segment');
    let previous = -Infinity;
    for (const { baseOffset } of segments) {
      assert(baseOffset > previous, () => `log segments are out of order: ${baseOffset} follows ${previous}`);
      previous = baseOffset;
    }
    this.#all = segments;
    this.#active = segments.at(-1);
  }
}
