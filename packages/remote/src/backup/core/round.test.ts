import { expect, test } from 'vitest';
import { decodeUnfinished, encodeUnfinished, holdLimitMs } from './round.ts';

test('every sixth failed hold is followed by a long one', () => {
  expect([0, 1, 5, 6, 7, 12].map(holdLimitMs)).toEqual([1000, 1000, 1000, 6000, 1000, 6000]);
});

test("a coordinator's transactions reach the controller unchanged", () => {
  const transactions = [{ producerId: 2 ** 40, producerEpoch: 3, startedAt: -1 }];
  expect(decodeUnfinished(encodeUnfinished(transactions))).toEqual(transactions);
});
