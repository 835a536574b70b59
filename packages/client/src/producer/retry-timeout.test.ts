import { must } from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';
import { expect, test } from 'vitest';
import { Accumulator } from './core/accumulator.ts';
import { PartitionQueue } from './core/partition-queue.ts';
import { RetryTimeout } from './retry-timeout.ts';
import { settingsOf } from './settings.ts';

test('an idle partition forgets its failures', () => {
  const time = new VirtualTime();
  const queue = new PartitionQueue('t', 0);
  const leaderOf = (): number => 1;
  const deps = { clock: time.clock, requestTimeoutMs: 100, activeQueues: () => [queue], leaderOf };
  const timeout = new RetryTimeout(40, deps);
  const accumulator = new Accumulator(settingsOf({}), timeout);
  time.work(40);
  timeout.onRequestFailed({ nodeId: 1, parts: [], sentAt: 0 });

  accumulator.append(queue, { key: null, value: null, headers: [], timestamp: 0 }, () => 1000);
  time.work(1010);
  timeout.onRequestFailed({ nodeId: 1, parts: [], sentAt: 1020 });
  expect(timeout.deadlineOf(queue, must(queue.head), { now: 1050, leaderOf })).toBe(Infinity);

  time.work(10);
  timeout.onRequestFailed({ nodeId: 1, parts: [], sentAt: 1050 });
  expect(timeout.deadlineOf(queue, must(queue.head), { now: 1060, leaderOf })).toBe(1060);
});
