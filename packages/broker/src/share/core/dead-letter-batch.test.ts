import { Chunks, must } from '@tidelog/base';
import { BatchRecord, buildBatch, readBatchHeader, recordCursor, recordsOf, type HeaderInput } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { DeadLetterBatch, type DeadLetterBatchOptions } from './dead-letter-batch.ts';

function newBatch(options: Partial<DeadLetterBatchOptions> = {}): DeadLetterBatch {
  const limits = { deliveryCountLimit: 5, maxBytes: 1000, maxDecompressedBytes: 0 };
  return new DeadLetterBatch({
    groupId: 'resizer',
    topic: 'images',
    partition: 0,
    timestamp: 0,
    ...limits,
    ...options,
  });
}

function failed(offset: number, value = Buffer.from('job'), headers: HeaderInput[] = []) {
  const cursor = recordCursor(Chunks.of(buildBatch({ records: [{ key: null, value, headers, timestamp: 5000 }] })));
  cursor.next();
  return { offset, deliveryCount: 1, original: new BatchRecord(cursor) };
}

const recordsIn = (letters: DeadLetterBatch) => [...recordsOf(Chunks.of(letters.build() as Buffer))];

test.each([
  { timestamp: 9000, expected: 9000 },
  { timestamp: 1000, expected: 5000 },
  { timestamp: -1, expected: -1 },
])('a record from 5000 that fails at $timestamp has a dead letter from $expected', ({ timestamp, expected }) => {
  const letters = newBatch({ timestamp });
  letters.add(failed(0));
  expect(readBatchHeader(Chunks.of(letters.build() as Buffer))?.maxTimestamp).toBe(expected);
});

test('a full batch reports only the offsets that it contains', () => {
  const letters = newBatch({ maxBytes: 5000 });
  const value = Buffer.alloc(2000);
  expect([3, 5, 8].map((offset) => letters.add(failed(offset, value)))).toEqual([true, true, false]);
  expect([letters.offsets, letters.omitted, recordsIn(letters).length]).toEqual([[3, 5], 0, 2]);
});

test('a copy keeps its value and headers, except those of an earlier failure', () => {
  const letters = newBatch();
  const keys = ['trace', '__dlq.errors.offset'];
  letters.add(
    failed(
      7,
      Buffer.from('job'),
      keys.map((key) => ({ key, value: Buffer.from('old') })),
    ),
  );
  const { value, headers } = must(recordsIn(letters)[0]);
  const kept = [...headers].filter(({ key }) => keys.includes(key.toString()));
  expect([String(value), ...kept.map((header) => String(header.value))]).toEqual(['job', 'old', '7']);
});

test('a record that is not copied still gets a dead letter', () => {
  const letters = newBatch({ maxBytes: 5000 });
  letters.add({ offset: 0, deliveryCount: 1, original: undefined });
  letters.add({ offset: 1, deliveryCount: 1, original: 'it was deleted' });
  letters.add(
    failed(
      2,
      Buffer.from('job'),
      Array.from({ length: 10_001 }, () => ({ key: '', value: null })),
    ),
  );
  expect([letters.omitted, recordsIn(letters).map(({ value }) => value)]).toEqual([2, [null, null, null]]);
});

test.each([
  [0, true],
  [-1, false],
])('a dead letter with %i bytes to spare is written: %s', (spareBytes, isWritten) => {
  const measured = newBatch();
  measured.add(failed(0));
  const letters = newBatch({ maxBytes: measured.build().length + spareBytes });
  expect([letters.add(failed(0)), letters.toCompress]).toEqual([true, undefined]);
  expect(Buffer.isBuffer(letters.build())).toBe(isWritten);
});

test.each([
  { codec: 'none', expected: 'gzip', compressedBytes: 1000, isWritten: true },
  { codec: 'zstd', expected: 'zstd', compressedBytes: 1001, isWritten: false },
] as const)(
  'an oversized dead letter is written only if compression makes it fit: %j',
  ({ codec, expected, compressedBytes, isWritten }) => {
    const letters = newBatch({ maxDecompressedBytes: 10_000 });
    expect(letters.toCompress).toBeUndefined();
    letters.add({ ...failed(0, Buffer.alloc(5000)), codec });
    expect(letters.toCompress?.codec).toBe(expected);
    expect(Buffer.isBuffer(letters.build(Buffer.alloc(compressedBytes)))).toBe(isWritten);
  },
);
