import { Chunks, must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { buildBatch } from './batch-builder.ts';
import { readBatchHeader } from './batch-header.ts';
import { recordsOf, scanRecords } from './records-of.ts';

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

test('scanRecords decompresses and scans a large batch in steps, and stops at the first match', () => {
  const count = 100_000;
  const records = Array.from({ length: count }, (_, timestamp) => ({ key: null, value: null, timestamp }));
  const batch = Chunks.of(buildBatch({ records, codec: 'zstd' }));
  const scan = (timestamp: number) => {
    let visited = 0;
    const until = (record: { timestamp: number }): boolean => {
      visited++;
      return record.timestamp === timestamp;
    };
    const steps = scanRecords(batch, must(readBatchHeader(batch)), { maxBytes: 1 << 24, until });
    let mostInOneStep = 0;
    for (;;) {
      const before = visited;
      const step = steps.next();
      mostInOneStep = Math.max(mostInOneStep, visited - before);
      if (step.done === true) return { isFound: step.value, visited, mostInOneStep };
    }
  };
  expect(scan(5)).toEqual({ isFound: true, visited: 6, mostInOneStep: 6 });
  expect(scan(-1)).toEqual({ isFound: false, visited: count, mostInOneStep: 16_384 });
});
