import { Chunks, must, zeroUuid } from '@tidelog/base';
import { buildBatch, recordsOf, type Record, type RecordInput } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { firstCheckpoint } from './checkpoint.ts';
import { MirroredPartition } from './mirrored-partition.ts';
import { OffsetMap } from './offset-map.ts';
import { RecordComparison } from './record-comparison.ts';
import type { Settings } from './topic-settings.ts';

/** Returns a comparison of the offsets 0 to 9. By default, their records are older than retention.ms. */
function comparisonOf(
  policy: string,
  targetPolicy = policy,
  { retentionMs = 0, retentionBytes = -1, generation = 0, start = 0 } = {},
): RecordComparison {
  const first = firstCheckpoint({ targetPartition: 0, producerId: 7, sourceStart: 10, targetEnd: 0 }, undefined);
  const source = { topic: 'orders', topicId: zeroUuid, partition: 0 };
  const partition = new MirroredPartition(
    source,
    zeroUuid,
    { ...first, copied: 10, planned: 10, generation, start },
    new OffsetMap(0, ['0,0']),
    {},
  );
  const settingsOf = (value: string): Settings =>
    ({
      'cleanup.policy': { value },
      'retention.ms': { value: String(retentionMs) },
      'retention.bytes': { value: String(retentionBytes) },
    }) as unknown as Settings;
  return new RecordComparison(partition, settingsOf(policy), settingsOf(targetPolicy));
}

function record(baseOffset: number, key: string | null, value: Buffer | null = Buffer.alloc(1)): Record {
  const [only] = recordsOf(
    Chunks.of(
      buildBatch({ baseOffset, records: [{ key: key === null ? null : Buffer.from(key), value, timestamp: 0 }] }),
    ),
  );
  return must(only);
}

for (const input of ['onOnlyOnSource', 'onOnlyOnTarget'] as const) {
  test.each([
    { policy: 'delete', otherStart: 3, isExplained: true },
    { policy: 'delete', otherStart: 2, isExplained: false },
    // The source may have had another policy when it deleted the record.
    { policy: 'compact', otherStart: 3, isExplained: input === 'onOnlyOnTarget' },
    { policy: 'compact', laterKey: 'a', isExplained: true },
    { policy: 'delete', laterKey: 'a', isExplained: false },
    { policy: 'compact', value: null, isExplained: true },
    { policy: 'delete', value: null, isExplained: false },
  ])(`${input} at offset 2: %j`, ({ policy, otherStart = 0, laterKey = 'b', value, isExplained }) => {
    const comparison = comparisonOf(policy);
    comparison[input](record(2, 'a', value), otherStart, 1000);
    comparison.onPair(record(3, laterKey), record(3, laterKey));
    expect(comparison.difference === undefined).toBe(isExplained);
  });
}

test('compaction of the source explains a copied record without a key', () => {
  const comparison = comparisonOf('compact');
  comparison.onOnlyOnTarget(record(0, null), 0);
  expect(comparison.difference).toBeUndefined();
});

test.each([
  { original: 'a', copy: 'a', hasDiverged: false },
  { original: 'b', copy: 'b', hasDiverged: true },
  { original: 'a', copy: 'b', hasDiverged: true },
])('a past compaction can explain only a superseded record: %j', ({ original, copy, hasDiverged }) => {
  const comparison = comparisonOf('delete');
  comparison.onOnlyOnTarget(record(2, 'a'), 0);
  comparison.onPair(record(3, original), record(3, copy));
  expect(comparison.hasDiverged).toBe(hasDiverged);
});

test.each([
  { targetPolicy: 'compact', key: 'a', hasDiverged: false },
  { targetPolicy: 'delete', key: 'a', hasDiverged: false },
  { targetPolicy: 'compact', key: 'b', hasDiverged: true },
  { targetPolicy: 'compact', key: null, hasDiverged: false },
  { targetPolicy: 'delete', key: null, hasDiverged: true },
])('a copy that alone was compacted fails, but has not diverged: %j', ({ targetPolicy, key, hasDiverged }) => {
  const comparison = comparisonOf('delete', targetPolicy);
  comparison.onOnlyOnSource(record(2, key), 0, 1000);
  comparison.onPair(record(3, 'a'), record(3, 'a'));
  expect(comparison.difference).toBe('the record at source offset 2 is missing on the target');
  expect(comparison.hasDiverged).toBe(hasDiverged);
});

const header = { key: Buffer.from('name'), value: null };

test.each<[string, Partial<RecordInput>]>([
  ['nothing', {}],
  ['its timestamp', { timestamp: 1 }],
  ['its key', { key: Buffer.alloc(0) }],
  ['its value', { value: null }],
  ['a header', { headers: [header, { ...header, value: Buffer.alloc(0) }] }],
  ['an added header', { headers: [header, header, header] }],
])('a copy that differs in %s is judged by its content', (difference, changes) => {
  const fields = { key: null, value: Buffer.alloc(0), timestamp: 0, headers: [header, header] };
  const [original, copy] = recordsOf(Chunks.of(buildBatch({ records: [fields, { ...fields, ...changes }] })));
  const comparison = comparisonOf('delete');
  comparison.onPair(must(original), must(copy));
  comparison.onTargetSize(100);
  expect(comparison).toMatchObject({
    hasFailed: difference !== 'nothing',
    needsLaterRecords: false,
    hasExpired: false,
  });
});

test.each([
  { retentionMs: 999, hasExpired: true },
  { retentionMs: 1000, hasExpired: false },
  { retentionMs: -1, hasExpired: false },
  { generation: 1, start: 3, hasExpired: true },
  { generation: 3, start: 3, hasExpired: true },
  { generation: 1, start: 2, hasExpired: false },
  { generation: 2, start: 3, hasExpired: false },
  { retentionBytes: 0, hasExpired: true },
  { retentionBytes: 200, hasExpired: true },
  { retentionBytes: 201, hasExpired: false },
  { retentionBytes: 900, policy: 'compact,delete', hasExpired: true },
])(
  'a target of 100 bytes may have deleted a record only for its retention or before a rollback: %j',
  ({ hasExpired, policy = 'delete', ...options }) => {
    const comparison = comparisonOf(policy, policy, { retentionMs: -1, ...options });
    comparison.onOnlyOnSource(record(2, 'a'), 3, 1000);
    comparison.onTargetSize(100);
    expect(comparison).toMatchObject({ hasExpired, hasDiverged: !hasExpired, needsLaterRecords: !hasExpired });
  },
);

test.each(['onOnlyOnSource', 'onOnlyOnTarget'] as const)('a tombstone from %s explains a compacted value', (input) => {
  const comparison = comparisonOf('compact');
  comparison[input](record(2, 'a'), 0, 1000);
  comparison[input](record(3, 'a', null), 0, 1000);
  expect(comparison.difference).toBeUndefined();
});
