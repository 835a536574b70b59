import { Chunks } from '@tidelog/base';
import { expect, test } from 'vitest';
import { buildBatch } from './batch-builder.ts';
import { recordsOf } from './records-of.ts';

const sizes = [undefined, 0, 1, 63, 64, 100, 8_100, 8_191, 8_192, 20_000];
const timestamps = [1_000_000, 1_000_063, 1_000_064, 999_000, 1_008_191, 1_008_192, 990_000, 1_000_000 + 2 ** 33];

test('the fast and slow paths decode records the same around the varint size boundaries', () => {
  const bytesOf = (size: number | undefined): Buffer | null => (size === undefined ? null : Buffer.alloc(size, 'x'));
  const records = sizes.flatMap((keySize, i) =>
    sizes.map((valueSize, j) => ({
      key: bytesOf(keySize),
      value: bytesOf(valueSize),
      timestamp: timestamps[(i + j) % timestamps.length] ?? 0,
      headers: (i + j) % 5 === 0 ? [{ key: Buffer.from('name'), value: null }] : [],
    })),
  );
  const read = [...recordsOf(Chunks.of(buildBatch({ records })))];
  expect(read.map(({ key, value, timestamp, headers }) => ({ key, value, timestamp, headers }))).toEqual(records);
});

test('offset deltas that are too large for the fast path are decoded correctly', () => {
  const records = Array.from({ length: 20_000 }, () => ({ key: null, value: null, timestamp: 0 }));
  const read = [...recordsOf(Chunks.of(buildBatch({ records })))];
  expect(read.findIndex(({ offset }, i) => offset !== i)).toBe(-1);
  expect(read).toHaveLength(records.length);
});
