import { expect, test } from 'vitest';
import { parseRedriven, RemainingOffsets } from './redriven-log.ts';

const valid = { commitId: 'c', topicId: 't', partition: 0, ranges: [[1, 2]] };
const parse = (value: unknown): unknown => parseRedriven(Buffer.from(JSON.stringify(value)));

test('the largest record of a redrive is accepted', () => {
  const ranges = Array.from({ length: 1000 }, () => [Number.MAX_SAFE_INTEGER - 1, Number.MAX_SAFE_INTEGER]);
  expect(parse({ ...valid, ranges })).toEqual({ ...valid, ranges });
});

test.each([
  ['null', null],
  ['an oversized record', { ...valid, commitId: 'c'.repeat(70_000) }],
  ['an object as the commit ID', { ...valid, commitId: {} }],
  ['a property name as the partition', { ...valid, partition: 'length' }],
  ['a malformed range', { ...valid, ranges: [7] }],
])('%s is ignored', (_, value) => {
  expect(parse(value)).toBeUndefined();
});

test('a tombstone and invalid JSON are ignored', () => {
  expect([parseRedriven(null), parseRedriven(Buffer.from('{'))]).toEqual([undefined, undefined]);
});

test('removals apply across merges, and those outside the partition have no effect', () => {
  const offsets = new RemainingOffsets([0, 25_000]);
  for (let offset = 1; offset < 30_000; offset++) offsets.remove([[offset, offset + 1]]);
  expect(offsets.toRanges().ranges).toEqual([[0, 1]]);
});
