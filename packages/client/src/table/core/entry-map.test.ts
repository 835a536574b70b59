import { expect, test } from 'vitest';
import { EntryMap, entryOverheadBytes } from './entry-map.ts';

test('a sharded map has the same entries as a Map, and counts their bytes', () => {
  const entries = new EntryMap<string>((value) => value.length);
  const model = new Map<string, string>();
  const put = (id: string, value: string | undefined): void => {
    if (entries.put(id, value) !== model.get(id)) throw new Error(`wrong previous value of ${id}`);
    if (value === undefined) model.delete(id);
    else model.set(id, value);
  };
  for (let i = 0; i < 4000; i++) put(`k${i}`, 'first');
  // Deletions free space in the unsharded part, which must not lead to a second entry for a sharded key.
  for (let i = 0; i < 4000; i++) put(`k${i}`, i % 3 === 0 ? undefined : 'second');
  const pairs = [...entries];
  expect([pairs.length, entries.size]).toEqual([model.size, model.size]);
  expect(pairs.filter(([id, value]) => model.get(id) !== value || entries.get(id) !== value)).toEqual([]);
  expect(entries.bytes).toBe(
    pairs.reduce((sum, [id, value]) => sum + entryOverheadBytes + id.length + value.length, 0),
  );
});

test('the growth of an entry is the difference to its current value', () => {
  const entries = new EntryMap<string>((value) => value.length);
  entries.put('k', 'ab');
  expect([entries.size, entries.growthOf('k', 'abcde')]).toEqual([1, 3]);
});
