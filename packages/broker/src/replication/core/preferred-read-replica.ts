/**
 * Selects the replica that a consumer should read from, like Kafka's RackAwareReplicaSelector (KIP-392). The leader is
 * preferred if it is in the consumer's rack. Otherwise, the candidates are the ISR members in that rack that contain
 * the fetch offset, and the most caught-up candidate wins. If there is no candidate, the consumer stays on the leader.
 */
export interface ReadCandidate {
  readonly brokerId: number;
  readonly rack: string | undefined;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
}

export interface ReadReplicaQuery {
  readonly clientRack: string;
  readonly fetchOffset: number;
  readonly leaderRack: string | undefined;
  /** The live ISR members other than the leader. */
  readonly others: readonly ReadCandidate[];
}

/** Returns the ID of the follower to read from, or undefined if the consumer should read from the leader. */
export function preferredReadReplica({
  clientRack,
  fetchOffset,
  leaderRack,
  others,
}: ReadReplicaQuery): number | undefined {
  if (clientRack === '' || leaderRack === clientRack) return undefined;
  let best: ReadCandidate | undefined;
  for (const candidate of others) {
    if (candidate.rack !== clientRack) continue;
    if (fetchOffset < candidate.logStartOffset || fetchOffset > candidate.logEndOffset) continue;
    if (best === undefined || candidate.logEndOffset > best.logEndOffset) best = candidate;
  }
  return best?.brokerId;
}
