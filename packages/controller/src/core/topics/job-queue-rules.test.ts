import { expect, test } from 'vitest';
import { checkQueueConfig, checkQueuePartitions } from './job-queue-rules.ts';

const plain = new Map<string, string>();
const withoutPolicy = new Map([['job.queue.enable', 'true']]);
const queue = new Map([...withoutPolicy, ['cleanup.policy', 'compact']]);

test.each([
  ['a new queue', true, undefined, queue],
  ['an unchanged queue', true, queue, queue],
  ['an ordinary topic', true, plain, plain],
  ['a topic that becomes a queue', false, plain, queue],
  ['a queue that becomes a topic', false, queue, plain],
  ['a queue with the default cleanup.policy', false, undefined, withoutPolicy],
  ['a queue with retention', false, queue, new Map([...queue, ['cleanup.policy', 'compact,delete']])],
])('%s is allowed: %s', (_, isAllowed, current, next) => {
  expect(checkQueueConfig({ topic: 't', current, next }) === undefined).toBe(isAllowed);
});

test('only a queue is limited to one partition', () => {
  expect([checkQueuePartitions(queue, 1), checkQueuePartitions(plain, 2)]).toEqual([undefined, undefined]);
  expect(checkQueuePartitions(queue, 2)).toBeDefined();
});
