/**
 * Keeps application code out of other callers' async contexts (see "Async context" in the client reference).
 *
 * Connections, timers and `endOfTurn` callbacks are shared, so they run in the context of whichever call used them
 * first. Every callback that they can reach must therefore be bound where the application passes it in: a function with
 * `AsyncResource.bind`, and an object with `bindCallbacks`. An async function needs neither for the callbacks that it
 * calls itself, because `await` restores its context.
 */
import { AsyncResource } from 'node:async_hooks';

/**
 * Returns a view of an object whose functions run in the current async context. It reflects later changes. Use
 * `overrides` to replace properties, because spreading the view drops the methods of a class instance.
 */
export function bindCallbacks<Callbacks extends object>(
  callbacks: Callbacks,
  overrides?: Partial<NoInfer<Callbacks>>,
): Callbacks {
  const context = new AsyncResource('tidelog.callbacks');
  const get = (_: Callbacks, name: PropertyKey): unknown => {
    const value: unknown = Reflect.get(overrides && Object.hasOwn(overrides, name) ? overrides : callbacks, name);
    if (typeof value !== 'function') return value;
    return (...args: unknown[]) => context.runInAsyncScope((): unknown => Reflect.apply(value, callbacks, args));
  };
  // The target is a copy, because a proxy cannot replace the properties of a frozen object.
  return new Proxy({ ...callbacks }, { get, has: (_, name) => name in callbacks });
}
