/** Thrown when an invariant is violated, never for invalid input. It stops the node. */
export class AssertionError extends Error {
  override readonly name = 'AssertionError';
}

/** Throws an `AssertionError`, which stops the node, if the condition is false. Stays enabled in production. */
export function assert(condition: unknown, message: string | (() => string)): asserts condition {
  if (!condition) throw new AssertionError(typeof message === 'string' ? message : message());
}

/** Returns the value after asserting that it is neither null nor undefined. */
export function must<T>(value: T | null | undefined, message = 'expected a value, but got null or undefined'): T {
  if (value === null || value === undefined) throw new AssertionError(message);
  return value;
}

/** Marks a branch that the type checker proves unreachable, and throws if it runs anyway. */
export function unreachable(value: never): never {
  throw new AssertionError(`unreachable: ${JSON.stringify(value)}`);
}
