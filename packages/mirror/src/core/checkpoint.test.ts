import { expect, test } from 'vitest';
import { firstCheckpoint } from './checkpoint.ts';

const copy = { targetPartition: 0, producerId: 7, sourceStart: 30, targetEnd: 0 };
const migration = { ...firstCheckpoint(copy, undefined), planned: 60, nextOffset: 90 };

test.each([
  ['a migration', false, undefined, { generation: 0, planned: 0, nextOffset: 30, lastEpoch: -1 }],
  ['a migration', true, undefined, { planned: 0, nextOffset: 0, gaps: { firstOffset: 30, countedUntil: 30 } }],
  ['a rollback', false, migration, { generation: 1, start: 90, base: 90, copied: 90, planned: 90, nextOffset: 60 }],
  ['a rollback', true, { ...migration, planned: 90 }, { nextOffset: 90, gaps: { firstOffset: 0 } }],
])('%s starts at the first offset that the target lacks (keeps offsets: %s)', (_, keepsOffsets, reverse, expected) => {
  expect(firstCheckpoint({ ...copy, keepsOffsets }, reverse)).toMatchObject(expected);
});
