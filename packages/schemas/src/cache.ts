/** Values that are synchronous once they are loaded. */
import type { MaybePromise } from '@tidelog/client/serde';

const maxEntries = 1000;

/** Memoizes `load` for the 1,000 most recently loaded keys. Concurrent calls share a load. Failures are not cached. */
export function cached<Key, Value>(load: (key: Key) => Promise<Value>): (key: Key) => MaybePromise<Value> {
  const loaded = new Map<Key, Value>();
  const loading = new Map<Key, Promise<Value>>();
  async function start(key: Key): Promise<Value> {
    const value = await load(key).finally(() => loading.delete(key));
    loaded.set(key, value);
    if (loaded.size > maxEntries) loaded.delete(loaded.keys().next().value as Key);
    return value;
  }
  return (key) => {
    const value = loaded.get(key);
    if (value !== undefined) return value;
    if (!loading.has(key)) loading.set(key, start(key));
    return loading.get(key) as Promise<Value>;
  };
}
