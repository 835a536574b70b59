/** Thrown when a leader-only operation, such as an append, is called on a node that does not lead the given epoch. */
export class NotLeaderError extends Error {
  override readonly name = 'NotLeaderError';
  /** The current leader's node ID, or -1 if unknown. */
  readonly leaderId: number;
  readonly leaderEpoch: number;

  constructor({ leaderId, leaderEpoch, detail }: { leaderId: number; leaderEpoch: number; detail: string }) {
    super(detail);
    this.leaderId = leaderId;
    this.leaderEpoch = leaderEpoch;
  }
}

/** The rejection of a request by a node that is suspended or has shut down. */
export class RaftUnavailableError extends Error {
  override readonly name = 'RaftUnavailableError';
}

/** Thrown when the appended records exceed `internal.metadata.max.batch.size.in.bytes`. */
export class BatchTooLargeError extends Error {
  override readonly name = 'BatchTooLargeError';
}
