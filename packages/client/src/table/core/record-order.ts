/** Orders the records of a key that is in several partitions, as after partitions were added to its topic. */

export interface RecordVersion {
  readonly partition: number;
  readonly timestamp: number;
  /** Negative for a deletion. */
  readonly valueBytes: number;
}

/**
 * Returns true if `next` replaces `current`, which was read before it. Within a partition, the later offset wins.
 * Between partitions, the later timestamp wins, then a value over a deletion, and then the higher partition.
 */
export function replaces(next: RecordVersion, current: RecordVersion): boolean {
  if (next.partition === current.partition) return true;
  if (next.timestamp !== current.timestamp) return next.timestamp > current.timestamp;
  const [isValue, wasValue] = [next.valueBytes >= 0, current.valueBytes >= 0];
  return isValue === wasValue ? next.partition > current.partition : isValue;
}
