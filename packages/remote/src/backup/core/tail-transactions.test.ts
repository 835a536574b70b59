import { Chunks } from '@tidelog/core';
import { batchesOf, buildBatch, buildEndTxnMarker } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { TailTransactions } from './tail-transactions.ts';

test('only the transactions that cross an end of the tail are listed, without the aborted ones', () => {
  const records = [{ key: null, value: null, timestamp: 1 }];
  const data = (producerId: number, baseOffset: number) =>
    buildBatch({ baseOffset, producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true, records });
  const marker = (producerId: number, baseOffset: number, committed: boolean) =>
    buildEndTxnMarker({ baseOffset, producerId, producerEpoch: 0, coordinatorEpoch: 0, committed, timestamp: 1 });
  const tracker = new TailTransactions(
    10,
    [1, 2, 3].map((producerId) => ({ producerId, firstOffset: producerId })),
  );
  const batches = [
    marker(1, 10, true),
    marker(2, 11, false),
    data(2, 12),
    marker(2, 13, true),
    data(1, 14),
    data(3, 15),
  ];
  for (const { header, bytes } of batchesOf(Chunks.from(batches))) tracker.add(header, bytes);
  expect(tracker.crossing).toEqual([
    { producerId: 1, firstOffset: 1, commitOffset: 10 },
    { producerId: 3, firstOffset: 3, commitOffset: -1 },
    { producerId: 1, firstOffset: 14, commitOffset: -1 },
  ]);
});
