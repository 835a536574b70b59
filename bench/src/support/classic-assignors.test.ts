import { expect, test } from 'vitest';
import { assign } from './classic-assignors.ts';

test('range assigns contiguous partitions and covers every partition once', () => {
  const candidates = ['c', 'a', 'b'].map((memberId) => ({ memberId, owned: [] }));
  const assigned = assign('range', candidates, 7);
  expect([...assigned]).toEqual([
    ['a', [0, 1]],
    ['b', [2, 3]],
    ['c', [4, 5, 6]],
  ]);
});

test('cooperative-sticky reassigns only the partitions of the member that left', () => {
  const rest = [
    { memberId: 'a', owned: [0, 1] },
    { memberId: 'b', owned: [2, 3] },
  ];
  const assigned = assign('cooperative-sticky', rest, 6);
  expect(assigned.get('a')).toEqual([0, 1, 4]);
  expect(assigned.get('b')).toEqual([2, 3, 5]);
});

test('cooperative-sticky does not assign a partition until its owner has revoked it', () => {
  const candidates = [
    { memberId: 'a', owned: [0, 1, 2, 3] },
    { memberId: 'b', owned: [] },
  ];
  const assigned = assign('cooperative-sticky', candidates, 4);
  expect(assigned.get('a')).toEqual([0, 1]);
  expect(assigned.get('b')).toEqual([]);
});
