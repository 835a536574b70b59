import { zeroUuid } from '@tidelog/base';
import { KafkaError } from '@tidelog/client';
import { BatchHeader, buildBatch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { gapBatch } from './batch-builder.ts';
import { firstCheckpoint, type Checkpoint } from './checkpoint.ts';
import { MirroredPartition } from './mirrored-partition.ts';
import { OffsetMap } from './offset-map.ts';
import { reasons } from './problems.ts';
import { gapsKey } from './topic-settings.ts';

/** Returns a partition after a restart. It has planned the source offsets 100 to 109, and may have sent them. */
function restarted({ merge = false, copied = 0, ...changes }: Partial<Checkpoint> & { merge?: boolean } = {}) {
  const first = firstCheckpoint({ targetPartition: 0, producerId: 7, sourceStart: 110, targetEnd: 0 }, undefined);
  const checkpoint = { ...first, copied, planned: copied + 10, lastEpoch: 3, ...changes };
  const source = { topic: 'orders', topicId: zeroUuid, partition: 0 };
  return new MirroredPartition(source, zeroUuid, checkpoint, new OffsetMap(0, [`${copied},100`]), { merge });
}

/** Returns the header of a batch with four records. */
function batch(producerId: number, baseOffset: number, recordBytes = 1): BatchHeader {
  const records = Array.from({ length: 4 }, () => ({ key: null, value: Buffer.alloc(recordBytes), timestamp: 0 }));
  return new BatchHeader(buildBatch({ records, baseOffset, producerId, producerEpoch: 0, baseSequence: 0 }), 0);
}

test('a migration resumes after the last batch if the batch is its own', () => {
  const partition = restarted();
  expect(partition.onTargetEnd(4, [])).toBe(3);
  expect(partition.onTargetBatches(4, [batch(7, 0)])).toBe('located');
  expect(partition.position).toBe(104);
});

test('a foreign record is noticed at the end, before an own batch, and beyond the plan', () => {
  expect(() => restarted().onTargetBatches(4, [batch(8, 0)])).toThrow(reasons.foreignWrite);
  expect(() => restarted().onTargetBatches(5, [batch(7, 1)])).toThrow(reasons.foreignWrite);
  expect(() => restarted().onTargetEnd(11, [])).toThrow(reasons.foreignWrite);
});

test('records that the target has lost are copied again if the map still has them', () => {
  const partition = restarted();
  partition.onTargetBatches(4, [batch(7, 0)]);
  partition.onTargetEnd(0, []);
  expect(partition.position).toBe(100);
  expect(() => restarted({ copied: 50 }).onTargetEnd(40, [])).toThrow(reasons.rolledBack);
});

test('a merge resumes at a sequence number that has wrapped around', () => {
  const partition = restarted({ merge: true, copied: 2 ** 31 - 3 });
  partition.onTargetEnd(900, [{ producerId: 7, producerEpoch: 0, lastSequence: 1 }]);
  expect(partition.position).toBe(105);
});

test('a merge searches the log if its producer has expired', () => {
  const partition = restarted({ merge: true, searchFrom: 20 });
  expect(partition.onTargetEnd(32, [])).toBe(20);
  expect(partition.onTargetBatches(32, [batch(8, 20)])).toBe('searching');
  expect(partition.onTargetEnd(32, [])).toBe(24);
  expect(partition.onTargetBatches(32, [batch(7, 24), batch(8, 28)])).toBe('located');
  expect(partition.position).toBe(104);
});

test('the search ends after 16 MiB of other records', () => {
  const partition = restarted({ merge: true });
  expect(partition.onTargetBatches(900, new Array(16).fill(batch(8, 0, 2 ** 18)))).toBe('abandoned');
  expect(partition.checkpoint).toMatchObject({ copied: 0, searchFrom: 900 });
});

test.each([
  { ranges: [{ offset: 100, count: 5 }], nextOffset: 105, producerEpoch: 0, planned: 10 },
  { ranges: [{ offset: 100, count: 15 }], nextOffset: 115, producerEpoch: 0, planned: 15 },
  { ranges: [{ offset: 101, count: 9 }], nextOffset: 110, producerEpoch: 1, planned: 9 },
  { ranges: [{ offset: 100, count: 9 }], nextOffset: 110, producerEpoch: 1, planned: 9 },
])('a new epoch begins only if a planned record is gone: %j', ({ ranges, nextOffset, ...expected }) => {
  const partition = restarted();
  partition.plan({ ranges, last: { nextOffset, partitionLeaderEpoch: 3 } }, 200);
  expect(partition.checkpoint).toMatchObject(expected);
});

test('a producer ID is replaced before its epochs are exhausted', () => {
  const partition = restarted({ producerEpoch: 32_765, copied: 5 });
  expect(partition.onOutOfRange(120, 200)).toBe(20);
  partition.plan({ ranges: [], last: { nextOffset: 120, partitionLeaderEpoch: -1 } }, 200);
  expect(partition.needsProducerId).toBe(true);
  partition.onProducerId(9);
  expect(partition.checkpoint).toMatchObject({ producerId: 9, producerEpoch: 0, base: 5 });
});

test('a rollback translates the end of the copy to the offset after a trailing marker', () => {
  const map = restarted({ nextOffset: 111 }).invertedMap();
  expect([9, 10].map((offset) => map.numberOf(offset))).toEqual([109, 111]);
  // The first new record follows an aborted transaction.
  map.append(111, 14);
  expect([10, 12, 14, 15].map((offset) => map.numberOf(offset))).toEqual([111, 111, 111, 112]);
  expect(map.offsetOf(111)).toBe(14);
});

test('a truncated source stops the partition permanently', () => {
  const partition = restarted();
  partition.onValidated(4, 110);
  expect(() => partition.onValidated(5, 109)).toThrow(reasons.truncated);
  expect(restarted(partition.checkpoint).isDue(Infinity)).toBe(false);
});

test.each([
  { state: 'copying', sourceEnd: 109, targetEnd: 10, reason: reasons.truncated },
  { state: 'copying', sourceEnd: 110, targetEnd: 11, reason: reasons.foreignWrite },
  { state: 'cut-over', sourceEnd: 111, targetEnd: 10, reason: 'offsets 110 to 110 were not copied' },
  { state: 'cut-over', sourceEnd: 110, targetEnd: 9, reason: 'the target has lost the copied records from offset 9' },
] as const)('an inspection reports the ends $sourceEnd and $targetEnd in the state $state', (ends) => {
  const partition = restarted({ state: ends.state });
  partition.onInspected(110, 10);
  expect(partition.problem).toBeUndefined();
  partition.onInspected(ends.sourceEnd, ends.targetEnd);
  expect(partition.problem?.reason).toContain(ends.reason);
});

test('a partition has reached an offset only after both sides were checked', () => {
  const validated = restarted();
  validated.onValidated(3, 110);
  const located = restarted();
  located.onLocated(0, 0);
  expect([validated.hasReached(100), located.hasReached(100)]).toEqual([false, false]);
  located.onValidated(3, 110);
  expect([located.hasReached(100), located.hasReached(101)]).toEqual([true, false]);
});

test('with kept offsets, only the deletions since the start of the copy count as lost, and only once', () => {
  const partition = restarted({ gaps: { firstOffset: 120, countedUntil: 120 } });
  expect([120, 130, 130].map((start) => partition.onOutOfRange(start, 200))).toEqual([0, 10, 0]);
});

test('a copy that never catches up is complete as of the last end that it has passed', () => {
  const partition = restarted();
  partition.onSourceEnd(104, 1000);
  partition.onSourceEnd(108, 2000);
  expect(partition.completeAt).toBeUndefined();
  partition.onTargetBatches(4, [batch(7, 0)]);
  expect(partition.completeAt).toBe(1000);
  partition.onSourceEnd(112, 3000);
  expect(partition.completeAt).toBe(1000);
});

test('an abandoned copy ends at the source offset of the first record that the target lacks', () => {
  const partition = restarted();
  partition.map.append(6, 150);
  partition.abandonAfter(4);
  expect(partition.checkpoint).toMatchObject({ copied: 4, planned: 4, nextOffset: 104 });
  expect(partition.map.takeChanges()).toEqual([{ index: 0, text: '0,100' }]);
});

test('a source that ends before the position, or has an older leader epoch, is reported as truncated', () => {
  expect(() => restarted().onOutOfRange(0, 99)).toThrow(reasons.truncated);
  expect(() => restarted().onValidated(2, -1)).toThrow(reasons.truncated);
});

test('an acknowledgment at another offset shows a foreign record', () => {
  const response = { baseOffset: 1, logStartOffset: 0 };
  expect(() => restarted().onAcknowledged(gapBatch(1), response, 0)).toThrow(reasons.foreignWrite);
});

test('offsets have changed if a record or only the end has another offset', () => {
  const hasChanged = (copied: number, nextOffset: number) => restarted({ copied, nextOffset }).hasChangedOffsets;
  expect([hasChanged(100, 110), hasChanged(100, 111), hasChanged(101, 111)]).toEqual([false, true, true]);
});

const fourRecords = { ...gapBatch(4), recordCount: 4, size: 1000 };
const fetchedUpTo = (nextOffset: number, ...ranges: { offset: number; count: number }[]) => ({
  ranges,
  last: { nextOffset, partitionLeaderEpoch: 4 },
});

/** Returns a partition that has planned the source offsets 110 to 119, and sent none of them. */
function planned(): MirroredPartition {
  const partition = restarted({ planned: 0 });
  partition.onLocated(0, 0);
  partition.plan(fetchedUpTo(120, { offset: 110, count: 10 }), 130);
  return partition;
}

test.each([
  { merge: false, baseOffset: 5 },
  { merge: true, baseOffset: 70 },
])('an acknowledgment advances the position and the sequence number: %j', ({ merge, baseOffset }) => {
  const partition = restarted({ merge, copied: 5, base: 2 });
  partition.onFailure('failed', 0);
  partition.onAcknowledged(fourRecords, { baseOffset, logStartOffset: 0 }, 0);
  expect(partition).toMatchObject({
    position: 104,
    acknowledgedRecords: 4,
    problem: undefined,
    checkpoint: { searchFrom: baseOffset + 4 },
  });
  expect(new BatchHeader(partition.seal(gapBatch(1), 0), 0)).toMatchObject({ producerId: 7, baseSequence: 7 });
  expect([102, 108].map((offset) => partition.translate(offset))).toEqual([7, 9]);
});

test.each([
  { logStartOffset: 128, firstPage: 0 },
  { logStartOffset: 129, firstPage: 1 },
  { logStartOffset: 129, merge: true, firstPage: 0 },
])(
  'the map keeps the last deleted record, and the recent records of a merge: %j',
  ({ logStartOffset, merge = false, firstPage }) => {
    const partition = restarted({ merge, planned: 200 });
    for (let number = 1; number < 200; number++) partition.map.append(number, 100 + 2 * number);
    partition.onAcknowledged(gapBatch(150), { baseOffset: 0, logStartOffset }, 0);
    partition.onAcknowledged(gapBatch(1), { baseOffset: 150, logStartOffset }, 0);
    expect(partition.map.extent[0]).toBe(firstPage);
  },
);

test('a longer fetch keeps the planned numbers, and numbers the records after them', () => {
  const partition = restarted();
  partition.plan(fetchedUpTo(125, { offset: 100, count: 10 }, { offset: 120, count: 3 }), 200);
  expect(partition.checkpoint).toMatchObject({ producerEpoch: 0, planned: 13, nextOffset: 125, lastEpoch: 4 });
  partition.plan(fetchedUpTo(125, { offset: 100, count: 10 }, { offset: 120, count: 5 }), 200);
  expect(partition.map.takeChanges()).toEqual([{ index: 0, text: '0,100,10,20' }]);
  expect(partition).toMatchObject({ needsProducerId: false, keepsOffsets: false, firstOffset: 0, lag: 100 });
});

test('a discarded plan leaves no number in the map, and restarts the sequence numbers', () => {
  const partition = restarted({ copied: 5 });
  partition.map.append(8, 150);
  partition.plan(fetchedUpTo(160, { offset: 150, count: 7 }), 200);
  expect([partition.position, partition.checkpoint.base, partition.map.offsetOf(8)]).toEqual([150, 5, 153]);
  expect(() => restarted({ base: 2, searchFrom: 2 }).onTargetEnd(0, [])).toThrow(reasons.rolledBack);
});

test('a plan is discarded if compaction has removed a record, even if a later one takes its number', () => {
  const partition = restarted();
  partition.plan(fetchedUpTo(112, { offset: 100, count: 2 }, { offset: 103, count: 9 }), 200);
  expect([partition.checkpoint.producerEpoch, partition.map.offsetOf(2)]).toEqual([1, 103]);
});

test('the position passes offsets without visible records', () => {
  const partition = restarted({ planned: 0 });
  partition.plan(fetchedUpTo(115), 200);
  expect(partition.position).toBe(115);
});

test.each([
  ['REQUEST_TIMED_OUT', '', true, true],
  ['OUT_OF_ORDER_SEQUENCE_NUMBER', '', true, true],
  ['INVALID_RECORD', gapsKey, true, true],
  ['TOPIC_AUTHORIZATION_FAILED', '', false, false],
  ['INVALID_RECORD', '', false, false],
] as const)(
  'after %s %j, a record may have arrived: %s, and the problem is transient: %s',
  (code, message, isUncertain, isTransient) => {
    const partition = planned();
    partition.onProduceFailed({ ...fourRecords, recordCount: 1 }, new KafkaError(code, message), 0);
    expect([partition.isUncertain(0), partition.problem?.isTransient]).toEqual([isUncertain, isTransient]);
    expect([partition.isLocated(0, 0), partition.isDue(99), partition.isDue(100)]).toEqual([false, false, true]);
  },
);

test('a rejected batch is halved, and the limit recovers slowly until an operator fixes the cause', () => {
  const partition = planned();
  partition.onProduceFailed(fourRecords, new KafkaError('MESSAGE_TOO_LARGE', ''), 0);
  expect([partition.maxBatchBytes, partition.isDue(0)]).toEqual([500, true]);
  partition.onAcknowledged(fourRecords, { baseOffset: 0, logStartOffset: 0 }, 0);
  for (let round = 0; round < 2; round++) {
    partition.plan(fetchedUpTo(120, { offset: 114, count: 6 }), 130);
    expect(partition.maxBatchBytes).toBeCloseTo(550);
    partition.onFailure('rejected', 0);
  }
  partition.onAcknowledged(fourRecords, { baseOffset: 4, logStartOffset: 0 }, 0);
  expect(partition.maxBatchBytes).toBe(1_000_000);
});

test.each([
  ['records', fetchedUpTo(111, { offset: 110, count: 1 }), 200, false],
  ['only markers', fetchedUpTo(111), 200, true],
  ['nothing despite a lag', { ranges: [], last: undefined }, 200, false],
  ['nothing at the end', { ranges: [], last: undefined }, 110, true],
])(
  'a failure ends without an acknowledgment only if nothing is left to send: a fetch of %s',
  (_, fetched, end, hasEnded) => {
    const partition = restarted({ planned: 0 });
    partition.onFailure('failed', 0);
    partition.plan(fetched, end);
    expect(partition.problem === undefined).toBe(hasEnded);
  },
);

test('each side is checked again after a leader change, and the target also periodically', () => {
  const partition = planned();
  partition.onValidated(4, 120);
  expect([partition.isValidated(4), partition.isValidated(5)]).toEqual([true, false]);
  expect([partition.isLocated(0, 0), partition.isLocated(1, 0), partition.isLocated(0, 1)]).toEqual([
    true,
    false,
    false,
  ]);
  expect([partition.isUncertain(0), partition.isUncertain(1)]).toEqual([false, true]);
});

test('only a known epoch shows a truncation, and epoch 0 is one', () => {
  restarted({ lastEpoch: -1 }).onValidated(0, 0);
  restarted().onValidated(-1, -1);
  expect(() => restarted().onValidated(0, 110)).toThrow(reasons.truncated);
  const partition = restarted({ lastEpoch: 0 });
  expect(() => partition.onValidated(1, 0)).toThrow(reasons.truncated);
  expect(partition.problem?.reason).toContain(reasons.truncated);
});

test('a migration is located without a read if nothing has arrived, and also if all records have been deleted', () => {
  const partition = restarted();
  expect([partition.onTargetEnd(0, []), partition.onTargetEnd(10, [])]).toEqual([undefined, 9]);
  expect([partition.onTargetBatches(10, []), partition.position]).toEqual(['located', 110]);
});

test('deleted offsets add to the lost ones, and do not change whether offsets are kept', () => {
  const partition = restarted({ lost: 1 });
  expect([partition.onOutOfRange(90, 100), partition.onOutOfRange(103, 200)]).toEqual([0, 3]);
  expect(partition).toMatchObject({ keepsOffsets: false, checkpoint: { lost: 4 } });
  expect(restarted({ gaps: { firstOffset: 5, countedUntil: 5 } })).toMatchObject({
    keepsOffsets: true,
    firstOffset: 5,
  });
});

test("after the cutover, nothing is copied and the target's new records do not count as copies", () => {
  const partition = restarted();
  partition.onInspected(110, 10);
  partition.becomeCutOver();
  partition.onInspected(110, 50);
  expect([partition.checkpoint.copied, partition.isDue(0), partition.problem]).toEqual([10, false, undefined]);
});
