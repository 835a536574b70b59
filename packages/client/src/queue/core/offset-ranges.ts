/** A set of offsets, stored as ascending ranges that neither overlap nor touch. */

/** The offsets from `start` up to but not including `end`. */
export type OffsetRange = readonly [start: number, end: number];

export class OffsetRanges {
  readonly ranges: readonly OffsetRange[];

  /** The given ranges may overlap and be in any order. */
  constructor(ranges: readonly OffsetRange[]) {
    const merged: [number, number][] = [];
    for (const [start, end] of ranges.toSorted(([one], [other]) => one - other)) {
      const last = merged.at(-1);
      if (last !== undefined && start <= last[1]) last[1] = Math.max(last[1], end);
      else if (start < end) merged.push([start, end]);
    }
    this.ranges = merged;
  }

  static of(offsets: readonly number[]): OffsetRanges {
    return new OffsetRanges(offsets.map((offset) => [offset, offset + 1]));
  }

  get size(): number {
    return this.ranges.reduce((sum, [start, end]) => sum + end - start, 0);
  }

  without(other: OffsetRanges): OffsetRanges {
    const rest: OffsetRange[] = [];
    let index = 0;
    for (const [first, end] of this.ranges) {
      let start = first;
      for (let removed = other.ranges[index]; removed !== undefined && removed[0] < end;) {
        rest.push([start, removed[0]]);
        start = Math.max(start, removed[1]);
        // Keep the index if the removed range extends past `end`, because it may also overlap the next range.
        removed = removed[1] > end ? undefined : other.ranges[++index];
      }
      rest.push([start, end]);
    }
    return new OffsetRanges(rest.filter(([start, end]) => start < end));
  }

  intersection(other: OffsetRanges): OffsetRanges {
    return this.without(this.without(other));
  }
}
