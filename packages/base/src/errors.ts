/** Conversions for caught values, which JavaScript does not require to be errors. */

/** Returns the message of an error, or any other thrown value as a string. */
export function errorMessage(thrown: unknown): string {
  // Node.js reports a failed connection to a host with several addresses without a message.
  if (thrown instanceof AggregateError && thrown.message === '') return thrown.errors.map(errorMessage).join(', ');
  return thrown instanceof Error ? thrown.message : String(thrown);
}

/** Returns an error unchanged, and wraps any other thrown value in one. */
export function toError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}

/** Returns true for V8's stack overflow, which has no code, and for an error that quotes it. */
export function isStackOverflow(error: unknown): boolean {
  return errorMessage(error).includes('Maximum call stack size exceeded');
}
