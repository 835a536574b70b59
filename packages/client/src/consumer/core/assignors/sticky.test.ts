import { expect, test } from 'vitest';
import { assignmentOf } from '../assignment.ts';
import { sticky } from './sticky.ts';

test.each([
  [{ b: 5, c: 4 }, 'b'],
  [{ b: 4, c: 5 }, 'c'],
  [{ b: 5, c: 5 }, 'a'],
])('only a single claim from the latest generation keeps a partition: %j gives it to %s', (claims, owner) => {
  const members = Object.entries({ a: 1, ...claims }).map(([memberId, generationId]) => ({
    memberId,
    generationId,
    owned: assignmentOf([['t', 0]]),
    topics: ['t'],
    instanceId: null,
    rackId: null,
  }));
  expect(
    sticky
      .assign(members, new Map([['t', 1]]))
      .get(owner)
      ?.get('t'),
  ).toEqual([0]);
});
