import { expect, test } from 'vitest';
import { countWhile, readInt64, writeInt64 } from './index-entries.ts';

test.for([-1, 0, 2 ** 31, 2 ** 32 + 1, Number.MAX_SAFE_INTEGER])('%i is stored as an int64', (value) => {
  const bytes = Buffer.alloc(9);
  writeInt64(bytes, value, 1);
  expect([bytes.readBigInt64BE(1), readInt64(bytes, 1)]).toEqual([BigInt(value), value]);
});

test.for([0, 1, 2, 3, 4, 5, 6])('the search counts the entries below index %i, and stops at the end', (below) => {
  expect(countWhile(5, (index) => index < below)).toBe(Math.min(below, 5));
});
