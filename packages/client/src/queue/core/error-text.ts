/** Error messages are truncated to this length, because they can quote the whole job. */
const maxLength = 1000;
const maxStackLength = 4000;
/** How many nested causes are described. A chain of causes can be circular. */
const maxCauses = 3;
/** Each message in a chain of causes may use at least this many characters. */
const minTextLength = maxLength / (maxCauses + 1);

/** Describes anything that a handler can throw, including its causes. Never throws. */
export function errorText(error: unknown): string {
  try {
    return withCauses(error, maxCauses, maxLength).slice(0, maxLength);
  } catch {
    return 'an object that cannot be converted to text';
  }
}

/** Returns the stack traces of an error and its causes, or an empty string if it has none. Never throws. */
export function errorStack(error: unknown): string {
  const stacks: string[] = [];
  try {
    for (let next = error; stacks.length <= maxCauses; next = causeOf(next)) {
      if (typeof next !== 'object' || next === null || !('stack' in next) || typeof next.stack !== 'string') break;
      // A long message must not displace the frames.
      const framesAt = Math.max(0, next.stack.indexOf('\n    at '));
      stacks.push(next.stack.slice(0, Math.min(framesAt, maxLength)) + next.stack.slice(framesAt));
    }
  } catch {
    stacks.push('an object whose stack cannot be read');
  }
  return stacks.join('\nCaused by: ').slice(0, maxStackLength);
}

/** The message of some errors, such as "fetch failed", is useless without their cause. */
function withCauses(error: unknown, depth: number, length: number): string {
  const text = textOf(error);
  const cause = depth === 0 ? undefined : causeOf(error);
  if (cause === undefined) return text;
  const reason = withCauses(cause, depth - 1, length - Math.min(text.length, minTextLength) - ' (cause: )'.length);
  if (text.slice(0, maxLength).includes(reason)) return text;
  const suffix = ` (cause: ${reason})`;
  // A long message must not displace its cause.
  return text.slice(0, Math.max(minTextLength, length - suffix.length)) + suffix;
}

function causeOf(error: unknown): unknown {
  if (error instanceof AggregateError) return error.errors[0];
  return typeof error === 'object' && error !== null && 'cause' in error ? error.cause : undefined;
}

function textOf(error: unknown): string {
  if (typeof error !== 'object' || error === null) return String(error);
  // An error from another realm, such as a Jest test, is not an instance of `Error`.
  if ('message' in error && typeof error.message === 'string' && error.message !== '') return error.message;
  // A failed connection attempt can be an AggregateError with a code and no message.
  if (error instanceof Error) return 'code' in error ? `${error.name}: ${String(error.code)}` : error.name;
  try {
    return JSON.stringify(error) ?? 'undefined';
  } catch {
    return 'an object that cannot be converted to JSON';
  }
}
