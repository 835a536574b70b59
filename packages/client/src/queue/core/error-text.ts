/** Error messages are truncated to this length, because they can quote the whole job. */
const maxLength = 1000;

/** Describes anything that a handler can throw. */
export function errorText(error: unknown): string {
  return textOf(error).slice(0, maxLength);
}

function textOf(error: unknown): string {
  if (typeof error !== 'object' || error === null) return String(error);
  // An error from another realm, such as a Jest test, is not an instance of `Error`.
  if ('message' in error && typeof error.message === 'string' && error.message !== '') return error.message;
  // A refused connection is an AggregateError with a code and no message.
  if (error instanceof Error) return 'code' in error ? `${error.name}: ${String(error.code)}` : error.name;
  try {
    return JSON.stringify(error) ?? 'undefined';
  } catch {
    return 'an object that cannot be converted to JSON';
  }
}
