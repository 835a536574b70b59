/**
 * All APIs of Kafka 4.4, sorted by API key. Keys 4 to 7 were used by the ZooKeeper controller and have been removed.
 */
import { assert } from '@tidelog/core';
import * as messages from '../messages.ts';
import type { Api } from '../schema/api.ts';
import type { Message } from '../schema/message.ts';

export const apis: readonly Api[] = Object.values<Api | Message>(messages)
  .filter((message) => 'key' in message)
  .sort((one, other) => one.key - other.key);

const byKey: (Api | undefined)[] = [];
for (const api of apis) {
  assert(byKey[api.key] === undefined, () => `duplicate API key ${api.key}`);
  byKey[api.key] = api;
}

/** Returns the API with this key, or undefined if the key is unknown or has been removed. */
export function apiByKey(key: number): Api | undefined {
  return byKey[key];
}
