import { expect, test } from 'vitest';
import { matchingTopics, partitionMatcher } from './topic-patterns.ts';

test.each([
  ['a.b', ['a.b']],
  ['a.b.*', ['a.b', 'a-b', 'a-bb']],
  ['c,a-b', ['a-b', 'c']],
  ['a-b{2,3}', ['a-bb']],
])('the topic pattern %s selects %j', (pattern, expected) => {
  expect(matchingTopics(pattern, ['a.b', 'a-b', 'a-bb', 'c', 'cc'])).toEqual(expected);
});

test.each([
  ['t', [0, 1, 2, 3]],
  ['t:1,t:3', [1, 3]],
  ['t.*:1-3', [1, 2]],
  [':2-', [2, 3]],
  ['t:-1,u', [0]],
])('--topic-partitions %s selects partitions %j', (text, expected) => {
  expect([0, 1, 2, 3].filter((partition) => partitionMatcher(text)({ topic: 't', partition }))).toEqual(expected);
});
