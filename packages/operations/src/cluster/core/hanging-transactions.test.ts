import { expect, test } from 'vitest';
import { hangingAmong, type KnownTransactions, type PartitionProducer } from './hanging-transactions.ts';

test.each([
  [{}, false],
  [{ producerId: 8 }, true],
  [{ partition: 1 }, true],
  [{ topic: 'other' }, true],
  [{ producerId: 8, openSinceOffset: null }, false],
])('an open transaction hangs unless a coordinator has its producer and partition: %j', (changes, isHanging) => {
  const known = { shop: { producerId: 7, partitions: { orders: [0] } } } as unknown as KnownTransactions;
  const producer = {
    topic: 'orders',
    partition: 0,
    producerId: 7,
    openSinceOffset: 0,
    ...changes,
  } as PartitionProducer;
  expect(hangingAmong([producer], known)).toEqual(isHanging ? [producer] : []);
});
