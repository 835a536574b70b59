import { BatchHeader, buildBatch, type BatchInput } from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { CleanedTransactions } from './cleaned-transactions.ts';

const headerOf = (batch: Buffer): BatchHeader => new BatchHeader(batch, 0);

test('a marker and its index entry are retained while its transaction has data', () => {
  const records = [{ key: null, value: null, timestamp: 1 }];
  const header = (baseOffset: number, producerId: number): BatchHeader =>
    headerOf(buildBatch({ baseOffset, records, producerId, producerEpoch: 0, isTransactional: true }));
  const entry = { producerId: 7, firstOffset: 3, lastOffset: 5, lastStableOffset: 6 };
  const transactions = new CleanedTransactions([entry]);
  expect(transactions.onData(header(2, 8))).toBe(false);
  expect(transactions.onData(header(3, 7))).toBe(true);
  expect(transactions.onMarker(header(5, 7), 'abort')).toEqual({ isRemovable: false, aborted: entry });
  expect(transactions.onMarker(header(6, 8), 'commit')).toEqual({ isRemovable: false, aborted: undefined });
  expect(transactions.onMarker(header(7, 8), 'commit')).toEqual({ isRemovable: true, aborted: undefined });
  expect(transactions.onMarker(header(8, 9), 'abort')).toEqual({ isRemovable: true, aborted: undefined });
  expect(transactions.onData(header(9, 7))).toBe(false);
});

describe('a producer that has aborted the offsets 3 to 5 and 8 to 9', () => {
  const first = { producerId: 7, firstOffset: 3, lastOffset: 5, lastStableOffset: 6 };
  const second = { producerId: 7, firstOffset: 8, lastOffset: 9, lastStableOffset: 10 };
  const at = (baseOffset: number, input: Partial<BatchInput> = {}): BatchHeader =>
    headerOf(
      buildBatch({ baseOffset, lastOffset: baseOffset, records: [], producerId: 7, isTransactional: true, ...input }),
    );

  test('keeps its other records', () => {
    const transactions = new CleanedTransactions([second, first]);
    expect([at(1), at(3), at(4, { isTransactional: false })].map((header) => transactions.onData(header))).toEqual([
      false,
      true,
      false,
    ]);
  });

  test('keeps its next transaction, but not a marker whose data is gone', () => {
    const transactions = new CleanedTransactions([first, second]);
    expect(transactions.onMarker(at(5), 'abort').isRemovable).toBe(true);
    expect(transactions.onData(at(6))).toBe(false);
  });

  test('does not end a transaction with an emptied marker', () => {
    const transactions = new CleanedTransactions([first, second]);
    expect(transactions.onMarker(at(3), undefined).isRemovable).toBe(true);
    expect(transactions.onData(at(4))).toBe(true);
  });

  test.for([
    { offset: 4, isAborted: true },
    { offset: 5, isAborted: true },
    { offset: 6, isAborted: false },
  ])('has the same outcomes if retention makes the cleaner skip to $offset', ({ offset, isAborted }) => {
    const transactions = new CleanedTransactions([first, second]);
    transactions.onData(at(3));
    transactions.restartAt(offset);
    expect(transactions.onData(at(offset))).toBe(isAborted);
  });
});
