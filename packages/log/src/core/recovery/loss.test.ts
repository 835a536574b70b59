import { must } from '@tidelog/base';
import { readBatchHeader } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { emptyBatches } from './loss.ts';

test.for([
  { to: 5, ranges: [] },
  { to: 8, ranges: [[5, 8]] },
  {
    to: 2 ** 31 + 6,
    ranges: [
      [5, 2 ** 31 + 5],
      [2 ** 31 + 5, 2 ** 31 + 6],
    ],
  },
])('empty batches cover each lost offset from 5 to $to once', ({ to, ranges }) => {
  const headers = Array.from(emptyBatches({ from: 5, to }, 0), (bytes) => must(readBatchHeader(bytes)));
  expect(headers.map(({ baseOffset, nextOffset }) => [baseOffset, nextOffset])).toEqual(ranges);
});
