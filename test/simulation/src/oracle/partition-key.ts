/** What a partition is called in the oracle's maps: made once for each replica, since all are looked at so often. */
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
