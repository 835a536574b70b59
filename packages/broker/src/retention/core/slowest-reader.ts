/**
 * Finds the lowest committed offset among the groups in `retention.waits.for.groups`. A missing or unknown offset
 * counts as 0. Retention therefore keeps the whole log if a group has not started yet, was deleted, or has expired
 * offsets.
 */
export interface GroupPosition {
  readonly groupId: string;
  /** The group has consumed all records below this offset. */
  readonly readUpTo: number;
}

/**
 * Returns the slowest group. `committed` returns a group's committed offset, or undefined if it is missing or unknown.
 */
export function slowestReader(
  groups: readonly string[],
  committed: (groupId: string) => number | undefined,
): GroupPosition | undefined {
  let slowest: GroupPosition | undefined;
  for (const groupId of groups) {
    const readUpTo = Math.max(0, committed(groupId) ?? 0);
    if (slowest === undefined || readUpTo < slowest.readUpTo) slowest = { groupId, readUpTo };
  }
  return slowest;
}
