import { Chunks } from '@tidelog/base';
import { expect, test } from 'vitest';
import { buildBatch } from './batch-builder.ts';
import { batchesOf } from './batches-of.ts';
import { buildEndTxnMarker } from './control-records.ts';
import { VisibleBatches, type AbortedTransaction } from './visible-batches.ts';

const records = [{ key: null, value: null, timestamp: 0 }];
const plain = (producerId: number) => buildBatch({ records, producerId });
const data = (producerId: number) => buildBatch({ records, producerId, isTransactional: true });
const marker = { producerEpoch: 0, coordinatorEpoch: 0, timestamp: 0 };
const commit = (producerId: number) => buildEndTxnMarker({ ...marker, producerId, committed: true });
const abort = (producerId: number) => buildEndTxnMarker({ ...marker, producerId, committed: false });
const from = (firstOffset: number, producerId: number) => ({ producerId, firstOffset });

test.each<[string, Buffer[], AbortedTransaction[] | null, number[]]>([
  ['markers are never visible', [data(7), commit(7), data(7), abort(7)], null, [0, 2]],
  [
    'an abort hides neither the previous nor the next transaction',
    [data(7), commit(7), data(7), data(7), abort(7), data(7)],
    [from(2, 7)],
    [0, 5],
  ],
  ["an abort hides only the producer's transactional batches", [data(7), data(8), plain(7)], [from(0, 7)], [1, 2]],
  ["another producer's marker does not end it", [data(7), abort(8), data(7)], [from(0, 7)], []],
  ['a commit marker does not end it', [data(7), commit(7), data(7)], [from(0, 7)], []],
  ['a producer can abort twice', [data(7), abort(7), data(7), abort(7), data(7)], [from(0, 7), from(2, 7)], [4]],
  ['the list can have any order', [data(7), data(8), data(9)], [from(1, 8), from(0, 7), from(2, 9)], []],
  ['one batch can pass the start of several', [data(8), data(7)], [from(0, 8), from(0, 7)], []],
])('aborted transactions: %s', (_, batches, aborted, expected) => {
  for (const [offset, batch] of batches.entries()) batch.writeBigInt64BE(BigInt(offset));
  const filter = new VisibleBatches(aborted);
  const visible = [...batchesOf(Chunks.of(...batches))].filter(({ header, bytes }) => filter.has(header, bytes));
  expect(visible.map(({ header }) => header.baseOffset)).toEqual(expected);
});
