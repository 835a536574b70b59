import { expect, test } from 'vitest';
import { encodeTransaction } from '../../transaction/core/transaction-record-codec.ts';
import { noPartitions, type Transaction } from '../../transaction/core/transaction.ts';
import { ProducerRetirement } from './producer-retirement.ts';

const value: Transaction = {
  producerId: 7,
  producerEpoch: 0,
  previousProducerId: -1,
  nextProducerId: -1,
  timeoutMs: 1000,
  status: 'Empty',
  partitions: noPartitions,
  startedAt: -1,
  timeoutAt: Infinity,
  updatedAt: 0,
  clientVersion: 2,
};

test('every transactional ID that still exists gets a tombstone', () => {
  const retirement = new ProducerRetirement();
  const log = [
    encodeTransaction({ transactionalId: 'active', value }),
    encodeTransaction({ transactionalId: 'expired', value }),
    encodeTransaction({ transactionalId: 'expired', value: null }),
    { key: Buffer.from('unknown type'), value: null },
  ];
  for (const [offset, record] of log.entries()) retirement.load({ ...record, offset, producerId: -1 });
  expect([...retirement.records()]).toEqual([encodeTransaction({ transactionalId: 'active', value: null })]);
});
