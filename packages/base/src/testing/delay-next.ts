import { assert } from '../assert.ts';

/** Lets the next call of a method run, but withholds its result until the returned function is called. */
export function delayNext<K extends string>(
  target: Record<NoInfer<K>, (...args: never[]) => unknown>,
  method: K,
): () => void {
  const original = target[method];
  const { promise, resolve } = Promise.withResolvers<void>();
  target[method] = function (this: unknown, ...args) {
    target[method] = original;
    return Promise.all([original.apply(this, args), promise]).then(([result]) => result);
  };
  return () => {
    assert(target[method] === original, `${method} was not called`);
    resolve();
  };
}
