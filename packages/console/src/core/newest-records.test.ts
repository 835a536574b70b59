import { expect, test } from 'vitest';
import type { RecordView } from '../api/records.ts';
import { newestOf } from './newest-records.ts';

function recordsOf(offsets: readonly number[], length: number): readonly RecordView[] {
  const value = { size: length, text: 'x'.repeat(length) };
  return offsets.map((offset) => ({ partition: 0, offset, timestamp: 0, key: null, value, headers: [] }));
}

test('newestOf drops the oldest records when the count or size limit is exceeded', () => {
  const offsets = Array.from({ length: 600 }, (_, i) => 600 - i);
  expect(newestOf(recordsOf([601], 1), recordsOf(offsets, 1)).map(({ offset }) => offset)).toEqual([
    601,
    ...offsets.slice(0, 499),
  ]);
  expect(newestOf(recordsOf([3, 2], 6_000_000), recordsOf([1], 6_000_000))).toHaveLength(2);
  expect(newestOf(recordsOf([1], 20_000_000), [])).toHaveLength(1);
});
