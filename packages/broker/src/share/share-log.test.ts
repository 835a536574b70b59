import { Chunks, must } from '@tidelog/core';
import { batchesOf, buildBatch, recordCursor, verifyCrc } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { trimBatch, type ShareBatch } from './share-log.ts';

const records = ['a', 'b', 'c', 'd'].map((text, timestamp) => ({ key: null, value: Buffer.from(text), timestamp }));

function parse(bytes: Chunks): ShareBatch {
  return { ...must([...batchesOf(bytes)][0]), firstOffset: 10, lastOffset: 13, isVisible: true };
}

test('a trimmed batch keeps the offsets and timestamps of its records', () => {
  const pieces = Array.from(buildBatch({ baseOffset: 10, records }), (byte) => Buffer.of(byte));
  const { header, bytes } = parse(trimBatch(parse(Chunks.from(pieces)), 11, 12).bytes);
  const read: string[] = [];
  for (const cursor = recordCursor(bytes, header); cursor.next();)
    read.push(`${cursor.offset} ${cursor.timestamp} ${String(cursor.value())}`);
  expect([read, verifyCrc(bytes, 0, header)]).toEqual([['11 1 b', '12 2 c'], true]);
});

test('a corrupt batch does not get a valid checksum', () => {
  const batch = parse(Chunks.of(buildBatch({ baseOffset: 10, records })));
  batch.bytes.patch(batch.bytes.byteLength - 2, Buffer.from('x'));
  expect(trimBatch(batch, 13, 13)).toBe(batch);
});
