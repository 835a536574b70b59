import { expect, test } from 'vitest';
import { entryOverheadBytes } from './entry-map.ts';
import { valueBytesOf, withEntry, type Entry } from './key-values.ts';

const put = (partition: number, value: string | null) => ({ partition, value });
const tombstone = (partition: number) => put(partition, null);

test.each([
  [[put(0, 'a'), put(0, 'b')], 'b'],
  [[put(0, 'a'), put(0, 'b'), tombstone(0)], undefined],
  [[put(0, 'a'), put(1, 'b')], 'b'],
  [[put(1, 'b'), put(0, 'a')], 'b'],
  [[put(1, 'b'), tombstone(0)], 'b'],
  [[put(0, 'a'), put(1, 'b'), tombstone(1)], 'a'],
  [[put(1, 'b'), put(0, 'a'), tombstone(1)], 'a'],
  [[put(0, 'a'), put(1, 'b'), tombstone(0), tombstone(1)], undefined],
])('a record changes only its own partition, and the highest is visible: %j gives %s', (records, visible) => {
  let entry: Entry<string, string> | undefined;
  for (const { partition, value } of records)
    entry = withEntry(entry, partition, value === null ? undefined : { key: 'k', value, valueBytes: 1, partition });
  expect(entry?.value).toBe(visible);
});

test('a hidden value counts toward the memory of its key', () => {
  const hidden = { key: 'k', value: 'abc', valueBytes: 3, partition: 0 };
  expect(valueBytesOf({ ...hidden, partition: 1, hidden })).toBe(6 + entryOverheadBytes);
});
