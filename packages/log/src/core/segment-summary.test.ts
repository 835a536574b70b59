import { expect, test } from 'vitest';
import { decodeSummary, encodeSummary, indexFilesOf } from './segment-summary.ts';

const summary = {
  baseOffset: 0,
  nextOffset: 10,
  sizeInBytes: 700,
  newest: { timestamp: 5, offset: 9 },
  epochs: [],
  offsetIndex: { size: 8, crc: 1 },
  timeIndex: { size: 12, crc: 2 },
  txnIndex: { size: 34, crc: 3 },
};

test('a summary is used only if it is intact', () => {
  const text = encodeSummary(summary).toString();
  expect(decodeSummary('path', Buffer.from(text))).toMatchObject(summary);
  for (const corrupt of ['', '0\n', text.replace(':700', ':701')])
    expect(decodeSummary('path', Buffer.from(corrupt))).toBeUndefined();
});

test('a summary of a newer version is not mistaken for a corrupt one', () => {
  const newer = { ...summary, version: 1 };
  expect(() => decodeSummary('path', encodeSummary(newer))).toThrow('version 1');
});

test('each index file is verified with its own checksum', () => {
  expect(Object.fromEntries(indexFilesOf(summary))).toEqual({
    '.index': summary.offsetIndex,
    '.timeindex': summary.timeIndex,
    '.txnindex': summary.txnIndex,
  });
});
