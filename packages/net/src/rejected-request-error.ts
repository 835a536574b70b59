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

/** Rejects an API version that is older than any that the node serves (KIP-896). */
export class OutdatedClientError extends RejectedRequestError {
  readonly apiName: string;
  readonly clientId: string | null;

  constructor(problem: string, { apiName, clientId }: Pick<OutdatedClientError, 'apiName' | 'clientId'>) {
    super('version', `${problem}. Upgrade the client, or raise its protocol version`);
    this.apiName = apiName;
    this.clientId = clientId;
  }
}
