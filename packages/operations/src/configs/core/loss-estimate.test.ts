import { expect, test } from 'vitest';
import type { StricterRule } from './cleanup-change.ts';
import { lossWarning, type PartitionContent } from './loss-estimate.ts';

const age = { kind: 'age', retentionMs: 3 } as const;
const size = { kind: 'size', retentionBytes: 600 } as const;
const full = { startOffset: 100, endOffset: 200, bytes: 800, firstKeptOffset: 150 };
const empty = { startOffset: 5, endOffset: 5, bytes: undefined, firstKeptOffset: undefined };

function warningOf(rule: StricterRule, ...partitions: PartitionContent[]): string | undefined {
  return lossWarning({ topic: 'orders', rule, partitions });
}

test('the estimate sums the expired part of each partition', () => {
  expect(warningOf(age, full, empty, { ...full, firstKeptOffset: 100 })).toBe(
    'A retention of 3 milliseconds can delete about 50 of the 200 records of topic orders (400 B). ' +
      'Those that share a segment with newer records remain until these expire too.',
  );
  expect(warningOf(size, full, { ...full, bytes: 600 })).toBe(
    'A retention of 600 bytes per partition can delete about 25 of the 200 records of topic orders (200 B).',
  );
});

test('there is no warning if all records are within the limit, or if the topic is empty', () => {
  expect(warningOf(age, { ...full, firstKeptOffset: 100 })).toBeUndefined();
  expect(warningOf(size, { ...full, bytes: 600 }, { ...full, bytes: 1 })).toBeUndefined();
  expect(warningOf({ kind: 'compaction' }, empty)).toBeUndefined();
});

test('records that expire within a day need a warning too', () => {
  expect(
    warningOf({ kind: 'age', retentionMs: 600_000 }, { ...full, firstKeptOffset: 100, firstLastingOffset: 200 }),
  ).toBe('Within a day, a retention of 10 minutes can delete about 100 of the 100 records of topic orders (800 B).');
});

test('the warning omits the figures that are unknown', () => {
  expect(warningOf(age, { ...full, bytes: undefined })).toMatch(/about 50 of the 100 records of topic orders\./);
  const withoutFigure = /can delete existing records of topic orders\./;
  expect(warningOf(age, full, { ...full, endOffset: undefined })).toMatch(withoutFigure);
  expect(warningOf(age, { ...full, firstKeptOffset: undefined })).toMatch(withoutFigure);
  expect(warningOf(size, { ...full, bytes: undefined })).toMatch(withoutFigure);
  expect(warningOf({ kind: 'compaction' }, full)).toMatch(withoutFigure);
});
