/** Where a reset takes a group's offset: never outside of what the partition holds. */
import type { OffsetReset } from '../../views/groups.ts';

export interface PartitionRange {
  readonly start: number;
  readonly end: number;
  /** The first record of the wanted time; undefined when there is none so late. */
  readonly atTime?: number | undefined;
  readonly committed: number | undefined;
}

export function offsetAfter({ to, offset = 0, shift = 0 }: OffsetReset, range: PartitionRange): number {
  const { start, end, atTime = end, committed = end } = range;
  const wanted = { earliest: start, latest: end, offset, time: atTime, shift: committed + shift }[to];
  return Math.min(end, Math.max(start, wanted));
}
