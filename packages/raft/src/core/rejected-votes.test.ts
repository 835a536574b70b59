import { expect, test } from 'vitest';
import { RejectedVotes } from './rejected-votes.ts';

test('a repeated vote rejection is stored once with its latest time, and only 20 are kept', () => {
  const rejected = new RejectedVotes();
  const first = { candidate: 3, voter: 1, epoch: 2, reason: 'the voter is the current leader' };
  expect(rejected.add(first, 100)).toBe(true);
  expect(rejected.add({ ...first, epoch: 3 }, 200)).toBe(true);
  expect(rejected.add(first, 300)).toBe(false);
  expect(rejected.asOf(350).map(({ epoch, ageMs }) => [epoch, ageMs])).toEqual([
    [3, 150],
    [2, 50],
  ]);
  for (let epoch = 10; epoch < 100; epoch++) rejected.add({ ...first, epoch }, epoch);
  expect(rejected.asOf(0)).toHaveLength(20);
});
