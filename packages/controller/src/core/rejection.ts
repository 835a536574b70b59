/** The error that the controller returns when it rejects a request. */
import type { ErrorCode, Rejection } from '@tidelog/protocol';

/** The result of validating a request or one of its items: the error, or undefined if it is valid. */
export type MaybeRejection = Rejection | undefined;

export function rejection(errorCode: ErrorCode, errorMessage: string): Rejection {
  return { errorCode, errorMessage };
}
