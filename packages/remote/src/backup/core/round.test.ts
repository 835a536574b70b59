import { expect, test } from 'vitest';
import { decodeUnfinished, encodeUnfinished, holdLimitMs } from './round.ts';

test('every sixth failed hold is followed by a long one', () => {
  expect([0, 1, 5, 6, 7, 12].map(holdLimitMs)).toEqual([1000, 1000, 1000, 6000, 1000, 6000]);
});

test('the unfinished transactions of a report have the same encoding with and without producer epochs', () => {
  const transaction = { producerId: 7, startedAt: 9, producerEpoch: 3 };
  const encoded = encodeUnfinished([transaction]);
  expect(encoded.transactions.toString('hex')).toBe('0000000100000000000000070000000000000009');
  expect(decodeUnfinished(encoded)).toEqual([transaction]);
  const ofEarlierBuild = { ...encoded, producerEpochs: Buffer.alloc(0) };
  expect(decodeUnfinished(ofEarlierBuild)).toEqual([{ ...transaction, producerEpoch: -1 }]);
});
