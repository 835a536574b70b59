/**
 * Finds the group with the lowest committed offset among those that retention waits for. A missing or unknown offset
 * counts as 0. A group that was deleted or whose offsets have expired therefore keeps the whole log from being deleted,
 * like a group that has not started yet.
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
