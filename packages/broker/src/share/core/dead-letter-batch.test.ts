import { Chunks } from '@tidelog/base';
import { BatchRecord, buildBatch, readBatchHeader, recordCursor } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { DeadLetterBatch } from './dead-letter-batch.ts';

test.each([
  { timestamp: 9000, expected: 9000 },
  { timestamp: 1000, expected: 5000 },
  { timestamp: -1, expected: -1 },
])('a record from 5000 that fails at $timestamp has a dead letter from $expected', ({ timestamp, expected }) => {
  const cursor = recordCursor(Chunks.of(buildBatch({ records: [{ key: null, value: null, timestamp: 5000 }] })));
  cursor.next();
  const original = new BatchRecord(cursor);
  const limits = { deliveryCountLimit: 5, maxBytes: 1000, maxDecompressedBytes: 0 };
  const letters = new DeadLetterBatch({ groupId: 'resizer', topic: 'images', partition: 0, timestamp, ...limits });
  letters.add({ offset: 0, deliveryCount: 1, original });
  expect(readBatchHeader(Chunks.of(letters.build() as Buffer))?.maxTimestamp).toBe(expected);
});
