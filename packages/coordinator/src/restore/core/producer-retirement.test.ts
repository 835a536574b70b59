import { must } from '@tidelog/core';
import { expect, test } from 'vitest';
import { decodeTransaction, encodeTransaction } from '../../transaction/core/transaction-record-codec.ts';
import { retired, type Transaction } from '../../transaction/core/transaction.ts';
import { ProducerRetirement } from './producer-retirement.ts';

const known: Transaction = {
  producerId: 7,
  producerEpoch: 3,
  previousProducerId: 7,
  nextProducerId: -1,
  timeoutMs: 1000,
  status: 'Ongoing',
  partitions: new Map([['orders', [0]]]),
  startedAt: 1,
  timeoutAt: Infinity,
  updatedAt: 1,
  clientVersion: 2,
};

test.each([
  { status: 'CompleteCommit', clientVersion: 2, last: null },
  {
    status: 'Ongoing',
    clientVersion: 0,
    last: { status: 'PrepareAbort', producerEpoch: 32_767, nextProducerId: retired },
  },
  {
    status: 'PrepareCommit',
    clientVersion: 2,
    last: { status: 'PrepareCommit', producerEpoch: 3, nextProducerId: retired },
  },
  { status: 'PrepareCommit', clientVersion: 0, last: null },
] as const)('a transaction of version $clientVersion in $status is retired', ({ last, ...state }) => {
  const retirement = new ProducerRetirement();
  const record = encodeTransaction({ transactionalId: 'app', value: { ...known, ...state } });
  retirement.load({ offset: 0, producerId: -1, key: record.key, value: record.value });
  const { key, value } = must([...retirement.records()][0]);
  expect(decodeTransaction(key, value)).toMatchObject({ transactionalId: 'app', value: last });
  expect([...retirement.unfinishedCommits()]).toHaveLength(Number(state.status === 'PrepareCommit' && last === null));
});
