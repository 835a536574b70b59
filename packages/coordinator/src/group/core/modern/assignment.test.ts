import { expect, test } from 'vitest';
import { assignmentOf, isSubset, owns, partitionsOf, PartitionsBuilder, sameAssignment } from './assignment.ts';

const listOf = (topics: Record<string, number[]>) =>
  Object.entries(topics).map(([topicId, partitions]) => ({ topicId, partitions }));

test.each<[Record<string, number[]>, string[]]>([
  [{ t: [1, 0], u: [] }, ['same', 'subset', 'overlap']],
  [{ t: [0] }, ['subset', 'overlap']],
  [{}, ['subset']],
  [{ t: [0, 2] }, ['overlap']],
  [{ t: [0, 1], u: [0] }, ['overlap']],
  [{ u: [0, 1] }, []],
])('%j relates to the partitions 0 and 1 of t as %j', (topics, expected) => {
  const builder = new PartitionsBuilder();
  for (const partition of [0, 1]) builder.add('t', partition, 1);
  const assigned = builder.build();
  const owned = listOf(topics);
  expect(sameAssignment(assignmentOf(owned), assigned)).toBe(expected.includes('same'));
  expect(isSubset(owned, assigned)).toBe(expected.includes('subset'));
  expect(owns(owned, assigned)).toBe(expected.includes('overlap'));
});

test('partitions are listed in ascending order', () => {
  expect(partitionsOf(assignmentOf(listOf({ t: [10, 2, 5] })))).toEqual(listOf({ t: [2, 5, 10] }));
});
