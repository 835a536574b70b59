import { expect, test } from 'vitest';
import { PartitionMap } from './partition-map.ts';

test('values iterate in insertion order across topics, and a replacement comes last', () => {
  const map = new PartitionMap<{ id: number }>();
  map.set('a', 0, { id: 1 });
  map.set('b', 0, { id: 2 });
  map.set('a', 1, { id: 3 });
  map.set('a', 0, { id: 4 });
  expect([...map.values()]).toEqual([{ id: 2 }, { id: 3 }, { id: 4 }]);
  expect(map.get('a', 0)).toEqual({ id: 4 });
});

test('deleting a partition keeps the other partitions of its topic', () => {
  const map = new PartitionMap<{ id: number }>();
  map.set('a', 0, { id: 1 });
  map.set('a', 1, { id: 2 });
  map.delete('a', 0);
  map.delete('b', 1);
  expect([map.size, map.get('a', 0), map.get('a', 1)]).toEqual([1, undefined, { id: 2 }]);
  map.clear();
  expect([map.size, map.get('a', 1)]).toEqual([0, undefined]);
});
