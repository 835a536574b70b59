import { expect, test } from 'vitest';
import { parseStartupTopics } from './startup-topics.ts';

test('each field after the name is optional', () => {
  expect(parseStartupTopics(['a, b:6,\n', 'c:2:3,d:1:1:compact'])).toEqual([
    { name: 'a', config: {} },
    { name: 'b', partitions: 6, config: {} },
    { name: 'c', partitions: 2, replicationFactor: 3, config: {} },
    { name: 'd', partitions: 1, replicationFactor: 1, config: { 'cleanup.policy': 'compact' } },
  ]);
});

test.for([
  [':1', 'the empty string is not allowed'],
  ['a b', 'has characters other than'],
  ['__consumer_offsets:1', 'is an internal topic'],
  ['a:0', 'partitions must be an integer from 1'],
  ['a:1.5', 'partitions must be an integer from 1'],
  ['a::1', 'partitions must be an integer from 1'],
  ['a:1:-1', 'replicas must be an integer from 1'],
  ['a:1:32768', 'replicas must be an integer from 1 to 32767'],
  ['a:1:1:compacted', 'the policy must be delete or compact'],
  ['a:1:1:compact,delete', 'a topic can have only one policy'],
  ['a:1:1:compact:x', 'more than four fields'],
  ['a:1,a:2', 'the topic a is listed twice'],
] as const)('the list "%s" is rejected', ([text, reason]) => {
  expect(() => parseStartupTopics([text])).toThrow(reason);
});

test('a cluster of a fixed size rejects more replicas than it has brokers', () => {
  expect(() => parseStartupTopics(['a:1:3'], 2)).toThrow('"a:1:3": replicas must be an integer from 1 to 2');
});
