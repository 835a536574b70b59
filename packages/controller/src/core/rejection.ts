/** The error that the controller returns when it rejects a request. */
import type { ErrorCode } from '@tidelog/protocol';

export interface Rejection {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string;
}

/** Why a request, or one item of it, is rejected; undefined when it is not. */
export type Verdict = Rejection | undefined;

export function rejection(errorCode: ErrorCode, errorMessage: string): Rejection {
  return { errorCode, errorMessage };
}
