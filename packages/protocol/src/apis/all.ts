/** The lists of all APIs, and the lookup by API key. */
import { assert } from '@tidelog/base';
import * as messages from '../messages.ts';
import type { Api } from '../schema/api.ts';
import type { Message } from '../schema/message.ts';
import { AcceptLoss, CommitLoss } from './extensions/accept-loss.ts';
import { AlterLogPointers } from './extensions/alter-log-pointers.ts';
import { BackupRound, PromoteCluster, ResolveTransactions, RestoreTopic } from './extensions/backup.ts';
import { AlterBalancer, DescribeBalancer } from './extensions/balancer.ts';
import { ConditionalAppend } from './extensions/conditional-append.ts';
import { DescribeNode } from './extensions/describe-node.ts';
import { DescribeRecordAges } from './extensions/describe-record-ages.ts';
import { jobQueueApis } from './extensions/job-queues.ts';
import { ProbeBroker } from './extensions/probe-broker.ts';

/** The APIs of Kafka 4.4 that Tidelog serves, sorted by API key. Kafka removed keys 4 to 7 with ZooKeeper. */
export const apis: readonly Api[] = Object.values<Api | Message>(messages)
  .filter((message) => 'key' in message)
  .sort((one, other) => one.key - other.key);

/** The APIs that Kafka does not have. */
const privateApis: readonly Api[] = [
  AlterLogPointers,
  DescribeNode,
  DescribeRecordAges,
  ProbeBroker,
  BackupRound,
  PromoteCluster,
  RestoreTopic,
  ResolveTransactions,
  ConditionalAppend,
  AcceptLoss,
  CommitLoss,
  DescribeBalancer,
  AlterBalancer,
];

const byKey = new Map<number, Api>();
for (const api of [...apis, ...privateApis, ...jobQueueApis]) {
  assert(!byKey.has(api.key), () => `duplicate API key ${api.key}`);
  byKey.set(api.key, api);
}

/** Returns the Kafka or Tidelog API with this key, or undefined if no node serves it. */
export function apiByKey(key: number): Api | undefined {
  return byKey.get(key);
}
