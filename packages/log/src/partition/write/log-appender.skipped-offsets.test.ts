import { Chunks, must } from '@tidelog/base';
import {
  batchesOf,
  buildBatch,
  buildGapBatch,
  ErrorCode,
  maxOffsetsPerBatch,
  maxSkippedOffset,
  readBatchHeader,
  recordsOf,
  writeBatchHeader,
  type BatchHeader,
} from '@tidelog/protocol';
import { gapBatches, sparseBatch } from '@tidelog/protocol/testing';
import { expect, test } from 'vitest';
import { LogFixture, readAll, type FixtureOptions } from '../../testing/log-fixture.ts';

const producer = { producerId: 7, producerEpoch: 0, baseSequence: 0 };
const gap = (offsetCount: number): Buffer => buildGapBatch({ offsetCount, timestamp: 1 });

async function open({ config, ...options }: FixtureOptions = {}) {
  const fixture = await LogFixture.open({ config: { allowsOffsetGaps: true, ...config }, ...options });
  /** Returns the outcome of the last batch. */
  const append = async (...batches: Buffer[]) => {
    const outcomes = batches.map((batch) => fixture.append(fixture.log(), Chunks.of(batch)));
    await fixture.write();
    return outcomes.at(-1);
  };
  const stored = async () => [...batchesOf(Chunks.of((await readAll(fixture.world, fixture.log())).bytes))];
  const offsets = async () =>
    (await stored()).flatMap(({ bytes }) => Array.from(recordsOf(bytes), (one) => one.offset));
  return { fixture, log: fixture.log(), append, stored, offsets };
}

function withHeader(batch: Buffer, fields: Partial<BatchHeader>): Buffer {
  writeBatchHeader(batch, Object.assign({}, must(readBatchHeader(Chunks.of(batch))), fields));
  return batch;
}

/** The records are long enough for the fast path of the validation. */
function withOffsetDeltas(...deltas: number[]): Buffer {
  const batch = sparseBatch(deltas.map(() => 'a'.repeat(10)));
  const recordBytes = (batch.length - 61) / deltas.length;
  for (const [index, delta] of deltas.entries()) batch[61 + index * recordBytes + 3] = 2 * delta;
  return withHeader(batch, { lastOffsetDelta: 9 });
}

test('skipped offsets survive a crash, and are not a loss', async () => {
  const { fixture, append, offsets } = await open();
  await append(...gapBatches(5e9), withOffsetDeltas(2, 3, 9), gap(10));
  const log = await fixture.kill();
  expect(await offsets()).toEqual([5e9 + 2, 5e9 + 3, 5e9 + 9]);
  expect([log.logEndOffset, log.losses.list()]).toEqual([5e9 + 20, []]);
});

test('a topic without message.offset.gaps.enable rejects skipped offsets', async () => {
  const { append } = await open({ config: { allowsOffsetGaps: false } });
  expect(await append(gap(1))).toMatchObject({ error: ErrorCode.INVALID_RECORD });
  expect(await append(sparseBatch({ 1: 'a' }))).toMatchObject({ error: ErrorCode.INVALID_RECORD });
});

test.for(
  Object.entries({
    'a repeated offset': withOffsetDeltas(1, 1, 9),
    'a decreasing offset': withOffsetDeltas(5, 1, 9),
    'an offset after its end': withOffsetDeltas(0, 1, 10),
    'a gap at its end': withOffsetDeltas(0, 1, 2),
    'too many offsets': gap(maxOffsetsPerBatch + 1),
    'no offsets': gap(0),
    'a negative record count': withHeader(gap(5), { recordCount: -1 }),
    'a gap in a transaction': sparseBatch({ 1: 'a' }, { ...producer, isTransactional: true }),
    'the shape of a loss': buildBatch({ records: [], lastOffset: 5 }),
    'a maximum timestamp but no records': withHeader(gap(5), { maxTimestamp: 1 }),
    'a codec but no records': withHeader(gap(5), { attributes: 1 }),
    'a payload but no records': withHeader(sparseBatch({ 1: 'a' }), { recordCount: 0, maxTimestamp: -1 }),
  }),
)('rejects a batch with %s', async ([, batch]) => {
  const { append } = await open();
  expect(await append(batch)).toMatchObject({ error: ErrorCode.INVALID_RECORD });
});

test('LogAppendTime keeps the offsets, and leaves a gap batch unchanged', async () => {
  const config = { messageTimestampType: 'LogAppendTime' } as const;
  const { append, stored, offsets } = await open({ config });
  await append(gap(10), sparseBatch({ 3: 'a', 700: 'b' }));
  expect(await offsets()).toEqual([13, 710]);
  expect(await stored()).toMatchObject([
    { header: { attributes: 0, maxTimestamp: -1 } },
    { header: { timestampType: 'LogAppendTime' } },
  ]);
});

test('a gap batch keeps its producer from expiring', async () => {
  const { fixture, append } = await open();
  const timestamp = fixture.world.clock.wall();
  await append(buildGapBatch({ ...producer, offsetCount: 5, timestamp }));
  expect((await fixture.kill()).producers.describe()).toMatchObject([{ lastTimestamp: timestamp, lastSequence: 4 }]);
});

test('a delayed duplicate is not appended after a long gap has wrapped the sequence numbers', async () => {
  const { fixture, log, append } = await open();
  const fields = { ...producer, offsetCount: maxOffsetsPerBatch, timestamp: fixture.world.clock.wall() };
  for (let count = 1; count <= 20; count++) {
    await append(buildGapBatch({ ...fields, baseSequence: log.nextOffset % 2 ** 31 }), buildGapBatch(fields));
    expect(log.nextOffset).toBe(count * maxOffsetsPerBatch);
  }
});

test('a producer cannot skip past the maximum offset, but can append records there', async () => {
  const { fixture, log, append } = await open();
  await fixture.world.run(log.truncateFullyAndStartAt(maxSkippedOffset - 9));
  expect(await append(gap(10))).toMatchObject({ kind: 'accepted' });
  expect(await append(gap(1))).toMatchObject({ error: ErrorCode.POLICY_VIOLATION });
  expect(await append(sparseBatch({ 1: 'a' }))).toMatchObject({ error: ErrorCode.POLICY_VIOLATION });
  expect(await append(sparseBatch(['a']))).toMatchObject({ kind: 'accepted' });
});

test('long gaps stop at max.log.segments, and short ones are still accepted', async () => {
  const { log, append } = await open({ store: { maxSegments: () => 4 } });
  expect(await append(...gapBatches(100 * maxOffsetsPerBatch))).toMatchObject({ error: ErrorCode.POLICY_VIOLATION });
  expect(log.segmentCount).toBe(4);
  expect(await append(gap(2))).toMatchObject({ kind: 'accepted' });
});

test('at max.log.segments, a producer cannot skip to the end of a segment and roll it with a record', async () => {
  const { log, append } = await open({ store: { maxSegments: () => 1 } });
  await append(...gapBatches(2 ** 31), sparseBatch(['a']));
  expect(log.segmentCount).toBe(1);
});

test.for([false, true])('a segment ages from the gap batch at its start: restart %s', async (restarts) => {
  const { fixture, append } = await open({ config: { segmentMs: 60_000 } });
  await append(buildGapBatch({ offsetCount: 10, timestamp: fixture.world.clock.wall() - 60_001 }));
  const log = restarts ? await fixture.restart() : fixture.log();
  await fixture.put(log, ['a']);
  expect(log.activeSegmentOffset).toBe(10);
});
