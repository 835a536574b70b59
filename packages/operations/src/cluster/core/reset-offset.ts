/** Computes a partition's new committed offset for each strategy of an offset reset. */

/**
 * The strategies of Kafka's `kafka-consumer-groups --reset-offsets`. `timestamp` is in milliseconds since the epoch.
 */
export type ResetTarget =
  | { readonly kind: 'earliest' | 'latest' | 'current' }
  | { readonly kind: 'offset'; readonly offset: number }
  | { readonly kind: 'shift'; readonly by: number }
  | { readonly kind: 'time'; readonly timestamp: number };

export interface PartitionRange {
  readonly start: number;
  readonly end: number;
  /** For a `time` target: the first offset at or after the timestamp, or the end offset if there is none. */
  readonly atTime?: number | undefined;
  readonly committed: number | undefined;
}

/**
 * Returns the new offset, clamped to the partition's log start and end offsets. Returns undefined for a shift if the
 * group has no committed offset, because guessing a starting point could make the group skip records.
 */
export function offsetAfter(target: ResetTarget, range: PartitionRange): number | undefined {
  const { start, end, atTime = end, committed } = range;
  const clamp = (offset: number): number => Math.min(end, Math.max(start, offset));
  switch (target.kind) {
    case 'offset':
      return clamp(target.offset);
    case 'shift':
      return committed === undefined ? undefined : clamp(committed + target.by);
    default:
      return clamp({ earliest: start, latest: end, current: committed ?? end, time: atTime }[target.kind]);
  }
}
