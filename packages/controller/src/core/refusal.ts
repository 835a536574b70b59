/** The error that the controller returns when it rejects a request. */
import type { ErrorCode } from '@tidelog/protocol';

export interface Refusal {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string;
}

/** Why a request, or one item of it, is refused; undefined when it is not. */
export type Verdict = Refusal | undefined;

export function refusal(errorCode: ErrorCode, errorMessage: string): Refusal {
  return { errorCode, errorMessage };
}
