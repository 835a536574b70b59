import { Chunks } from '@tidelog/base';
import { BatchHeader, buildBatch, buildGapBatch, type BatchInput } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { findRemovedRecords, mayHaveRemovedRecords, mayHaveRemovedTombstones } from './offset-gaps.ts';

const batchOf = (input: Partial<BatchInput>): Buffer =>
  buildBatch({ records: [{ key: null, value: null, timestamp: 1 }], ...input });

test.for([
  ['is complete', 'nothing', batchOf({})],
  ['has no timestamp', 'nothing', batchOf({ maxTimestamp: -1 })],
  ['is a marker', 'nothing', batchOf({ isControl: true })],
  ['is complete under a delete horizon', 'nothing', batchOf({ deleteHorizon: 9 })],
  ['has unused offsets', 'superseded records', batchOf({ lastOffset: 1 })],
  ['was produced empty', 'superseded records', buildGapBatch({ offsetCount: 2, timestamp: 1 })],
  ['has unused offsets under a delete horizon', 'tombstones', batchOf({ lastOffset: 1, deleteHorizon: 9 })],
  ['follows a gap', 'tombstones', batchOf({ baseOffset: 1 })],
  ['was emptied', 'tombstones', batchOf({ records: [], lastOffset: 0 })],
  ['is a marker in place of lost records', 'tombstones', batchOf({ isControl: true, maxTimestamp: -1 })],
] as const)('a batch that %s may lack %s', ([, lacks, bytes]) => {
  const header = new BatchHeader(bytes, 0);
  const lacksRecords = (compactionEnd: number): boolean => mayHaveRemovedRecords(header, 0, compactionEnd);
  expect(mayHaveRemovedTombstones(header, 0)).toBe(lacks === 'tombstones');
  expect(lacksRecords(0)).toBe(lacks === 'tombstones');
  expect(lacksRecords(1)).toBe(lacks !== 'nothing');
});

test.for([
  { offsets: [3, 4], found: undefined },
  { offsets: [4, 5], found: 3 },
  { offsets: [3, 5, 7], found: 4 },
])('the first removed record from offset 3 on: %o', ({ offsets, found }) => {
  const batches = Chunks.of(...offsets.map((baseOffset) => batchOf({ baseOffset })));
  expect(findRemovedRecords(batches, 3, 0)).toBe(found);
});
