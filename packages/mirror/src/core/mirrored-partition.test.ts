import { zeroUuid } from '@tidelog/base';
import { BatchHeader, buildBatch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { gapBatch } from './batch-builder.ts';
import { firstCheckpoint, type Checkpoint } from './checkpoint.ts';
import { MirroredPartition } from './mirrored-partition.ts';
import { OffsetMap } from './offset-map.ts';
import { reasons } from './problems.ts';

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
  partition.onSourceEnd(112, 3000);
  expect(partition.completeAt).toBe(1000);
});

test('an abandoned copy ends at the source offset of the first record that the target lacks', () => {
  const partition = restarted();
  partition.abandonAfter(4);
  expect(partition.checkpoint).toMatchObject({ copied: 4, planned: 4, nextOffset: 104 });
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
