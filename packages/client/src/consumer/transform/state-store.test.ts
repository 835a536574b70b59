import { expect, test } from 'vitest';
import { parseCommit } from './state-store.ts';

test('commit metadata in an unknown format is not mistaken for an offset reset', () => {
  expect(parseCommit('')).toBeUndefined();
  expect(parseCommit('changelog:id:1:2:3')).toEqual({ topicId: 'id', partitions: 1, min: 2, max: 3 });
  expect(() => parseCommit('changelog:id:1:2:3:4')).toThrow('unknown format');
});
