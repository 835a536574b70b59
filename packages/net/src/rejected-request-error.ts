export type RejectionReason =
  | 'authentication'
  | 'header'
  | 'api'
  | 'version'
  | 'size'
  | 'elements'
  /** The cause is the response that the producer does not receive. */
  | 'acksZeroFailure'
  | 'notJoined'
  | 'noController'
  | 'raftUnavailable'
  | 'staleLeader'
  | 'outdated';

/** Thrown by the network layer or a handler to reject a request by closing its connection and logging the reason. */
export class RejectedRequestError extends Error {
  override readonly name = 'RejectedRequestError';
  readonly reason: RejectionReason;

  constructor(reason: RejectionReason, message: string, cause?: unknown) {
    super(message, { cause });
    this.reason = reason;
  }
}
