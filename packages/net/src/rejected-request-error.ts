export type RejectionReason = 'login' | 'header' | 'api' | 'version' | 'size' | 'unanswerable' | 'outdated';

/** A request that cannot be served or answered: the connection closes, with a warning. Handlers may throw it too. */
export class RejectedRequestError extends Error {
  override readonly name = 'RejectedRequestError';
  readonly reason: RejectionReason;

  constructor(reason: RejectionReason, message: string, cause?: unknown) {
    super(message, { cause });
    this.reason = reason;
  }
}
