import { zeroUuid as topicId } from '@tidelog/base';
import { expect, test } from 'vitest';
import { coordinatorKeyOf, isCoordinatorKey } from './share-partition-key.ts';

test("the coordinator key has Kafka's format, because its hash selects the partition with the state", () => {
  expect(coordinatorKeyOf({ groupId: 'g', topicId, partition: 12 })).toBe(`g:${topicId}:12`);
});

test.each([
  [`g:${topicId}:12`, true],
  [`a:b:c:${topicId}:0`, true],
  [`:${topicId}:0`, false],
  [`g:${topicId}A:0`, false],
  [`g:${topicId}:-1`, false],
  [`g:${topicId}:1x`, false],
])('%s is a coordinator key: %s', (text, expected) => {
  expect(isCoordinatorKey(text)).toBe(expected);
});
