export type MaybePromise<T> = T | Promise<T>;

/** Like `then`, but synchronous if the value is no promise. */
export function andThen<T, U>(value: MaybePromise<T>, map: (value: T) => MaybePromise<U>): MaybePromise<U> {
  return value instanceof Promise ? value.then(map) : map(value);
}

/**
 * Converts a thenable to a native promise, and returns any other value unchanged. Apply it to the result of application
 * code before testing `instanceof Promise`, which misses the promises of libraries and of other realms. Under Jest, the
 * promises of Node's own modules belong to another realm.
 */
export function adoptThenable<T>(value: T | Promise<T>): T | Promise<T> {
  const isThenable = typeof (value as { readonly then?: unknown } | null | undefined)?.then === 'function';
  return isThenable ? Promise.resolve(value) : value;
}
