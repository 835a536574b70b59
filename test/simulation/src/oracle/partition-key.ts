/** Caches each replica's key for the oracle's maps, because all replicas are polled frequently. */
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
