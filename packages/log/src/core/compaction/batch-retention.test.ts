import { BatchHeader, buildBatch, type BatchInput } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { expiryClockAt } from '../expiry-clock.ts';
import { defaultLogConfig } from '../log-config.ts';
import { Producers } from '../producers/producers.ts';
import {
  decideBatchRetention,
  epochStartsOf,
  hasPassedHorizon,
  lastBatchKeptFrom,
  lastRecordsOfProducers,
  timeForHorizon,
} from './batch-retention.ts';

const headerOf = (batch: Buffer): BatchHeader => new BatchHeader(batch, 0);

const facts = { isRemovable: false, isLastOfGroup: false, lastOfProducer: undefined };
const records = [{ key: Buffer.alloc(4), value: Buffer.alloc(6), timestamp: 50 }];
const data = headerOf(buildBatch({ records, producerId: 7, producerEpoch: 0, baseSequence: 0 }));

test('the records of an aborted transaction are dropped', () => {
  expect(decideBatchRetention(data, { ...facts, isRemovable: true }, 0)).toMatchObject({
    records: 'drop',
    keepEmpty: false,
  });
});

test('the batch with the last sequence of a producer is retained even if it is empty', () => {
  const last = { lastDataOffset: 0, producerEpoch: 0 };
  expect(decideBatchRetention(data, { ...facts, lastOfProducer: last }, 0).keepEmpty).toBe(true);
  expect(decideBatchRetention(data, { ...facts, lastOfProducer: { ...last, lastDataOffset: 9 } }, 0).keepEmpty).toBe(
    false,
  );
});

test('a marker without remaining data is dropped after its delete horizon', () => {
  const input = { records, producerId: 7, producerEpoch: 0, isTransactional: true, isControl: true };
  const fresh = headerOf(buildBatch(input));
  const marked = headerOf(buildBatch({ ...input, deleteHorizon: 100 }));
  const removable = { ...facts, isRemovable: true };
  expect(decideBatchRetention(fresh, removable, 1e9)).toMatchObject({ records: 'keep', needsHorizon: true });
  expect(decideBatchRetention(marked, removable, 99).records).toBe('keep');
  expect(decideBatchRetention(marked, removable, 100).records).toBe('drop');
  expect(decideBatchRetention(marked, facts, 100).records).toBe('keep');
  expect(hasPassedHorizon(fresh, 1e9)).toBe(false);
});

const producerBatch = (input: Partial<BatchInput>): BatchHeader =>
  headerOf(buildBatch({ records, producerId: 7, producerEpoch: 1, baseSequence: 0, ...input }));

test('the last batch of a group is filtered, but retained even if it is empty', () => {
  expect(decideBatchRetention(data, { ...facts, isLastOfGroup: true }, 0)).toEqual({
    records: 'filter',
    keepEmpty: true,
    needsHorizon: false,
  });
});

test('an emptied marker needs no delete horizon to be dropped', () => {
  const marker = producerBatch({ isControl: true, records: [], lastOffset: 0 });
  expect(decideBatchRetention(marker, { ...facts, isRemovable: true }, 0).records).toBe('drop');
});

test.for([
  { isControl: true, lastDataOffset: -1, producerEpoch: 1, keepEmpty: true },
  { isControl: true, lastDataOffset: -1, producerEpoch: 2, keepEmpty: false },
  { isControl: true, lastDataOffset: 0, producerEpoch: 1, keepEmpty: false },
  { isControl: false, lastDataOffset: -1, producerEpoch: 1, keepEmpty: false },
])('a marker preserves the epoch of a producer without data: %o', ({ isControl, keepEmpty, ...lastOfProducer }) => {
  expect(decideBatchRetention(producerBatch({ isControl }), { ...facts, lastOfProducer }, 0).keepEmpty).toBe(keepEmpty);
});

test.for([
  { highWatermark: 10, lastDirty: [4], lastDataOffset: 9 },
  { highWatermark: 9, lastDirty: [4], lastDataOffset: 4 },
  { highWatermark: 9, lastDirty: [], lastDataOffset: 0 },
])(
  "a producer's batch replaces its earlier ones once it is committed: %o",
  ({ highWatermark, lastDirty, lastDataOffset }) => {
    const producers = new Producers();
    producers.onBatch(producerBatch({}), 9);
    const lasts = lastRecordsOfProducers(
      producers.entries(),
      highWatermark,
      new Map(lastDirty.map((offset) => [7, offset])),
    );
    expect(lasts.get(7)).toEqual({ lastDataOffset, producerEpoch: 1 });
  },
);

test('a leader epoch that spans segments starts once', () => {
  const ranges = [1, 1, 3, 3].map((epoch, offset) => ({ epoch, firstOffset: offset, lastOffset: offset }));
  expect([...epochStartsOf(ranges)]).toEqual([0, 2]);
});

test('only max.compaction.lag.ms removes the last committed record', () => {
  expect(lastBatchKeptFrom({ ...defaultLogConfig, maxCompactionLagMs: Infinity }, 10)).toBe(9);
  expect(lastBatchKeptFrom({ ...defaultLogConfig, maxCompactionLagMs: 1000 }, 10)).toBe(Infinity);
});

test('a clock jump does not expire the tombstones whose horizon was set before it', () => {
  const clock = expiryClockAt(10_000, { from: 2000, to: 9000 });
  const retentionMs = 5000;
  expect([1000, 9500].map((setAt) => timeForHorizon(setAt + retentionMs, clock, retentionMs))).toEqual([3000, 10_000]);
});
