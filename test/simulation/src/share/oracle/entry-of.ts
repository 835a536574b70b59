/** Returns the map's value for the key. If there is none, adds the value that `create` returns. */
export function entryOf<K, V>(map: Map<K, V>, key: K, create: () => V): V {
  const value = map.get(key) ?? create();
  map.set(key, value);
  return value;
}
