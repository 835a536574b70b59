import { expect, test } from 'vitest';
import type { ReplaySelection } from '../views/replay.ts';
import { replayIdOf } from './replay.ts';

const idOf = (selection: ReplaySelection): string => replayIdOf('source', 'target', selection);

test('selections that can have other records do not share a position', () => {
  const filters: Required<ReplaySelection> = {
    partitions: [0],
    from: '5',
    until: '5',
    key: '5',
    text: '5',
    where: '5',
    raw: true,
    isolation: 'read_uncommitted',
  };
  const ids = [idOf({}), ...Object.entries(filters).map(([name, value]) => idOf({ [name]: value }))];
  expect(new Set(ids).size).toBe(ids.length);
});

test('a default or another order of the partitions continues the same replay', () => {
  expect(idOf({ partitions: [2, 1], raw: false, isolation: 'read_committed' })).toBe(idOf({ partitions: [1, 2] }));
});
