interface Listeners {
  readonly all: Set<() => void>;
  readonly notify: () => void;
}

const listenersOf = new WeakMap<AbortSignal, Listeners>();
const noListener = (): void => undefined;

/**
 * Calls the listener when the signal aborts, unless it already has. Returns a function that removes the listener.
 *
 * The callers of one signal share an event listener. `addEventListener` scans all others, which takes seconds if
 * thousands of calls share a service's shutdown signal.
 */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (signal === undefined || signal.aborted) return noListener;
  const { all, notify } = listenersOf.get(signal) ?? listen(signal);
  all.add(listener);
  return () => {
    if (!all.delete(listener) || all.size > 0) return;
    listenersOf.delete(signal);
    signal.removeEventListener('abort', notify);
  };
}

function listen(signal: AbortSignal): Listeners {
  const all = new Set<() => void>();
  const notify = (): void => {
    listenersOf.delete(signal);
    for (const listener of all) listener();
  };
  const listeners = { all, notify };
  listenersOf.set(signal, listeners);
  signal.addEventListener('abort', notify, { once: true });
  return listeners;
}
