export type RefusalReason = 'login' | 'header' | 'api' | 'version' | 'size' | 'unanswerable' | 'outdated';

/** A request that cannot be served or answered: the connection closes, with a warning. Handlers may throw it too. */
export class RefusedRequestError extends Error {
  override readonly name = 'RefusedRequestError';
  readonly reason: RefusalReason;

  constructor(reason: RefusalReason, message: string, cause?: unknown) {
    super(message, { cause });
    this.reason = reason;
  }
}
