import { zeroUuid } from '@tidelog/core';
import { expect, test } from 'vitest';
import { testPartition } from '../../testing/segments.ts';
import { imageWith, stampAt } from '../../testing/tails.ts';
import { isUncommittable } from './garbage.ts';

const stored = { image: imageWith({ manifestOffset: 50 }), stamp: stampAt(100, 2) };

test.each([
  { when: 'before the pointer moved', stamp: stampAt(49, 2), expected: true },
  { when: 'after the pointer moved', stamp: stampAt(50, 2), expected: false },
  { when: 'by a replaced cluster', stamp: stampAt(900, 1), expected: true },
  { when: 'by a restored cluster, as a stale controller sees it', stamp: stampAt(1, 3), expected: false },
])('an unreferenced object that was written $when: garbage is $expected', ({ stamp, expected }) => {
  expect(isUncommittable({ ...testPartition, stamp }, stored)).toBe(expected);
});

test('an object of an unknown topic is garbage only if the topic cannot be newer than the image', () => {
  const unknown = { topicId: zeroUuid, partition: 0 };
  expect(isUncommittable({ ...unknown, stamp: stampAt(100, 2) }, stored)).toBe(true);
  expect(isUncommittable({ ...unknown, stamp: stampAt(101, 2) }, stored)).toBe(false);
  expect(isUncommittable({ ...unknown, stamp: stampAt(1, 3) }, stored)).toBe(false);
});
