import { Chunks, must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { buildBatch } from './batch-builder.ts';
import { recordsOf } from './records-of.ts';

test('the headers of a record with very many of them are decoded on access, in any order', () => {
  const written = Array.from({ length: 3000 }, (_, i) => ({
    key: Buffer.from(`k${i}`),
    value: i % 3 === 0 ? null : Buffer.alloc(i % 200, i),
  }));
  const batch = buildBatch({ records: [{ key: null, value: null, timestamp: 1, headers: written }] });
  const { headers } = must([...recordsOf(Chunks.of(batch))][0]);
  expect(headers.length).toBe(3000);
  expect([headers[2999], headers[5], headers[5], headers[3000]]).toEqual([
    written[2999],
    written[5],
    written[5],
    undefined,
  ]);
  expect(headers[5]).not.toBe(headers[5]);
  expect(headers.map(({ key }) => key.toString())).toEqual(written.map(({ key }) => key.toString()));
  expect(headers.slice(10, 20)).toEqual(written.slice(10, 20));
});
