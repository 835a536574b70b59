/**
 * Caches the string key under which the invariant checks store each replica's state. Rebuilding the key on every poll
 * would be slow.
 */
import type { Replica } from '@tidelog/broker';

const keys = new WeakMap<Replica, string>();

export function partitionKey(replica: Replica): string {
  let key = keys.get(replica);
  if (key === undefined) {
    key = `${replica.topicId}-${replica.partition}`;
    keys.set(replica, key);
  }
  return key;
}
