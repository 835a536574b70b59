/** Divides the number of records that the application can take among the partition leaders. */

export interface FetchCandidate {
  /** True if the session has partitions and can send a ShareFetch now. */
  readonly canFetch: boolean;
  /** True if the last fetch returned records. */
  readonly hasBacklog: boolean;
  /** The MaxRecords of the fetch in flight, or 0. */
  readonly requested: number;
}

export interface FetchQuota {
  readonly maxRecords: number;
  /** Whether the leader may hold the request until records arrive. */
  readonly mayWait: boolean;
}

/**
 * Returns the quota of each leader, or undefined for a leader that gets no fetch now.
 *
 * A single leader gets exactly the free capacity. Among several, a leader without a backlog gets a long poll for one
 * record, so that waiting on it does not tie up capacity. The others divide the capacity and respond immediately.
 * Every leader may return at least one record, so the member can exceed its capacity by one record per leader.
 */
export function planFetches(free: number, leaders: readonly FetchCandidate[]): (FetchQuota | undefined)[] {
  const busy = leaders.filter(({ hasBacklog }) => hasBacklog);
  const unreserved = busy.reduce((rest, { requested }) => rest - requested, free);
  const share = Math.max(1, Math.floor(unreserved / busy.filter(({ canFetch }) => canFetch).length));
  return leaders.map(({ canFetch, hasBacklog }) => {
    if (!canFetch || free <= 0) return undefined;
    if (leaders.length === 1) return { maxRecords: free, mayWait: true };
    return hasBacklog ? { maxRecords: share, mayWait: false } : { maxRecords: 1, mayWait: true };
  });
}
